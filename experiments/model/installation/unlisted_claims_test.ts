import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import type { CapacityAnswer } from "../answer_types.ts";
import { hostLabel } from "../../objects/shapes.ts";

const common = { accessModes: ["ReadWriteOnce"], storageClassName: "own" };
const bound = { phase: "Bound" };

function claim(name: string, spec: object = {}): object {
  return objectOf("v1", "PersistentVolumeClaim", name, {
    spec: { ...common, resources: { requests: { storage: "1Gi" } }, ...spec },
  });
}

/** @param claimName the claim to which the volume is bound, if any */
function volume(name: string, host: string, claimName?: string): object {
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: hostLabel, operator: "In", values: [host] }] }] };
  const spec = { ...common, capacity: { storage: "1Gi" }, hostPath: { path: `/${name}` }, nodeAffinity: { required } };
  return objectOf("v1", "PersistentVolume", name, {
    spec: { ...spec, ...claimName && { claimRef: { namespace: "default", name: claimName, uid: claimName } } },
    status: claimName === undefined ? { phase: "Available" } : bound,
  });
}

function classOf(provisioner: string): object {
  return objectOf("storage.k8s.io/v1", "StorageClass", "own", {
    provisioner,
    volumeBindingMode: "WaitForFirstConsumer",
  });
}

function database(replicas: number): object {
  return workload("StatefulSet", "db", replicas, requesting(1), { volumeClaimTemplates: [claim("data")] });
}

function claimQuota(limit: number, used?: number): object {
  return objectOf("v1", "ResourceQuota", "q", {
    spec: { hard: { persistentvolumeclaims: `${limit}` } },
    ...used !== undefined && { status: { used: { persistentvolumeclaims: `${used}` } } },
  });
}

async function answerFor(cluster: readonly object[], manifests: readonly object[]): Promise<CapacityAnswer> {
  return answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests }));
}

const mount = { name: "data", persistentVolumeClaim: { claimName: "data-db-0" } };
const running = [node("n"), database(1), ...podsOf("StatefulSet", "db", ["n"], requesting(1, { volumes: [mount] }))];

Deno.test("a dump without its claims gives no firm verdict that the whole dump contradicts", async () => {
  const seen = new Set<string>();
  // The second replica's claim is retained on a node that exists or is gone, or else it is new.
  for (const retainedOn of ["n", "gone", undefined]) {
    const hosts = retainedOn === undefined ? ["n"] : ["n", retainedOn];
    const claims = hosts.map((_, i) => ({ ...claim(`data-db-${i}`, { volumeName: `v${i}` }), status: bound }));
    const volumes = hosts.map((host, i) => volume(`v${i}`, host, `data-db-${i}`));
    const quotaCases = [[[], []], [[claimQuota(2, claims.length)], []], [[], [claimQuota(1)]]] as const;
    for (const free of [[], [volume("free", "n")]]) {
      for (const [presentQuotas, newQuotas] of quotaCases) {
        const partial = [...running, classOf("kubernetes.io/no-provisioner"), ...volumes, ...free, ...presentQuotas];
        const manifests = [...newQuotas, database(2)];
        const whole = await answerFor([...partial, ...claims], manifests);
        const { verdict } = await answerFor(partial, manifests);
        const description = JSON.stringify({ retainedOn, free, presentQuotas, newQuotas });
        assert.ok([whole.verdict, "unknown"].includes(verdict), description);
        seen.add(verdict);
      }
    }
  }
  assert.deepEqual([...seen].sort(), ["does not fit", "fits", "unknown"]);
});

Deno.test("a new quota on storage is doubted if the dump lacks the claims that it would count", async () => {
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "requests.storage": "1Gi" } } });
  const manifests = [quota, claim("new"), workload("Deployment", "web", 1, requesting(1))];
  const disks = classOf("example.org/disks");
  assert.equal((await answerFor([...running, disks], manifests)).verdict, "unknown");
  assert.equal((await answerFor([node("n"), disks], manifests)).verdict, "fits");
});

Deno.test("an answer names the claims that it takes to be new because the dump has none", async () => {
  const { verdict, remarks = [] } = await answerFor([...running, classOf("example.org/disks")], [database(2)]);
  assert.equal(verdict, "fits");
  const named = remarks.find(({ code }) => code === "claims-taken-as-new")?.objects;
  assert.deepEqual(named, ["persistentvolumeclaim/data-db-1"]);
});

Deno.test("new claims are named even if the dump has many kinds, and shows no sign of a claim", async () => {
  const cluster = [
    node("n"),
    classOf("example.org/disks"),
    objectOf("v1", "ServiceAccount", "default"),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "low", { value: 1 }),
  ];
  assert.match((await answerFor(cluster, [database(1)])).summary, /taken to be new: \S+data-db-0\. .* add pvc and pv/);
  assert.doesNotMatch((await answerFor([...cluster, claim("other")], [database(1)])).summary, /has no claims/);
});

Deno.test("a workload is doubted if it mounts a claim that the dump lacks, and to which a volume is bound", async () => {
  const web = workload("Deployment", "web", 1, requesting(1, { volumes: [mount] }));
  const cluster = [node("n"), classOf("example.org/disks")];
  assert.equal((await answerFor([...cluster, volume("v", "gone", "data-db-0")], [web])).verdict, "unknown");
  assert.equal((await answerFor([...cluster, volume("v", "gone", "other")], [web])).verdict, "fits");
});

Deno.test("a pod that needs a node is doubted if the dump lacks its existing claim or that claim's volume", async () => {
  const cluster = [...running, classOf("example.org/disks")];
  const claims = [0, 1].map((i) => ({ ...claim(`data-db-${i}`, { volumeName: `v${i}` }), status: bound }));
  const volumes = [volume("v0", "n", "data-db-0"), volume("v1", "gone", "data-db-1")];
  const mountOfSecond = { name: "data", persistentVolumeClaim: { claimName: "data-db-1" } };
  const pending = podsOf("StatefulSet", "db", ["n", ""], requesting(1, { volumes: [mountOfSecond] })).slice(1);
  const verdictWith = async (...others: object[]) => (await answerFor([...cluster, ...others], [database(2)])).verdict;
  assert.equal(await verdictWith(...claims, ...volumes), "does not fit");
  assert.equal(await verdictWith(...claims), "unknown");
  assert.equal(await verdictWith(...pending, ...volumes), "unknown");
  assert.equal(await verdictWith(...pending), "unknown");
  // The first replica keeps its node, so the place of its volume does not matter.
  assert.equal((await answerFor([...cluster, ...claims], [database(1)])).verdict, "fits");
});
