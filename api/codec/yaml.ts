/** Parses YAML as Kubernetes does: with YAML 1.1 scalars (`yes` is true), but timestamps stay strings. */
import { isMap, isPair, isScalar, LineCounter, parseDocument, type Scalar, stringify, visit } from "yaml";
import { quote } from "../go_text.ts";
import { codecLimits } from "./limits.ts";

export class YamlSyntaxError extends Error {
  override readonly name = "YamlSyntaxError";
}

export interface ParsedYaml {
  readonly value: unknown;
  /** One message per duplicate key, such as `line 3: key "a" already set in map`. The last value wins. */
  readonly duplicates: readonly string[];
}

/** YAML 1.1 tags with no JSON equivalent. Go's parser supports neither these nor base-60 numbers. */
const unsupportedTags = new Set(
  ["timestamp", "binary", "set", "omap", "pairs"].map((tag) => `tag:yaml.org,2002:${tag}`),
);

/** @throws YamlSyntaxError */
export function parseYaml(text: string): ParsedYaml {
  if (text.length > codecLimits.yamlBytesMax) {
    throw new YamlSyntaxError(`yaml: document is larger than ${codecLimits.yamlBytesMax} bytes; send JSON instead`);
  }
  const lines = new LineCounter();
  try {
    const document = parseDocument(text, {
      schema: "yaml-1.1",
      merge: true,
      uniqueKeys: false,
      stringKeys: false,
      lineCounter: lines,
      prettyErrors: false,
      customTags: (tags) =>
        tags.filter((tag) =>
          typeof tag === "string" || !(unsupportedTags.has(tag.tag) || ("format" in tag && tag.format === "TIME"))
        ),
      intAsBigInt: true,
    });
    const fault = document.errors[0];
    if (fault !== undefined) {
      throw new YamlSyntaxError(`yaml: line ${lines.linePos(fault.pos[0]).line}: ${fault.message}`);
    }
    const duplicates: string[] = [];
    let depth = 0;
    visit(document, {
      Scalar: (_key, node) => void (node.value = asGoReads(node)),
      Collection(_key, node, path) {
        depth = Math.max(depth, path.length);
        if (depth > 2 * codecLimits.depthMax) throw new YamlSyntaxError("yaml: exceeded max depth");
        if (!isMap(node)) return;
        const seen = new Set<string>();
        for (const pair of node.items) {
          if (!isPair(pair) || !isScalar(pair.key)) continue;
          const key = String(pair.key.value);
          if (seen.has(key) && duplicates.length < codecLimits.strictErrorsMax) {
            const line = lines.linePos(pair.key.range?.[0] ?? 0).line;
            duplicates.push(`line ${line}: key ${quote(key)} already set in map`);
          }
          seen.add(key);
        }
      },
    });
    return { value: document.toJS({ maxAliasCount: codecLimits.yamlAliasesMax }), duplicates };
  } catch (cause) {
    if (cause instanceof YamlSyntaxError) throw cause;
    // Library errors (too many aliases) and stack overflows (deep nesting) are both caused by the input.
    throw new YamlSyntaxError(`yaml: ${cause instanceof Error ? cause.message : "cannot be read"}`, { cause });
  }
}

function asGoReads({ value, source = "", type, tag }: Scalar): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  // Keep non-finite results as strings: `12e4567` is probably a commit hash, and a lone `.` is not a number.
  if (typeof value === "number" && !Number.isFinite(value) && !/inf|nan/i.test(source)) return source;
  return type === "PLAIN" && tag === undefined && /^0o[0-7]{1,17}$/.test(source) ? Number(source) : value;
}

export function encodeYaml(value: unknown): string {
  return stringify(value, { version: "1.1", compat: "core", lineWidth: 0, aliasDuplicateObjects: false });
}
