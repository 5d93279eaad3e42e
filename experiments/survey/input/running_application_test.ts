import assert from "node:assert/strict";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { app, fixture, inputOf, type Objects } from "../testing.ts";

async function workloadsIn(...objects: Objects): Promise<string[]> {
  return (await inputOf(objects)).application.workloads.map(({ name, replicas }) => `${name} ${replicas}`);
}

Deno.test("runningApplicationOf() gives every pod a workload, whoever owns it", async () => {
  assert.deepEqual(
    await workloadsIn(
      app({ spec: { replicas: 5 } }),
      app({ name: "pg", kind: "Database" }),
      app({ name: "bare", kind: "Pod", on: ["n0"] }),
    ),
    ["deployment/web 5", "database/pg 2", "pod/bare-0 1"],
  );
  assert.deepEqual(
    await workloadsIn(
      app({ kind: "Database" }),
      objectOf("example.com/v1", "Database", "web", { spec: { replicas: 3 } }),
    ),
    ["database/web 3"],
  );
  assert.deepEqual(await workloadsIn(app({ kind: "DaemonSet" }).slice(1)), ["daemonset/web null"]);
});

Deno.test("runningApplicationOf() joins the ReplicaSets of a custom resource", async () => {
  const ownerReferences = [{
    apiVersion: "argoproj.io/v1alpha1",
    kind: "Rollout",
    name: "shop",
    uid: "1",
    controller: true,
  }];
  const revision = (
    name: string,
  ) => [
    { ...workload("ReplicaSet", name, 1, requesting(1)), metadata: { name, uid: `uid-${name}`, ownerReferences } },
    ...podsOf("ReplicaSet", name, ["n0"], requesting(1)),
  ];
  assert.deepEqual(await workloadsIn(revision("old"), revision("new")), ["rollout/shop 2"]);
});

Deno.test("runningApplicationOf() takes the labels that all pods share, and their priority", async () => {
  const pods = app({ kind: "StatefulSet", labels: { added: "yes" }, pod: { priority: 3 } }).slice(1);
  const { workload: found } = await fixture([app({ kind: "StatefulSet", on: [] }), pods]);
  assert.deepEqual([found.labels, found.priority], [{ app: "web", added: "yes" }, 3]);
});

Deno.test("the assumptions say that the default scheduler stands in for another", async () => {
  const { cluster } = await inputOf([app({ pod: { schedulerName: "other" } })]);
  const own = cluster.assumptions.filter(({ assumed }) => assumed === "The default scheduler stands in for its own.");
  assert.deepEqual([...new Set(own.map(({ field }) => field))], ["spec.schedulerName"]);
});
