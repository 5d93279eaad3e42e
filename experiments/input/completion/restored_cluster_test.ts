import assert from "node:assert/strict";
import type { PersistentVolume } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { diskAnnotation } from "../../../api/volume_binding.ts";
import { deployment, objectOf } from "../../../tests/kit/objects.ts";
import { Attachments } from "../../objects/attachment.ts";
import { ofKind } from "../../objects/objects.ts";
import { assumedIn, fieldOf, namesIn, uncheckedInput } from "../testing.ts";
import { restoredCluster } from "./restored_cluster.ts";

Deno.test("each restored object keeps the file and the line that it has in the dump", () => {
  const objects = [
    { object: { apiVersion: "v1", kind: "Node", metadata: { name: "n" } }, file: "nodes.json", line: 4 },
    { object: deployment("api", {}, { namespace: "default" }), file: "apps.json", line: 5 },
    { object: deployment("web", {}, { namespace: "default" }), file: "apps.json", line: 60 },
  ];
  const places = restoredCluster({ objects, assumptions: [] }).objects.map(({ file, line }) => `${file}:${line}`);
  assert.deepEqual(places, ["nodes.json:4", "apps.json:5", "apps.json:60"]);
});

const node = (name: string, fields: object = {}) => objectOf("v1", "Node", name, fields);
const restored = (...objects: KubeObject[]) => restoredCluster(uncheckedInput([node("n"), ...objects]));

function pod(name: string, spec: object = {}, metadata: object = {}): KubeObject {
  return objectOf("v1", "Pod", name, {
    metadata: { namespace: "default", ...metadata },
    spec: { nodeName: "n", containers: [{ name: "c", image: "a" }], ...spec },
  });
}

Deno.test("a node that is not Ready is restored as cordoned, and without the taints of its conditions", () => {
  const status = (ready: string) => ({
    conditions: [{ type: "PIDPressure", status: "False" }, { type: "Ready", status: ready }],
  });
  const taints = ["own", "node.kubernetes.io/disk-pressure", "node.kubernetes.io/unschedulable"].map((key) => ({
    key,
    effect: "NoSchedule",
  }));
  const result = restored(
    node("up", { status: status("True"), spec: { taints } }),
    node("down", { status: status("Unknown") }),
  );
  assert.deepEqual(namesIn(result).map((name) => fieldOf(result, name, "spec")), [{}, {}, { unschedulable: true }]);
  assert.deepEqual(result.nodes[1]?.taints, taints.slice(0, 1));
  assert.deepEqual(assumedIn(result), ["node/up taints", "node/down conditions"]);
});

Deno.test("what has ended or is in every cluster is left out silently, and any other loss is stated", () => {
  const result = restored(
    objectOf("v1", "Service", "kubernetes"),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "system-node-critical"),
    pod("leaving", {}, { deletionTimestamp: "2026-01-01T00:00:00Z" }),
    objectOf("batch/v1", "Job", "a"),
    objectOf("policy/v1beta1", "PodDisruptionBudget", "a"),
    pod("elsewhere", { nodeName: "gone" }),
    pod("invalid", { dnsPolicy: "Future" }),
  );
  assert.deepEqual(namesIn(result), ["node/n", "pod/invalid"]);
  assert.deepEqual(assumedIn(result), ["Job", "policy/v1beta1 PodDisruptionBudget", "pod/elsewhere", "pod/invalid"]);
});

Deno.test("a restored volume is a disk if a node must attach it, unless its pods show that nodes share it", () => {
  const size = { storage: "1Gi" };
  const accessModes = ["ReadWriteOnce"];
  function isDisk(source: object, hosts = ["n"], ...others: KubeObject[]): boolean {
    const volumes = [{ name: "a", persistentVolumeClaim: { claimName: "a" } }];
    const objects = restored(
      node("m"),
      objectOf("v1", "PersistentVolume", "a", { spec: { accessModes, capacity: size, ...source } }),
      objectOf("v1", "PersistentVolumeClaim", "a", {
        metadata: { namespace: "default" },
        spec: { accessModes, volumeName: "a", resources: { requests: size } },
      }),
      ...hosts.map((nodeName) => pod(nodeName, { nodeName, volumes })),
      ...others,
    ).objects.map(({ object }) => object);
    const [volume] = ofKind<PersistentVolume>(objects, "PersistentVolume");
    assert.ok(volume !== undefined);
    const isMarked = volume.metadata?.annotations?.[diskAnnotation] === "true";
    // The survey's model sees only the restored objects, and must agree with the cluster that runs them.
    assert.equal(new Attachments(objects).ofVolume(volume) === "required", isMarked);
    return isMarked;
  }
  const csi = (driver: string) => ({ csi: { driver, volumeHandle: "1" } });
  const driver = (name: string, attachRequired: boolean) =>
    objectOf("storage.k8s.io/v1", "CSIDriver", name, { spec: { attachRequired } });
  assert.equal(isDisk(csi("disk")), true);
  assert.equal(isDisk(csi("disk"), ["n", "m"]), false);
  assert.equal(isDisk(csi("disk"), ["n"], driver("disk", false)), false);
  assert.equal(isDisk(csi("nfs")), false);
  assert.equal(isDisk(csi("nfs"), ["n"], driver("nfs", true)), true);
  assert.equal(isDisk({ gcePersistentDisk: { pdName: "a" } }), true);
  assert.equal(isDisk({ cephfs: { monitors: ["a"] } }), false);
});

