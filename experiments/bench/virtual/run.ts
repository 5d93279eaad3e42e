/** Runs a workload on the scheduler's core under a heap of events. There is no API, and a decision takes no time. */
import type { Node, Pod, V1alpha2PodGroup } from "../../../api/gen/types.ts";
import { type Labels, matchesSelector, selectorFromLabels } from "../../../api/labels.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { Heap } from "../../../base/heap.ts";
import { InstantScheduler } from "../../../scheduler/core/instant_scheduler.ts";
import { type PodInfo, podInfo } from "../../../scheduler/core/node_info.ts";
import type { Evaluator } from "../../../scheduler/core/profile.ts";
import type { LargestGrant } from "../../../scheduler/core/waiting_for_room.ts";
import type { LoadedPluginDeps } from "../../../scheduler/extension/loaded_plugin.ts";
import type { QueuePolicy } from "../../../scheduler/extension/queue_policy.ts";
import { plugins } from "../../../scheduler/plugins/mod.ts";
import { evaluatorWith, loadPlugins } from "../../../scheduler/replay/evaluator.ts";
import { tieBreakKey } from "../../model/placement/arrival_orders.ts";
import { staticListers } from "../../model/placement/static_listers.ts";
import { demandOf, hostLabel } from "../../objects/shapes.ts";
import { type Contender, onPluginFailure, profilesFor, schedulerNameOf } from "../contenders.ts";
import {
  type BenchWorkload,
  namespaceFor,
  nodeLabelsAt,
  type OperationOf,
  podListsOf,
  samplePods,
  type WorkloadOperation,
} from "../input/workload.ts";
import { type BenchRecording, PodLog } from "../pod_log.ts";
import { heldRoomPlugin } from "../queue/batch_queue.ts";
import { builtInQueuePolicy, isQueuePolicy, queuePolicyOf } from "../queue/policies.ts";
import { fullestWithRoom, GpuDevices, gpuDevicesName } from "./gpu_devices.ts";
import { bestFit, fragmentationAware } from "./gpu_policies.ts";
import { Jobs, jobsEnd, jobStepOf } from "./jobs.ts";

export interface VirtualDeps extends Pick<LoadedPluginDeps, "modules" | "clock"> {
  readonly features: Features;
  readonly signal: AbortSignal;
  /** Called often. It should yield to the event loop now and then, so that a signal can arrive. */
  readonly pause: (share?: number) => Promise<void>;
}

const localPlugins = new Set(
  ["NodeUnschedulable", "NodeName", "TaintToleration", "NodeAffinity", "NodePorts", "NodeResourcesFit", gpuDevicesName],
);
/** A plug-in or a large gang can make each event slow, so the run looks at the clock often. */
const eventsPerPause = 16;
/** A timestamp cannot be later than this. */
const maxDateMs = 8.64e15;

/** Returns why a workload needs a live cluster, or null. */
export function virtualProblem({ operations, featureGates = [], profiles = [] }: BenchWorkload): string | null {
  if (featureGates.length > 0) return `it sets the feature gate ${featureGates[0]}`;
  if (profiles.some(({ extenders }) => extenders?.length)) return "its scheduler has extenders";
  for (const each of operations) {
    const isFiltered = each.opcode === "barrier" || each.opcode === "startCollectingMetrics";
    if (isFiltered && Object.keys(each.labels ?? {}).length > 0) return `its ${each.opcode} has a labelSelector`;
    if (each.opcode === "createAny") {
      const { kind } = each.count === 0 ? { kind: "PodGroup" } : each.template(0);
      if (kind !== "PodGroup") return `it creates a ${kind}`;
    } else if (each.opcode === "createPods") {
      if (each.steadyMs !== undefined) return "it has a steadyState";
      const hasClaims = (pod: Pod) => claimKeysOf(pod).length > 0 || pod.spec?.resourceClaims !== undefined;
      if (samplePods({ name: "", operations: [each] }, 1_000).some(hasClaims)) return "its pods have claims";
    } else if (each.opcode === "createVolumes") return "its pods have claims";
    else if (!virtualOpcodes.includes(each.opcode)) return `it has the operation ${each.opcode}`;
  }
  return null;
}

const virtualOpcodes: readonly WorkloadOperation["opcode"][] = [
  "createNodes",
  "createNamespaces",
  "deletePods",
  "barrier",
  "sleep",
  "startCollectingMetrics",
  "stopCollectingMetrics",
];

