import assert from "node:assert/strict";
import { apart, node, objectOf, podsOf, requesting, workload, zonedNodes } from "../../../tests/kit/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import { volumeBlocks } from "../causes/volume_blocks.ts";
import { excuseFor } from "../excuses.ts";
import {
  app,
  autoscaler,
  budget,
  defaultClass,
  disk,
  disksInZones,
  fixture,
  lossOf,
  type Objects,
  quotaOn,
  withDisk,
  withOwnDisks,
} from "../testing.ts";
import { Placer } from "./placer.ts";

Deno.test("Placer takes the pods of a node or a zone at once, and those of a drain as their budget allows", async () => {
  const cluster = await fixture([zonedNodes(4), app({ on: ["n0", "n0", "n3", "n1"] }), budget()]);
  assert.partialDeepStrictEqual(await cluster.place(), { web: { before: 4, spared: 2, lowest: 2, after: 4 } });
  assert.partialDeepStrictEqual(await cluster.place(lossOf("zone")), { web: { spared: 1, lowest: 1, after: 4 } });
  assert.partialDeepStrictEqual(await cluster.place(lossOf("drain")), { web: { spared: 2, lowest: 3, after: 4 } });
  assert.deepEqual(await cluster.place(lossOf("node", { place: "n2" })), {});
});

Deno.test("Placer says which replacement a blocked drain waits for", async () => {
  const { web } =
    await (await fixture([node("n0"), node("n1", { cpu: 1 }), app({ on: ["n0", "n0"], cpu: 2 }), budget()])).place(
      lossOf("drain"),
    );
  assert.partialDeepStrictEqual(web, {
    after: 1,
    refusals: [{ node: "n0", isReady: true, reason: "awaits replacement" }],
  });
  assert.match(web?.refusals[0]?.detail ?? "", /Insufficient cpu/);
});

Deno.test("Placer keeps the worst order of arrival, and marks the damage that others do not show", async () => {
  const rivals = ["a", "b"].map((name) => app({ name, on: ["n0"], cpu: 3 }));
  const { a, b } = await (await fixture([node("n0"), node("n1", { cpu: 4 }), ...rivals])).place(lossOf("drain"));
  for (const each of [a, b]) assert.deepEqual([each?.after, each?.uncertain], [0, ["short"]]);
});

Deno.test("Placer opens the nodes of an upgrade again after each step", async () => {
  const loss = lossOf("upgrade", { workloads: ["deployment/web"], waves: [["n0", "n1"], ["n2"]] });
  assert.partialDeepStrictEqual(await (await fixture()).place(loss), { web: { lowest: 0, after: 2 } });
  assert.partialDeepStrictEqual(await (await fixture([app(), budget()])).place(loss), { web: { lowest: 1, after: 2 } });
  assert.partialDeepStrictEqual(await (await fixture([app(), budget({ minAvailable: 2 })])).place(loss), {
    web: { lowest: 2, refusals: [{ reason: "exhausted" }] },
  });
});

Deno.test("Placer scales a workload as far as the nodes have room", async () => {
  for (const maximum of [6, 7]) {
    const cluster = await fixture([app({ cpu: 4 }), autoscaler(maximum)]);
    assert.partialDeepStrictEqual(await cluster.place(lossOf("scale", { workloads: ["deployment/web"] })), {
      web: { after: 6, isStuck: maximum > 6 },
    });
  }
});

Deno.test("Placer replaces no pod once the only control plane is lost", async () => {
  const master = { ...node("n0"), metadata: { name: "n0", labels: { "node-role.kubernetes.io/control-plane": "" } } };
  const cluster = await fixture([master, node("n1"), app()]);
  assert.partialDeepStrictEqual(await cluster.place(), { web: { after: 1, obstacle: { kind: "control plane" } } });
  assert.equal(new Placer(cluster.model, 1).controlPlaneLossOf(lossOf("drain")), undefined);
});

