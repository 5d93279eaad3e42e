import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import type { PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import { isPodActive, isPodAvailable } from "../../api/pods.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { ordinalOfPodName, revisionOf } from "./stateful_pods.ts";
import { statefulSet, StatefulSetSimulator } from "./stateful_testing.ts";

const names = (world: StatefulSetSimulator) => world.show().map((each) => each.replace(/^\(?(web-\d+).*$/, "$1"));
const data: PersistentVolumeClaim = {
  metadata: { name: "data", labels: { tier: "disk" } },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const owners = (world: StatefulSetSimulator, name: string) =>
  world.claims.get(name)?.metadata?.ownerReferences?.map((each) => `${each.kind}/${each.name}`);

Deno.test("reconcileStatefulSet() makes pods in order, each with its name, labels, host name and revision", () => {
  const world = new StatefulSetSimulator(statefulSet({ ordinals: { start: 2 } }));
  world.reconcile();
  deepEqual(world.show(), ["web-2: v1?"]);
  world.reconcile();
  deepEqual(world.show(), ["web-2: v1?"], "the next waits");
  world.setPhase("web-2", "Running");
  world.reconcile();
  deepEqual(world.show(), ["web-2: v1", "web-3: v1?"]);
  const pod = world.pods.get("web-3");
  const revision = world.set.status?.updateRevision ?? "";
  ok(world.revisions.has(revision));
  deepEqual(pod?.metadata?.labels, {
    app: "web",
    "statefulset.kubernetes.io/pod-name": "web-3",
    "apps.kubernetes.io/pod-index": "3",
    "controller-revision-hash": revision,
  });
  equal(pod?.spec?.hostname, "web-3");
  equal(pod?.spec?.subdomain, "headless");
  equal(pod?.metadata?.ownerReferences?.[0]?.uid, "sts");
  world.settle();
  deepEqual(world.set.status, {
    replicas: 3,
    readyReplicas: 3,
    availableReplicas: 3,
    currentReplicas: 3,
    updatedReplicas: 3,
    currentRevision: revision,
    updateRevision: revision,
    observedGeneration: 1,
    collisionCount: 0,
  });
  equal(world.events[0], "SuccessfulCreate Create Pod web-2 in StatefulSet web successful");
});

Deno.test("reconcileStatefulSet() waits for minReadySeconds, and requeues for when they end", () => {
  const world = new StatefulSetSimulator(statefulSet({ minReadySeconds: 10 }));
  world.reconcile();
  world.setPhase("web-0", "Running");
  equal(world.reconcile().requeueAfterMs, 10_000);
  deepEqual(names(world), ["web-0"]);
  world.now += 10_000;
  world.reconcile();
  deepEqual(names(world), ["web-0", "web-1"]);
});

Deno.test("reconcileStatefulSet() scales down from the highest ordinal, one pod at a time", () => {
  const world = new StatefulSetSimulator(statefulSet({ replicas: 4 }));
  world.settle();
  world.edit((spec) => spec.replicas = 1);
  world.reconcile();
  deepEqual(world.show(), ["web-0: v1", "web-1: v1", "web-2: v1", "(web-3: v1)"]);
  world.reconcile();
  equal(world.show()[2], "web-2: v1");
  world.advance("web-3");
  world.setPhase("web-0", "Pending");
  world.reconcile();
  deepEqual(world.show(), ["web-0: v1?", "web-1: v1", "web-2: v1"], "not while one that stays is not ready");
  world.settle();
  deepEqual(world.show(), ["web-0: v1"]);
  equal(world.events.at(-1), "SuccessfulDelete Delete Pod web-1 in StatefulSet web successful");
});

Deno.test("reconcileStatefulSet() recreates a Pending pod's missing PVC, with either policy", () => {
  for (const podManagementPolicy of ["OrderedReady", "Parallel"]) {
    const world = new StatefulSetSimulator(statefulSet({ podManagementPolicy, volumeClaimTemplates: [data] }));
    world.settle();
    world.claims.delete("data-web-1");
    world.reconcile();
    ok(!world.claims.has("data-web-1"), "not for a pod that runs");
    world.setPhase("web-1", "Pending");
    world.reconcile();
    ok(world.claims.has("data-web-1"), podManagementPolicy);
  }
});

Deno.test("reconcileStatefulSet() creates and deletes all pods at once with the Parallel policy", () => {
  const world = new StatefulSetSimulator(statefulSet({ podManagementPolicy: "Parallel" }));
  world.reconcile();
  deepEqual(names(world), ["web-0", "web-1", "web-2"]);
  world.edit((spec) => spec.ordinals = { start: 3 });
  world.reconcile();
  deepEqual(world.show(), [
    ...["(web-0: v1?)", "(web-1: v1?)", "(web-2: v1?)"],
    ...["web-3: v1?", "web-4: v1?", "web-5: v1?"],
  ]);
});

Deno.test("reconcileStatefulSet() replaces pods that failed or succeeded", () => {
  const world = new StatefulSetSimulator(statefulSet());
  world.settle();
  for (const phase of ["Failed", "Succeeded"]) {
    const before = world.pods.get("web-1")?.metadata?.uid;
    world.setPhase("web-1", phase);
    world.settle();
    ok(world.pods.get("web-1")?.metadata?.uid !== before);
    deepEqual(world.show(), ["web-0: v1", "web-1: v1", "web-2: v1"]);
  }
});

Deno.test("reconcileStatefulSet() updates from the highest ordinal down to the partition, and recreates lower pods at the old revision", () => {
  const world = new StatefulSetSimulator(statefulSet({
    updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 1 } },
  }));
  world.settle();
  const first = world.set.status?.updateRevision;
  world.setImage("v2");
  world.reconcile();
  deepEqual(world.show(), ["web-0: v1", "web-1: v1", "(web-2: v1)"]);
  world.settle();
  deepEqual(world.show(), ["web-0: v1", "web-1: v2", "web-2: v2"]);
  const { currentRevision, updateRevision, currentReplicas, updatedReplicas } = world.set.status ?? {};
  deepEqual([currentRevision, currentReplicas, updatedReplicas], [first, 1, 2]);
  ok(updateRevision !== first);
  world.delete("web-0");
  world.delete("web-2");
  world.settle();
  deepEqual(world.show(), ["web-0: v1", "web-1: v2", "web-2: v2"]);
  world.edit((spec) => spec.updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: 0 } });
  world.settle();
  deepEqual(world.show(), ["web-0: v2", "web-1: v2", "web-2: v2"]);
  equal(world.set.status?.currentRevision, updateRevision);
});

