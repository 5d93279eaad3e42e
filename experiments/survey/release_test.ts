import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { manifestText, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { withMetadata } from "../model/helm/testing.ts";
import { objectsOf } from "../model/remark.ts";
import { readForCluster } from "./release.ts";
import { app, clusterOf, service } from "./testing.ts";

Deno.test("plain manifests delete nothing, and get a remark only if their own pods do not fit", async () => {
  const dump = await clusterOf([app({ name: "old" }), app({ name: "pending", on: [""], cpu: 9 })]);
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    for (
      const [cpu, expected] of [[1, /^$/], [
        9,
        /^does not fit: pods-do-not-fit deployment\/web$/,
      ]] as const
    ) {
      await Deno.writeTextFile(path, manifestText(app({ cpu }).slice(0, 1)));
      const { remarks = [], deleted, read } = await readForCluster(dump, { add: [path] });
      assert.match(remarks.map((each) => `${each.verdict}: ${each.code} ${objectsOf(each)}`).join("\n"), expected);
      assert.deepEqual([deleted, read.assumptions], [[], []]);
    }
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("pods are not said not to fit for lack of the quota that a scale-down may free", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  async function remarksFor(whenScaled: string, added?: KubeObject): Promise<string[]> {
    const setOf = (name: string, replicas: number) =>
      workload("StatefulSet", name, replicas, requesting(1), {
        volumeClaimTemplates: [{ metadata: { name: "d" }, spec }],
        persistentVolumeClaimRetentionPolicy: { whenScaled },
      });
    const dump = await clusterOf([
      objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "persistentvolumeclaims": "3", "requests.cpu": "4" } } }),
      setOf("db", 3),
      ...podsOf("StatefulSet", "db", ["n0", "n1", "n2"], requesting(1)),
      ...[0, 1, 2].map((i) => objectOf("v1", "PersistentVolumeClaim", `d-db-${i}`, { spec })),
    ]);
    await Deno.writeTextFile(path, manifestText([setOf("db", 1), added ?? setOf("cache", 2)]));
    const { remarks = [] } = await readForCluster(dump, { add: [path] });
    return remarks.filter(({ code }) => code === "pods-do-not-fit" || code === "claim-quota-kept")
      .map(({ verdict, code }) => `${verdict}: ${code}`);
  }
  try {
    assert.deepEqual(await remarksFor("Delete"), ["unknown: pods-do-not-fit", "unknown: claim-quota-kept"]);
    assert.deepEqual(await remarksFor("Retain"), ["does not fit: pods-do-not-fit"]);
    const withoutClaims = workload("Deployment", "large", 1, requesting(6));
    assert.deepEqual(await remarksFor("Delete", withoutClaims), ["does not fit: pods-do-not-fit"]);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("a finished Job that is applied again is no certain failure, although it has no room", async () => {
  const spec = { template: { spec: requesting(99, { restartPolicy: "Never" }) } };
  const status = { conditions: [{ type: "Complete", status: "True" }] };
  const job = objectOf("batch/v1", "Job", "task", { spec });
  const dump = await clusterOf([objectOf("batch/v1", "Job", "task", { spec, status })]);
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(path, manifestText([job, workload("Deployment", "web", 1, requesting(1))]));
    const { remarks = [] } = await readForCluster(dump, { add: [path] });
    assert.deepEqual(remarks.filter(({ code }) => code === "pods-do-not-fit").map(({ verdict }) => verdict), [
      "unknown",
    ]);
  } finally {
    await Deno.remove(path);
  }
});

Deno.test("Helm's output deletes nothing, but names the workloads and Services of the release that it lacks", async () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  const web = workload("Deployment", "web", 1, requesting(1));
  const installed = [
    web,
    workload("Deployment", "old", 1, requesting(1)),
    service(),
    objectOf("v1", "ServiceAccount", "a"),
  ];
  const dump = await clusterOf(installed.map((each) => withMetadata(each, { labels, annotations })));
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(path, manifestText([withMetadata(web, { labels })]));
    const { remarks = [], deleted, read } = await readForCluster(dump, { add: [path] });
    assert.deepEqual([deleted, remarks.filter(({ code }) => code === "deleted-if-whole-chart").flatMap(objectsOf)], [
      [],
      ["deployment/old", "service/web"],
    ]);
    assert.ok(read.assumptions.some(({ object }) => object === "the release"));
  } finally {
    await Deno.remove(path);
  }
});
