/** The released JSON of `chaos run SCENARIO`, on which programs rely. A field may be added, but none renamed or removed. */
import assert from "node:assert/strict";

/** The name of a type, with `?` if the value may be null; a list's one item; or an object's fields. */
type Shape = string | readonly [Shape] | { readonly [field: string]: Shape };

function all(type: Shape, ...fields: string[]): Record<string, Shape> {
  return Object.fromEntries(fields.map((field) => [field, type]));
}

const percentiles = { count: "number", ...all("number?", "p50", "p90", "p99", "max") };

const common = {
  ...all("string", "scenario", "timers"),
  ...all("number", "seed", "cores", "lostAcknowledgedWrites"),
  load: all("number", "operationsPerSecond", "operations", "shed"),
  green: "boolean",
};

export const scenarioShape: Shape = {
  ...common,
  ...all("string", "subject", "conclusion"),
  ...all("number", "kills", "unknownOutcomes", "acknowledgedWrites"),
  ...all(percentiles, "gapMs", "unavailableMs", "newLeaderMs", "watchesResumedMs"),
  latencyMs: all(all(percentiles, "writes", "reads", "probes"), "before", "during", "after"),
  errors: "object",
  watches: all("number", "gaps", "duplicates", "disorders", "resumes", "relists", "events", "watchers"),
  linearizable: {
    verdict: "string",
    operations: "number",
    checkMs: "number",
    counterexample: "string?",
    failing: "object?",
  },
  runs: [{
    target: "string",
    newLeader: "string?",
    notes: [{ member: "string", atMs: "number", what: "string" }],
    ...all("number?", "lastAckMs", "firstTroubleMs", "newLeaderMs", "firstAckMs"),
    ...all("number?", "watchesResumedMs", "unavailableMs", "firstProbeMs"),
  }],
};

export const nemesisShape: Shape = {
  ...common,
  ...all("number", "elapsedMs", "longestPauseMs", "memoryBytes"),
  faults: {
    ...all("number", "kill-leader", "kill-one", "kill-all", "pause-leader", "pause-one"),
    ...all("number", "partition-leader", "partition-one", "partition-one-way", "slow-links", "disk-full"),
  },
  operations: all("number", "reads", "acknowledgedWrites", "refused", "unknown", "untried"),
  latencyMs: all("number", "p50", "p99", "p999", "max"),
  linearizable: {
    verdict: "string",
    counterexample: "string?",
    ...all("number", "windows", "undecidedWindows", "operations", "checkMs"),
  },
  watches: {
    ...all("number", "watchers", "events", "resumes", "relists", "comparedRevisions"),
    violations: all(
      "number",
      "Filter",
      "Ordered",
      "Unique",
      "Atomic",
      "Bookmarkable",
      "Resumable",
      "Reliable",
      "PrevKV",
      "IsCreate",
    ),
    words: ["string"],
  },
  ended: "string?",
};

export function assertShape(value: unknown, shape: Shape, path = "report"): void {
  if (typeof shape === "string") {
    const fits = value === null ? shape.endsWith("?") : shape.replace("?", "") === `${typeof value}`;
    assert.ok(fits, `${path} is ${JSON.stringify(value)}, and not ${shape}`);
  } else if (Array.isArray(shape)) {
    assert.ok(Array.isArray(value), `${path} is not a list`);
    value.forEach((item, i) => assertShape(item, shape[0], `${path}[${i}]`));
  } else {
    assert.ok(typeof value === "object" && value !== null, `${path} is not an object`);
    for (const [field, inner] of Object.entries(shape)) {
      assertShape(Reflect.get(value, field), inner, `${path}.${field}`);
    }
  }
}
