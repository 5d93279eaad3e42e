import assert from "node:assert/strict";
import type { OwnerReference } from "../../api/gen/types.ts";
import { manifestText, node, objectOf, requesting, workload } from "../../tests/kit/objects.ts";
import { Scratch } from "../input/dumps/test_layouts.ts";
import { readCluster } from "../input/mod.ts";
import { withMetadata } from "../model/helm/testing.ts";
import { objectsOf } from "../model/remark.ts";
import { readForCluster } from "./release.ts";
import { app, clusterOf, disk, service } from "./testing.ts";

Deno.test("plain manifests delete nothing, and get a remark only if their own pods do not fit", async () => {
  const dump = await clusterOf([app({ name: "old" }), app({ name: "pending", on: [""], cpu: 9 })]);
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    for (
      const [cpu, expected] of [[1, /^$/], [
        9,
        /^does not fit: pods-do-not-fit deployment\/web$/,
      ]] as const
    ) {
      await Deno.writeTextFile(path, manifestText(app({ cpu }).slice(0, 1)));
      const { remarks = [], deleted, read } = await readForCluster(dump, { add: [path] });
      assert.match(remarks.map((each) => `${each.verdict}: ${each.code} ${objectsOf(each)}`).join("\n"), expected);
      assert.deepEqual([deleted, read.assumptions], [[], []]);
    }
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("a finished Job that is applied again is no certain failure, although it has no room", async () => {
  const spec = { template: { spec: requesting(99, { restartPolicy: "Never" }) } };
  const status = { conditions: [{ type: "Complete", status: "True" }] };
  const job = objectOf("batch/v1", "Job", "task", { spec });
  const dump = await clusterOf([objectOf("batch/v1", "Job", "task", { spec, status })]);
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(path, manifestText([job, workload("Deployment", "web", 1, requesting(1))]));
    const { remarks = [] } = await readForCluster(dump, { add: [path] });
    assert.deepEqual(remarks.filter(({ code }) => code === "pods-do-not-fit").map(({ verdict }) => verdict), [
      "unknown",
    ]);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("Helm's output deletes nothing, but names the objects of the release that it lacks", async () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  const web = workload("Deployment", "web", 1, requesting(1));
  const installed = [
    web,
    workload("Deployment", "old", 1, requesting(1)),
    service(),
    objectOf("v1", "ServiceAccount", "a"),
  ];
  const dump = await clusterOf(installed.map((each) => withMetadata(each, { labels, annotations })));
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(path, manifestText([withMetadata(web, { labels })]));
    const { remarks = [], deleted, read } = await readForCluster(dump, { add: [path] });
    assert.deepEqual([deleted, remarks.filter(({ code }) => code === "not-modelled").flatMap(objectsOf)], [
      [],
      ["deployment/old", "service/web", "serviceaccount/a"],
    ]);
    assert.ok(read.assumptions.some(({ object }) => object === "the release"));
  } finally {
    await Deno.remove(path);
  }
});

async function readOn(cluster: readonly object[], application: readonly object[]): ReturnType<typeof readForCluster> {
  using scratch = new Scratch();
  const dump = await readCluster({ file: scratch.write(manifestText(cluster)) }, { isForInstallation: true });
  return await readForCluster(dump, { add: [scratch.write(manifestText(application))] });
}

function nodeRunning(kubeletVersion: string): object {
  return { ...node("a"), status: { ...node("a").status, nodeInfo: { kubeletVersion } } };
}

Deno.test("an object is doubted if the kubelets' version refuses it or drops a field of it", async () => {
  const web = (fields: object = {}) => workload("Deployment", "web", 1, requesting(1, fields));
  async function doubtsOn(kubeletVersion: string, ...application: object[]): Promise<string[]> {
    const { remarks = [] } = await readOn([nodeRunning(kubeletVersion)], application);
    return remarks.map((each) => `${each.verdict}: ${each.code} ${objectsOf(each)}`);
  }
  const numbered = objectOf("v1", "Service", "1-web", { spec: { ports: [{ port: 80 }] } });
  const overriding = web({ hostnameOverride: "other" });
  assert.deepEqual(await doubtsOn("v1.34.1", web(), service()), []);
  assert.deepEqual(await doubtsOn("v1.34.1", web(), numbered), ["unknown: version-differs service/1-web"]);
  assert.deepEqual(await doubtsOn("v1.34.1", overriding), ["unknown: version-differs deployment/web"]);
  assert.deepEqual(await doubtsOn("v1.36.0", overriding, numbered), []);
  const stored = await readOn([nodeRunning("v1.34.1"), numbered], [web(), numbered]);
  assert.deepEqual(stored.remarks, []);
  assert.deepEqual(stored.unchecked, []);
  const classIn = (version: string) =>
    objectOf(`storage.k8s.io/${version}`, "VolumeAttributesClass", "fast", { driverName: "d", parameters: { a: "b" } });
  const beta = await readOn([nodeRunning("v1.33.1"), classIn("v1beta1")], [web(), classIn("v1")]);
  assert.deepEqual(beta.remarks?.map(({ code }) => code), ["version-differs", "not-modelled"]);
  const { unchecked } = await readOn([nodeRunning("v1.28.3")], [web()]);
  assert.match(unchecked?.[0]?.sentence ?? "", /^The newest kubelet runs v1\.28\.3\./);
});

Deno.test("a shared disk is doubted, since the survey's runs try only some placements and judge no Job", async () => {
  const spec = {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
    storageClassName: "disk",
  };
  const disks = { provisioner: "ebs.csi.aws.com", volumeBindingMode: "WaitForFirstConsumer" };
  const cluster = [node("a"), node("b"), objectOf("storage.k8s.io/v1", "StorageClass", "disk", disks)];
  const volumes = [{ name: "d", persistentVolumeClaim: { claimName: "data" } }];
  const web = (name: string) => workload("Deployment", name, 1, requesting(1, { volumes }));
  async function codesWith(other: object): Promise<string[] | undefined> {
    const claim = objectOf("v1", "PersistentVolumeClaim", "data", { spec });
    return (await readOn(cluster, [claim, web("web"), other])).remarks?.map(({ code }) => code);
  }
  const template = { spec: requesting(1, { volumes, restartPolicy: "Never" }) };
  assert.deepEqual(await codesWith(objectOf("batch/v1", "Job", "backup", { spec: { template } })), [
    "disk-may-be-held",
  ]);
  assert.deepEqual(await codesWith(web("other")), ["disk-may-be-held"]);
});

Deno.test("the doubts of bench about storage hold for a survey", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumeClaimTemplates = [{ metadata: { name: "d" }, spec: { ...spec, storageClassName: "disk" } }];
  const application = [workload("StatefulSet", "db", 1, requesting(1), { volumeClaimTemplates })];
  const provisioner = "disk.csi.example.com";
  const clusterWith = (driver: string) => [
    node("a"),
    objectOf("storage.k8s.io/v1", "StorageClass", "disk", { provisioner, volumeBindingMode: "WaitForFirstConsumer" }),
    objectOf("storage.k8s.io/v1", "CSINode", "a", { spec: { drivers: [{ name: driver, nodeID: "a" }] } }),
  ];
  const real = withMetadata(node("a"), { uid: "1" });
  assert.deepEqual((await readOn([real], application)).remarks?.map(({ code }) => code), ["volumes-partly-known"]);
  assert.deepEqual((await readOn(clusterWith(provisioner), application)).remarks, []);
  const { remarks = [] } = await readOn(clusterWith("other.example.com"), application);
  assert.deepEqual(remarks.map(({ code }) => code), ["driver-may-be-missing"]);
});

Deno.test("an upgrade that deletes a claim gets a remark, because its data may be lost", async () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  const web = workload("Deployment", "web", 1, requesting(1));
  const claimWith = (name: string, policy: string) => {
    const [claim = {}, volume = {}] = disk("ReadWriteOnce", {}, name);
    return [
      withMetadata(claim, { labels, annotations: { ...annotations, "helm.sh/resource-policy": policy } }),
      volume,
    ];
  };
  const installed = [withMetadata(web, { labels, annotations }), ...claimWith("old", ""), ...claimWith("kept", "keep")];
  const { remarks = [] } = await readOn([node("a"), ...installed], [withMetadata(web, { labels })]);
  assert.deepEqual(remarks.filter(({ code }) => code === "claim-deleted").flatMap(objectsOf), [
    "persistentvolumeclaim/old",
  ]);
});

Deno.test("a claim is deleted with the StatefulSet that owns it, and stays if it has no owner", async () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  const web = workload("Deployment", "web", 1, requesting(1));
  const db = workload("StatefulSet", "db", 1, requesting(1));
  const [claim = {}, volume = {}] = disk();
  async function deletedWith(ownerReferences: OwnerReference[]): Promise<string[]> {
    const installed = [web, db].map((each) => withMetadata(each, { labels, annotations }));
    const cluster = [node("a"), ...installed, withMetadata(claim, { ownerReferences }), volume];
    const { remarks = [] } = await readOn(cluster, [withMetadata(web, { labels })]);
    return remarks.filter(({ code }) => code === "claim-deleted").flatMap(objectsOf);
  }
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "db" };
  const staying = { apiVersion: "apps/v1", kind: "Deployment", name: "web", uid: "web" };
  assert.deepEqual(await deletedWith([owner]), ["persistentvolumeclaim/data"]);
  assert.deepEqual(await deletedWith([staying, owner]), ["persistentvolumeclaim/data"]);
  assert.deepEqual(await deletedWith([staying]), []);
  assert.deepEqual(await deletedWith([]), []);
});
