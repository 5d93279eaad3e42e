import assert from "node:assert/strict";
import type { PersistentVolume, PersistentVolumeClaim } from "../api/gen/types.ts";
import * as resources from "../api/resources.ts";
import { bindingAnnotations } from "../api/volume_binding.ts";
import { setUp } from "./test_cluster.ts";

const host = "kubernetes.io/hostname";

/** Nodes a and b, and claims of 1Gi that wait for their pod. Nobody binds them. */
async function withClass(storageClass: object) {
  const it = setUp();
  const create = (info: resources.ResourceInfo, name: string, rest: object) =>
    it.api.client.create(info, { metadata: { name, ...info.namespaced && { namespace: "default" } }, ...rest });
  for (const name of ["a", "b"]) await it.addNode(name);
  await create(resources.storageClasses, "disk", {
    provisioner: "csi",
    volumeBindingMode: "WaitForFirstConsumer",
    ...storageClass,
  });
  const scheduler = it.start();
  return {
    ...it,
    create,
    /** For one more pod the node that its claim is told, or why none is. */
    async verdict(name: string): Promise<string> {
      await create(resources.persistentVolumeClaims, name, {
        spec: { storageClassName: "disk", resources: { requests: { storage: "1Gi" } } },
      });
      await it.time.advance(100);
      await it.addPod(name, { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: name } }] } });
      await it.time.advance(300);
      const { metadata } = await it.api.client.get<PersistentVolumeClaim>(
        resources.persistentVolumeClaims,
        name,
        "default",
      );
      return metadata?.annotations?.[bindingAnnotations.selectedNode] ?? `${it.eventsOf(name)[0]?.message}`;
    },
    [Symbol.asyncDispose]: () => it.stop(scheduler),
  };
}

Deno.test("the scheduler reserves a free PV for only one PVC", async () => {
  await using it = await withClass({ provisioner: "kubernetes.io/no-provisioner" });
  await it.create(resources.persistentVolumes, "only", {
    spec: { storageClassName: "disk", capacity: { storage: "1Gi" } },
    status: { phase: "Available" },
  });
  await it.verdict("first");
  const { spec } = await it.api.client.get<PersistentVolume>(resources.persistentVolumes, "only");
  assert.equal(spec?.claimRef?.name, "first");
  assert.match(await it.verdict("second"), /2 node\(s\) didn't find available persistent volumes/);
});

Deno.test("the scheduler provisions a volume only where its StorageClass allows, up to the node's volume limit", async () => {
  await using it = await withClass({ allowedTopologies: [{ matchLabelExpressions: [{ key: host, values: ["b"] }] }] });
  await it.create(resources.csiNodes, "b", {
    spec: { drivers: [{ name: "csi", nodeID: "b", allocatable: { count: 2 } }] },
  });
  assert.deepEqual([await it.verdict("first"), await it.verdict("second")], ["b", "b"]);
  assert.match(await it.verdict("third"), /1 node\(s\) didn't find available .* 1 node\(s\) exceed max volume count/);
});

Deno.test("the scheduler provisions a volume only where its CSI driver has capacity", async () => {
  await using it = await withClass({});
  const offer = (name: string, capacity: string) =>
    it.create(resources.csiStorageCapacities, name, {
      storageClassName: "disk",
      capacity,
      nodeTopology: { matchLabels: { [host]: name } },
    });
  await it.create(resources.csiDrivers, "csi", { spec: { storageCapacity: true } });
  await offer("b", "1G");
  assert.match(await it.verdict("first"), /2 node\(s\) did not have enough free storage/);
  await offer("a", "1Gi");
  assert.equal(await it.verdict("second"), "a");
});

Deno.test("invalid StorageClass or CSIStorageCapacity topologies already in storage match no node", async () => {
  await using lacking = await withClass({ allowedTopologies: [{ matchLabelExpressions: [{ key: host }] }] });
  assert.match(await lacking.verdict("p"), /didn't find available/);
  await using odd = await withClass({});
  await odd.create(resources.csiDrivers, "csi", { spec: { storageCapacity: true } });
  const nodeTopology = { matchExpressions: [{ key: host, operator: "Like" }] };
  await odd.create(resources.csiStorageCapacities, "c", { storageClassName: "disk", capacity: "1Ti", nodeTopology });
  assert.match(await odd.verdict("p"), /did not have enough free storage/);
});

Deno.test("a pod that waits for its volume has its node in nominatedNodeName", async () => {
  await using it = await withClass({});
  const node = await it.verdict("p");
  await it.time.advance(2_000);
  assert.equal((await it.getPod("p")).status?.nominatedNodeName, node);
});

Deno.test("the scheduler provisions for an in-tree class, but not for a claim that names its volume or is another pod's", async () => {
  await using it = await withClass({ provisioner: "kubernetes.io/aws-ebs" });
  assert.match(await it.verdict("in-tree"), /^[ab]$/);
  const spec = { storageClassName: "disk", resources: { requests: { storage: "1Gi" } } };
  await it.create(resources.persistentVolumeClaims, "named", { spec: { ...spec, volumeName: "absent" } });
  await it.create(resources.persistentVolumeClaims, "scratch-v", { spec });
  await it.time.advance(100);
  await it.addPod("named", { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "named" } }] } });
  await it.addPod("scratch", { spec: { volumes: [{ name: "v", ephemeral: { volumeClaimTemplate: { spec } } }] } });
  await it.time.advance(300);
  assert.match(`${it.eventsOf("named")[0]?.message}`, /unbound immediate/);
  assert.match(`${it.eventsOf("scratch")[0]?.message}`, /was not created for pod default\/scratch/);
});
