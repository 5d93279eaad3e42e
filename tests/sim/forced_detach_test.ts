import assert from "node:assert/strict";
import { csiMetadataKeys, uniqueVolumeName } from "../../api/csi.ts";
import * as resources from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import type { RestClient } from "../../client/mod.ts";
import { deleteRemovedNode } from "../../cluster/operations/control/portable.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";

/** Deletes a Node that has a volume in use, and returns the number of attachments after each wait. */
async function attachmentsAfterDeletion(
  deleteNode: (client: RestClient, name: string) => Promise<void>,
  waitsSeconds: readonly number[],
): Promise<number[]> {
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
  return await subject.drive(async () => {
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
    await deleteNode(client, "lost");
    const counts: number[] = [];
    for (const seconds of waitsSeconds) counts.push(await attachmentsAfter(seconds));
    return counts;
  });
}

Deno.test("a CSI volume that a deleted Node had in use is detached six minutes after its pod is collected", async () => {
  const counts = await attachmentsAfterDeletion((client, name) => client.delete(resources.nodes, name), [399, 23]);
  assert.deepEqual(counts, [1, 0]);
});

Deno.test("the volume of a worker or machine that Sauropod removes is detached at once", async () => {
  assert.deepEqual(await attachmentsAfterDeletion(deleteRemovedNode, [2]), [0]);
});
