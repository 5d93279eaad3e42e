/** Records the pods and nodes of any cluster as a trace. It only lists and watches. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { nodes as nodesInfo, pods as podsInfo, type ResourceInfo } from "../../api/resources.ts";
import { ApiError, createInformer, keyOf, type RestClient } from "../../client/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { allocatableOf, labelOf } from "../../scheduler/core/node_info.ts";
import { requestOf } from "../../scheduler/core/requests.ts";
import { listAll } from "../input/mod.ts";
import { lastingTaintsOf } from "../objects/nodes.ts";
import { demandOf, gpuMilliIn, gpuMilliResource, gpuModelLabel, gpuResource, zoneLabel } from "../objects/shapes.ts";
import { csvLine } from "../report/formats.ts";
import { taintsCell, tolerationsCell } from "./input/taint_cells.ts";
import {
  type GangReference,
  gangReferenceOf,
  gangResources,
  type GangSystem,
  gangSystems,
  type RecordedGang,
  RecordedGangs,
} from "./record_gangs.ts";
import { observeWatches, type WatchGap } from "./watch_gaps.ts";

export interface RecordedTrace {
  readonly pods: number;
  readonly nodes: number;
  /** The number of nodes that are cordoned or not ready, which a trace does not keep because it passes. */
  readonly restrictedNodes: number;
  /** The longer of the times for which pods or nodes were not watched. */
  readonly gap: WatchGap | null;
  /** These say what the trace lacks about gangs and queued jobs. */
  readonly notes: readonly string[];
  readonly files: { readonly "pods.csv": string; readonly "nodes.csv": string };
}

/** The row of a pod or node, and its resources that get a column each. */
interface Row {
  readonly cells: (string | number)[];
  readonly others: ReadonlyMap<string, number>;
  /** These cells follow the resources, so that the other columns keep their places. */
  readonly last: readonly (string | number)[];
}

const podHead = [
  "name",
  "arrival_ms",
  "duration_ms",
  "cpu_milli",
  "memory_bytes",
  "gpu",
  "gpu_model",
  "priority",
  "group",
  "pinned_node",
];
const nodeHead = ["name", "cpu_milli", "memory_bytes", "gpu", "gpu_model", "pods", "zone"];

function othersOf(extended: Iterable<readonly [string, number]>): Map<string, number> {
  return new Map(
    [...extended].filter(([name, amount]) => amount > 0 && name !== gpuResource && name !== gpuMilliResource),
  );
}

function tableOf(head: readonly string[], tail: readonly string[], rows: readonly Row[]): string {
  const names = [...new Set(rows.flatMap(({ others }) => [...others.keys()]))].sort();
  return csvLine([...head, ...names, ...tail]) +
    rows.map(({ cells, others, last }) => csvLine([...cells, ...names.map((name) => others.get(name) ?? ""), ...last]))
      .join("");
}

function nodeRow(node: Readonly<Node>): Row {
  const { cpu, memory, pods, extended } = allocatableOf(node);
  const model = labelOf(node, gpuModelLabel) ?? "";
  const zone = labelOf(node, zoneLabel) ?? "";
  return {
    cells: [node.metadata?.name ?? "", cpu, memory, gpuMilliIn(extended) / 1_000, model, pods, zone],
    others: othersOf(extended),
    last: [taintsCell(lastingTaintsOf(node))],
  };
}

/** Times are Unix milliseconds. The API's have whole seconds, so those of the watch are used where there are any. */
interface PodLife {
  /** The part of the life before the origin is cut off. */
  readonly row: (originMs: number, arrivedMs: number, gang: RecordedGang | undefined) => Row;
  readonly reference: GangReference;
  /** When it failed or its deletion began, unless it had succeeded by then. */
  readonly interruptedMs: number | undefined;
  readonly nodeName: string;
  readonly isPinned: boolean;
  readonly createdMs: number;
  readonly boundMs: number | undefined;
  readonly endedMs: number | undefined;
}

