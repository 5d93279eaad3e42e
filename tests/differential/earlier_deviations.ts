import type { Category } from "./categories.ts";
import { haveSameChanges, haveSameValues, withoutDiffs, withoutValues } from "./go_values.ts";
import type { KnownDifference } from "./known_difference.ts";

/** A gap in the emulation of an earlier version. It may not cover a request that only one side accepts. */
interface EmulationGap extends KnownDifference {
  readonly categories: readonly Exclude<Category, "panic" | "accepted" | "refused">[];
}

/** Where Sauropod keeps to later releases when it emulates an earlier one, in the order of DIFFERENCES.md. */
export const earlierDeviations: readonly EmulationGap[] = [
  {
    kubernetesVersion: "1.33",
    categories: ["message"],
    detail: /\n/,
    normalize: withoutDiffs,
    hasSameContent: haveSameChanges,
    reason: "The diff of an immutable spec is a unified diff of JSON, not go-cmp's.",
  },
  {
    kubernetesVersion: "1.33",
    categories: ["message"],
    detail: /value: |Not found: /,
    normalize: withoutValues,
    hasSameContent: haveSameValues,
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
