/** `tests/soak/installation_test.ts` compares such cases with Kubernetes's attach-detach controller. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { hostLabel } from "../objects/shapes.ts";

const storage = { storage: "1Gi" };
const mounting = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const disk = { csi: { driver: "example.com", volumeHandle: "a" } };

interface Change {
  readonly accessModes?: readonly string[];
  readonly source?: object;
  /** The nodes and phases of the pods that have the claim. */
  readonly present?: readonly (readonly [string, string])[];
  readonly others?: readonly object[];
  readonly pod?: object;
  readonly spec?: object;
}

function textOf({ verdict, remarks }: ReturnType<typeof answerIn>): string {
  const shown = remarks.filter((each) => each.verdict === "unknown");
  return [verdict, ...shown.map(({ code }) => code)].join(": ");
}

/** Returns the verdict, with its doubts, for a manifest. By default, one pod has the claim on `n0`. */
async function answerFor(manifest: object, change: Change): Promise<string> {
  const { accessModes = ["ReadWriteOnce"], source = disk, others = [], present = [["n0", "Running"]] } = change;
  const pods = podsOf("Deployment", "web", present.map(([node]) => node), requesting(1, mounting))
    .map((pod, i) => ({ ...pod, status: { phase: present[i]?.[1] } }));
  const cluster = [
    node("n0"),
    node("n1"),
    ...others,
    ...pods,
    objectOf("v1", "PersistentVolume", "disk", { spec: { accessModes, capacity: storage, ...source } }),
    objectOf("v1", "PersistentVolumeClaim", "data", {
      metadata: { name: "data", annotations: { "pv.kubernetes.io/bind-completed": "yes" } },
      spec: { accessModes, volumeName: "disk", resources: { requests: storage } },
      status: { phase: "Bound" },
    }),
  ];
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [manifest] });
  return textOf(answerIn(outcome));
}

function update(change: Change = {}): Promise<string> {
  const web = (cpu: number) =>
    workload("Deployment", "web", 1, requesting(cpu, { ...mounting, ...change.pod }), { ...change.spec });
  return answerFor(web(2), { ...change, others: [web(1), ...change.others ?? []] });
}

const doubted = "unknown: disk-may-be-held";

Deno.test("a rollout is doubted if its new pod may need the old pod's disk on another node", async () => {
  assert.equal(await update(), doubted);
  assert.equal(await update({ spec: { strategy: { type: "Recreate" } } }), "fits");
  assert.equal(await update({ spec: { strategy: { rollingUpdate: { maxUnavailable: 1 } } } }), "fits");
  assert.equal(await update({ pod: { nodeSelector: { [hostLabel]: "n0" } } }), "fits");
});

Deno.test("a volume that needs no attachment, or that only one node reaches, holds up no rollout", async () => {
  assert.equal(await update({ accessModes: ["ReadWriteMany"] }), "fits");
  assert.equal(await update({ source: { hostPath: { path: "/data" } } }), "fits");
  const driver = objectOf("storage.k8s.io/v1", "CSIDriver", "example.com", { spec: { attachRequired: false } });
  assert.equal(await update({ others: [driver] }), "fits");
  const matchExpressions = [{ key: hostLabel, operator: "In", values: ["n0"] }];
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  assert.equal(await update({ source: { ...disk, nodeAffinity } }), "fits");
});

Deno.test("a second replica or another workload that shares a disk is doubted", async () => {
  assert.equal(await update({ spec: { replicas: 2, strategy: { type: "Recreate" } } }), doubted);
  assert.equal(await answerFor(workload("Deployment", "backup", 1, requesting(1, mounting)), {}), doubted);
});

Deno.test("pods on two nodes show that a volume can be shared only if both run", async () => {
  assert.equal(await update({ present: [["n0", "Running"], ["n1", "Running"]] }), "fits");
  assert.equal(await update({ present: [["n0", "Running"], ["n1", "Pending"]] }), doubted);
  const pod = { nodeSelector: { [hostLabel]: "n1" } };
  assert.equal(await update({ present: [["n1", "Pending"], ["n0", "Running"]], pod }), doubted);
});

Deno.test("replicas that share a disk on one node are doubted when they are all created again", async () => {
  const web = (pod: object) =>
    workload("Deployment", "web", 2, requesting(1, { ...mounting, ...pod }), { strategy: { type: "Recreate" } });
  const live = { ...web({}), status: { replicas: 2, updatedReplicas: 2 } };
  const cluster = { present: [["n0", "Running"], ["n0", "Running"]], others: [live] } as const;
  assert.equal(
    await answerFor(web({ containers: [{ ...requesting(1).containers[0], image: "app:2" }] }), cluster),
    doubted,
  );
  assert.equal(await answerFor(web({}), cluster), "fits");
});

