/** `tests/soak/installation_test.ts` compares the cases with a missing driver with Kubernetes. */
import assert from "node:assert/strict";
import type { Volume } from "../../api/gen/types.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { hostLabel } from "../objects/shapes.ts";

const driver = "example.com";
const accessModes = ["ReadWriteMany"];
const storage = { storage: "1Gi" };
const mounting = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const claim = (spec: object) =>
  objectOf("v1", "PersistentVolumeClaim", "data", { spec: { accessModes, resources: { requests: storage }, ...spec } });
const volume = objectOf("v1", "PersistentVolume", "disk", {
  spec: { accessModes, capacity: storage, csi: { driver, volumeHandle: "a" } },
});
const bound = [claim({ volumeName: "disk" }), volume];
const csiNode = (name: string, ...drivers: string[]) =>
  objectOf("storage.k8s.io/v1", "CSINode", name, {
    spec: { drivers: drivers.map((each) => ({ name: each, nodeID: name })) },
  });

const codes: readonly string[] = ["driver-may-be-missing", "volume-may-not-mount", "volumes-partly-known"];

/** Returns the verdict, and those codes among its remarks. */
async function answerFor(cluster: readonly object[], pod: object = mounting, ...others: object[]): Promise<string> {
  const nodes = ["n0", "n1"].map((name) => node(name));
  const files = { "app.yaml": [...others, workload("Deployment", "web", 1, requesting(1, pod))] };
  const { verdict, remarks } = answerIn(
    await benchOn([...nodes, ...cluster], (at) => ({ add: [`${at}/app.yaml`] }), files),
  );
  const own = remarks.filter(({ code }) => codes.includes(code));
  return [verdict, ...own.map(({ code }) => code)].join(": ");
}

Deno.test("a pod is doubted if it may get a node that lacks the driver of its volume", async () => {
  const partly = [csiNode("n0", driver), csiNode("n1")];
  const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "files", { provisioner: driver });
  assert.equal(await answerFor([...bound, ...partly]), "unknown: driver-may-be-missing");
  assert.equal(
    await answerFor([storageClass, ...partly], mounting, claim({ storageClassName: "files" })),
    "unknown: driver-may-be-missing",
  );
  assert.equal(await answerFor([...bound, ...partly], { ...mounting, nodeSelector: { [hostLabel]: "n0" } }), "fits");
  assert.equal(await answerFor([...bound, csiNode("n0", driver), csiNode("n1", driver)]), "fits");
});

Deno.test("a missing driver is found for every form of volume, and also if no node has it", async () => {
  const ebs = "ebs.csi.aws.com";
  const classOf = (provisioner: string) =>
    objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner, volumeBindingMode: "WaitForFirstConsumer" });
  const volumeOf = (source: object) =>
    objectOf("v1", "PersistentVolume", "disk", {
      spec: { accessModes, capacity: storage, storageClassName: "own", ...source },
      status: { phase: "Available" },
    });
  const inline = (source: object) => ({ volumes: [{ name: "data", ...source }] });
  const csi = { csi: { driver: ebs, volumeHandle: "a" } };
  const inTree = { awsElasticBlockStore: { volumeID: "a" } };
  const unbound = claim({ storageClassName: "own" });
  const named = claim({ storageClassName: "own", volumeName: "disk" });
  const forms: Record<string, readonly [cluster: object[], pod: object, ...manifests: object[]]> = {
    "inline CSI": [[], inline({ csi: { driver: ebs } })],
    "inline in-tree": [[], inline(inTree)],
    "bound CSI": [[volumeOf(csi), named], mounting],
    "bound in-tree": [[volumeOf(inTree), named], mounting],
    "in-tree class": [[classOf("kubernetes.io/aws-ebs")], mounting, unbound],
    "free volume": [[classOf("kubernetes.io/no-provisioner"), volumeOf(csi)], mounting, unbound],
  };
  for (const [form, [cluster, ...rest]] of Object.entries(forms)) {
    const answerWith = (...csiNodes: object[]) => answerFor([...cluster, ...csiNodes], ...rest);
    assert.match(await answerWith(csiNode("n0", ebs), csiNode("n1")), /^unknown: driver-may-be-missing/, form);
    assert.match(await answerWith(csiNode("n0"), csiNode("n1")), /^unknown: driver-may-be-missing/, form);
    assert.doesNotMatch(await answerWith(csiNode("n0", ebs), csiNode("n1", ebs)), /driver-/, form);
  }
});

