/** Each step runs one measurement in its own namespace. METHOD.md describes what is timed. */
import { inParallel } from "../workers.ts";
import { pollUntil } from "../../platform/async/mod.ts";
import type { Deployment, Lease } from "../../api/gen/types.ts";
import { configMaps, deployments, leases, namespaces } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import type { Informer } from "../../client/mod.ts";
import { CronJobSimulator } from "../../controllers/core/cron_testing.ts";
import { controllerManagerLease } from "../../controllers/mod.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { cpuSeconds } from "../machine.ts";
import { controllerSteps } from "./names.ts";

const writers = 32;
/** The wait for earlier Events to be written and for the full garbage collection that V8 runs when work ends. */
const settleMs = 30_000;
const idleMs = 10_000;

export interface StepContext {
  readonly cluster: LiveCluster;
  readonly namespace: string;
  readonly watched: Informer<Deployment>;
}

export interface Step {
  readonly unit: string;
  /** The input size at full scale, in units of `of`. */
  readonly count: number;
  readonly of: string;
  measure(ground: StepContext, count: number): Promise<number>;
}

export const steps: Readonly<Record<typeof controllerSteps[number], Step>> = {
  cron: {
    unit: "ms",
    count: 1_440,
    of: "minutes of a CronJob",
    measure: (_, count) => Promise.resolve(cronMinutes(count)),
  },
  failover: { unit: "ms", count: 100, of: "pods", measure: failover },
  scale: { unit: "ms", count: 1_000, of: "pods", measure: scale },
  deployments: { unit: "ms", count: 1_000, of: "Deployments of 3 pods", measure: manyDeployments },
  namespace: { unit: "ms", count: 5_000, of: "ConfigMaps", measure: deleteNamespace },
  idle: { unit: "% of a core", count: 10_000, of: "pods", measure: idle },
};

async function scale(ground: StepContext, replicas: number): Promise<number> {
  await deploy(ground, "web", 0);
  await waitFor(ground, () => ground.watched.list()[0]?.status?.observedGeneration === 1);
  const began = performance.now();
  await resize(ground, replicas);
  return await waitForAvailable(ground, replicas) - began;
}

async function manyDeployments(ground: StepContext, count: number): Promise<number> {
  const began = performance.now();
  await write(count, (name) => deploy(ground, name, 3));
  return await waitForAvailable(ground, 3 * count) - began;
}

async function deleteNamespace(ground: StepContext, count: number): Promise<number> {
  const { cluster, namespace } = ground;
  await write(count, (name) => cluster.direct.create(configMaps, { metadata: { name, namespace }, data: { name } }));
  const began = performance.now();
  return await deleteNamespaceAndWait(ground) - began;
}

async function failover(ground: StepContext, replicas: number): Promise<number> {
  await scale(ground, replicas);
  const { name, pid } = await leader(ground.cluster);
  const began = performance.now();
  Deno.kill(pid, "SIGKILL");
  await resize(ground, replicas + 1);
  const ended = await waitFor(ground, () => ground.watched.list()[0]?.status?.observedGeneration === 3);
  await waitFor(ground, () => ground.cluster.isReady(name));
  return ended - began;
}

async function idle(ground: StepContext, replicas: number): Promise<number> {
  const { timers } = ground.cluster.platform;
  await scale(ground, replicas);
  await timers.sleep(settleMs);
  const { pid } = await leader(ground.cluster);
  const before = cpuSeconds(pid);
  await timers.sleep(idleMs);
  if ((await leader(ground.cluster)).pid !== pid) throw new Error("The leader changed while it was measured");
  return 100 * (cpuSeconds(pid) - before) / (idleMs / 1_000);
}

/** Deletes the namespace if it exists, and returns the time at which it was gone. */
export async function deleteNamespaceAndWait(ground: StepContext): Promise<number> {
  const { cluster: { direct }, namespace } = ground;
  const isGone = async () =>
    (await direct.list(namespaces, { fieldSelector: `metadata.name=${namespace}` })).items.length === 0;
  if (!await isGone()) await direct.delete(namespaces, namespace);
  return await waitFor(ground, isGone);
}

async function leader(cluster: LiveCluster): Promise<{ name: string; pid: number }> {
  const { spec } = await cluster.direct.get<Lease>(
    leases,
    controllerManagerLease.name,
    controllerManagerLease.namespace,
  );
  const name = spec?.holderIdentity ?? "";
  return { name, pid: must((await cluster.pids()).get(name), `no process holds the Lease as "${name}"`) };
}

function deploy({ cluster, namespace }: StepContext, name: string, replicas: number): Promise<Deployment> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "pause" }] } };
  return cluster.direct.create(deployments, {
    metadata: { name, namespace },
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
}

function resize({ cluster, namespace }: StepContext, replicas: number): Promise<unknown> {
  return cluster.direct.patch(deployments, { name: "web", namespace, subresource: "scale" }, "merge", {
    spec: { replicas },
  });
}

function waitForAvailable(ground: StepContext, pods: number): Promise<number> {
  return waitFor(
    ground,
    () => ground.watched.list().reduce((sum, { status }) => sum + (status?.availableReplicas ?? 0), 0) === pods,
  );
}

function write(count: number, one: (name: string) => Promise<unknown>): Promise<void> {
  return inParallel(count, writers, (index) => one(`o${index}`));
}

/** Polls until `holds` is true, and returns the time at which it first was. */
async function waitFor({ cluster, namespace }: StepContext, holds: () => boolean | Promise<boolean>): Promise<number> {
  await pollUntil(cluster.platform, { timeoutMs: 300_000, intervalMs: 20, description: `${namespace} to end` }, holds);
  return performance.now();
}

/** Runs an every-minute CronJob's decision logic on a virtual clock, without an API. Returns the real ms taken. */
function cronMinutes(minutes: number): number {
  const began = performance.now();
  const world = new CronJobSimulator({ successfulJobsHistoryLimit: 3 });
  for (let minute = 1; minute <= minutes; minute++) {
    world.now += world.rest() ?? 0;
    world.rest();
    world.finish();
    if (world.started.length !== minute) throw new Error(`${world.started.length} Jobs in ${minute} minutes`);
  }
  return performance.now() - began;
}