Deno.test("reconcileStatefulSet() with OnDelete updates a pod only after it is deleted", () => {
  const world = new StatefulSetSimulator(statefulSet({ updateStrategy: { type: "OnDelete" } }));
  world.settle();
  world.setImage("v2");
  world.settle();
  deepEqual(world.show(), ["web-0: v1", "web-1: v1", "web-2: v1"]);
  world.delete("web-0");
  world.settle();
  deepEqual(world.show(), ["web-0: v2", "web-1: v1", "web-2: v1"]);
});

Deno.test("reconcileStatefulSet() is blocked by a pod that never gets ready until that pod is deleted, as upstream", () => {
  const world = new StatefulSetSimulator(statefulSet());
  world.broken.add("v2");
  world.settle();
  world.setImage("v2");
  world.settle();
  deepEqual(world.show(), ["web-0: v1", "web-1: v1", "web-2: v2?"]);
  world.setImage("v3");
  world.settle();
  deepEqual(world.show(), ["web-0: v1", "web-1: v1", "web-2: v2?"]);
  world.delete("web-2");
  world.settle();
  deepEqual(world.show(), ["web-0: v3", "web-1: v3", "web-2: v3"]);

  const parallel = new StatefulSetSimulator(statefulSet({ podManagementPolicy: "Parallel" }));
  parallel.broken.add("v2");
  parallel.settle();
  parallel.setImage("v2");
  parallel.settle();
  parallel.setImage("v3");
  parallel.settle();
  deepEqual(parallel.show(), ["web-0: v3", "web-1: v3", "web-2: v3"], "Parallel does not wait for it");
});

Deno.test("reconcileStatefulSet() reuses the revision of an earlier template, and prunes the oldest unused ones", () => {
  const world = new StatefulSetSimulator(statefulSet({ revisionHistoryLimit: 1 }));
  world.settle();
  const first = world.set.status?.updateRevision;
  world.setImage("v2");
  world.settle();
  world.setImage("v1");
  world.settle();
  equal(world.set.status?.updateRevision, first);
  equal(world.revisions.get(first ?? "")?.revision, 3);
  for (const image of ["v4", "v5"]) {
    world.setImage(image);
    world.settle();
  }
  deepEqual([...world.revisions.values()].map((each) => each.revision).sort(), [4, 5]);
});

