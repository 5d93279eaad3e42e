import assert from "node:assert/strict";
import type { RestClient } from "../../../client/types.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { applyAddOns } from "./addons.ts";

Deno.test("applyAddOns() creates RBAC objects, ConfigMaps and StorageClasses concurrently, and Deployments after them", async () => {
  const existingAtStart = new Map<string, string[]>();
  const existing: string[] = [];
  const create: RestClient["create"] = async ({ kind }, object) => {
    existingAtStart.set(kind, [...existing]);
    await Promise.resolve();
    existing.push(kind);
    return object;
  };
  const spec: Partial<ClusterSpec> = { addOns: ["dns", "storage"], slice: 64, runtime: "container", workers: 1 };
  // These add-ons read no other field and call no other method.
  await applyAddOns(spec as ClusterSpec, { create } as RestClient);
  for (const kind of ["ServiceAccount", "ClusterRoleBinding", "ConfigMap", "StorageClass"]) {
    assert.deepEqual(existingAtStart.get(kind), [], kind);
    assert.ok(existingAtStart.get("Deployment")?.includes(kind), kind);
  }
});