/** @param seenMs when the watch showed this version, or undefined if it was listed */
function lifeOf(pod: Readonly<Pod>, before: PodLife | undefined, seenMs: number | undefined, isGone: boolean): PodLife {
  const { metadata, spec, status } = pod;
  const time = (text: string | undefined) => Date.parse(text ?? "") || undefined;
  const createdMs = before?.createdMs ?? seenMs ?? time(metadata?.creationTimestamp) ?? 0;
  const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
  const boundMs = before?.boundMs ??
    (spec?.nodeName ? seenMs ?? time(scheduled?.lastTransitionTime) ?? createdMs : undefined);
  const finishes = status?.containerStatuses?.map(({ state }) => time(state?.terminated?.finishedAt) ?? 0) ?? [];
  const endedMs = before?.endedMs ??
    (isGone || isPodTerminal(pod) ? seenMs ?? Math.max(createdMs, ...finishes) : undefined);
  const { cpu, memory, gpuMilli, models } = demandOf(pod);
  const isPinned = metadata?.ownerReferences?.some(({ kind }) => kind === "DaemonSet" || kind === "Node") ?? false;
  const reference = gangReferenceOf(pod);
  const nodeName = spec?.nodeName ?? "";
  const since = (fromMs: number, toMs: number) => Math.max(0, Math.round(toMs - fromMs));
  const timesFrom = (originMs: number, arrivedMs: number) => [
    since(originMs, arrivedMs),
    endedMs === undefined ? "" : since(Math.max(originMs, boundMs ?? createdMs), endedMs),
  ];
  // System pods have priorities that no other PriorityClass may have.
  const rest = [cpu, memory, gpuMilli / 1_000, models?.join("|") ?? "", Math.min(spec?.priority ?? 0, 1e9)];
  const name = keyOf(pod);
  const others = othersOf(requestOf(pod).extended);
  // Nearly every pod tolerates the taints for a node's state, which the trace does not have.
  const tolerations = tolerationsCell(
    spec?.tolerations?.filter(({ key }) => !key?.startsWith("node.kubernetes.io/")) ?? [],
  );
  return {
    createdMs,
    boundMs,
    endedMs,
    nodeName,
    isPinned,
    reference,
    interruptedMs: before?.interruptedMs ??
      (pod.status?.phase === "Succeeded" ? undefined : deletionBeganMs(pod, seenMs) ?? endedMs),
    row(originMs, arrivedMs, gang) {
      const queue = gang?.queue ?? reference.queue;
      // A pod does not say who created it, and a namespace or a queue is what a cluster is shared by.
      const user = [reference.namespace, queue].filter(Boolean).join("/");
      const cells = [name, ...timesFrom(originMs, arrivedMs), ...rest, gang?.name ?? "", isPinned ? nodeName : ""];
      return { cells, others, last: [tolerations, gang?.minPods ?? "", user, queue] };
    },
  };
}

function deletionBeganMs({ metadata }: Readonly<Pod>, seenMs: number | undefined): number | undefined {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata ?? {};
  return deletionTimestamp === undefined
    ? undefined
    : seenMs ?? Date.parse(deletionTimestamp) - 1_000 * deletionGracePeriodSeconds;
}

/** Lists the gangs of each system that the cluster has. A user who may read only pods and nodes still gets a trace. */
async function listGangs(client: RestClient, gangs: RecordedGangs) {
  const served = new Map<GangSystem, ResourceInfo>();
  const refused = new Set<string>();
  for (const system of gangSystems) {
    for (const info of gangResources[system]) {
      try {
        for (const object of await listAll(client, info)) gangs.add(system, object);
        served.set(system, info);
        break;
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        if (error.code !== 404) refused.add(`${info.resource}.${info.group}`);
      }
    }
  }
  return { served, refused };
}

/**
 * Returns the pods in the order of their arrival. A queue holds back a job's pods, and that wait is its decision, so
 * they arrive when the job was submitted. A pod that was created after one of them had ended is a later one, and after
 * one was interrupted it begins another attempt.
 */
function arrivalsOf(lives: readonly PodLife[], gangs: RecordedGangs) {
  const attempts = new Map<string, { number: number; firstEndMs: number; interruptedMs: number }>();
  return lives.toSorted((a, b) => a.createdMs - b.createdMs).map(
    ({ reference, createdMs, endedMs = Infinity, interruptedMs = Infinity, row }) => {
      const gang = gangs.gangOf(reference);
      if (gang === undefined) return { row, gang, arrivedMs: createdMs, isRetry: false };
      const attempt = attempts.getOrInsert(gang.name, { number: 1, firstEndMs: Infinity, interruptedMs: Infinity });
      if (createdMs >= attempt.interruptedMs) {
        Object.assign(attempt, { number: attempt.number + 1, interruptedMs: Infinity });
      }
      if (interruptedMs > createdMs) attempt.interruptedMs = Math.min(attempt.interruptedMs, interruptedMs);
      const arrivedMs = createdMs < attempt.firstEndMs ? Math.min(createdMs, gang.submittedMs ?? Infinity) : createdMs;
      attempt.firstEndMs = Math.min(attempt.firstEndMs, endedMs);
      return attempt.number === 1
        ? { row, gang, arrivedMs, isRetry: false }
        : { row, gang: { ...gang, name: `${gang.name}/${attempt.number}` }, arrivedMs: createdMs, isRetry: true };
    },
  ).sort((a, b) => a.arrivedMs - b.arrivedMs);
}