Deno.test("Placer asks for new nodes only if there is an autoscaler, and not in a lost zone", async () => {
  const status = objectOf("v1", "ConfigMap", "cluster-autoscaler-status");
  const nodes = [node("n0", { pool: "first" }), node("n1", { pool: "second", zone: "b" })];
  const cases: [Objects, "node" | "zone", pool?: string][] = [[[], "node"], [[status], "node", "first"], [
    [status],
    "zone",
    "second",
  ]];
  for (const [objects, kind, pool] of cases) {
    const { web } = await (await fixture([nodes, app({ cpu: 5 }), ...objects])).place(lossOf(kind));
    assert.deepEqual(web?.obstacle?.newNodes, pool && new Map([[pool, 1]]));
  }
});

Deno.test("Placer lets a node hang if any of its pods waits for the deletion of the Node", async () => {
  const { db } = await (await fixture([app(), app({ name: "db", kind: "StatefulSet" })])).place();
  assert.deepEqual([db?.after, db?.ifDeleted?.after], [1, 2]);
});

Deno.test("Placer counts no new replica that needs the disk of another node", async () => {
  const pod = { ...withDisk.pod, ...apart("web", hostLabel) };
  const cluster = await fixture([app({ on: ["n0"], pod }), disk(), autoscaler(2)]);
  const { web } = await cluster.place(lossOf("scale", { workloads: ["deployment/web"] }));
  assert.deepEqual([web?.after, web?.obstacle?.kind], [1, "attachment"]);
});

Deno.test("Placer follows an upgrade beyond its first step", async () => {
  const cluster = await fixture([zonedNodes(4), app({ on: ["n0", "n1", "n2"] })]);
  const { web } = await cluster.place(
    lossOf("upgrade", { workloads: ["deployment/web"], waves: [["n0"], ["n1", "n2"]] }),
  );
  assert.equal(web?.lowest, 1);
});

Deno.test("Placer keeps a refused eviction that only some orders lead to", async () => {
  const rivals = ["a", "b"].flatMap((
    name,
  ) => [
    app({ name, on: ["n0", "n0"], cpu: 2 }),
    budget({ maxUnavailable: 1, selector: { matchLabels: { app: name } } }, name),
  ]);
  const { a, b } = await (await fixture([node("n0"), node("n1", { cpu: 2 }), ...rivals])).place(lossOf("drain"));
  assert.deepEqual([a?.refusals.length, b?.refusals.length], [1, 1]);
});

Deno.test("Placer keeps the order in which fewest of a workload's pods return", async () => {
  const rivals = ["a", "b"].map((name) => app({ name, on: ["n0", "n0"], cpu: 2 }));
  const { a, b } = await (await fixture([node("n0"), node("n1", { cpu: 2 }), ...rivals])).place();
  assert.deepEqual([a?.after, b?.after], [0, 0]);
});

Deno.test("Placer counts a preemption that happens only once the Node is deleted", async () => {
  const db = app({ name: "db", kind: "StatefulSet", on: ["n0"], cpu: 7, pod: { priority: 9 } });
  const { web } = await (await fixture([node("n0"), node("n1", { cpu: 7 }), app(), db])).place();
  assert.partialDeepStrictEqual(web, { lowest: 0, isServed: false, after: 2, ifDeleted: { after: 0 } });
});

Deno.test("Placer names the quota that stops a scaling, although earlier pods lack a node", async () => {
  const hard = { pods: "7" };
  const quota = objectOf("v1", "ResourceQuota", "pods", { spec: { hard }, status: { hard, used: { pods: "2" } } });
  const cluster = await fixture([app({ cpu: 4 }), autoscaler(8), quota]);
  const { web } = await cluster.place(lossOf("scale", { workloads: ["deployment/web"] }));
  assert.deepEqual([web?.after, web?.obstacle?.kind], [6, "quota"]);
});

Deno.test("Placer blames a lack of room only on a node that would otherwise take the pod", async () => {
  const kindWith = async (zone: string) => {
    const nodes = [node("n0"), node("n1", { zone: "b" }), node("small", { zone, cpu: 1 })];
    const cluster = await fixture([nodes, app({ cpu: 2, pod: apart("web", zoneLabel) })]);
    return (await cluster.place(lossOf("drain")))["web"]?.obstacle?.kind;
  };
  assert.deepEqual([await kindWith("a"), await kindWith("b")], ["room", "exclusion"]);
});

