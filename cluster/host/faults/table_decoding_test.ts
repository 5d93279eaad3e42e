import assert from "node:assert/strict";
import { asFaultChange, asFaultTable, describeFaults, noFaults } from "./table.ts";

const condition = { cut: false, delayMs: 0, jitterMs: 0, lossRate: 0 };
const link = { from: "a", to: "b", ...condition };
const disk = { component: "a", full: true, delayMs: 0 };
const description = { owner: "user", verb: "kill", targets: ["a"], lines: ["line"] };
const fault = {
  ...description,
  forMs: 0,
  unaffected: ["a"],
  podUids: ["a"],
  volumePodUids: ["a"],
  problem: "",
  lapse: "",
  links: [link],
  disks: [disk],
  clocks: [{ component: "a", offsetMs: -5, drift: -0.5 }],
  outages: [{ scope: "node", name: "a", state: "starved", share: 0.5 }],
  packets: [{ from: ["10.64.1.0/24"], to: null, ...condition }],
  volumes: [{ node: "a", podUid: "a", full: false, delayMs: 1 }],
  intent: { targets: ["a"], options: {}, healed: ["a"], shutDown: ["a"] },
  shutdown: { nodes: ["a"], regularMs: 1, criticalMs: 0 },
};
const lists = {
  links: [{ ...link, owner: "user" }],
  disks: [{ ...disk, owner: "user" }],
  faults: [description, fault],
};

/** Yields a copy for each value at any depth, in which that one has another type. */
function* withOneWrongType(value: unknown): Generator<unknown> {
  yield typeof value === "string" ? 1 : "1";
  if (typeof value !== "object" || value === null) return;
  for (const [key, each] of Object.entries(value)) {
    for (const wrong of withOneWrongType(each)) yield Object.assign(structuredClone(value), { [key]: wrong });
  }
}

Deno.test("a table of faults and an addition to it are refused if any one value has another type", () => {
  const cases = [
    [asFaultTable, { version: 1, ...lists }],
    [asFaultChange, { kind: "add", ...lists }],
  ] as const;
  for (const [decode, valid] of cases) {
    assert.partialDeepStrictEqual(decode(valid), valid);
    for (const wrong of withOneWrongType(valid)) assert.equal(decode(wrong), null, JSON.stringify(wrong));
  }
});

Deno.test("a fault with a negative duration or a clock that stands still is refused", () => {
  for (const fields of [{ forMs: -1 }, { clocks: [{ component: "a", offsetMs: 0, drift: -1 }] }]) {
    assert.equal(asFaultTable({ ...noFaults, faults: [{ ...description, ...fields }] }), null);
  }
});

Deno.test("a fault's remaining time is rounded up, and is never negative", () => {
  const at = (nowMs?: number) => describeFaults({ faults: [{ ...description, endsAtMs: 5_000 }, description] }, nowMs);
  assert.deepEqual([at(3_999), at(9_000), at()], [["line, for 2 s more", "line"], ["line, for 0 s more", "line"], [
    "line",
    "line",
  ]]);
});