/** Lists the pods that exist, and watches for `forMs` or until `signal`. @throws ApiError or TransportError */
export async function recordTrace(
  client: RestClient,
  { forMs, signal }: { readonly forMs: number; readonly signal: AbortSignal },
  platform: Platform,
): Promise<RecordedTrace> {
  const nodes = new Map<string, Row>();
  const lives = new Map<string, PodLife>();
  const reserved = new Set<string>();
  const restricted = new Set<string>();
  const startMs = platform.clock.now();
  const onNode = (node: Readonly<Node>) => {
    const name = node.metadata?.name ?? "";
    // The control plane's nodes and their pods are no part of the workload.
    if (node.spec?.taints?.some(({ key }) => key === "node-role.kubernetes.io/control-plane")) reserved.add(name);
    else nodes.set(name, nodeRow(node));
    const hasPassingTaint = lastingTaintsOf(node).length < (node.spec?.taints?.length ?? 0);
    if (nodes.has(name) && (node.spec?.unschedulable || hasPassingTaint)) restricted.add(name);
  };
  const onPod = (pod: Readonly<Pod>, seenMs?: number, isGone = false) => {
    const uid = pod.metadata?.uid ?? "";
    lives.set(uid, lifeOf(pod, lives.get(uid), seenMs, isGone));
  };
  // An informer would retry a refusal for ever, so the first lists are made directly.
  for (const node of await listAll<Node>(client, nodesInfo)) onNode(node);
  for (const pod of await listAll<Pod>(client, podsInfo)) onPod(pod);
  const gangs = new RecordedGangs();
  const { served, refused } = await listGangs(client, gangs);
  let gap: WatchGap | null = null;
  if (forMs > 0) {
    const { clock, timers } = platform;
    const refusal = new AbortController();
    const observe = () => observeWatches(client, clock, (error) => refusal.abort(error));
    const watches = [observe(), observe()] as const;
    const informers = [
      createInformer<Node>(watches[0].client, nodesInfo, {}, platform),
      createInformer<Pod>(watches[1].client, podsInfo, { gatherMs: 0 }, platform),
    ] as const;
    informers[0].subscribe({ added: onNode, updated: (_old, node) => onNode(node) });
    informers[1].subscribe({
      added: (pod) => onPod(pod, clock.now()),
      updated: (old, pod) => {
        if (old.metadata?.uid !== pod.metadata?.uid) onPod(old, clock.now(), true);
        onPod(pod, clock.now());
      },
      deleted: (pod) => onPod(pod, clock.now(), true),
    });
    const ofGangs = Array.from(served, ([system, info]) => {
      const informer = createInformer(client, info, { gatherMs: 0 }, platform);
      informer.subscribe({
        added: (object) => gangs.add(system, object, clock.now()),
        updated: (_old, object) => gangs.add(system, object, clock.now()),
      });
      return informer;
    });
    for (const informer of [...informers, ...ofGangs]) informer.start();
    await timers.sleep(forMs, AbortSignal.any([signal, refusal.signal])).catch(() => {});
    for (const informer of [...informers, ...ofGangs]) informer.stop();
    refusal.signal.throwIfAborted();
    gap = watches.flatMap((each) => each.gap() ?? []).sort((a, b) => b.ms - a.ms)[0] ?? null;
  }
  const kept = [...lives.values()].filter(({ nodeName, isPinned, endedMs = Infinity }) =>
    !reserved.has(nodeName) && (!isPinned || nodes.has(nodeName)) && (forMs === 0 || endedMs >= startMs)
  );
  const arrivals = arrivalsOf(kept, gangs);
  const originMs = forMs > 0 ? startMs : arrivals[0]?.arrivedMs ?? 0;
  const podRows = arrivals.map(({ row, arrivedMs, gang }) => row(originMs, arrivedMs, gang));
  const unknown = new Set(arrivals.flatMap(({ gang }) => gang && gang.minPods === undefined ? gang.name : [])).size;
  const withoutPods = gangs.countWithoutPods(Array.from(lives.values(), ({ reference }) => reference));
  const retries = new Set(arrivals.filter(({ isRetry }) => isRetry).map(({ gang }) => gang?.name)).size;
  const notes = [
    retries > 0 &&
    `later attempts of gangs, as after a preemption, each of which replays as a job of its own: ${retries}`,
    unknown > 0 && `gangs with an unknown minimum, which need all their pods in a replay: ${unknown}`,
    refused.size > 0 &&
    `gangs and queues may be missing, because these could not be listed: ${[...refused].join(", ")}`,
    withoutPods > 0 && `jobs without pods, such as those that wait in a queue, which the trace lacks: ${withoutPods}`,
  ].filter((note) => typeof note === "string");
  const files = {
    "pods.csv": tableOf(podHead, ["tolerations", "min_pods", "user", "queue"], podRows),
    "nodes.csv": tableOf(nodeHead, ["taints"], [...nodes.values()]),
  };
  return { pods: podRows.length, nodes: nodes.size, restrictedNodes: restricted.size, gap, notes, files };
}
