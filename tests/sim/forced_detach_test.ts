import assert from "node:assert/strict";
import { csiMetadataKeys, uniqueVolumeName } from "../../api/csi.ts";
import * as resources from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../../experiments/engine/file/fields.ts";
import { readExperiment } from "../../experiments/engine/file/read.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";

Deno.test("a CSI volume that a deleted Node had in use is detached six minutes after its pod is collected", async () => {
  const cluster = { controlPlanes: 1, workers: 1, timers: "upstream" };
  const { variants } = await readExperiment(
    JSON.stringify({ ...experimentFormat, cluster, steps: ["heal"] }),
    "a.yaml",
  );
  const { request } = must(variants[0]?.cluster, "the file has a cluster");
  await using subject = await virtualSubject(request, [], 1, { isAbridged: true });
  const { client, platform: { timers } } = subject;
  async function attachmentsAfter(seconds: number): Promise<number> {
    await timers.sleep(seconds * 1_000);
    return (await client.list(resources.volumeAttachments)).items.length;
  }
  await subject.drive(async () => {
    const csi = { driver: "san", volumeHandle: "lun" };
    const size = { storage: "1Gi" };
    const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
    const metadata = { name: "db", namespace: "default" };
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "db" } }];
    await client.create(resources.nodes, {
      metadata: { name: "lost", annotations: { [csiMetadataKeys.managedNode]: "true" } },
      status: { volumesInUse: [uniqueVolumeName(csi)] },
    });
    await client.create(resources.persistentVolumes, {
      metadata: { name: "lun" },
      spec: { ...common, csi, capacity: size },
    });
    await client.create(resources.persistentVolumeClaims, {
      metadata,
      spec: { ...common, resources: { requests: size } },
    });
    await timers.sleep(5_000);
    await client.create(resources.pods, {
      metadata,
      spec: { nodeName: "lost", volumes, containers: [{ name: "c", image: "a" }] },
    });
    assert.equal(await attachmentsAfter(5), 1);
    await client.delete(resources.nodes, "lost");
    assert.deepEqual([await attachmentsAfter(399), await attachmentsAfter(23)], [1, 0]);
  });
});
