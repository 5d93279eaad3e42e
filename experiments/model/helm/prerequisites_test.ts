import { deepStrictEqual as equal } from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { prerequisiteRemarks } from "./prerequisites.ts";
import type { Release } from "./releases.ts";
import { asHook, releaseWith, withMetadata } from "./testing.ts";

const usingSecret = (name = "key") => ({ volumes: [{ name: "v", secret: { secretName: name } }] });
const usingClaim = { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] };
const secret = objectOf("v1", "Secret", "key");
const claim = objectOf("v1", "PersistentVolumeClaim", "data");
const upgrade = { isUpgrade: true };

function web(spec: Partial<PodSpec> = usingSecret(), replicas = 1): KubeObject {
  return workload("Deployment", "web", replicas, requesting(1, spec));
}

function job(spec: Partial<PodSpec> = usingSecret(), status: object = {}): KubeObject {
  return objectOf("batch/v1", "Job", "task", {
    metadata: { namespace: "default" },
    spec: { template: { spec: requesting(1, spec) } },
    status,
  });
}

function check(
  cases: readonly [chart: KubeObject[], cluster: KubeObject[], Partial<Release>, expected: string][],
): void {
  for (const [i, [chart, cluster, fields, expected]] of cases.entries()) {
    const contents = contentsOf(uncheckedInput([node("n"), ...cluster]));
    const remarks = prerequisiteRemarks(releaseWith(chart, fields), chart, contents, cluster);
    equal(remarks.map(({ verdict, code }) => `${verdict}: ${code}`).join(), expected, `case ${i}`);
  }
}

Deno.test("a first hook cannot use an object of the main step, unless the cluster has or may have it", () => {
  const early = "does not fit: needed-before-creation";
  const ofUpgrade = withMetadata(job(), { annotations: { "helm.sh/hook": "pre-upgrade" } });
  check([
    [[asHook(job()), secret], [], {}, early],
    [[asHook(job()), secret], [secret], {}, ""],
    [[asHook(job()), secret], podsOf("Pod", "user", ["n"], requesting(1, usingSecret())), {}, ""],
    [[asHook(job()), secret], podsOf("Pod", "user", [""], requesting(1, usingSecret())), {}, early],
    [[asHook(job()), asHook(secret)], [], {}, ""],
    [[asHook(job())], [], {}, ""],
    [[ofUpgrade, secret], [], upgrade, "unknown: needed-from-earlier-revision"],
    [[ofUpgrade, secret], [objectOf("v1", "Secret", "other")], upgrade, early],
  ]);
});

Deno.test("a class is doubted if Helm deletes it, or creates it after a hook with a new claim", () => {
  const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "fast", { provisioner: "example.com" });
  const doubted = "unknown: storage-may-be-absent";
  const hooks = [asHook(claim), asHook(job(usingClaim))];
  check([
    [[web({})], [storageClass], { ...upgrade, deleted: new Set(["storageclass/fast"]) }, doubted],
    [[web({})], [storageClass], upgrade, ""],
    [[web({}), asHook(storageClass, "hook-succeeded")], [], {}, doubted],
    [[...hooks, storageClass], [], {}, doubted],
    [[...hooks, storageClass], [storageClass], {}, ""],
    [[asHook(job({})), storageClass], [], {}, ""],
    [[asHook(job(usingClaim)), claim, storageClass], [Object.assign({ status: { phase: "Bound" } }, claim)], {}, ""],
    [
      [web({})],
      [objectOf("storage.k8s.io/v1", "CSIDriver", "a")],
      { ...upgrade, deleted: new Set(["csidriver/a"]) },
      doubted,
    ],
  ]);
});

Deno.test("a workload cannot use a hook that is deleted, and a claim that a pod holds cannot be deleted", () => {
  const passing = asHook(secret, "hook-succeeded");
  const holder = (nodeName: string) => podsOf("Pod", "user", [nodeName], requesting(1, usingClaim));
  check([
    [[passing, web()], [], {}, "does not fit: needed-hook-deleted"],
    [[passing, web()], [], { isRendered: false }, "unknown: needed-hook-deleted"],
    [[passing, web(usingSecret(), 0)], [], {}, ""],
    [[asHook(claim)], holder("n"), {}, "does not fit: mounted-hook-deleted"],
    [[asHook(claim)], holder(""), {}, ""],
    [[asHook(claim, "hook-failed")], holder("n"), {}, ""],
    [[asHook(claim, "hook-succeeded"), asHook(job(usingClaim))], [], {}, "unknown: held-hook-deleted"],
    [[asHook(claim, "hook-succeeded"), asHook(job(usingClaim), "hook-succeeded")], [], {}, ""],
    [[asHook(claim), asHook(job(usingClaim))], [], {}, ""],
  ]);
});

Deno.test("an upgrade may delete a claim whose volume a claim template replaces", () => {
  const deleting = { ...upgrade, deleted: new Set(["persistentvolumeclaim/data"]) };
  const set = (name: string) =>
    workload("StatefulSet", "db", 1, requesting(1, usingClaim), { volumeClaimTemplates: [{ metadata: { name } }] });
  check([
    [[set("v")], [claim], deleting, ""],
    [[set("other")], [claim], deleting, "does not fit: needed-object-deleted"],
  ]);
});

Deno.test("an upgrade may not delete what a workload needs for its next pod", () => {
  const deleting = { ...upgrade, deleted: new Set(["secret/key"]) };
  const needed = "does not fit: needed-object-deleted";
  const ofOperator = "unknown: operator-object-deleted";
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Database", name: "db", uid: "1", controller: true }];
  const owned = (object: KubeObject) => withMetadata(object, { ownerReferences });
  const finished = job(usingSecret(), { conditions: [{ type: "Complete", status: "True" }] });
  const barePods = podsOf("Pod", "user", ["n"], requesting(1, usingSecret()));
  check([
    [[web()], [secret], deleting, needed],
    [[], [web()], deleting, needed],
    [[web({})], [web()], deleting, ""],
    [[], [job()], deleting, needed],
    [[], [finished], deleting, ""],
    [[], [owned(job())], deleting, ofOperator],
    [[], [owned(finished)], deleting, ""],
    [[], [owned({ ...web(), kind: "ReplicaSet" })], deleting, ""],
    [[], barePods, deleting, ""],
    [[], barePods.map(owned), deleting, ofOperator],
  ]);
});

Deno.test("an upgrade doubts the accounts and Secrets that its pods keep using and the dump does not show", () => {
  const before = web({ serviceAccountName: "old" });
  const running = (name: string) => podsOf("Deployment", "web", ["n"], requesting(1, usingSecret(name)));
  check([
    [[web({})], [before], upgrade, "unknown: account-may-be-deleted"],
    [[web({})], [before, objectOf("v1", "ServiceAccount", "old")], upgrade, ""],
    [[web({}), objectOf("v1", "ServiceAccount", "old")], [before], upgrade, ""],
    [[web({ serviceAccountName: "new" })], [before], upgrade, ""],
    [[web({ serviceAccount: "new" })], [before], upgrade, ""],
    [[web({})], [web({ serviceAccountName: "default" })], upgrade, ""],
    [[web()], running("key"), upgrade, "fits: perhaps-deleted"],
    [[web(usingSecret("web"))], running("web"), upgrade, "unknown: probably-deleted"],
    [[web()], running("key"), {}, ""],
    [[web()], running("other"), upgrade, ""],
    [[web()], [...running("key"), secret], upgrade, ""],
  ]);
});
