/** Compares the values in error messages, which 1.33 prints in Go's syntax and later versions as JSON. */
import { formatQuantity, tryParseQuantity } from "../../api/quantity.ts";
import { formatTime } from "../../api/time.ts";
import { tryParseJson } from "../../base/json.ts";
import { mask } from "./compare.ts";

/** Splits a message into its text, in which each value is `VALUE`, and its values. */
function splitValues(side: string): { text: string; values: string[] } {
  // A Status without causes is compared by its message, which is then quoted.
  const unquoted = tryParseJson(side.replace(/^message: /, ""));
  const message = typeof unquoted === "string" ? unquoted : side;
  const token = /"(?:[^"\\]|\\.)*"|[^]/y;
  const head = /(Invalid|Unsupported|Duplicate) value: |Not found: /g;
  const values: string[] = [];
  let text = "";
  for (let at = 0; at < message.length;) {
    head.lastIndex = at;
    if (!head.test(message)) return { text: text + message.slice(at), values };
    const start = head.lastIndex;
    let depth = 0;
    for (token.lastIndex = start; token.lastIndex < message.length;) {
      if (depth === 0 && /^[:;] /.test(message.slice(token.lastIndex, token.lastIndex + 2))) break;
      const next = token.exec(message)?.[0] ?? "";
      depth += Number("{[(".includes(next)) - Number("}])".includes(next));
    }
    text += `${message.slice(at, start)}VALUE`;
    const value = message.slice(start, token.lastIndex);
    // Go prints some types of string without quotes.
    values.push(/["{[(]/.test(value) ? value : JSON.stringify(value));
    at = token.lastIndex;
  }
  return { text, values };
}

export function withoutValues(side: string): string {
  return splitValues(side).text;
}

const goQuantity =
  /resource\.Quantity\{i:resource\.int64Amount\{value:(-?\d+), scale:(-?\d+)\}, d:[^}]*\(nil\)\}[^}]*\}/g;
const diffedQuantity = /\{i: resource\.int64Amount\{[^{}\n]*\}, s: ("[^"]+"), Format: "\w+"\}/g;
const goTime = /time\.Date\((\d+), time\.(\w+), (\d+), (\d+), (\d+), (\d+), \d+, time\.\w+\)/g;

/** Rewrites the quantities and times in a text as JSON has them. */
function withPlainScalars(text: string): string {
  return text.replace(diffedQuantity, "$1").replace(goQuantity, '"$1e$2"').replace(
    goTime,
    (_, year, month, day, ...clock: string[]) => {
      const time = Date.parse(`${month} ${day}, ${year} ${clock.slice(0, 3).join(":")} UTC`);
      return year === "1" ? "null" : mask(JSON.stringify(formatTime(time)));
    },
  );
}

/** Returns the strings, numbers and true booleans in a text, without field names and zero values. */
function scalarsIn(text: string): Set<string> {
  const scalars = new Set<string>();
  for (
    const [token, isKey] of withPlainScalars(text).matchAll(
      /"(?:[^"\\]|\\.)*"(:)?|(?<![\w.])(?:0x[\da-f]+|-?\d[\d.e+]*|true)(?!\w)/g,
    )
  ) {
    if (isKey) continue;
    const scalar = token.startsWith('"') ? tryParseJson(token) ?? token : token === "true" ? true : Number(token);
    const quantity = tryParseQuantity(String(scalar));
    scalars.add(String(quantity ? formatQuantity({ nanos: quantity.nanos, format: "DecimalSI" }) : scalar));
  }
  return scalars.difference(new Set(["", "0", "false", "null"]));
}

/** Returns whether both sides show the same scalars. They do not where Go prints a pointer as its address. */
export function haveSameValues(theirs: string, ours: string): boolean {
  const [their = "", our = ""] = [theirs, ours].map((side) => splitValues(side).values.join(" "));
  const expected = scalarsIn(their);
  const actual = scalarsIn(our);
  return expected.isSubsetOf(actual) && actual.isSubsetOf(expected);
}

const diff = /\n(@@ |\s\s(&?core\.|\w+\{))[^]*?\n(?=; |$)/g;

export function withoutDiffs(side: string): string {
  return side.replace(diff, "\nDIFF");
}

/** Removes from our diff the references to Secrets that go-cmp has abbreviated to `{...}` in Kubernetes's. */
function withoutElidedSecrets(their: string, our: string): string {
  return our.replace(
    /"(SecretRef|SecretKeyRef)": \{[^{}]*\}/g,
    (text, field: string) =>
      their.split("\n").some((line) => line.includes(`${field}: `) && line.includes("{...}")) ? "" : text,
  );
}

/** Returns whether every value in the changed lines of our diffs is in Kubernetes's, and every changed value of theirs in ours. */
export function haveSameChanges(theirs: string, ours: string): boolean {
  const [their = "", our = ""] = [theirs, ours].map((side) => side.match(diff)?.join("\n") ?? "");
  const changed = (text: string) => scalarsIn(text.match(/^[-+].*/gm)?.map((line) => line.slice(1)).join("\n") ?? "");
  return changed(withoutElidedSecrets(their, our)).isSubsetOf(scalarsIn(their)) &&
    changed(their).isSubsetOf(scalarsIn(our));
}
