/** Controllers of workloads whose pods run, on the two hollow nodes of a live cluster. */
import assert from "node:assert/strict";
import type { Loose } from "../api.ts";
import { type Check, count, eventually, gone, update, waitFor } from "../helpers.ts";
import { template, withWorkload } from "../workload.ts";

const to = (tag: string) => ({ template: template(tag) });
const rolling = (maxSurge: number, maxUnavailable: number) => ({
  strategy: { rollingUpdate: { maxSurge, maxUnavailable } },
});
const nameOf = (pod: Loose): string => pod.metadata.name;
const job = {
  parallelism: 2,
  manualSelector: true,
  // Pods that never start stay active.
  template: template("404", { restartPolicy: "Never" }),
};

export const rolloutChecks: Readonly<Record<string, Check>> = {
  "daemon replaced": replaces("daemonsets", "deleted", "a a"),
  "daemon failed": replaces("daemonsets", "failed", "a a"),
  "daemon selects nodes": withWorkload(
    "daemonsets",
    { template: template("a", { nodeSelector: { color: "blue" } }) },
    async (it) => {
      const paint = (color: string | null) => it.patch({ metadata: { labels: { color } } }, "/api/v1/nodes/hollow-2");
      await paint("blue");
      await it.runs("a");
      assert.equal((await it.list("pods"))[0].spec.nodeName, "hollow-2");
      await paint(null);
      await it.runs("");
    },
  ),
  "daemon rolls": withWorkload("daemonsets", {}, async (it) => {
    await it.runs("a a");
    assert.equal(await it.change(to("b"), "b b"), "-a +b -a +b");
  }),
  "daemon rolls back": withWorkload("daemonsets", {}, async (it) => {
    await it.runs("a a");
    await it.change(to("404"), "404 a");
    assert.equal(await it.change(to("a"), "a a"), "-404 +a");
  }),
  "deployment recreates": withWorkload("deployments", { replicas: 2, strategy: { type: "Recreate" } }, async (it) => {
    await it.runs("a a");
    assert.equal(await it.change(to("b"), "b b"), "-a -a +b +b");
  }),
  "deployment rolls": withWorkload("deployments", {}, async (it) => {
    await it.runs("a");
    assert.equal(await it.change(to("b"), "b"), "+b -a");
    assert.equal((await it.read()).metadata.annotations["deployment.kubernetes.io/revision"], "2");
  }),
  "deployment history": withWorkload("deployments", { revisionHistoryLimit: 0 }, async (it) => {
    await it.runs("a");
    await it.change(to("b"), "b");
    await count(it.api, it.namespace, "replicasets", 1);
  }),
  "deployment rolls over": withWorkload("deployments", rolling(1, 0), async (it) => {
    await it.runs("a");
    await it.change(to("404"), "404 a");
    assert.match(await it.change(to("b"), "b"), /\+b.* -a/);
  }),
  "deployment in proportion": withWorkload("deployments", { replicas: 10, ...rolling(3, 2) }, async (it) => {
    const pods = (stuck: number, old: number) => ("404 ".repeat(stuck) + "a ".repeat(old)).trim();
    await it.runs(pods(0, 10));
    await it.change(to("404"), pods(5, 8));
    await it.change({ replicas: 30 }, pods(13, 20));
  }),
  "statefulset in order": withWorkload("statefulsets", { replicas: 0 }, async (it) => {
    assert.equal(await it.change({ replicas: 3 }, "a a a", nameOf), "+w-0 +w-1 +w-2");
    const { path } = await it.firstPod();
    const setImage = (tag: string) => update(it.api, path, ({ spec }) => spec.containers[0].image = `web:${tag}`);
    await setImage("404");
    await waitFor(it.api, it.path, ({ status }) => status.readyReplicas === 2);
    await it.patch({ spec: { replicas: 1 } });
    await waitFor(it.api, it.path, ({ metadata, status }) => status.observedGeneration === metadata.generation);
    await it.runs("404 a a");
    await it.patch({ spec: { replicas: 3 } });
    await setImage("a");
    await it.runs("a a a");
    assert.equal(await it.change({ replicas: 0 }, "", nameOf), "-w-2 -w-1 -w-0");
    await it.change({ replicas: 3, ...to("404") }, "404");
    await eventually("the unready pod is counted", async () => (await it.read()).status.updatedReplicas === 1);
    assert.equal(await it.change({ replicas: 0 }, "", nameOf), "-w-0");
  }),
  "statefulset in a burst": withWorkload(
    "statefulsets",
    { podManagementPolicy: "Parallel", ...to("404") },
    async (it) => {
      await it.change({ replicas: 3 }, "404 404 404");
      await it.change({ replicas: 0 }, "");
    },
  ),
  "statefulset pod failed": replaces("statefulsets", "failed", "a"),
  "statefulset canary": withWorkload("statefulsets", { replicas: 3 }, async (it) => {
    const from = (partition: number) => ({ ...to("b"), updateStrategy: { rollingUpdate: { partition } } });
    await it.runs("a a a");
    assert.equal(await it.change(from(2), "a a b", nameOf), "-w-2 +w-2");
    await it.losePod("deleted");
    await it.runs("a a b");
    await it.change(from(0), "b b b");
  }),
  "statefulset rolls back": withWorkload("statefulsets", { replicas: 2 }, async (it) => {
    await it.runs("a a");
    const first = (await waitFor(it.api, it.path, ({ status }) => status.currentRevision)).status.currentRevision;
    for (const tag of ["b", "a"]) {
      assert.equal(await it.change(to(tag), `${tag} ${tag}`, nameOf), "-w-1 +w-1 -w-0 +w-0");
      await waitFor(
        it.api,
        it.path,
        ({ status }) =>
          status.currentRevision === status.updateRevision && (status.currentRevision === first) === (tag === "a"),
      );
    }
    await count(it.api, it.namespace, "controllerrevisions", 2);
  }),
  "eviction blocked": withWorkload("replicasets", { replicas: 2 }, async (it) => {
    await it.runs("a a");
    const budget = await it.make("poddisruptionbudgets", { selector: {}, minAvailable: 2 });
    const { path, name } = await it.firstPod();
    const evict = async () =>
      (await it.api.call("POST", `${path}/eviction`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }))
        .code;
    await eventually("the budget counts", async () => (await it.read(budget)).status?.currentHealthy === 2);
    assert.equal(await evict(), 429);
    await it.patch({ spec: { minAvailable: 1 } }, budget);
    await eventually("the eviction", async () => await evict() === 201);
    await gone(it.api, path);
  }),
  "replica failure": withWorkload("replicationcontrollers", { replicas: 0 }, async (it) => {
    const quota = await it.make("resourcequotas", { hard: { pods: "2" } });
    const failure = async () => (await it.read()).status.conditions?.[0]?.type;
    await eventually("the quota counts", async () => (await it.read(quota)).status?.used);
    await it.change({ replicas: 3 }, "a a");
    await eventually("the condition comes", async () => await failure() === "ReplicaFailure");
    await it.patch({ spec: { replicas: 2 } });
    await eventually("the condition goes", async () => await failure() === undefined);
  }),
  "job adoption": withWorkload("jobs", job, async (it) => {
    await it.runs("404 404");
    const { path } = await it.firstPod();
    const owner = async () => (await it.read(path)).metadata.ownerReferences?.[0]?.kind;
    await it.patch({ metadata: { ownerReferences: null } }, path);
    await eventually("it is adopted", async () => await owner() === "Job");
    await it.patch({ metadata: { labels: null } }, path);
    await eventually("it is released", async () => await owner() === undefined);
  }),
  "job deleted": withWorkload("jobs", job, async (it) => {
    await it.runs("404 404");
    await it.api.call("DELETE", `${it.path}?propagationPolicy=Background`);
    await gone(it.api, it.path);
    await it.runs("");
  }),
};

function replaces(resource: string, how: "deleted" | "failed", pods: string): Check {
  return withWorkload(resource, {}, async (it) => {
    await it.runs(pods);
    await it.losePod(how);
    await it.runs(pods);
  });
}
