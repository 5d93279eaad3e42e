import { deepStrictEqual as equal } from "node:assert/strict";
import { maxSimWorkers } from "../../../cluster/sim/limits.ts";
import { defaultCluster } from "../experiment_file/read.ts";
import { virtualProblems } from "./virtual.ts";

Deno.test("the simulator refuses numbers of workers beyond its limits, and settings that it would ignore", async () => {
  const cluster = await defaultCluster();
  const count = (fields: object) => virtualProblems({ ...cluster, request: { ...cluster.request, ...fields } }).length;
  equal([0, 1, maxSimWorkers, maxSimWorkers + 1].map((workers) => count({ workers })), [1, 0, 0, 1]);
  equal([{}, { isHollow: true }, { options: { podPidsLimit: 9 } }].map((node) => count({ nodes: [{}, node] })), [
    0,
    1,
    1,
  ]);
  equal(
    [{}, { userPlugins: [{}] }, { extenders: [{}] }].map((profile) => count({ schedulerProfiles: [{}, profile] })),
    [0, 1, 1],
  );
  equal(virtualProblems({ ...cluster, given: ["nodeCpus", "runtime", "hollowNodes"] }), [
    "the simulator has no hollowNodes, but all its workers are simulated",
  ]);
});