Deno.test("a driver's name exempts its volumes, and its CSIDriver overrules it", async () => {
  const source = { csi: { driver: "file.example.com", volumeHandle: "a" } };
  const driver = (spec: object) => objectOf("storage.k8s.io/v1", "CSIDriver", source.csi.driver, { spec });
  assert.equal(await update({ source }), "fits");
  assert.equal(await update({ source, spec: { strategy: { type: "Recreate" } } }), "fits");
  assert.equal(await update({ source, others: [driver({ attachRequired: false })] }), "fits");
  assert.equal(await update({ source, others: [driver({ attachRequired: true })] }), doubted);
  assert.equal(await update({ source, others: [driver({})] }), doubted);
});

Deno.test("replicas that share a new disk are doubted on any two nodes, since the disk may span zones", async () => {
  async function verdictFor(provisioner: string, zones: readonly string[], ...others: object[]): Promise<string> {
    const nodes = zones.map((zone, i) => node(`n${i}`, { zone }));
    const fields = { provisioner, volumeBindingMode: "WaitForFirstConsumer" };
    const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "disks", resources: { requests: storage } };
    const manifests = [
      objectOf("v1", "PersistentVolumeClaim", "data", { spec }),
      workload("Deployment", "web", 2, requesting(1, mounting)),
    ];
    const cluster = [...nodes, objectOf("storage.k8s.io/v1", "StorageClass", "disks", fields), ...others];
    return textOf(answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests })));
  }
  const volume = (name: string, source: object, provisioner = "example.com") =>
    objectOf("v1", "PersistentVolume", name, {
      metadata: { name, annotations: { "pv.kubernetes.io/provisioned-by": provisioner } },
      spec: { accessModes: ["ReadWriteOnce"], capacity: storage, storageClassName: "disks", ...source },
      status: { phase: provisioner === "" ? "Available" : "Released" },
    });
  assert.equal(await verdictFor("example.com", ["a", "b", "b"]), doubted);
  assert.equal(await verdictFor("example.com", ["a", "b", "c"]), doubted);
  assert.equal(await verdictFor("example.com", ["a"]), "fits");
  assert.equal(await verdictFor("rancher.io/local-path", ["a", "b", "b"]), "fits");
  const directory = volume("directory", { hostPath: { path: "/data" } });
  assert.equal(await verdictFor("example.com", ["a", "b"], directory), "fits");
  assert.equal(await verdictFor("example.com", ["a", "b"], directory, volume("disk", disk)), doubted);
  const handMade = volume("directory", { hostPath: { path: "/data" } }, "");
  assert.equal(await verdictFor("example.com", ["a", "b"], handMade), "unknown: not-modelled: disk-may-be-held");
  assert.equal(await verdictFor("kubernetes.io/no-provisioner", ["a", "b"], handMade), "fits");
});

Deno.test("applying a workload again is doubted if one of its pods waits for a disk on another node", async () => {
  const pod = fc.tuple(fc.constantFrom("n0", "n1"), fc.constantFrom("Running", "Pending"));
  const property = fc.asyncProperty(fc.array(pod, { minLength: 1, maxLength: 3 }), async (present) => {
    const nodesOf = (pods: typeof present) => new Set(pods.map(([name]) => name)).size;
    const isStuck = nodesOf(present) > 1 && nodesOf(present.filter(([, phase]) => phase === "Running")) < 2;
    const web = workload("Deployment", "web", present.length, requesting(1, mounting));
    const status = { replicas: present.length, updatedReplicas: present.length };
    const answer = await answerFor(web, { present, others: [{ ...web, status }] });
    assert.equal(answer, isStuck ? "unknown: disk-may-be-held" : "fits");
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});

Deno.test("applying a workload again is doubted if a pod that shares its disk has no node yet", async () => {
  const web = workload("Deployment", "web", 2, requesting(1, mounting));
  // The other node is so full that the simulation prefers the disk's node.
  const busy = podsOf("Deployment", "busy", ["n1"], requesting(6));
  const others = [{ ...web, status: { replicas: 2, updatedReplicas: 2 } }, ...busy];
  assert.equal(await answerFor(web, { present: [["n0", "Running"], ["", "Pending"]], others }), doubted);
});

Deno.test("a new pod is judged by its own node selector, and not by that of an older pod that waits", async () => {
  const pinned = requesting(1, { ...mounting, nodeSelector: { [hostLabel]: "n0" } });
  const spec = { updateStrategy: { type: "OnDelete" }, podManagementPolicy: "Parallel" };
  const others = [
    workload("StatefulSet", "db", 2, requesting(1, mounting), spec),
    ...podsOf("StatefulSet", "db", ["n0", ""], pinned),
    ...podsOf("Deployment", "busy", ["n1"], requesting(8)),
  ];
  const manifest = workload("StatefulSet", "db", 3, requesting(1, mounting), spec);
  assert.match(await answerFor(manifest, { present: [], others }), /^unknown.*disk-may-be-held/);
});
