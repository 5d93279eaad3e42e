import assert from "node:assert/strict";
import { containerResources, oomScoreOf } from "./limits_of.ts";
import { checkResize } from "./resize.ts";

const requesting = (memory: string) => ({ name: "c", resources: { requests: { memory } } });

Deno.test("a container without limits takes the pod's, and its CPU request defaults to its limit", () => {
  const pod = { spec: { containers: [], resources: { limits: { cpu: "2", memory: "9" } } } };
  assert.deepEqual(containerResources(pod, requesting("3")), {
    cpuRequestMillis: 2_000,
    cpuLimitMillis: 2_000,
    memoryRequestBytes: 3,
    memoryLimitBytes: 9,
  });
});

Deno.test("a sidecar is OOM-killed no earlier than the smallest container, with its share of the pod's request", () => {
  const sidecar = { ...requesting("10"), restartPolicy: "Always" };
  const spec = {
    initContainers: [sidecar],
    containers: [requesting("100"), requesting("200")],
    resources: { requests: { memory: "370" } },
  };
  assert.equal(oomScoreOf({ spec }, sidecar, 1_000), 1_000 - (100 + 60 / 3));
});

Deno.test("a resize is deferred up to the node's capacity, and infeasible beyond it", () => {
  const pod = (memory: string) => ({ spec: { containers: [requesting(memory)] } });
  const check = (memory: string) => checkResize(pod(memory), [pod("1")], { status: { allocatable: { memory: "4" } } });
  assert.deepEqual(["3", "4", "5"].map((it) => check(it)?.reason), [undefined, "Deferred", "Infeasible"]);
  assert.match(check("5")?.message ?? "", /requested: 5, capacity: 4$/);
});
