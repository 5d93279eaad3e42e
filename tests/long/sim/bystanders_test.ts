import assert from "node:assert/strict";
import type { Plan } from "../../sim/bystanders/plan.ts";
import { runBystandersSeed } from "../../sim/bystanders/run.ts";

Deno.test("no pod is evicted when a long partition of all workers heals, with the default timers", async () => {
  const machines = ["worker-1", "worker-2", "worker-3", "worker-4"];
  const plans: Plan[] = [{ workers: { verb: "partition", machines, forMs: 45_000 } }];
  const report = await runBystandersSeed(1, { script: { profile: "fast", controlPlanes: 1, workers: 4, plans } });
  assert.deepEqual([report.notReady, report.evicted], [4, 0]);
});

Deno.test("an apiserver that falls silent as a tainted node returns harms neither that node's pods nor other nodes", async () => {
  const plans = [0, 1, 2].map((number): Plan => ({
    workers: { verb: "partition", machines: ["worker-1"], forMs: 4_600 },
    gapMs: 0,
    controlPlane: { verb: "pause", machines: [`apiserver-${number}`], forMs: 4_500 },
  }));
  const report = await runBystandersSeed(1, { script: { profile: "fast", controlPlanes: 3, workers: 5, plans } });
  assert.deepEqual([report.notReady, report.evicted], [3, 0]);
});

Deno.test("drawn faults of the control plane and healed partitions harm no healthy node or pod", async () => {
  for (const seed of [1, 2]) assert.ok((await runBystandersSeed(seed)).faults.length >= 2);
});

Deno.test("a node that has returned keeps its pods while the removal of its taint waits on a silent apiserver", async () => {
  // This seed cuts the power of the controller manager's apiserver between the node's return and that removal.
  const { faults } = await runBystandersSeed(4180);
  assert.match(faults.join("\n"), /partition worker-1,worker-2\n.*power loss .*apiserver/);
});

Deno.test("a lost node keeps its taint through a pause of the controller manager or of its apiserver", async () => {
  // The second pause ends no term, but leaves every heartbeat in the cache too old.
  const pauses = [[1, 6_000, "controller-manager-0", 8_000], [960, 5_194, "apiserver-0", 3_391]] as const;
  for (const [seed, lostMs, machine, forMs] of pauses) {
    const plans: Plan[] = [{
      workers: { verb: "partition", machines: ["worker-1"], forMs: lostMs },
      controlPlane: { verb: "pause", machines: [machine], forMs },
    }];
    const report = await runBystandersSeed(seed, { script: { profile: "fast", controlPlanes: 1, workers: 2, plans } });
    assert.equal(report.notReady, 1);
  }
});