Deno.test("reconcileStatefulSet() adopts orphan pods with valid ordinal names, and releases pods whose labels stop matching", () => {
  const world = new StatefulSetSimulator(statefulSet({ replicas: 1 }));
  const orphan = (name: string): Pod => ({
    metadata: { name, namespace: "d", uid: name, labels: { app: "web" } },
    spec: { containers: [{ name: "c", image: "v1" }] },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  });
  for (const name of ["web-0", "web-00", "other-1"]) world.pods.set(name, orphan(name));
  world.reconcile();
  const ownerOf = (name: string) => world.pods.get(name)?.metadata?.ownerReferences?.map((each) => each.uid);
  deepEqual([ownerOf("web-0"), ownerOf("web-00"), ownerOf("other-1")], [["sts"], undefined, undefined]);
  world.reconcile();
  equal(world.pods.get("web-0")?.metadata?.labels?.["statefulset.kubernetes.io/pod-name"], "web-0");
  ok(world.events.includes("SuccessfulUpdate Update Pod web-0 in StatefulSet web successful"));
  world.settle();
  const pod = world.pods.get("web-0");
  if (pod !== undefined) world.pods.set("web-0", { ...pod, metadata: { ...pod.metadata, labels: {} } });
  world.reconcile();
  deepEqual(ownerOf("web-0"), []);
});

Deno.test("reconcileStatefulSet() creates each PVC before its pod, mounts it, and retains it across a scale-down", () => {
  const world = new StatefulSetSimulator(statefulSet({ volumeClaimTemplates: [data] }));
  const { actions } = world.decide();
  deepEqual(
    actions.flatMap((each) => each.kind === "create" ? [`${each.info.kind} ${each.object.metadata?.name}`] : [])
      .slice(1),
    ["PersistentVolumeClaim data-web-0", "Pod web-0"],
  );
  world.settle();
  const pod = world.pods.get("web-1");
  deepEqual(pod?.spec?.volumes, [{ name: "data", persistentVolumeClaim: { claimName: "data-web-1" } }]);
  const claim = world.claims.get("data-web-1");
  deepEqual(claim?.metadata?.labels, { tier: "disk", app: "web" });
  deepEqual(claim?.spec, data.spec);
  equal(claim?.metadata?.ownerReferences, undefined);
  equal(world.events[0], "SuccessfulCreate Create Claim data-web-0 Pod web-0 in StatefulSet web success");
  const uid = world.claims.get("data-web-2")?.metadata?.uid;
  world.edit((spec) => spec.replicas = 1);
  world.settle();
  world.edit((spec) => spec.replicas = 3);
  world.settle();
  equal(world.claims.get("data-web-2")?.metadata?.uid, uid);
});

Deno.test("reconcileStatefulSet() with Parallel creates each PVC just before its own pod", () => {
  const world = new StatefulSetSimulator(
    statefulSet({ podManagementPolicy: "Parallel", volumeClaimTemplates: [data] }),
  );
  world.claims.set("data-web-1", { metadata: { name: "data-web-1" } });
  const made = world.decide().actions.flatMap((each) => {
    if (each.kind === "create") return [each.object.metadata?.name];
    return each.kind === "createMany" ? each.objects.map(({ metadata }) => metadata?.name) : [];
  });
  deepEqual(made.slice(1), ["web-1", "data-web-0", "web-0", "data-web-2", "web-2"]);
});

Deno.test("reconcileStatefulSet() sets a PVC's owner to the set for whenDeleted: Delete, and to the pod for whenScaled: Delete", () => {
  const world = new StatefulSetSimulator(statefulSet({ volumeClaimTemplates: [data] }));
  world.settle();
  world.edit((spec) => spec.persistentVolumeClaimRetentionPolicy = { whenDeleted: "Delete", whenScaled: "Delete" });
  world.settle();
  deepEqual(owners(world, "data-web-2"), ["StatefulSet/web"]);
  ok(world.events.includes("SuccessfulUpdate Update Pod web-2 in StatefulSet web successful"));
  world.edit((spec) => spec.replicas = 2);
  world.reconcile();
  deepEqual(owners(world, "data-web-2"), ["Pod/web-2"]);
  deepEqual(owners(world, "data-web-1"), ["StatefulSet/web"]);
  world.settle();
  deepEqual([...world.claims.keys()], ["data-web-0", "data-web-1"]);
  world.edit((spec) => spec.persistentVolumeClaimRetentionPolicy = { whenDeleted: "Retain", whenScaled: "Delete" });
  world.settle();
  deepEqual(owners(world, "data-web-1"), []);
});