Deno.test("a provisioner that is on no node is doubted if anything shows that it is a CSI driver", async () => {
  const answerWith = (provisioner: string, ...others: object[]) =>
    answerFor(
      [objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner }), csiNode("n0"), csiNode("n1"), ...others],
      mounting,
      claim({ storageClassName: "own" }),
    );
  assert.match(await answerWith(driver), /^fits/);
  assert.match(await answerWith("csi.example.com"), /^unknown: driver-may-be-missing/);
  assert.match(await answerWith(driver, volume), /^unknown: driver-may-be-missing/);
  assert.match(
    await answerWith(driver, objectOf("storage.k8s.io/v1", "CSIDriver", driver, { spec: {} })),
    /^unknown: driver-may-be-missing/,
  );
});

Deno.test("the missing driver of a volume that a claim cannot get is no reason for doubt", async () => {
  const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "own", {
    provisioner: driver,
    volumeBindingMode: "WaitForFirstConsumer",
  });
  const answerWith = (phase: string, more: object = {}) => {
    const spec = {
      accessModes,
      capacity: storage,
      storageClassName: "own",
      csi: { driver: "old.example.com", volumeHandle: "a" },
      ...more,
    };
    const other = objectOf("v1", "PersistentVolume", "other", { spec, status: { phase } });
    return answerFor(
      [storageClass, other, csiNode("n0", driver), csiNode("n1", driver)],
      mounting,
      claim({ storageClassName: "own" }),
    );
  };
  assert.match(await answerWith("Available"), /^unknown: driver-may-be-missing/);
  assert.match(await answerWith("Released"), /^fits/);
  assert.match(await answerWith("Available", { capacity: { storage: "1Mi" } }), /^fits/);
});

Deno.test("a claim that is pending in a dump without any class is doubted like a new one", async () => {
  const alwaysPresent = [
    objectOf("v1", "ServiceAccount", "default"),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "low", { value: 1 }),
  ];
  const pending = { ...claim({ storageClassName: "" }), status: { phase: "Pending" } };
  assert.match(await answerFor([...alwaysPresent, pending]), /^unknown/);
  assert.match(await answerFor([...alwaysPresent, pending], {}), /^fits/);
  assert.match(await answerFor([...alwaysPresent, ...bound]), /^fits/);
});

Deno.test("a pod of the dump that waits for a missing driver counts only if the manifests have its workload", async () => {
  const verdictFor = async (name: string, host: string) => {
    const pods = podsOf("Deployment", "db", [host], requesting(1, mounting)).map((each) =>
      each.kind === "Pod" ? { ...each, status: { phase: "Pending" } } : each
    );
    const spec = requesting(1, name === "db" ? mounting : {});
    const cluster = [
      node("n0"),
      ...bound,
      csiNode("n0"),
      workload("Deployment", "db", 1, requesting(1, mounting)),
      ...pods,
    ];
    const files = { "app.yaml": [workload("Deployment", name, 1, spec)] };
    return answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files)).verdict;
  };
  for (const host of ["", "n0"]) {
    assert.deepEqual([await verdictFor("db", host), await verdictFor("web", host)], ["unknown", "fits"], host);
  }
});

Deno.test("a type of volume that Kubernetes has removed is doubted behind a claim", async () => {
  const cephfs = { monitors: ["192.0.2.1:6789"] };
  const old = objectOf("v1", "PersistentVolume", "disk", { spec: { accessModes, capacity: storage, cephfs } });
  assert.match(await answerFor([claim({ volumeName: "disk" }), old]), /^unknown: volume-may-not-mount/);
  const answerWith = (provisioner: string) =>
    answerFor(
      [objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner })],
      mounting,
      claim({ storageClassName: "own" }),
    );
  assert.match(await answerWith("kubernetes.io/rbd"), /^unknown: volume-may-not-mount/);
  assert.match(await answerWith("kubernetes.io/azure-file"), /^fits/);
});

Deno.test("a volume is doubted if its CSIDriver lacks its lifecycle mode", async () => {
  const csiNodes = [csiNode("n0", driver), csiNode("n1", driver)];
  const driverOf = (name: string, ...volumeLifecycleModes: string[]) =>
    objectOf("storage.k8s.io/v1", "CSIDriver", name, { spec: { volumeLifecycleModes } });
  const doubted = "unknown: volume-may-not-mount";
  assert.equal(await answerFor([...csiNodes, ...bound, driverOf(driver, "Ephemeral")]), doubted);
  assert.equal(await answerFor([...csiNodes, ...bound, driverOf("other", "Ephemeral")]), "fits");
});

