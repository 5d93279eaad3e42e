import assert from "node:assert/strict";
import fc from "fast-check";
import type { PodSpec } from "../../../api/gen/types.ts";
import { apart, objectOf, requesting, zonedNodes } from "../../../tests/kit/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import { app, budget, disk, fixture, lossOf, withDisk } from "../../survey/testing.ts";
import { Simulation } from "./simulation.ts";
import { UndoLog } from "./undo_log.ts";

const hosts = ["n0", "n1", "n2", "n3"];
const shapes = fc.record({
  kind: fc.constantFrom("Deployment", "Deployment", "StatefulSet", "Database", "Job", "Pod"),
  on: fc.array(fc.constantFrom(...hosts, ""), { minLength: 1, maxLength: 4 }),
  cpu: fc.integer({ min: 1, max: 4 }),
  priority: fc.integer({ min: 0, max: 2 }),
  rule: fc.constantFrom({}, {}, apart("w0", hostLabel), apart("w1", zoneLabel), withDisk.pod),
});
const losses = [
  ...hosts.flatMap((place) => [lossOf("node", { place }), lossOf("drain", { place })]),
  lossOf("zone"),
  lossOf("upgrade", { workloads: ["deployment/w0"], waves: [hosts.slice(0, 2), hosts.slice(2)] }),
];

/** Returns where every pod ends up, and why, once n0 is gone. */
function answerOf(simulation: Simulation): Promise<string[]> {
  return simulation.trial(async () => {
    simulation.removeNodes(new Set(["n0"]), (pods) => [...pods]);
    await simulation.settle();
    return [...simulation.pods, ...simulation.victims.map(({ victim }) => victim)].map((each) =>
      `${each.pod.metadata?.name} ${each.state} ${each.node} ${each.reason}`
    );
  });
}

Deno.test("Simulation.trial() leaves no trace: the answer for a node is the same after any other trials", async () => {
  const property = fc.asyncProperty(
    fc.array(shapes, { minLength: 2, maxLength: 6 }),
    fc.shuffledSubarray(losses, { maxLength: 4 }),
    fc.integer({ min: 5, max: 30 }),
    async (apps, others, quota) => {
      const cluster = await fixture([
        zonedNodes(hosts.length),
        disk(),
        objectOf("v1", "ConfigMap", "cluster-autoscaler-status"),
        objectOf("v1", "ResourceQuota", "pods", { spec: { hard: { pods: `${quota}` } } }),
        budget({ maxUnavailable: 1, selector: { matchLabels: { app: "w0" } } }),
        ...apps.map(({ priority, rule, ...shape }, i) => app({ ...shape, name: `w${i}`, pod: { priority, ...rule } })),
      ]);
      const first = await answerOf(cluster.model.simulation);
      for (const loss of others) await cluster.place(loss);
      assert.deepEqual(await answerOf(cluster.model.simulation), first);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 60 });
});

/** @param feasible for each attempt, the number of nodes that could take the pod */
function logOf(feasible: readonly number[], rule: Partial<PodSpec> = {}): UndoLog<never> {
  const log = new UndoLog<never>(0);
  for (const count of feasible) log.noteAttempt({ spec: requesting(1, rule) }, count);
  return log;
}

Deno.test("an UndoLog is contended if one of several pods had no more nodes than there were pods, and at most 8", () => {
  const many = Array(20).fill(50);
  const contended = [[2, 50], [50, 3, 50], [8, ...many]];
  const calm = [[], [0], [3, 50], [9, ...many]];
  for (const each of [...contended, ...calm]) {
    assert.equal(logOf(each).isContended, contended.includes(each), `${each}`);
  }
});

Deno.test("an UndoLog is scarce with at most 16 nodes, or with a rule by which one pod closes many nodes", () => {
  assert.deepEqual([[], [16, 50], [17]].map((each) => logOf(each).isScarce), [false, true, false]);
  const required = (...keys: string[]) => ({
    requiredDuringSchedulingIgnoredDuringExecution: keys.map((topologyKey) => ({ topologyKey })),
  });
  const isScarce = (affinity: object) => logOf([50], { affinity }).isScarce;
  assert.equal(isScarce({ podAntiAffinity: required(hostLabel) }), false);
  assert.equal(isScarce({ podAntiAffinity: required(hostLabel, zoneLabel) }), true);
  assert.equal(isScarce({ podAffinity: required(hostLabel) }), true);
});
