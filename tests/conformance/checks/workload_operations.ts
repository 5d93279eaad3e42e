/** API operations on workloads whose pods run on simulated nodes. */
import assert from "node:assert/strict";
import type { Loose } from "../api.ts";
import { type Check, conditionOf, count, create, gone, patch, read, update, waitFor } from "../helpers.ts";
import { good, infoOf, pathIn } from "../lifecycle.ts";
import { template, withWorkload, type Workload } from "../workload.ts";

const jobs = infoOf("jobs");

/** Labels the workload, finds it among all namespaces, and deletes it as a collection. */
async function collect(it: Pick<Workload, "api" | "namespace" | "path">): Promise<void> {
  await patch(it.api, it.path, { metadata: { labels: { run: it.namespace } } });
  const selected = it.path.replace(/\/w$/, `?labelSelector=run=${it.namespace}`);
  const everywhere = selected.replace(`/namespaces/${it.namespace}`, "");
  assert.deepEqual((await read(it.api, everywhere)).items.map((each: Loose) => each.metadata.name), ["w"]);
  good(await it.api.call("DELETE", selected, { propagationPolicy: "Background" }), 200, "delete the collection");
  await gone(it.api, it.path);
  await count(it.api, it.namespace, "pods", 0);
}

function collects(resource: string, pods: string): Check {
  return withWorkload(resource, {}, async (it) => {
    await it.runs(pods);
    await it.change({ template: template("b") }, resource === "replicasets" ? pods : pods.replaceAll("a", "b"));
    await collect(it);
  });
}

/** Updates and patches the status, and sees both on a watch, since the controller may overwrite them. */
async function writeStatus({ api, path }: Pick<Workload, "api" | "path">): Promise<void> {
  const { metadata } = await read(api, `${path}/status`);
  const events = await api.watch(
    path.replace(/\/w$/, `?watch=1&timeoutSeconds=30&resourceVersion=${metadata.resourceVersion}`),
  );
  try {
    const updated = { type: "StatusUpdate", status: "True" };
    await update(api, `${path}/status`, ({ status }) => status.conditions = [...status.conditions ?? [], updated]);
    await patch(api, `${path}/status`, { status: { conditions: [{ type: "StatusPatched", status: "True" }] } });
    for (const type of ["StatusUpdate", "StatusPatched"]) {
      for (let event; conditionOf(event?.object ?? {}, type) === undefined;) {
        assert.ok(event = await events.next(), `the watch ended before the condition ${type}`);
      }
    }
  } finally {
    await events.close();
  }
}

function writesStatus(resource: string, pods: string): Check {
  return withWorkload(resource, {}, async (it) => {
    await it.runs(pods);
    await writeStatus(it);
  });
}

/** @param patched the pods' tags after a patch of the template and of `replicas` */
function livesThrough(resource: string, patched: string): Check {
  return withWorkload(resource, {}, async (it) => {
    await it.runs("a");
    await update(it.api, it.path, ({ spec }) => spec.replicas = 2);
    await it.runs("a a");
    await it.change({ replicas: 3, template: template("b") }, patched);
    await waitFor(it.api, it.path, ({ status }) => status.readyReplicas === 3);
    await writeStatus(it);
    await it.patch({ spec: { replicas: 0 } }, `${it.path}/scale`);
    await it.runs("");
    await collect(it);
  });
}

export const workloadOperationChecks: Readonly<Record<string, Check>> = {
  "collection of DaemonSets": collects("daemonsets", "a a"),
  "collection of ReplicaSets": collects("replicasets", "a"),
  "collection of StatefulSets": collects("statefulsets", "a"),
  "daemon set status": writesStatus("daemonsets", "a a"),
  "Deployment Status endpoints": writesStatus("deployments", "a"),
  "Replicaset Status endpoints": writesStatus("replicasets", "a"),
  "Statefulset Status endpoints": writesStatus("statefulsets", "a"),
  "lifecycle of a Deployment": livesThrough("deployments", "b b b"),
  "lifecycle of a ReplicationController": livesThrough("replicationcontrollers", "a a b"),
  "ReplicaSet Replace and Patch": livesThrough("replicasets", "a a b"),
  async "changes to a job status"(api, namespace) {
    const spec = { template: template("404", { restartPolicy: "Never" }) };
    await create(api, namespace, jobs, { metadata: { name: "w" }, spec });
    const path = pathIn(jobs, namespace, "w");
    await waitFor(api, path, ({ status }) => status.active === 1);
    const patched = await patch(api, `${path}/status`, { metadata: { annotations: { patched: "true" } } });
    assert.equal(patched.metadata.annotations.patched, "true");
    await writeStatus({ api, path });
  },
  async "manage the lifecycle of a job"(api, namespace) {
    const spec = { suspend: true, template: template("a", { restartPolicy: "Never" }) };
    await create(api, namespace, jobs, { metadata: { name: "w" }, spec });
    const path = pathIn(jobs, namespace, "w");
    await waitFor(api, path, (job) => conditionOf(job, "Suspended")?.status === "True");
    await count(api, namespace, "pods", 0);
    await update(api, path, (job) => {
      job.spec.suspend = false;
      job.metadata.annotations = { updated: "true" };
    });
    const done = await waitFor(api, path, (job) => conditionOf(job, "Complete")?.status === "True");
    assert.equal(done.metadata.annotations.updated, "true");
    await collect({ api, namespace, path });
  },
};
