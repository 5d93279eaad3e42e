import assert from "node:assert/strict";
import type { ConfigMap } from "../../../api/gen/types.ts";
import { parseSpec } from "../../directory/mod.ts";
import { type ClusterSpec, sharedSettingsOf, withSharedSettings } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { joinConfigMap, joinedMachineSpec, objectsForJoining, parseJoinData, sharedSpec } from "./join_objects.ts";

function joinDataOf(fields: Partial<ClusterSpec>): Record<string, string> {
  const objects = objectsForJoining("", sharedSpec(parseSpec(specText("a", fields), "cluster.json")));
  const found: ConfigMap | undefined = objects.find(([, { metadata }]) => metadata?.name === joinConfigMap.name)?.[1];
  return found?.data ?? {};
}

Deno.test("a joining machine gets the cluster's Kubernetes version, and keeps it while other machines are upgraded", () => {
  const joined = { node: "n", number: 1, server: "192.0.2.1:6443", address: "192.0.2.2" };
  const spec = joinedMachineSpec(parseJoinData(joinDataOf({ kubernetesVersion: "1.34" })), {
    name: "a",
    port: 1,
    joined,
  });
  const published = sharedSettingsOf({ ...spec, kubernetesVersion: "1.35" } as ClusterSpec);
  assert.equal(withSharedSettings(spec, published).kubernetesVersion, "1.34");
});

Deno.test("settings published for joining machines are readable by older releases only if the cluster runs Kubernetes 1.36", () => {
  assert.deepEqual(Object.keys(joinDataOf({ kubernetesVersion: "1.36" })), ["cluster"]);
  assert.deepEqual(Object.keys(joinDataOf({ kubernetesVersion: "1.37" })), ["versionedCluster"]);
});