Deno.test("reconcileStatefulSet() does not create a pod while its predecessor's PVC is being deleted", () => {
  const world = new StatefulSetSimulator(statefulSet({
    volumeClaimTemplates: [data],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Delete" },
  }));
  const owner = { apiVersion: "v1", kind: "Pod", name: "web-0", uid: "earlier", controller: true };
  world.claims.set("data-web-0", { metadata: { name: "data-web-0", ownerReferences: [owner] } });
  world.reconcile();
  deepEqual(world.show(), []);
  world.claims.set("data-web-0", { metadata: { name: "data-web-0", deletionTimestamp: "2026-01-01T00:00:00Z" } });
  world.reconcile();
  deepEqual(world.show(), []);
  equal(
    world.events.at(-1),
    "FailedCreate Create Pod web-0 in StatefulSet web failed error: pvc data-web-0 is being deleted",
  );
  world.claims.delete("data-web-0");
  world.settle();
  equal(world.pods.size, 3);
});

Deno.test("reconcileStatefulSet() does not touch PVCs that another controller owns, and reports them", () => {
  const world = new StatefulSetSimulator(statefulSet({
    replicas: 1,
    volumeClaimTemplates: [data],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete", whenScaled: "Retain" },
  }));
  const owner = { apiVersion: "v1", kind: "Disk", name: "d", uid: "d", controller: true };
  world.claims.set("data-web-0", { metadata: { name: "data-web-0", ownerReferences: [owner] } });
  world.settle();
  deepEqual(owners(world, "data-web-0"), ["Disk/d"]);
  ok(world.events.some((each) => each.startsWith("ConflictingController PersistentVolumeClaim data-web-0 has")));
});

Deno.test("reconcileStatefulSet() only updates the status of a StatefulSet that is being deleted", () => {
  const world = new StatefulSetSimulator(statefulSet());
  world.reconcile();
  world.set = { ...world.set, metadata: { ...world.set.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } };
  world.setPhase("web-0", "Running");
  deepEqual(world.decide().actions.map(({ kind }) => kind), ["updateStatus"]);
});

Deno.test("reconcileStatefulSet() respects pod order and the partition, with one pod per ordinal, under random changes", () => {
  for (let seed = 1; seed <= 60; seed++) {
    const random = prng(seed);
    const ordered = random.int(3) > 0;
    const world = new StatefulSetSimulator(statefulSet({
      podManagementPolicy: ordered ? "OrderedReady" : "Parallel",
      minReadySeconds: random.int(2) * 3,
      ...(random.int(2) === 0 ? {} : { volumeClaimTemplates: [data] }),
    }));
    for (let i = 0; i < 150; i++) {
      if (random.int(12) === 0) disturb(world, random);
      const before = new Map(world.pods);
      const spec = world.set.spec;
      world.step(random);
      check(world, before, ordered, `seed ${seed} step ${i}`);
      equal(spec, world.set.spec);
    }
    const last = [...world.pods.values()].some((pod) => !isPodActive(pod));
    world.settle();
    const replicas = world.set.spec?.replicas ?? 0;
    const start = world.set.spec?.ordinals?.start ?? 0;
    deepEqual(names(world), Array.from({ length: replicas }, (_, i) => `web-${start + i}`), `seed ${seed} ${last}`);
  }
});

function disturb(world: StatefulSetSimulator, random: Prng): void {
  const pods = [...world.pods.keys()];
  const some = pods[random.int(Math.max(1, pods.length))] ?? "";
  switch (random.int(6)) {
    case 0:
      return world.edit((spec) => spec.replicas = random.int(6));
    case 1:
      return world.setImage(`v${random.int(4)}`);
    case 2:
      return world.edit((spec) => spec.ordinals = { start: random.int(3) });
    case 3:
      return world.edit((spec) =>
        spec.updateStrategy = { type: "RollingUpdate", rollingUpdate: { partition: random.int(4) } }
      );
    case 4:
      return world.delete(some);
    default:
      return world.setPhase(some, "Failed");
  }
}

