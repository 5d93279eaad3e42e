/** Gives YAML scalars the JSON values that Kubernetes gives them, by the rules of go-yaml v2. */
import { numberOrBigint } from "./json.ts";
import { decodeBase64 } from "../../base/base64.ts";
import { fromUtf8 } from "../../base/bytes.ts";

const words = new Map<string, boolean | number | null>([
  ..."y Y yes Yes YES true True TRUE on On ON".split(" ").map((word) => [word, true] as const),
  ..."n N no No NO false False FALSE off Off OFF".split(" ").map((word) => [word, false] as const),
  ...["", "~", "null", "Null", "NULL"].map((word) => [word, null] as const),
  ..."nan NaN NAN".split(" ").map((word) => [`.${word}`, NaN] as const),
  ..."inf Inf INF".split(" ").flatMap((word) =>
    [[`.${word}`, Infinity], [`+.${word}`, Infinity], [`-.${word}`, -Infinity]] as const
  ),
]);

/** Returns the value of a scalar without quotes or a tag. */
export function plainScalar(source: string): unknown {
  const word = words.get(source);
  if (word !== undefined) return word;
  if (!/^[-+.\d]/.test(source)) return source;
  const digits = source.replaceAll("_", "");
  const [, sign, integer] = /^([-+]?)(0x[\da-f]+|0o?[0-7]+|0b[01]+|0|[1-9]\d*)$/i.exec(digits) ?? [];
  // The length is checked because BigInt() takes more than linear time.
  if (integer !== undefined && integer.length <= 70) {
    const exact = BigInt(integer.replace(/^0(?=\d)/, "0o")) * (sign === "-" ? -1n : 1n);
    if (exact >= -(2n ** 63n) && exact < 2n ** 64n) return numberOrBigint(exact);
  }
  const float = /^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(digits) ? Number(digits) : NaN;
  // An overflow stays a string: `12e4567` is probably a commit hash.
  if (!Number.isFinite(float)) return source;
  // Kubernetes converts YAML to JSON first, which writes a float below 1e21 without an exponent.
  return Math.abs(float) > Number.MAX_SAFE_INTEGER && Math.abs(float) < 1e21 ? BigInt(String(float)) : float;
}

/** Returns the value of a scalar with an explicit tag, or undefined if it is not of that type. */
export function taggedScalar(source: string, tag: string): unknown {
  const value = plainScalar(source);
  switch (tag.replace(/^!<tag:yaml\.org,2002:(\w+)>$/, "!!$1")) {
    case "!!null":
      return value === null ? null : undefined;
    case "!!bool":
      return typeof value === "boolean" ? value : undefined;
    case "!!int":
      return typeof value === "bigint" || Number.isInteger(value) ? value : undefined;
    case "!!float":
      return typeof value === "bigint" || typeof value === "number" ? value : undefined;
    case "!!binary": {
      const bytes = decodeBase64(source.replace(/\s/g, ""));
      return bytes ? fromUtf8(bytes) : undefined;
    }
    default:
      return source;
  }
}
