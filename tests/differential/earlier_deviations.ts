import type { Category } from "./categories.ts";
import type { KnownDifference } from "./known_difference.ts";

/** A gap in the emulation of an earlier version. It may not cover a request that only one side accepts. */
interface EmulationGap extends KnownDifference {
  readonly categories: readonly Exclude<Category, "panic" | "accepted" | "refused">[];
}

/** Replaces each value that an error shows, whether it is JSON or in Go's syntax. */
function withoutValues(side: string): string {
  // A Status without causes is compared by its message, which is then quoted.
  const text = side.replace(/^message: /, "").replaceAll(String.raw`value: \"null\"`, "value: null");
  const token = /"(?:[^"\\]|\\.)*"|[^]/y;
  const head = /(Invalid|Unsupported|Duplicate) value: |Not found: /g;
  let result = "";
  for (let at = 0; at < text.length;) {
    head.lastIndex = at;
    if (!head.test(text)) return result + text.slice(at);
    const start = head.lastIndex;
    let depth = 0;
    for (token.lastIndex = start; token.lastIndex < text.length;) {
      if (depth === 0 && /^[:;] /.test(text.slice(token.lastIndex, token.lastIndex + 2))) break;
      const next = token.exec(text)?.[0] ?? "";
      depth += Number("{[(".includes(next)) - Number("}])".includes(next));
    }
    result += `${text.slice(at, start)}VALUE`;
    at = token.lastIndex;
  }
  return result;
}

/** Where Sauropod keeps to later releases when it emulates an earlier one, in the order of docs/differences.md. */
export const earlierDeviations: readonly EmulationGap[] = [
  {
    kubernetesVersion: "1.33",
    categories: ["message"],
    detail: /\n/,
    normalize: (text) => text.replace(/\n(@@ |\s\s(&?core\.|\w+\{))[^]*?\n(?=; |$)/g, "\nDIFF"),
    reason: "The diff of an immutable spec is a unified diff of JSON, not go-cmp's.",
  },
  {
    kubernetesVersion: "1.33",
    categories: ["message"],
    detail: /value: |Not found: /,
    normalize: withoutValues,
    reason: "Some values in messages, such as structs with pointers, are not printed in Go's syntax.",
  },
  {
    kubernetesVersion: "1.33",
    cases: /^Pod: projected /,
    categories: ["warnings"],
    detail: /overlapping paths: (".*\)) with \1 <there/,
    reason: "A projected file is not said to overlap with itself.",
  },
  {
    kubernetesVersion: "1.33",
    cases: /^(writes: PUT configmaps\/absent.*"uid"|custom resources: apply spec\.parts\[0\]\.name removed)/,
    categories: ["code"],
    detail: /^(409 .* here> 404|500 .* here> 422)/,
    reason: "A PUT of an absent object with a uid is 404, and an applied item without its key is 422.",
  },
  {
    cases: /^Pod(Template)?: .*(\.image|pod-resources)/,
    categories: ["managedFields"],
    detail: /f:image|f:resources/,
    reason: "managedFields name the defaults of a field that a gate drops.",
  },
  {
    cases: /^deletes: /,
    categories: ["message"],
    detail: /^message: .*(cannot unmarshal|no kind|json parse error)/,
    reason: "DeleteOptions that cannot be decoded get the same code, in other words.",
  },
  {
    cases: /^ResourceSlice:/,
    categories: ["zeros", "managedFields"],
    detail: /^spec\.devices: null|f:spec\.f:devices: \{\}/,
    reason: "A ResourceSlice without devices has no `devices: null`.",
  },
  {
    cases: /^ResourceSlice:/,
    categories: ["causes"],
    detail: /must reference a counterSet|total number of shared counters/,
    reason: "With the alpha gate DRAPartitionableDevices, counters are checked by the rules of 1.35.",
  },
];
