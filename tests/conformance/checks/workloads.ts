/** Controllers of workloads. Their pods are never scheduled: a check ends them itself, as a kubelet would. */
import assert from "node:assert/strict";
import type { Api, Loose } from "../api.ts";
import { type Check, core, count, create, eventually, items, pod } from "../helpers.ts";
import { good, infoOf, lifecycle, merge, pathIn } from "../lifecycle.ts";

const labels = { app: "w" };
const indexed = { completionMode: "Indexed", completions: 3, parallelism: 3 };
const onExitCodes = { operator: "In", values: [42] };

export const workloadChecks: Readonly<Record<string, Check>> = {
  "deployment scale": scales("deployments"),
  "replicaset scale": scales("replicasets"),
  "replicationcontroller scale": scales("replicationcontrollers"),
  "statefulset scale": scales("statefulsets", { podManagementPolicy: "Parallel" }),
  "replicaset adoption": adopts("replicasets"),
  "replicationcontroller adoption": adopts("replicationcontrollers"),
  async controllerrevisions(api, namespace) {
    const info = infoOf("controllerrevisions");
    await lifecycle(api, namespace, info);
    await makeWorkload(api, namespace, "daemonsets");
    const revisionsAre = (wanted: string) =>
      eventually(`the revisions ${wanted}`, async () => {
        const found = await items(api, namespace, "controllerrevisions", "?labelSelector=app=w");
        return found.map(({ revision }) => revision).sort().join() === wanted;
      });
    await revisionsAre("1");
    const patch = { spec: { template: { spec: { terminationGracePeriodSeconds: 1 } } } };
    good(await api.call("PATCH", pathIn(infoOf("daemonsets"), namespace, "w"), patch, merge), 200, "patch");
    await revisionsAre("1,2");
  },
  "job indexes": jobEnds(indexed, [0, 0, 0], "Complete CompletionsReached", { completedIndexes: "0-2" }),
  "job fails by exit code": jobEnds({ ...indexed, podFailurePolicy: { rules: [{ action: "FailJob", onExitCodes }] } }, [
    42,
  ], "Failed PodFailurePolicy"),
  "job limit per index": jobEnds({ ...indexed, backoffLimitPerIndex: 1 }, [0, 1, 0], "Failed FailedIndexes", {
    failed: 2,
    succeeded: 2,
    completedIndexes: "0,2",
    failedIndexes: "1",
  }),
  "job fails an index": jobEnds(
    { ...indexed, backoffLimitPerIndex: 5, podFailurePolicy: { rules: [{ action: "FailIndex", onExitCodes }] } },
    [42, 0, 0],
    "Failed FailedIndexes",
    { failed: 1, failedIndexes: "0" },
  ),
  "job too many failed indexes": jobEnds(
    { ...indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 0 },
    [1],
    "Failed MaxFailedIndexesExceeded",
  ),
  "job succeeds by all": jobEnds(
    { ...indexed, successPolicy: { rules: [{ succeededCount: 3 }] } },
    [0, 0, 0],
    "Complete SuccessPolicy",
  ),
  "job succeeds by count": jobEnds(
    { ...indexed, successPolicy: { rules: [{ succeededCount: 1 }] } },
    [0],
    "Complete SuccessPolicy",
  ),
  "job succeeds by index": jobEnds(
    { ...indexed, successPolicy: { rules: [{ succeededIndexes: "0" }] } },
    [0],
    "Complete SuccessPolicy",
  ),
};

function makeWorkload(api: Api, namespace: string, resource: string, more: Loose = {}): Promise<Loose> {
  const selector = resource === "replicationcontrollers" ? labels : { matchLabels: labels };
  const template = { metadata: { labels }, spec: pod("").spec };
  return create(api, namespace, infoOf(resource), { metadata: { name: "w" }, spec: { selector, template, ...more } });
}

function scales(resource: string, more: Loose = {}): Check {
  return async (api, namespace) => {
    await makeWorkload(api, namespace, resource, more);
    const path = `${pathIn(infoOf(resource), namespace, "w")}/scale`;
    const scale = good(await api.call("GET", path), 200, "get scale");
    assert.equal(scale.spec.replicas, 1);
    good(
      await api.call("PUT", path, { ...scale, metadata: { name: "w" }, spec: { replicas: 2 } }),
      200,
      "update scale",
    );
    await count(api, namespace, "pods", 2);
    good(await api.call("PATCH", path, { spec: { replicas: 4 } }, merge), 200, "patch scale");
    await eventually(
      "the scale counts 4",
      async () => good(await api.call("GET", path), 200, "get").status.replicas === 4,
    );
  };
}

function adopts(resource: string): Check {
  return async (api, namespace) => {
    // Running, so that it is the one to stay should a second have been made before it was seen.
    await create(api, namespace, infoOf("pods"), { ...pod(""), metadata: { name: "stray", labels } });
    const path = `${core(namespace)}/pods/stray`;
    good(await api.call("PATCH", `${path}/status`, { status: { phase: "Running" } }, merge), 200, "run");
    const { metadata } = await makeWorkload(api, namespace, resource);
    const owner = async () => good(await api.call("GET", path), 200, "get").metadata.ownerReferences?.[0]?.uid;
    await eventually("it is adopted", async () => await owner() === metadata.uid);
    good(await api.call("PATCH", path, { metadata: { labels: { app: "other" } } }, merge), 200, "relabel");
    await eventually("it is released", async () => await owner() === undefined);
    await count(api, namespace, "pods", 2);
  };
}

/** Checks how a pod learns its index, and ends it with the exit code of that index. */
async function endPod(
  api: Api,
  { metadata, spec, status: { phase } }: Loose,
  exitCodes: readonly number[],
): Promise<void> {
  const index = metadata.annotations["batch.kubernetes.io/job-completion-index"];
  assert.equal(spec.hostname, `w-${index}`);
  const { valueFrom } = spec.containers[0].env.find(({ name }: Loose) => name === "JOB_COMPLETION_INDEX");
  assert.match(valueFrom.fieldRef.fieldPath, /job-completion-index/);
  const exitCode = exitCodes[index];
  if (exitCode === undefined || phase !== "Pending") return;
  const status = {
    phase: exitCode === 0 ? "Succeeded" : "Failed",
    containerStatuses: [{ name: "c", state: { terminated: { exitCode } } }],
  };
  good(
    await api.call("PATCH", `${core(metadata.namespace)}/pods/${metadata.name}/status`, { status }, merge),
    200,
    "end",
  );
}

/** @param exitCodes by index; pods beyond them never end @param end the last condition's type and reason */
function jobEnds(spec: Loose, exitCodes: readonly number[], end: string, counts: Loose = {}): Check {
  return async (api, namespace) => {
    const template = { spec: pod("", { restartPolicy: "Never" }).spec };
    await create(api, namespace, infoOf("jobs"), { metadata: { name: "w" }, spec: { ...spec, template } });
    await count(api, namespace, "pods", 3);
    const status = await eventually(end, async () => {
      for (const each of await items(api, namespace, "pods")) await endPod(api, each, exitCodes);
      const [{ status }] = await items(api, namespace, "jobs");
      return status.conditions?.some(({ type, reason }: Loose) => `${type} ${reason}` === end) && status;
    });
    const [type, reason] = end.split(" ");
    const interim = type === "Complete" ? "SuccessCriteriaMet" : "FailureTarget";
    assert.partialDeepStrictEqual(status.conditions, [{ type: interim, status: "True", reason }]);
    assert.deepEqual(status, { ...status, ...counts });
  };
}