Deno.test("a volume that the dump lacks may reach a node without its driver in another zone", async () => {
  const cluster = [
    ...["a", "b"].map((zone, i) => node(`n${i}`, { zone })),
    objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner: driver }),
    claim({ storageClassName: "own", volumeName: "disk", accessModes: ["ReadWriteOnce"] }),
    ...podsOf("Deployment", "other", ["n0"], requesting(1, mounting)),
    csiNode("n0", driver),
    csiNode("n1"),
  ];
  const files = { "app.yaml": [workload("Deployment", "web", 1, requesting(1, mounting))] };
  const { remarks } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files));
  assert.ok(remarks.some(({ code }) => code === "driver-may-be-missing"));
});

Deno.test("the replacement of a removed node's pod is doubted if the other node lacks its driver", async () => {
  const cluster = [node("n0"), node("n1"), ...bound, ...podsOf("Deployment", "web", ["n0"], requesting(1, mounting))];
  const verdictWith = async (...drivers: string[]) =>
    answerIn(
      await benchOn([...cluster, csiNode("n0", driver), csiNode("n1", ...drivers)], () => ({ withoutNodes: ["n0"] })),
    ).verdict;
  assert.deepEqual([await verdictWith(), await verdictWith(driver)], ["unknown", "fits"]);
});

Deno.test("the answer names every claim, and every workload whose own volume needs storage", async () => {
  const namesFor = async (...volumes: Volume[]) => {
    const files = { "app.yaml": [workload("Deployment", "web", 1, requesting(1, { volumes }))] };
    const { remarks } = answerIn(await benchOn([node("n0"), ...bound], (at) => ({ add: [`${at}/app.yaml`] }), files));
    return remarks.filter(({ code }) => code === "storage-assumed").flatMap(({ objects }) => objects).join();
  };
  assert.equal(await namesFor(...mounting.volumes), "persistentvolumeclaim/data");
  assert.equal(await namesFor({ name: "a", nfs: { server: "192.0.2.1", path: "/" } }), "deployment/web");
  assert.equal(await namesFor({ name: "a", emptyDir: {} }), "");
});

Deno.test("a claim that has lost its volume gets no stand-in, even if the dump has no volume at all", async () => {
  const lost = { ...claim({ volumeName: "disk" }), status: { phase: "Lost" } };
  assert.match(await answerFor([lost]), /^does not fit/);
});

Deno.test("--fewest-nodes doubts a pod that it moves to a node without its driver", async () => {
  const cluster = [
    node("n0"),
    node("n1", { cpu: 64 }),
    ...bound,
    csiNode("n0", driver),
    csiNode("n1"),
    ...podsOf("Deployment", "web", ["n0"], requesting(1, mounting)),
    ...podsOf("Deployment", "large", ["n1"], requesting(32)),
  ];
  const { verdict, remarks } = answerIn(await benchOn(cluster, () => ({ fewestNodes: true })));
  assert.deepEqual([verdict, remarks.map(({ code }) => code)], ["unknown", [
    "driver-may-be-missing",
    "storage-assumed",
  ]]);
});

Deno.test("a new claim without a class gets the default one, and then no volume without a class", async () => {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const fields = { metadata: { name: "usual", annotations }, provisioner: "kubernetes.io/no-provisioner" };
  const available = { ...volume, status: { phase: "Available" } };
  for (const spec of [{ volumeName: "disk" }, {}]) {
    const cluster = [available, objectOf("storage.k8s.io/v1", "StorageClass", "usual", fields)];
    assert.match(await answerFor(cluster, mounting, claim(spec)), /^does not fit/);
  }
});

Deno.test("a claim gets the volume that it names only if Kubernetes would bind them, and the answer says why not", async () => {
  async function summaryFor(volumeSpec: object, claimSpec: object, isPresent = false): Promise<string> {
    const spec = { accessModes, capacity: storage, hostPath: { path: "/a" }, ...volumeSpec };
    const named = {
      ...claim({ volumeName: "disk", storageClassName: "", ...claimSpec }),
      status: { phase: "Pending" },
    };
    const cluster = [node("n0"), objectOf("v1", "PersistentVolume", "disk", { spec }), ...isPresent ? [named] : []];
    const files = {
      "app.yaml": [...isPresent ? [] : [named], workload("Deployment", "web", 1, requesting(1, mounting))],
    };
    const { verdict, summary } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files));
    return `${verdict}: ${summary}`;
  }
  const claimRef = { namespace: "default", name: "data" };
  const small = { capacity: { storage: "1Mi" } };
  for (const isPresent of [false, true]) {
    assert.match(await summaryFor({}, {}, isPresent), /^fits/);
    assert.match(await summaryFor({ ...small, claimRef }, {}, isPresent), /^fits/);
    assert.match(await summaryFor(small, {}, isPresent), /^does not fit.*too small/);
    assert.match(await summaryFor({ storageClassName: "a" }, {}, isPresent), /^does not fit.*storageClassName/);
    assert.match(await summaryFor({}, { volumeMode: "Block" }, isPresent), /^does not fit.*volumeMode/);
    assert.match(
      await summaryFor({ claimRef: { ...claimRef, uid: "old" } }, {}, isPresent),
      /^does not fit.*different/,
    );
  }
});

