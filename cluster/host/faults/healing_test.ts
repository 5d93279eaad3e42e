import assert from "node:assert/strict";
import { specOf } from "../../testing.ts";
import { namesToHeal } from "./healing.ts";
import type { Fault } from "./table.ts";

Deno.test("a pod that is gone is healed by its fault's name or selector, and an unknown target is an error", async () => {
  const none = () => Promise.resolve([]);
  const cluster = { spec: specOf(), instances: [], states: none, nodes: none, pods: none };
  // Healing reads no other field.
  const faults = ["web", "db"].map((app) => ({
    targets: [`pod/default/${app}`],
    intent: { targets: [`pod/app=${app}`], options: {} },
  })) as unknown as Fault[];
  const heal = (target: string, namespace = "default") => namesToHeal({ target, namespace }, faults, cluster);
  for (const target of ["pod/web", "pod/default/web", "app=web", "pod/app=web"]) {
    assert.deepEqual(await heal(target), ["pod/default/web"], target);
  }
  await assert.rejects(heal("pod/absent"), /absent/);
  await assert.rejects(heal("pod/app=web", "other"), /app=web/);
});
