import assert from "node:assert/strict";
import type { Cgroup, CgroupResources, Cgroups } from "../../containers/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { QosCgroups } from "./qos_levels.ts";

Deno.test("QosCgroups sets the Burstable cgroup's CPU weight to the sum of its pods' requests, and BestEffort's to the minimum", async () => {
  const written: [path: string, resources: CgroupResources][] = [];
  const open = (path: string) => ({
    update: async (resources: CgroupResources) => void written.push([path, resources]),
  });
  const cgroups = { open: (path: string) => open(path) as Cgroup } as Cgroups; // what it uses of them
  const levels = new QosCgroups({ cluster: "c", node: "n" }, cgroups, createWorld({ seed: 1 }).host("n").platform.log);
  const burstable = (cpuRequestMillis: number) => ({ qosClass: "Burstable", resources: { cpuRequestMillis } }) as const;
  await levels.set("g", { qosClass: "Guaranteed", resources: { cpuRequestMillis: 4000 } });
  assert.equal(written.length, 0, "guaranteed pods lie beside the classes");
  await levels.set("a", burstable(200));
  await levels.set("b", burstable(300));
  await levels.set("e", { qosClass: "BestEffort", resources: {} });
  await levels.set("b", burstable(1000));
  await levels.remove("a");
  await levels.remove("a");
  assert.deepEqual(written.map(([path, { cpuRequestMillis }]) => [path, cpuRequestMillis]), [
    ["sauropod/c/n/burstable", 200],
    ["sauropod/c/n/burstable", 500],
    ["sauropod/c/n/besteffort", 0],
    ["sauropod/c/n/burstable", 1200],
    ["sauropod/c/n/burstable", 1000],
  ]);
});