Deno.test("a replica that may use no node of its volume's zone is a warning, whatever room other zones have", async () => {
  const term = { matchExpressions: [{ key: zoneLabel, operator: "In", values: ["a"] }] };
  for (const cpu of [1, 8]) {
    const cluster = await fixture([
      node("n0"),
      node("n1", { zone: "b", cpu }),
      node("tainted", { spec: { taints: [{ key: "pool", effect: "NoSchedule" }] } }),
      app({ ...withDisk, kind: "StatefulSet" }),
      disk("ReadWriteMany", { nodeAffinity: { required: { nodeSelectorTerms: [term] } } }),
    ]);
    const { web } = await cluster.place(lossOf("drain"));
    assert.match(cluster.claim(volumeBlocks, "short", web), /^warning.*node affinity.*Add a node/);
    assert.equal(excuseFor(cluster.damage("short", web), cluster.input), undefined);
  }
});

Deno.test("Placer admits the claims of a StatefulSet's new replicas, and reuses those that remain", async () => {
  const limits = [{ type: "PersistentVolumeClaim", min: { storage: "2Gi" } }];
  const otherClass = objectOf("storage.k8s.io/v1", "StorageClass", "other", { provisioner: "disk.example.com" });
  const cases: [Objects, after: number, obstacle?: string][] = [
    [[quotaOn("requests.storage", "5Gi", "2Gi")], 5],
    [[quotaOn("requests.storage", "4Gi", "2Gi")], 4, "quota"],
    [[quotaOn("persistentvolumeclaims", 3, 2)], 3, "quota"],
    [[quotaOn("persistentvolumeclaims", 5, 3), disk("ReadWriteOnce", {}, "data-web-2")], 5],
    [[defaultClass(), quotaOn("fast.storageclass.storage.k8s.io/requests.storage", "4Gi", "2Gi")], 4, "quota"],
    [[objectOf("v1", "LimitRange", "sizes", { spec: { limits } })], 2, "admission"],
    [[otherClass], 2, "no node"],
  ];
  for (const [objects, after, obstacle] of cases) {
    const set = withOwnDisks(app({ kind: "StatefulSet" }));
    const cluster = await fixture([set, disksInZones(["a", "b"]), autoscaler(5, "StatefulSet"), ...objects]);
    // The second trial shows that the first has given its quota back.
    for (const _ of [1, 2]) {
      const { web } = await cluster.place(lossOf("scale", { workloads: ["statefulset/web"] }));
      assert.deepEqual([web?.after, web?.obstacle?.kind], [after, obstacle]);
    }
  }
});

Deno.test("Placer charges the ephemeral volumes of new replicas to the quota of the default class", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const pod = { volumes: [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec } } }] };
  const quota = quotaOn("fast.storageclass.storage.k8s.io/persistentvolumeclaims", 4, 2);
  const cluster = await fixture([app({ pod }), autoscaler(5), defaultClass(), quota]);
  const { web } = await cluster.place(lossOf("scale", { workloads: ["deployment/web"] }));
  assert.deepEqual([web?.after, web?.obstacle?.kind], [4, "quota"]);
});

Deno.test("Placer does not judge the scale-up of a custom workload that has pods of two revisions", async () => {
  const ownerReferences = [{
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Rollout",
    name: "web",
    uid: "1",
    controller: true,
  }];
  for (const names of [["web-a"], ["web-a", "web-b"]]) {
    const revisions = names.flatMap((name) => [
      { ...workload("ReplicaSet", name, 1, requesting(1)), metadata: { name, namespace: "default", ownerReferences } },
      ...podsOf("ReplicaSet", name, ["n0"], requesting(1)),
    ]);
    const cluster = await fixture([revisions, autoscaler(4, "Rollout")]);
    const { web } = await cluster.place(lossOf("scale", { workloads: ["rollout/web"] }));
    assert.equal(web?.isInconclusive, names.length > 1);
  }
});
