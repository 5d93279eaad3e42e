/** Measures the time of one decision in Sauropod's scheduler and in kube-scheduler, on one growing cluster. */
import { nodes, pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { errorMessage } from "../../base/errors.ts";
import { createBatchingTransport, createRestClient, type RestClient } from "../../client/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { totalOf } from "../../experiments/bench/live/measure.ts";
import { ObjectFactory } from "../../experiments/bench/live/object_factory.ts";
import { untilQuiet } from "../../experiments/engine/measurement/cpu_time.ts";
import { pollUntil } from "../../platform/async/mod.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { defaultUpstreamVersion } from "../../tests/long/upstream.ts";
import { PodWaiter } from "../cluster/arrivals.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import type { PodKind } from "../step_names.ts";
import { inParallel } from "../workers.ts";
import { measuredPodAt, namespace, nodeAt, residentPodAt, residentScheduler } from "./objects.ts";
import { schedulerNames, type Schedulers, startSchedulers, type Subject } from "./schedulers.ts";

export interface DecisionOptions {
  /** The sizes of the cluster, in ascending order. */
  readonly nodes: readonly number[];
  readonly kinds: readonly PodKind[];
  /** The number of measured pods for each size, kind and scheduler. */
  readonly pods: number;
  /** Once a size and kind has taken this long, it gets no further turns, and so has fewer pods. */
  readonly seconds: number;
  /** The number of unmeasured pods for each kind and scheduler, at the first size. */
  readonly warmUp: number;
  readonly log: (line: string) => void;
}

export interface DecisionRow {
  readonly nodes: number;
  readonly kind: PodKind;
  /** The number of pods that each scheduler placed. */
  readonly pods: number;
  /** The mean time of a decision. */
  readonly meanUs: Readonly<Record<Subject, number>>;
}

interface Rig {
  readonly cluster: LiveCluster;
  readonly schedulers: Schedulers;
  readonly bound: PodWaiter;
  /** This client sends concurrent writes in batches. */
  readonly bulk: RestClient;
  readonly nextPodName: () => string;
}

/** Some pods for one scheduler, which are deleted before the next turn. */
interface Turn {
  readonly subject: Subject;
  readonly kind: PodKind;
  readonly firstIndex: number;
  readonly count: number;
}

const subjects: readonly Subject[] = ["sauropod", "kubeAllNodes", "kubeSampling"];
/** With anti-affinity, each pod of a turn needs a node of its own. The verb's smallest cluster has enough. */
const podsPerTurn = 10;
/** This pause after each binding lets the apiserver finish its work before the next decision needs the cores. */
const pauseMs = 10;
const writers = 256;
const cacheTimeoutMs = 120_000;

/** @throws CliError if kube-scheduler is missing, a pod gets no node, or a pod takes more than one decision */
export async function measureDecisions(options: DecisionOptions): Promise<DecisionRow[]> {
  const { kinds, log } = options;
  const missing = requires("kube-scheduler");
  if (missing !== null) throw new CliError(exitCode.usage, `Cannot measure against kube-scheduler: ${missing}`);
  // Controllers would write to every new node, and no decision needs them.
  const settings = { kubernetesVersion: defaultUpstreamVersion, controllers: ["none"] } as const;
  await using cluster = await startLiveCluster({ controlPlanes: 1, hollowNodes: 0, settings, log });
  await new ObjectFactory(cluster.direct).namespace(namespace);
  await using schedulers = await startSchedulers(cluster);
  using bound = await PodWaiter.of(
    cluster.direct,
    `spec.nodeName!=,spec.schedulerName!=${residentScheduler}`,
    namespace,
  );
  const batches = createBatchingTransport(must(cluster.transports[0], "an apiserver"));
  const bulk = createRestClient(batches, { encoding: "json", unmanaged: true, userAgent: "sauropod-bench" });
  let podCount = 0;
  const rig = { cluster, schedulers, bound, bulk, nextPodName: () => `pod-${podCount++}` };
  const rows: DecisionRow[] = [];
  let size = 0;
  for (const nextSize of options.nodes) {
    log(`growing to ${nextSize} nodes`);
    await grow(rig, { from: size, to: nextSize });
    if (size === 0) {
      log("warming up");
      for (const turn of roundsOf(options.warmUp, kinds).flat()) await takeTurn(rig, turn, "together");
    }
    size = nextSize;
    for (const kind of kinds) {
      log(`measuring ${kind} pods on ${size} nodes`);
      rows.push({ nodes: size, kind, ...await measureKind(rig, kind, options) });
    }
  }
  return rows;
}

/** Every scheduler has a turn in each round, so that a change in the machine's speed affects all of them. */
function roundsOf(podCount: number, kinds: readonly PodKind[]): Turn[][] {
  return Array.from({ length: Math.ceil(podCount / podsPerTurn) }, (_, round) => {
    const firstIndex = round * podsPerTurn;
    const count = Math.min(podsPerTurn, podCount - firstIndex);
    return kinds.flatMap((kind) => subjects.map((subject) => ({ subject, kind, firstIndex, count })));
  });
}

/** Adds nodes with their resident pods, and waits until both schedulers have them all and the cluster is quiet. */
async function grow({ cluster, schedulers, bulk }: Rig, { from, to }: { from: number; to: number }): Promise<void> {
  await inParallel(to - from, writers, (i) => bulk.create(nodes, nodeAt(from + i)));
  await inParallel(to - from, writers, (i) => bulk.create(pods, residentPodAt(from + i)));
  for (const subject of ["sauropod", "kubeAllNodes"] as const) {
    let state = "";
    const description = () => `${schedulerNames[subject]} to cache ${to} nodes and pods: ${state}`;
    await pollUntil(cluster.platform, { timeoutMs: cacheTimeoutMs, intervalMs: 200, description }, async () => {
      schedulers.ended.throwIfAborted();
      // kube-scheduler may not be listening yet.
      const reading = await schedulers.read(subject).catch((error) => void (state = errorMessage(error)));
      if (reading === undefined) return false;
      state = `it has ${reading.cachedNodes} and ${reading.cachedPods}`;
      return reading.cachedNodes === to && reading.cachedPods === to;
    });
  }
  await untilQuiet(
    async () => totalOf(await cluster.cpu()) + schedulers.kubeSchedulerCpuSeconds(),
    (ms) => cluster.platform.timers.sleep(ms),
  );
}

async function measureKind(
  rig: Rig,
  kind: PodKind,
  options: DecisionOptions,
): Promise<Pick<DecisionRow, "pods" | "meanUs">> {
  // The first decision after the cluster has grown copies all new nodes, so it is not measured.
  for (const turn of roundsOf(2, [kind]).flat()) await takeTurn(rig, turn, "singly");
  const endAtMs = performance.now() + 1_000 * options.seconds;
  const meanUs = { sauropod: 0, kubeAllNodes: 0, kubeSampling: 0 };
  let measured = 0;
  for (const round of roundsOf(options.pods, [kind])) {
    for (const turn of round) meanUs[turn.subject] += 1e6 * await decisionSecondsOf(rig, turn);
    measured = Math.min(measured + podsPerTurn, options.pods);
    if (performance.now() >= endAtMs) break;
  }
  for (const subject of subjects) meanUs[subject] /= measured;
  return { pods: measured, meanUs };
}

/** Returns the total time of a turn's decisions, as the scheduler's own histogram has it. */
async function decisionSecondsOf(rig: Rig, turn: Turn): Promise<number> {
  const before = await rig.schedulers.read(turn.subject);
  await takeTurn(rig, turn, "singly");
  const after = await rig.schedulers.read(turn.subject);
  const decisions = after.decisions - before.decisions;
  if (decisions === turn.count) return after.decisionSeconds - before.decisionSeconds;
  const message = `${schedulerNames[turn.subject]} counted ${decisions} decisions for ${turn.count} ${turn.kind} pods`;
  throw new CliError(exitCode.violated, message);
}

/** Creates the turn's pods, waits for their bindings, and deletes them, so that every turn finds the same cluster. */
async function takeTurn(rig: Rig, turn: Turn, pace: "singly" | "together"): Promise<void> {
  const { cluster: { platform: { timers } }, bound, bulk } = rig;
  const names = Array.from({ length: turn.count }, rig.nextPodName);
  const scheduler = schedulerNames[turn.subject];
  await inParallel(turn.count, pace === "singly" ? 1 : turn.count, async (i) => {
    if (pace === "singly") await timers.sleep(pauseMs);
    const pod = must(names[i], "the index is in range");
    await bound.create(measuredPodAt(turn.firstIndex + i, turn.kind, { pod, scheduler }));
  });
  await Promise.all(names.map((name) => bulk.delete(pods, name, namespace, { gracePeriodSeconds: 0 })));
}