/** @throws RangeError if a plug-in does not load */
export async function runVirtually(
  workload: BenchWorkload,
  contender: Contender,
  seed: number,
  deps: VirtualDeps,
): Promise<BenchRecording> {
  function* demands() {
    for (const { count, podAt } of podListsOf(workload)) for (let i = 0; i < count; i++) yield demandOf(podAt(i));
  }
  const devices = new GpuDevices();
  const policy = contender.policy === "best-fit"
    ? bestFit(devices)
    : contender.policy === "fragmentation-aware"
    ? fragmentationAware(devices, demands())
    : null;
  // Whole GPUs need no plug-in, because NodeResourcesFit counts them.
  const hasShares = demands().some(({ gpuMilli }) => gpuMilli % 1_000 !== 0);
  const profiles = profilesFor(contender, workload)
    .map((each) => policy === null ? each : { ...each, off: { score: plugins.map(({ name }) => name) } });
  const problems: string[] = [];
  const onFailure = onPluginFailure((text) => problems.push(text));
  let run: VirtualRun | null = null;
  // A plug-in reads the virtual time, but its cost is measured in real time.
  const clock = { now: () => run?.nowMs ?? 0, monotonic: () => deps.clock.monotonic() };
  const loaded = await Promise.all(profiles.map((each) => loadPlugins(each, { ...deps, clock, onFailure })));
  const queuePlugin = loaded.flat().find(isQueuePolicy);
  const queuePolicy = contender.queue ? builtInQueuePolicy(contender.queue) : queuePlugin && queuePolicyOf(queuePlugin);
  const more = [
    ...hasShares ? [devices.plugin(policy?.chooseDevice ?? fullestWithRoom)] : [],
    ...policy ? [policy.plugin] : [],
    ...queuePolicy ? [heldRoomPlugin(() => run?.jobs?.queue ?? null)] : [],
  ];
  run = new VirtualRun(workload, {
    evaluators: profiles.map((each, i) => evaluatorWith(each, deps.features, loaded[i] ?? [], more)),
    devices: hasShares ? devices : null,
    hasUserPlugins: loaded.flat().length > 0,
    queuePolicy: queuePolicy ?? null,
    // A queue policy that was interrupted may have left a job half placed.
    mustStop: () => deps.signal.aborted || queuePlugin !== undefined && problems.length > 0,
    seed,
    schedulerName: schedulerNameOf(contender),
  }, deps);
  const log = await run.perform();
  const uncalled = (["permit", "preBind", "bind"] as const).filter((point) =>
    loaded.flat().some((each) => each.has(point))
  );
  const text = `Its plug-in has ${uncalled.join(" and ")}, which virtual time does not call.`;
  const warnings = uncalled.length > 0 ? [{ code: "plugin-not-called", text } as const] : [];
  return { log, jobs: run.jobs?.log, problems: [...problems, ...run.problems], warnings };
}

interface RunSetup {
  readonly evaluators: readonly Evaluator[];
  /** Null if no pod asks for a share, in which case a node's totals tell its free GPUs. */
  readonly devices: GpuDevices | null;
  readonly hasUserPlugins: boolean;
  readonly queuePolicy: Required<QueuePolicy> | null;
  readonly mustStop: () => boolean;
  readonly seed: number;
  readonly schedulerName: string;
}

/** In one instant, broken gangs are removed first, then pods end, and then pods arrive. Otherwise events keep their order. */
interface TimedEvent {
  readonly atMs: number;
  readonly order: number;
  readonly happen: () => void;
  /** An event that no longer does anything must not advance the clock. */
  readonly isVoid: (() => boolean) | undefined;
}

/** A pod that waits or runs. */
interface ActivePod {
  readonly row: number;
  readonly info: PodInfo;
  readonly lifetimeMs: number;
  readonly step: OperationOf<"createPods">;
}

class VirtualRun {
  readonly problems = new Set<string>();
  jobs: Jobs | null = null;
  readonly #workload: BenchWorkload;
  readonly #setup: RunSetup;
  readonly #deps: VirtualDeps;
  readonly #scheduler: InstantScheduler;
  readonly #log: PodLog;
  readonly #events = new Heap<TimedEvent>((a, b) => a.atMs < b.atMs || a.atMs === b.atMs && a.order < b.order);
  readonly #pods = new Map<string, ActivePod>();
  readonly #namespaces = new Map<string, Labels>();
  readonly #quorums = new Map<string, number>();
  /** The number of pods of each operation that have not arrived, or wait. */
  readonly #outstanding = new Map<OperationOf<"createPods">, number>();
  readonly #podCount: number;
  #isMeasured: (step: OperationOf<"createPods">) => boolean = () => false;
  #nowMs = 0;
  #eventCount = 0;
  #nodeCount = 0;

