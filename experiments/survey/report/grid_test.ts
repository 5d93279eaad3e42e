import assert from "node:assert/strict";
import { gridOf } from "./grid.ts";
import { coverage, finding, impact, loss, report } from "./testing.ts";

Deno.test("a cell keeps the impact with the fewest ready pods, and an outage before an excused one", () => {
  const cases = [[impact({ lowest: 1 }), impact({ lowest: 2 })], [impact(), impact({ isExcused: true })]];
  for (const worstFirst of cases) {
    for (const impacts of [worstFirst, worstFirst.toReversed()]) {
      const { rows } = gridOf(report({ triedLosses: [loss("loss of a")], impacts }));
      assert.equal(rows[0]?.cells[0]?.worst, worstFirst[0]);
    }
  }
});

Deno.test("the first row is that of a workload with an error that is not accepted", () => {
  const findings = [
    finding({ workload: "a", severity: "warning" }),
    finding({ workload: "b", accepted: "" }),
    finding({ workload: "c" }),
  ];
  const { rows } = gridOf(report({ findings, coverage: { ...coverage, judged: ["a", "b", "c"] } }));
  assert.deepEqual(rows.map(({ workload }) => workload), ["c", "a", "b"]);
});

Deno.test("each loss has a column for up to 12 losses and 100 characters", () => {
  const columnsFor = (count: number, length: number) =>
    gridOf(report({ triedLosses: Array.from({ length: count }, (_, i) => loss(`${i}`.padEnd(length, "x"))) })).columns
      .length;
  assert.deepEqual([columnsFor(12, 2), columnsFor(13, 2), columnsFor(2, 50), columnsFor(2, 51)], [12, 1, 2, 1]);
});