/**
 * Checks the core's actions in one step against the state that it could see. Creating a name that exists throws by
 * itself.
 */
function check(world: StatefulSetSimulator, before: ReadonlyMap<string, Pod>, ordered: boolean, at: string): void {
  const { set } = world;
  const start = set.spec?.ordinals?.start ?? 0;
  const partition = start + (set.spec?.updateStrategy?.rollingUpdate?.partition ?? 0);
  const minReadySeconds = set.spec?.minReadySeconds ?? 0;
  const ordinal = (name: string) => ordinalOfPodName(set, name) ?? -1;
  const made = [...world.pods.values()].filter((pod) =>
    before.get(pod.metadata?.name ?? "")?.metadata?.uid !== pod.metadata?.uid
  );
  for (const pod of made) {
    const mine = ordinal(pod.metadata?.name ?? "");
    ok(mine >= start && mine < start + (set.spec?.replicas ?? 0), `${at}: made outside the range`);
    if (mine >= partition) equal(revisionOf(pod), set.status?.updateRevision, `${at}: made of an old revision`);
    if (!ordered) continue;
    for (let other = start; other < mine; other++) {
      const earlier = world.pods.get(`web-${other}`);
      ok(
        earlier !== undefined && isPodActive(earlier) && isPodAvailable(earlier, minReadySeconds, world.now),
        `${at}: web-${mine} before web-${other} is available`,
      );
    }
  }
  const doomed = [...world.pods.values()].filter((pod) =>
    pod.metadata?.deletionTimestamp !== undefined &&
    before.get(pod.metadata.name ?? "")?.metadata?.deletionTimestamp === undefined
  );
  if (ordered) ok(doomed.length + made.length <= 1, `${at}: more than one at a time`);
  for (const pod of doomed) {
    const mine = ordinal(pod.metadata?.name ?? "");
    const inRange = mine >= start && mine < start + (set.spec?.replicas ?? 0);
    if (inRange) ok(mine >= partition, `${at}: web-${mine} replaced below the partition`);
  }
}

Deno.test("reconcileStatefulSet() gives its pods a generateName beside their name", () => {
  const [creation] = new StatefulSetSimulator(statefulSet({})).decide().actions.slice(-1);
  ok(creation?.kind === "create");
  deepEqual([creation.object.metadata?.name, creation.object.metadata?.generateName], ["web-0", "web-"]);
});

Deno.test("a Parallel StatefulSet takes a terminating pod's claim back when it grows again or its policy changes", () => {
  const world = new StatefulSetSimulator(statefulSet({
    podManagementPolicy: "Parallel",
    volumeClaimTemplates: [data],
    persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete", whenDeleted: "Delete" },
  }));
  world.settle();
  const history = [
    () => world.edit((spec) => spec.replicas = 2),
    () => world.edit((spec) => spec.replicas = 3),
    () => world.edit((spec) => spec.persistentVolumeClaimRetentionPolicy = {}),
  ].map((change) => {
    change();
    world.reconcile();
    return owners(world, "data-web-2");
  });
  deepEqual(history, [["Pod/web-2"], ["StatefulSet/web"], []]);
});

Deno.test("a StatefulSet without `rollingUpdate` recreates a pod that its update has not reached from the old template", () => {
  const world = new StatefulSetSimulator(statefulSet({ updateStrategy: { type: "RollingUpdate" } }));
  world.settle();
  world.broken.add("v2");
  world.setImage("v2");
  world.settle();
  world.delete("web-0");
  world.settle();
  deepEqual(world.show(), ["web-0: v1", "web-1: v1", "web-2: v2?"]);
  world.broken.clear();
  world.setPhase("web-2", "Running");
  world.settle();
  deepEqual(world.show(), ["web-0: v2", "web-1: v2", "web-2: v2"]);
});

Deno.test("a Parallel rolling update deletes the highest pod once, even if it has ended, and waits for it", () => {
  for (const phase of ["Running", "Failed", "Succeeded"] as const) {
    const world = new StatefulSetSimulator(statefulSet({ podManagementPolicy: "Parallel" }));
    world.settle();
    world.setImage("v2");
    world.setPhase("web-2", phase);
    const actions = [...world.reconcile().actions, ...world.reconcile().actions];
    const deleted = actions.flatMap((action) => action.kind === "delete" ? action.objects : []);
    deepEqual(deleted.map(({ metadata }) => metadata?.name), ["web-2"], phase);
  }
});