Deno.test("it is an assumption that nodes can share a volume whose driver is known only by its name", () => {
  const spec = {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    csi: { driver: "nfs", volumeHandle: "1" },
  };
  const volume = objectOf("v1", "PersistentVolume", "a", { spec });
  const driver = objectOf("storage.k8s.io/v1", "CSIDriver", "nfs", { spec: { attachRequired: false } });
  const isAssumed = (...objects: KubeObject[]) =>
    restored(...objects).assumptions.some(({ field }) => field === "spec.csi.driver");
  assert.deepEqual([isAssumed(volume), isAssumed(volume, driver)], [true, false]);
});

Deno.test("a restored Service loses its address, and a headless one stays headless", () => {
  for (const [clusterIP, expected] of [["192.0.2.1", undefined], ["None", "None"]]) {
    const service = objectOf("v1", "Service", "a", { spec: { clusterIP, ports: [{ port: 80 }] } });
    assert.equal(fieldOf(restored(service), "service/a", "spec.clusterIP"), expected);
  }
});

Deno.test("a restored pod for Windows gets the settings from which Pod Security has exempted it", () => {
  const result = restored(pod("a", { os: { name: "windows" } }), pod("b", { os: { name: "linux" } }));
  const securityContext = {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ["ALL"] },
    seccompProfile: { type: "RuntimeDefault" },
  };
  assert.partialDeepStrictEqual(fieldOf(result, "pod/a", "spec"), { containers: [{ securityContext }] });
  assert.doesNotMatch(JSON.stringify(fieldOf(result, "pod/b", "spec")), /seccompProfile/);
});

Deno.test("a pod that has not started does not show that its node can share a disk", () => {
  const spec = {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    csi: { driver: "disk", volumeHandle: "1" },
  };
  const claim = { accessModes: ["ReadWriteOnce"], volumeName: "v", resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "d", persistentVolumeClaim: { claimName: "data" } }];
  const marks = ["Pending", "Running"].map((phase) => {
    const objects = restored(
      node("m"),
      objectOf("v1", "PersistentVolume", "v", { spec }),
      objectOf("v1", "PersistentVolumeClaim", "data", { metadata: { namespace: "default" }, spec: claim }),
      pod("old", { nodeName: "n", volumes }),
      Object.assign(pod("new", { nodeName: "m", volumes }), { status: { phase } }),
    ).objects.map(({ object }) => object);
    return ofKind(objects, "PersistentVolume")[0]?.metadata?.annotations?.[diskAnnotation];
  });
  assert.deepEqual(marks, ["true", "false"]);
});

Deno.test("a volume that the dump lacks is made on the node of its running pod, and not of one that waits", () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "d", persistentVolumeClaim: { claimName: "data" } }];
  const pods = [
    pod("old", { nodeName: "n", volumes }),
    Object.assign(pod("new", { nodeName: "m", volumes }), { status: { phase: "Pending" } }),
    pod("unplaced", { nodeName: "", volumes }),
  ];
  for (const order of [pods, pods.toReversed()]) {
    const claim = objectOf("v1", "PersistentVolumeClaim", "data", { metadata: { namespace: "default" }, spec });
    const objects = restored(node("m"), claim, ...order).objects.map(({ object }) => object);
    assert.deepEqual(Object.values(ofKind(objects, "PersistentVolumeClaim")[0]?.metadata?.annotations ?? {}), ["n"]);
  }
});