Deno.test("a named volume is not refused for what the input leaves out", async () => {
  const spec = { accessModes, capacity: storage, storageClassName: "gp", hostPath: { path: "/a" } };
  const metadata = { annotations: { "pv.kubernetes.io/provisioned-by": "example.com/disks" } };
  const classed = objectOf("v1", "PersistentVolume", "disk", { metadata, spec });
  const named = claim({ volumeName: "disk" });
  assert.match(await answerFor([classed], mounting, named), /^fits/);
  const alwaysPresent = [
    objectOf("v1", "ServiceAccount", "default"),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "low", { value: 1 }),
  ];
  assert.match(await answerFor([volume, ...alwaysPresent], mounting, named), /^fits/);
  // A hand-written claim has no status, but its running pod shows that it is bound.
  const running = podsOf("Deployment", "other", ["n0"], requesting(1, mounting));
  assert.match(await answerFor([classed, named, ...running]), /^fits/);
});

Deno.test("a pending claim gets the absent volume that it names only from manifests that bring a fitting one", async () => {
  const volumeOf = (name: string, size: string) =>
    objectOf("v1", "PersistentVolume", name, {
      spec: { accessModes, capacity: { storage: size }, hostPath: { path: "/a" } },
    });
  const cluster = [volumeOf("other", "1Gi"), { ...claim({ volumeName: "disk" }), status: { phase: "Pending" } }];
  assert.match(await answerFor(cluster), /^does not fit/);
  assert.match(await answerFor(cluster, mounting, volumeOf("disk", "1Mi")), /^does not fit/);
  assert.match(await answerFor(cluster, mounting, volumeOf("disk", "1Gi")), /^fits/);
});

Deno.test("a pending claim of a class that binds at once may get a volume that the manifests bring", async () => {
  const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner: "example.org/files" });
  const cluster = [storageClass, { ...claim({ storageClassName: "own" }), status: { phase: "Pending" } }];
  const volumeOf = (size: string) =>
    objectOf("v1", "PersistentVolume", "disk", {
      spec: { accessModes, capacity: { storage: size }, storageClassName: "own", hostPath: { path: "/a" } },
    });
  assert.match(await answerFor(cluster, mounting, volumeOf("1Mi")), /^does not fit/);
  assert.match(await answerFor(cluster, mounting, volumeOf("1Gi")), /^unknown/);
  const pending = (name: string) => ({
    ...claim({ storageClassName: "own" }),
    metadata: { name },
    status: { phase: "Pending" },
  });
  const otherClass = { ...storageClass, metadata: { name: "other" } };
  assert.match(await answerFor([otherClass, pending("data")], mounting, volumeOf("1Gi")), /^fits/);
  for (const spec of [{}, { volumeName: "disk" }]) {
    const rival = { ...claim(spec), metadata: { name: "second" }, status: { phase: "Pending" } };
    assert.match(await answerFor([otherClass, pending("data"), rival], mounting, volumeOf("1Gi")), /^unknown/);
  }
  assert.match(
    await answerFor([otherClass, pending("second")], mounting, claim({ storageClassName: "own" }), volumeOf("1Gi")),
    /^unknown/,
  );
  assert.match(
    await answerFor([otherClass, pending("data"), pending("second")], mounting, volumeOf("1Gi")),
    /^unknown/,
  );
});

Deno.test("a claim that already waits for its provisioner is doubted", async () => {
  const fields = { provisioner: "example.org/files", volumeBindingMode: "WaitForFirstConsumer" };
  const answerWith = (annotations: object) =>
    answerFor([
      objectOf("storage.k8s.io/v1", "StorageClass", "own", fields),
      { ...claim({ storageClassName: "own" }), metadata: { name: "data", annotations }, status: { phase: "Pending" } },
    ]);
  assert.match(await answerWith({}), /^fits/);
  assert.match(await answerWith({ "volume.kubernetes.io/selected-node": "n0" }), /^unknown/);
  // The simulation holds the pod to the selected node, but the finished volume may serve other nodes too.
  assert.match(await answerWith({ "volume.kubernetes.io/selected-node": "elsewhere" }), /^unknown/);
});