  constructor(workload: BenchWorkload, setup: RunSetup, deps: VirtualDeps) {
    this.#workload = workload;
    this.#setup = setup;
    this.#deps = deps;
    this.#podCount = podListsOf(workload).reduce((sum, { count }) => sum + count, 0);
    const context = staticListers(workload.context ?? [], deps.features).listers;
    const listers = {
      ...context,
      namespaceLabels: (name: string) => ({ ...context.namespaceLabels(name), ...this.#namespaces.get(name) }),
      quorumOf: (group: string) => this.#quorums.get(group),
    };
    const { devices } = setup;
    const largestGrant: LargestGrant = (node, resource) => devices?.largestGrant(node, resource);
    this.#scheduler = new InstantScheduler(setup.evaluators, {
      attempted: (pod, failure) => this.#log.attempted(this.#activeOf(pod).row, failure),
      bound: (pod, node) => this.#onBound(this.#activeOf(pod), node),
      preempted: (pod) => this.#onPreempted(this.#activeOf(pod)),
    }, { listers, localPlugins, trustsShapes: !setup.hasUserPlugins, largestGrant });
    this.#log = new PodLog(workload, (name) => {
      const node = devices ? this.#scheduler.view.snapshot.node(name) : undefined;
      return node && devices?.of(node);
    });
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  #activeOf({ uid }: PodInfo): ActivePod {
    return must(this.#pods.get(uid), "the scheduler knows only active pods");
  }

  async perform(): Promise<PodLog> {
    for (const operation of this.#workload.operations) await this.#execute(operation);
    // Lifetimes cost no time here, so the run lasts until the last pod has ended.
    await this.#advance(() => false);
    this.jobs?.finish(this.#pods.values().map(({ info }) => info), this.#setup.mustStop());
    this.#log.finish(this.#nowMs);
    return this.#log;
  }

  async #execute(step: WorkloadOperation): Promise<void> {
    const { view, now } = this.#scheduler;
    const within = (namespaces: readonly string[]) => ({ namespace }: OperationOf<"createPods">) =>
      namespaces.length === 0 || namespaces.includes(namespace);
    switch (step.opcode) {
      case "createNodes":
        for (let i = 0; i < step.count; i++) this.#addNode(step.template(i), nodeLabelsAt(step, i));
        return;
      case "createNamespaces":
        for (let i = 0; i < step.count; i++) this.#namespaces.set(`${step.prefix}-${i}`, step.labels ?? {});
        return view.namespaceChanged(now);
      case "createAny":
        for (let i = 0; i < step.count; i++) {
          // The cast is safe, because `virtualProblem` lets only PodGroups through.
          const { metadata, spec } = step.template(i) as V1alpha2PodGroup;
          const key = `${step.namespace}/${metadata?.name}`;
          this.#quorums.set(key, spec?.schedulingPolicy?.gang?.minCount ?? 0);
          view.groupChanged(key, now);
        }
        return;
      case "createPods": {
        this.#startArrivals(step);
        const { count, arrivalAt } = step.pods;
        if (step.skipWaitToCompletion) return await this.#sleep(count > 0 ? arrivalAt?.(count - 1) ?? 0 : 0);
        return await this.#advanceUntilBound((other) => other === step);
      }
      case "deletePods": {
        const selector = selectorFromLabels(step.labels);
        const chosen = [...this.#pods.values()].filter(({ info }) =>
          info.namespace === step.namespace && matchesSelector(selector, info.pod.metadata?.labels)
        );
        const gapMs = step.perSecond > 0 ? 1_000 / step.perSecond : 0;
        chosen.forEach((pod, i) => this.#at(this.#nowMs + i * gapMs, 0, () => this.#end(pod)));
        return await this.#sleep(step.skipWaitToCompletion ? 0 : chosen.length * gapMs);
      }
      case "barrier":
        // A pod is tried at the instant of its arrival.
        if (step.untilAttempted) return await this.#advance(() => true);
        return await this.#advanceUntilBound(within(step.namespaces));
      case "sleep":
        return await this.#sleep(step.ms);
      case "startCollectingMetrics":
        this.#isMeasured = within(step.namespaces);
        for (const { row, step } of this.#pods.values()) {
          if (this.#isMeasured(step)) this.#log.measureIfWaiting(row, this.#nowMs);
        }
        return;
      case "stopCollectingMetrics":
        return void (this.#isMeasured = () => false);
    }
  }

  #addNode(template: Node, more: Labels): void {
    const { name = `node-${String(++this.#nodeCount).padStart(5, "0")}`, labels } = template.metadata ?? {};
    const { capacity = {}, allocatable = capacity } = template.status ?? {};
    const quantities = Object.fromEntries(Object.entries(allocatable).map(([key, amount]) => [key, String(amount)]));
    const metadata = { ...template.metadata, name, labels: { [hostLabel]: name, ...labels, ...more } };
    const node = { ...template, metadata, status: { ...template.status, allocatable: quantities } };
    this.#scheduler.view.setNode(undefined, node, this.#scheduler.now);
    this.#log.addNode(node);
  }

  /** Keeps only an operation's next arrival in the heap. */
  #startArrivals(step: OperationOf<"createPods">): void {
    const { pods: { count, podAt, nameAt, arrivalAt, lifetimeAt }, collectMetrics } = step;
    const { seed, schedulerName, hasUserPlugins } = this.#setup;
    const followsJobs = this.#setup.queuePolicy !== null || jobsEnd(this.#workload);
    const jobs = followsJobs && step === jobStepOf(this.#workload) ? this.#startJobs() : null;
    const startMs = this.#nowMs;
    const isMeasured = collectMetrics || this.#isMeasured(step);
    const shapes = new WeakMap<Pod, PodInfo>();
    const shapeOf = (pod: Pod) =>
      podInfo({
        ...pod,
        // V8 copies an object much faster if no property is added, so the shape has those that each pod sets.
        metadata: { ...pod.metadata, namespace: namespaceFor(step, pod), name: "", uid: "" },
        spec: { containers: [], schedulerName, ...pod.spec },
      });
    const arrive = (i: number) => {
      const template = podAt(i);
      const shape = shapes.getOrInsertComputed(template, shapeOf);
      const name = nameAt?.(i) ?? template.metadata?.name ?? `pod-${this.#log.count + 1}`;
      const row = this.#log.arrive(name, template, this.#nowMs, isMeasured);
      const uid = tieBreakKey(seed, row);
      const pod = { ...shape.pod, metadata: { ...shape.pod.metadata, name, uid } };
      if (hasUserPlugins) pod.metadata.creationTimestamp = new Date(Math.min(this.#nowMs, maxDateMs)).toISOString();
      const info = { ...shape, uid, name, key: `${shape.namespace}/${name}`, pod };
      this.#pods.set(uid, { row, info, lifetimeMs: lifetimeAt?.(i) ?? Infinity, step });
      jobs?.arrive(info, step.pods, i, this.#nowMs);
      if (!jobs?.queue) this.#enqueue(row, info);
      next(i + 1);
    };
    const next = (i: number) => i < count && this.#at(startMs + (arrivalAt?.(i) ?? 0), 1, () => arrive(i));
    this.#outstanding.set(step, count);
    next(0);
  }

  #enqueue(row: number, info: PodInfo): void {
    const gate = this.#scheduler.add(info);
    if (gate !== null) this.#log.explain(row, gate);
  }

  #startJobs(): Jobs {
    return this.jobs = new Jobs({
      scheduler: this.#scheduler,
      log: this.#log,
      policy: this.#setup.queuePolicy,
      devices: this.#setup.devices,
      rowOf: (pod) => this.#activeOf(pod).row,
    });
  }

  #onBound(pod: ActivePod, node: string): void {
    this.#log.bind(pod.row, node, this.#nowMs);
    this.#settle(pod);
    for (const row of this.jobs?.clock.bound(pod.row) ?? [pod.row]) {
      this.#startLifetime(row === pod.row ? pod : this.#activeAt(row));
    }
  }

  #activeAt(row: number): ActivePod | undefined {
    return this.#pods.get(tieBreakKey(this.#setup.seed, row));
  }

  #startLifetime(pod: ActivePod | undefined): void {
    if (pod === undefined || pod.lifetimeMs === Infinity) return;
    this.#at(this.#nowMs + pod.lifetimeMs, 0, () => this.#end(pod), () => !this.#pods.has(pod.info.uid));
  }

  #settle({ step }: ActivePod): void {
    this.#outstanding.set(step, (this.#outstanding.get(step) ?? 0) - 1);
  }

  #end(pod: ActivePod): void {
    if (!this.#pods.has(pod.info.uid)) return;
    if (this.#log.isWaiting(pod.row)) this.#settle(pod);
    this.jobs?.clock.finished(pod.row);
    // The scheduler forgets a finished pod, and would wait for it before it placed the rest of its gang.
    if (pod.info.group !== null && this.jobs !== null) {
      this.#quorums.set(pod.info.group, this.jobs.clock.neededFor(pod.row));
    }
    this.#scheduler.remove(pod.info);
    this.#onEnded(pod, false);
  }

  /** A job's victim is submitted again. If its gang is no longer whole, so is the rest of the gang. */
  #onPreempted(pod: ActivePod): void {
    this.#onEnded(pod, true);
    const { jobs } = this;
    if (jobs === null || pod.row < jobs.log.firstRow) return;
    // The scheduler is in the middle of a cycle, so both steps are events of the present instant.
    for (const row of jobs.clock.preempted(pod.row)) {
      this.#at(this.#nowMs, -1, () => {
        const other = this.#activeAt(row);
        if (other === undefined) return;
        this.#scheduler.remove(other.info);
        this.#onPreempted(other);
      });
    }
    this.#at(this.#nowMs, 1, () => this.#submitAgain(pod, jobs));
  }

  #submitAgain(victim: ActivePod, { clock }: Jobs): void {
    const row = clock.submitAgain(victim.row, this.#nowMs);
    if (row === null) return;
    const uid = tieBreakKey(this.#setup.seed, row);
    const { pod } = victim.info;
    const info = { ...victim.info, uid, pod: { ...pod, metadata: { ...pod.metadata, uid } } };
    this.#pods.set(uid, { ...victim, row, info });
    this.#outstanding.set(victim.step, (this.#outstanding.get(victim.step) ?? 0) + 1);
    this.#enqueue(row, info);
  }

  #onEnded({ row, info }: ActivePod, isPreempted: boolean): void {
    this.#pods.delete(info.uid);
    this.#setup.devices?.forget(info.uid);
    this.jobs?.queue?.end(info);
    this.#log.end(row, this.#nowMs, isPreempted);
  }

  #at(atMs: number, phase: -1 | 0 | 1, happen: () => void, isVoid?: () => boolean): void {
    this.#events.push({ atMs, order: phase * 2 ** 40 + this.#eventCount++, happen, isVoid });
  }

  async #sleep(ms: number): Promise<void> {
    let isOver = false;
    this.#at(this.#nowMs + ms, 1, () => isOver = true);
    await this.#advance(() => isOver);
  }

  async #advanceUntilBound(counts: (step: OperationOf<"createPods">) => boolean): Promise<void> {
    const steps = [...this.#outstanding.keys()].filter(counts);
    const isDone = () => steps.every((step) => this.#outstanding.get(step) === 0);
    await this.#advance(isDone);
    if (isDone() || this.#workload.mayLeavePods || this.#setup.mustStop()) return;
    // The report counts the measured pods. Without the others, the cluster is not the one that the workload describes.
    const [first, ...others] = this.#pods.values()
      .filter(({ row, step }) => counts(step) && this.#log.isWaiting(row) && !this.#log.isMeasured[row]);
    if (first === undefined) return;
    const reason = this.#log.reasonOf(first.row) ?? "the scheduler gave no reason";
    this.problems.add(`${1 + others.length} unmeasured pods never got a node: ${reason}`);
  }

  /** Finishes the present instant, and then takes one instant at a time until `isDone`, or until nothing is left. */
  async #advance(isDone: () => boolean): Promise<void> {
    const { pause } = this.#deps;
    for (let count = 1; !this.#setup.mustStop(); count++) {
      while (this.#events.peek()?.atMs === this.#nowMs) this.#events.pop()?.happen();
      this.jobs?.queue?.admit(this.#nowMs);
      const isQuiet = this.#scheduler.run(this.#nowMs, eventsPerPause);
      if (!isQuiet || count % eventsPerPause === 0) await pause(Math.min(1, this.#log.count / this.#podCount));
      while (this.#events.peek()?.isVoid?.()) this.#events.pop();
      const atMs = this.#events.peek()?.atMs;
      if (!isQuiet || atMs === this.#nowMs) continue;
      if (atMs === undefined && this.#scheduler.retryPassedOver()) continue;
      this.#log.usage.settle();
      if (atMs === undefined || isDone()) return;
      this.#nowMs = atMs;
    }
  }
}
