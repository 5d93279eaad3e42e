import assert from "node:assert/strict";
import { machine, rosterOf } from "../../testing.ts";
import { operationTest, threeMachines } from "../testing.ts";
import { faultToleranceText, machineRows, readMachinesOverview, requireOthersStopped } from "./overview.ts";

operationTest(
  "the machines' states and fault tolerance follow the loss of one machine after another",
  threeMachines,
  async (cluster) => {
    async function expectRows(states: string[], leaderCount: number, tolerance: RegExp): Promise<void> {
      await cluster.sleep(3_000);
      const rows = machineRows(await readMachinesOverview(cluster.context));
      assert.deepEqual(rows.map(({ state }) => state), states);
      assert.equal(rows.filter(({ members }) => members[0]?.role === "leader").length, leaderCount);
      assert.match(faultToleranceText(rows), tolerance);
    }
    await cluster.startStore();
    await expectRows(["Ready", "Ready", "Ready"], 1, /survives the loss of any one/);
    await cluster.stopMachine("c");
    await expectRows(["Ready", "Ready", "Unreachable"], 1, /not survive the loss of a or b:/);
    await cluster.stopMachine("b");
    await expectRows(["NoQuorum", "Unreachable", "Unreachable"], 0, /no quorum/);
  },
);

Deno.test("a machine is Ready with one of its members up, unless it is joining or leaving", () => {
  const roster = rosterOf(
    machine("a", [0, 1]),
    machine("b", [2], { state: "joining" }),
    machine("c", [3], { state: "leaving" }),
  );
  const up = new Set(["store-0", "store-2", "store-3"]);
  const rows = machineRows({ roster, up, responding: up, voters: up, learners: new Set(), leader: null });
  assert.deepEqual(rows.map(({ state }) => state), ["Ready", "Joining", "Leaving"]);
});

operationTest(
  "another machine counts as running while any of its ports is open",
  threeMachines,
  async ({ spec, platform, unreachable }) => {
    unreachable.add("b").add("c:6443").add("c:2390");
    await assert.rejects(requireOthersStopped(spec, platform), /Machine c at c still runs/);
    await requireOthersStopped(spec, platform, "c");
    unreachable.add("c:2391");
    await requireOthersStopped(spec, platform);
  },
);
