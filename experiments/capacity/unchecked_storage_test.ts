import assert from "node:assert/strict";
import { hostLabel, node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import type { BenchOptions } from "../bench/setup.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";

const shared = { accessModes: ["ReadWriteMany"], storageClassName: "files" };

function claim(name: string, spec: object = {}): object {
  return objectOf("v1", "PersistentVolumeClaim", name, {
    spec: { ...shared, resources: { requests: { storage: "1Gi" } }, ...spec },
  });
}

const mounting = requesting(1, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
const cluster = [
  node("a"),
  node("b"),
  workload("Deployment", "old", 1, mounting),
  ...podsOf("Deployment", "old", ["a"], mounting),
];
const storage = Object.entries({
  pvc: { ...claim("data", { volumeName: "v" }), status: { phase: "Bound" } },
  pv: objectOf("v1", "PersistentVolume", "v", {
    metadata: { name: "v", annotations: { "pv.kubernetes.io/provisioned-by": "example.org/nfs" } },
    spec: {
      ...shared,
      capacity: { storage: "1Gi" },
      nfs: { server: "files.test", path: "/" },
      claimRef: { namespace: "default", name: "data" },
    },
    status: { phase: "Bound" },
  }),
  sc: objectOf("storage.k8s.io/v1", "StorageClass", "files", { provisioner: "example.org/nfs" }),
});
const subsets = Array.from({ length: 2 ** storage.length }, (_, bits) => storage.filter((_, i) => bits >> i & 1));

/** A question is either the manifests to add, or the options of `bench`. */
type Question = readonly object[] | BenchOptions;

async function answerTo(question: Question, objects: readonly object[]) {
  const outcome = Array.isArray(question)
    ? await benchOn([...cluster, ...objects], (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": question })
    : await benchOn([...cluster, ...objects], question as BenchOptions);
  return answerIn(outcome);
}

const stateless = workload("Deployment", "web", 1, requesting(1));
/** Each question has the kinds that it needs. The class of a claim does not matter if the input shows its volume. */
const questions: Record<string, readonly [Question, string]> = {
  "a claim template": [
    [workload("StatefulSet", "db", 1, requesting(1), { volumeClaimTemplates: [claim("own")] })],
    "sc",
  ],
  "a claim that no pod mounts": [[stateless, claim("idle")], "sc"],
  "a mounted claim": [[workload("Deployment", "web", 1, mounting)], "pvc pv"],
  "an update": [[workload("Deployment", "old", 1, { ...mounting, ...requesting(2) })], "pvc pv"],
  "a drain": [{ withoutNodes: ["a"] }, "pvc pv"],
};

for (const [name, [question, needed]] of Object.entries(questions)) {
  Deno.test(`a question with ${name} is unknown if the dump lacks one of ${needed}`, async () => {
    for (const subset of subsets) {
      const { verdict, summary } = await answerTo(question, subset.map(([, object]) => object));
      const isWhole = needed.split(" ").every((kind) => subset.some(([each]) => each === kind));
      assert.deepEqual([verdict, /Storage is not fully checked/.test(summary)], [
        isWhole ? "fits" : "unknown",
        !isWhole,
      ], summary);
    }
  });
}

Deno.test("an answer does not mention unchecked storage if no claim is concerned", async () => {
  for (const question of [[stateless], { withoutNodes: ["b"] }]) {
    assert.doesNotMatch((await answerTo(question, [])).summary, /Storage is not/);
  }
});

const driver = "example.org/nfs";
const limited = (count: number) =>
  ["a", "b"].map((name) =>
    objectOf("storage.k8s.io/v1", "CSINode", name, {
      spec: { drivers: [{ name: driver, nodeID: name, allocatable: { count } }] },
    })
  );

function disk(name: string, nodeName?: string): object[] {
  const spec = { ...shared, capacity: { storage: "1Gi" }, csi: { driver, volumeHandle: name } };
  const attachment = { attacher: driver, nodeName, source: { persistentVolumeName: name } };
  return [
    objectOf("v1", "PersistentVolume", name, { spec, status: { phase: "Bound" } }),
    { ...claim(name, { volumeName: name }), status: { phase: "Bound" } },
    ...nodeName === undefined ? [] : [objectOf("storage.k8s.io/v1", "VolumeAttachment", name, { spec: attachment })],
  ];
}

Deno.test("an attachment takes a place only while its pod runs, unless it had no pod in the dump", async () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "next" } }];
  const spec = requesting(1, { volumes, nodeSelector: { [hostLabel]: "a" } });
  const replacing = [workload("Deployment", "old", 0, mounting), workload("Deployment", "new", 1, spec)];
  const others = [...limited(1), ...disk("next")];
  assert.equal((await answerTo(replacing, [...others, ...disk("data", "a")])).verdict, "fits");
  assert.equal((await answerTo(replacing, [...others, ...disk("data"), ...disk("idle", "a")])).verdict, "does not fit");
});

Deno.test("a pod is doubted if its own disk is still attached, or if it preempts a pod with a disk", async () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "next" } }];
  const asking = (more: object = {}) => [
    workload("Deployment", "web", 1, requesting(1, { volumes, nodeSelector: { [hostLabel]: "a" }, ...more })),
  ];
  const verdictOf = async (question: Question, ...objects: object[]) =>
    (await answerTo(question, [...disk("data", "a"), ...objects])).verdict;
  const high = objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 10 });
  assert.equal(await verdictOf(asking({ priorityClassName: "high" }), high, ...limited(1), ...disk("next")), "unknown");
  assert.equal(await verdictOf(asking({ priorityClassName: "high" }), high, ...limited(2), ...disk("next")), "fits");
  for (const nodeName of ["a", "b"]) {
    assert.equal(await verdictOf(asking(), ...limited(2), ...disk("next", nodeName)), "unknown", nodeName);
  }
});
