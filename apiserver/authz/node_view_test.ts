import assert from "node:assert/strict";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { utf8 } from "../../base/bytes.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import { nodeView } from "./node_view.ts";

const cached = (name: string, spec: object) => ({
  name,
  ...spec,
  bytes: utf8(JSON.stringify({ metadata: { name }, spec })),
});
const ref = (name: string) => ({ name, namespace: "n" });

Deno.test("a node uses its pods' volumes and their node Secrets, and its own attachments and slices", () => {
  const stored: Record<string, { name: string }[]> = {
    pods: [
      cached("used", { nodeName: "own", volumes: [{ persistentVolumeClaim: { claimName: "used" } }] }),
      cached("unused", { nodeName: "other" }),
    ],
    persistentvolumes: [
      cached("used", {
        claimRef: ref("used"),
        csi: { nodeStageSecretRef: ref("used"), controllerPublishSecretRef: ref("unused") },
      }),
      cached("unused", { claimRef: ref("unused"), csi: { nodeStageSecretRef: ref("unused") } }),
    ],
    volumeattachments: [cached("used", { nodeName: "own" })],
    resourceslices: [cached("used", { nodeName: "own" })],
  };
  const { nodeUses } = nodeView(({ resource }) => ({
    list: () => stored[resource],
    get: (_namespace: string, name: string) => stored[resource]?.find((it) => it.name === name),
  } as unknown as ResourceCache), defaultFeatures);
  for (const resource of ["pods", "persistentvolumes", "secrets", "volumeattachments", "resourceslices"] as const) {
    assert(nodeUses("own", resource, "n", "used"), resource);
    assert(!nodeUses("own", resource, "n", "unused"), resource);
    assert(!nodeUses("other", resource, "n", "used"), resource);
  }
  assert(!nodeUses("own", "secrets", "elsewhere", "used"));
});
