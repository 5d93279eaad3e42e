import assert from "node:assert/strict";
import { hostLabel, node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import type { BenchOptions } from "../bench/setup.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { capacityText } from "./report/text.ts";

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
  return { ...answerIn(outcome), lines: capacityText(outcome.report).split("\n") };
}

const stateless = workload("Deployment", "web", 1, requesting(1));
const questionsWithNewClaims: Record<string, Question> = {
  "a claim template": [workload("StatefulSet", "db", 1, requesting(1), { volumeClaimTemplates: [claim("own")] })],
  "a claim that no pod mounts": [stateless, claim("idle")],
};
const questionsWithBoundClaims: Record<string, Question> = {
  "a mounted claim": [workload("Deployment", "web", 1, mounting)],
  "an update": [workload("Deployment", "old", 1, { ...mounting, hostname: "changed" })],
  "a drain": { withoutNodes: ["a"] },
};

for (const [name, question] of Object.entries({ ...questionsWithNewClaims, ...questionsWithBoundClaims })) {
  Deno.test(`the first and last line of a fit with ${name} say which of pv, pvc and sc the dump lacks`, async () => {
    let partialFits = 0;
    for (const subset of subsets) {
      const { verdict, lines } = await answerTo(question, subset.map(([, object]) => object));
      if (verdict !== "fits") continue;
      const absent = storage.filter((each) => !subset.includes(each)).map(([kind]) => kind);
      // The class of a claim does not matter if the input shows its volume.
      const lacking = name in questionsWithBoundClaims && absent.join() === "sc" ? [] : absent;
      partialFits += Number(lacking.length > 0);
      for (const line of [lines[0] ?? "", lines.at(-1) ?? ""]) {
        const named = line.match(/^Fits\. Storage is not fully checked: ([^.]*)\./)?.[1] ?? "";
        assert.deepEqual(named.match(/\b(pvc?|sc)\b/g) ?? [], lacking.toSorted(), line);
      }
    }
    assert.ok(partialFits > 0);
  });
}

Deno.test("a fit names unchecked storage beside its verdict in a narrow text, and after several runs", async () => {
  const reportOf = async (options: BenchOptions) =>
    (await benchOn(cluster, { withoutNodes: ["a"], ...options })).report;
  const opening = /^Fits\. Storage is not fully checked: the dump has no csinodes, pv, pvc or sc\./;
  assert.match(capacityText(await reportOf({}), 60).split("\n").at(-1) ?? "", opening);
  assert.match(capacityText(await reportOf({ repeat: 2 })), opening);
});

Deno.test("an answer does not mention unchecked storage if no claim is concerned", async () => {
  for (const question of [[stateless], { withoutNodes: ["b"] }]) {
    assert.doesNotMatch((await answerTo(question, [])).summary, /Storage is not/);
  }
});

Deno.test("a refusal and a search for the fewest nodes name unchecked storage once, after their answer", async () => {
  const tooLarge = workload("Deployment", "web", 1, { ...mounting, ...requesting(1000) });
  const others = [workload("Deployment", "other", 1, mounting), ...podsOf("Deployment", "other", ["b"], mounting)];
  for (const question of [[tooLarge], { fewestNodes: true }]) {
    const { sentences } = await answerTo(question, others);
    const isAboutStorage = sentences.map((each) => each.startsWith("Storage is not fully checked"));
    assert.equal(isAboutStorage.filter(Boolean).length, 1, sentences.join(" "));
    assert.equal(isAboutStorage[0], false);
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
  const replacing = [workload("Deployment", "old", 1, spec, { strategy: { type: "Recreate" } })];
  const others = [...limited(1), ...disk("next")];
  assert.equal((await answerTo(replacing, [...others, ...disk("data", "a")])).verdict, "fits");
  assert.equal((await answerTo(replacing, [...others, ...disk("data"), ...disk("idle", "a")])).verdict, "does not fit");
  assert.match((await answerTo(replacing, [...others, ...disk("data")])).summary, /^Storage .* no volumeattachments\./);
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
