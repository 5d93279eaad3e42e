import type { Node, Pod } from "../../api/gen/types.ts";
import { nodes as nodesInfo, pathOf, pods as podsInfo } from "../../api/resources.ts";
import { createInformer } from "../../client/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import type { LiveCluster } from "../live_cluster.ts";
import { runOpenLoop } from "../../experiments/engine/common/open_loop.ts";
import { inParallel, realTime } from "../workers.ts";
import { benchmarkPod, defaultNode } from "../../experiments/bench/input/workload.ts";

/** The parts of a cluster, ours or Kubernetes, that the load generator needs. */
export type Target = Pick<LiveCluster, "transports" | "direct" | "platform">;

export interface Load {
  readonly pods: number;
  /** Pods per second in an open loop, or null for a closed loop with `concurrency` creations in flight. */
  readonly rate: number | null;
  readonly concurrency: number;
}

/** This many pods of 100m CPU fit on one of scheduler_perf's default nodes. */
export const podsPerNode = 40;
const timeoutMs = 300_000;

/** @throws CliError if the pods do not fit on the nodes */
export function requireCapacity(pods: number, nodes: number): void {
  if (pods <= nodes * podsPerNode) return;
  throw new CliError(exitCode.usage, `${pods} pods do not fit on ${nodes} nodes: each holds ${podsPerNode}`);
}

function nodeObject(index: number): Node {
  const name = `scheduler-perf-${String(index).padStart(5, "0")}`;
  return { ...defaultNode, metadata: { name, labels: { "kubernetes.io/hostname": name } } };
}

function podObject(name: string): Pod {
  return { ...benchmarkPod(), metadata: { name, namespace: "default" } };
}

const headers = { "content-type": "application/json", accept: "application/json", "user-agent": "sauropod-bench" };
const encoder = new TextEncoder();

export async function post(cluster: Target, index: number, path: string, object: unknown): Promise<void> {
  const transport = cluster.transports[index % cluster.transports.length];
  if (transport === undefined) throw new Error("No apiserver");
  const response = await transport(path, { method: "POST", headers, body: encoder.encode(JSON.stringify(object)) });
  if (response.ok) await response.body?.cancel();
  else throw new Error(`POST ${path}: ${response.status} ${await response.text()}`);
}

export async function createNodes(cluster: Target, count: number, width: number): Promise<void> {
  const path = pathOf(nodesInfo);
  await inParallel(count, width, (i) => post(cluster, i, path, nodeObject(i)));
}

export interface PodBindingWatch {
  /** Maps a pod's name to the `performance.now()` at which the watch showed it bound. */
  readonly boundAt: Map<string, number>;
  reached(count: number): Promise<void>;
  stop(): void;
}

/** Keeping whole pods would make the load generator's own garbage collections part of the latency. */
function withIdentityOnly({ metadata: { name = "", namespace = "", uid = "", resourceVersion = "" } = {} }: Pod): Pod {
  return { metadata: { name, namespace, uid, resourceVersion } };
}

/** Watches directly on the apiservers, as components do. Resuming after a disconnect is part of the measurement. */
export async function watchPodBindings(cluster: Target): Promise<PodBindingWatch> {
  const boundAt = new Map<string, number>();
  let waiter = { count: Infinity, resolve: () => {} };
  const informer = createInformer<Pod>(
    cluster.direct,
    podsInfo,
    { namespace: "default", fieldSelector: "spec.nodeName!=", gatherMs: 0, transform: withIdentityOnly },
    cluster.platform,
  );
  informer.subscribe({
    added({ metadata }) {
      boundAt.set(metadata?.name ?? "", performance.now());
      if (boundAt.size >= waiter.count) waiter.resolve();
    },
  });
  informer.start();
  await informer.synced;
  return {
    boundAt,
    reached(count) {
      const { promise, resolve } = Promise.withResolvers<void>();
      waiter = { count, resolve };
      if (boundAt.size >= count) resolve();
      return promise;
    },
    stop: () => informer.stop(),
  };
}

interface LoadRun {
  readonly createToBoundMs: readonly number[];
  readonly createMs: readonly number[];
  readonly lastBoundAt: number;
}

export async function runPodLoad(
  cluster: Target,
  watch: PodBindingWatch,
  options: Load,
  prefix: string,
): Promise<LoadRun> {
  const names = Array.from({ length: options.pods }, (_, i) => `${prefix}-${i}`);
  const createdAt = new Map<string, number>();
  const createMs: number[] = [];
  const path = pathOf(podsInfo, "default");
  const deadline = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    deadline.reject(new Error(`Only ${watch.boundAt.size} pods were bound after ${timeoutMs / 1_000} s`));
  }, timeoutMs);
  const all = watch.reached(watch.boundAt.size + options.pods);
  const create = async (index: number, dueAt: number) => {
    const name = names[index] ?? "";
    createdAt.set(name, dueAt);
    await post(cluster, index, path, podObject(name));
    createMs.push(performance.now() - dueAt);
  };
  const { rate } = options;
  const creations = rate === null
    ? inParallel(options.pods, options.concurrency, (i) => create(i, performance.now()))
    : runAtRate(options.pods, rate, create);
  try {
    await Promise.race([Promise.all([creations, all]), deadline.promise]);
  } finally {
    clearTimeout(timer);
  }
  let lastBoundAt = 0;
  for (const name of names) lastBoundAt = Math.max(lastBoundAt, watch.boundAt.get(name) ?? 0);
  const createToBoundMs = [...createdAt].map(([name, at]) => (watch.boundAt.get(name) ?? Infinity) - at);
  return { createToBoundMs, createMs, lastBoundAt };
}

export function runAtRate(
  count: number,
  rate: number,
  call: (index: number, dueAt: number) => Promise<void>,
): Promise<void> {
  return runOpenLoop({ count, dueAt: (i) => i / rate * 1_000 }, call, realTime);
}
