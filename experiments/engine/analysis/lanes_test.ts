import assert from "node:assert/strict";
import { lanesOf, spansWhere } from "./lanes.ts";

function fault(name: string, fromMs: number, toMs: number) {
  return { components: [name], what: "killed", stopped: [name], cuts: [], fromMs, toMs };
}

Deno.test("spansWhere() finds faults that overlap or have no length, but not those that follow each other", () => {
  const both = (lasting: readonly unknown[]) => lasting.length === 2;
  assert.deepEqual(spansWhere([fault("a", 0, 10), fault("b", 5, Infinity)], both), [{ fromMs: 5, toMs: 10 }]);
  assert.deepEqual(spansWhere([fault("a", 5, 5), fault("b", 5, 5)], both), [{ fromMs: 5, toMs: 5 }]);
  assert.deepEqual(spansWhere([fault("a", 0, 5), fault("b", 5, 10)], both), []);
});

Deno.test("lanesOf() does not show a restarted process as the leader because the Lease still names it", () => {
  const name = "scheduler-0";
  const [lane] = lanesOf({
    names: [name],
    run: { fromMs: 100, toMs: 600 },
    faults: [fault(name, 200, Infinity)],
    changes: [{ atMs: 0, name, role: "standby" }, { atMs: 200, name, role: "down" }, {
      atMs: 300,
      name,
      role: "standby",
    }],
    overrides: [{ atMs: -Infinity, name, role: "leader", term: 0 }, { atMs: 500, name, role: "leader", term: 1 }],
  });
  assert.deepEqual(lane?.roles, [
    { fromMs: 0, toMs: 100, role: "leader", term: 0 },
    { fromMs: 100, toMs: 200, role: "down" },
    { fromMs: 200, toMs: 400, role: "standby" },
    { fromMs: 400, toMs: 500, role: "leader", term: 1 },
  ]);
  assert.deepEqual(lane?.faults, [{ fromMs: 100, toMs: 500, what: "killed" }]);
});
