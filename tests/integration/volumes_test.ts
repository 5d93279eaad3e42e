import assert from "node:assert/strict";
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from "../../api/gen/types.ts";
import { nodes, persistentVolumeClaims, persistentVolumes, pods, storageClasses } from "../../api/resources.ts";
import {
  bindingAnnotations,
  diskLabel,
  isAccessibleFromNode,
  localProvisioner,
  otherMachineLabel,
} from "../../api/volume_binding.ts";
import type { RestClient } from "../../client/mod.ts";
import { delayVolumeBinding } from "../../cluster/host/addons/addons.ts";
import { connectLocalVolumes, serveLocalVolumes } from "../../controllers/mod.ts";
import { createTimers } from "../../platform/deno/clock.ts";
import type { HttpClient } from "../../platform/mod.ts";
import { World } from "./controllers_world.ts";

const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };

Deno.test("a PVC gets a volume of the default class, is protected while a pod uses it, and deletes the volume with it", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  const claim = () => client.get<PersistentVolumeClaim>(persistentVolumeClaims, "data", "default");
  await client.create<PersistentVolumeClaim>(persistentVolumeClaims, {
    metadata: { name: "data", namespace: "default" },
    spec,
  });
  await client.create<StorageClass>(storageClasses, {
    metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: localProvisioner,
  });
  await world.until(async () => (await claim()).status?.phase === "Bound", "the claim is bound, though it came first");
  const { volumeName = "", storageClassName } = (await claim()).spec ?? {};
  assert.equal(storageClassName, "standard");
  assert.deepEqual([...world.volumes], [volumeName]);
  const volume = await client.get<PersistentVolume>(persistentVolumes, volumeName);
  assert.equal(volume.spec?.hostPath?.path, `/volumes/${volumeName}`);

  const volumes = [
    { name: "data", persistentVolumeClaim: { claimName: "data" } },
    { name: "scratch", ephemeral: { volumeClaimTemplate: { spec } } },
  ];
  const containers = [{ name: "c", image: "i" }];
  await client.create<Pod>(pods, { metadata: { name: "web", namespace: "default" }, spec: { containers, volumes } });
  await world.until(() => world.volumes.size === 2, "the pod's own claim has a volume");
  await world.workPods();
  await client.delete(persistentVolumeClaims, "data", "default");
  await world.pass(2_000);
  assert.notEqual((await claim()).metadata?.deletionTimestamp, undefined, "deleted, and still there for its pod");

  await client.delete(pods, "web", "default", { gracePeriodSeconds: 0 });
  await world.until(
    async () => (await world.list(persistentVolumeClaims)).length + (await world.list(persistentVolumes)).length === 0,
    "claims and volumes are gone with the pod",
  );
  assert.equal(world.volumes.size, 0, "and so are the data");
});

Deno.test("a local volume is provisioned and deleted on its pod's machine, even if that machine is slow or briefly down", async () => {
  await using world = await World.begin();
  const { client, server: { time } } = world;
  for (const name of ["n1", "away"]) await world.addNode(name);
  const labels = { [otherMachineLabel]: "true", [diskLabel]: "away" };
  await client.patch(nodes, { name: "away" }, "merge", { metadata: { labels } });
  const done: string[] = [];
  const handler = serveLocalVolumes({
    make: (name) => time.sleep(12_000).then(() => `/away/${done.push("make") && name}`),
    remove: async () => void done.push("remove"),
  }, time);
  let isDown = false;
  const fetch: HttpClient["fetch"] = (url, init) =>
    isDown ? Promise.reject(new Error("no route")) : handler(new Request(url, init));
  world.otherDisks.set("away", connectLocalVolumes("https://away", { fetch }, time));
  await client.create<StorageClass>(storageClasses, {
    metadata: { name: "near" },
    provisioner: localProvisioner,
    volumeBindingMode: "WaitForFirstConsumer",
  });
  await client.create<PersistentVolumeClaim>(persistentVolumeClaims, {
    metadata: { name: "data", namespace: "default", annotations: { [bindingAnnotations.selectedNode]: "away" } },
    spec: { ...spec, storageClassName: "near" },
  });
  const volumes = () => world.list<PersistentVolume>(persistentVolumes);
  await world.pass(14_000);
  const [volume = {}] = await volumes();
  assert.deepEqual(volume.spec?.hostPath, { path: `/away/${volume.metadata?.name}`, type: "Directory" });
  const reaching = (await world.list<Node>(nodes)).filter((node) => isAccessibleFromNode(volume, node));
  assert.deepEqual(reaching.map(({ metadata }) => metadata?.name), ["away"]);

  isDown = true;
  await client.delete(persistentVolumeClaims, "data", "default");
  await world.pass(2_000);
  assert.equal((await volumes())[0]?.status?.phase, "Released", "the volume stays while its data do");
  isDown = false;
  await world.pass(4_000);
  assert.deepEqual([done, world.volumes.size, await volumes()], [["make", "remove"], 0, []]);
});

Deno.test("a claim loses its selected node if that Node does not exist, so that the scheduler chooses again", async () => {
  await using world = await World.begin();
  await world.client.create<StorageClass>(storageClasses, {
    metadata: { name: "near" },
    provisioner: localProvisioner,
    volumeBindingMode: "WaitForFirstConsumer",
  });
  await world.client.create<PersistentVolumeClaim>(persistentVolumeClaims, {
    metadata: { name: "data", namespace: "default", annotations: { [bindingAnnotations.selectedNode]: "gone" } },
    spec: { ...spec, storageClassName: "near" },
  });
  await world.pass(1_000);
  const [claim] = await world.list<PersistentVolumeClaim>(persistentVolumeClaims);
  assert.deepEqual([claim?.metadata?.annotations?.[bindingAnnotations.selectedNode], world.volumes.size], [
    undefined,
    0,
  ]);
});

Deno.test("the local volume provisioner rejects a kubelet's reply that gives an unrelated path such as /etc", async () => {
  const fetch = () => Promise.resolve(Response.json({ result: "/etc" }));
  await assert.rejects(connectLocalVolumes("https://away", { fetch }, createTimers()).make("pvc-1"), /not the path/);
});

Deno.test("switching a StorageClass to WaitForFirstConsumer by delete and recreate survives a crash between the two", async () => {
  await using world = await World.begin();
  const { client } = world;
  const fields = { provisioner: localProvisioner, reclaimPolicy: "Retain" };
  await client.create<StorageClass>(storageClasses, { metadata: { name: "standard" }, ...fields });
  const create: RestClient["create"] = (info, object) =>
    info === storageClasses ? Promise.reject(new Error("killed")) : client.create(info, object);
  await assert.rejects(delayVolumeBinding({ ...client, create }), /killed/);
  await delayVolumeBinding(client);
  const { reclaimPolicy, volumeBindingMode } = await client.get<StorageClass>(storageClasses, "standard");
  assert.deepEqual([reclaimPolicy, volumeBindingMode], ["Retain", "WaitForFirstConsumer"]);
});
