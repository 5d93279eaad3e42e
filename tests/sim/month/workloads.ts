/** Workloads that depend on the time, and what must hold for them whatever the clocks do. */
import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import { hasCondition } from "../../../api/conditions.ts";
import type { CronJob, Deployment, Job, Pod, PodTemplateSpec } from "../../../api/gen/types.ts";
import { cronJobs, deployments, jobs, pods } from "../../../api/resources.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import type { SimCluster } from "../../../cluster/sim/mod.ts";
import { deployment } from "../cluster_story.ts";

/** Longer than the run, and shorter than its longest steps. */
const deadlineSeconds = 40 * 86_400;
const namespace = "default";
/** The worker that never fails. */
const nodeName = "worker-3";

function template(annotations: Record<string, string>, spec: Partial<Pod["spec"]> = {}): PodTemplateSpec {
  const scripted = Object.entries(annotations).map(([key, value]) => [`sauropod.dev/${key}`, value]);
  const containers = [{ name: "main", image: "sauropod.dev/pause:1" }];
  return {
    metadata: { annotations: Object.fromEntries(scripted) },
    spec: { restartPolicy: "Never", nodeName, containers, ...spec },
  };
}

export async function createWorkloads(cluster: SimCluster): Promise<void> {
  const { client } = cluster;
  const web = deployment("web", 3);
  await client.create(deployments, { ...web, spec: { ...web.spec, minReadySeconds: 5 } });
  const short = template({ "exit-after": "2s" });
  await client.create<CronJob>(cronJobs, {
    metadata: { name: "tick", namespace },
    spec: { schedule: "* * * * *", jobTemplate: { spec: { template: short } } },
  });
  const finished = { ttlSecondsAfterFinished: deadlineSeconds, template: short };
  await client.create<Job>(jobs, { metadata: { name: "finished", namespace }, spec: finished });
  const running = { activeDeadlineSeconds: deadlineSeconds, template: template({}) };
  await client.create<Job>(jobs, { metadata: { name: "running", namespace }, spec: running });
  const { spec } = template({}, { activeDeadlineSeconds: deadlineSeconds });
  await client.create(pods, { metadata: { name: "limited", namespace }, spec });
  await beginCrashLoop(cluster);
  await cluster.ready("deploy/web");
  await cluster.ready("pod/limited");
}

/** Replaces the pod that keeps crashing, whose back-off would grow to minutes, and waits until it has one. */
export async function beginCrashLoop(cluster: SimCluster): Promise<void> {
  const { client } = cluster;
  await client.delete(pods, "crashing", namespace, { gracePeriodSeconds: 0 }).catch(nullIfNotFound);
  const { metadata, spec } = template({ "exit-after": "1s", "exit-code": "1" }, { restartPolicy: "Always" });
  await client.create(pods, { metadata: { ...metadata, name: "crashing", namespace }, spec });
  await cluster.until(async () => {
    const { status } = await client.get<Pod>(pods, "crashing", namespace);
    return status?.containerStatuses?.[0]?.state?.waiting?.reason === "CrashLoopBackOff";
  });
}

export interface Progress {
  readonly webPods: readonly string[];
  readonly cronJobs: readonly string[];
  readonly restarts: number;
}

export async function readProgress({ client }: SimCluster): Promise<Progress> {
  const web = await client.list(pods, { namespace, labelSelector: "app=web" });
  const all = await client.list(jobs, { namespace });
  const crashing = await client.get<Pod>(pods, "crashing", namespace);
  return {
    webPods: web.items.map(({ metadata }) => `${metadata?.uid} ${metadata?.deletionTimestamp}`),
    cronJobs: all.items.map(({ metadata }) => metadata?.uid ?? ""),
    restarts: crashing.status?.containerStatuses?.[0]?.restartCount ?? 0,
  };
}

/** Asserts that nothing has been evicted, deleted or failed since `before`. */
export async function checkNothingEnded(cluster: SimCluster, before: Progress): Promise<void> {
  const { client } = cluster;
  deepEqual((await readProgress(cluster)).webPods, before.webPods, "the Deployment keeps its pods");
  const web = await client.get<Deployment>(deployments, "web", namespace);
  equal(web.status?.availableReplicas, 3, "the Deployment stays available");
  equal((await client.get(jobs, "finished", namespace)).metadata?.deletionTimestamp, undefined, "the TTL is not over");
  equal(hasCondition(await client.get<Job>(jobs, "running", namespace), "Failed"), false, "the Job has time left");
  equal((await client.get<Pod>(pods, "limited", namespace)).status?.phase, "Running", "the pod has time left");
}
