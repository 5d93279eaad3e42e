/** Carries out a workload against any Kubernetes API that has a scheduler, and records each pod. */
import type { CSINode, Node, Pod } from "../../../api/gen/types.ts";
import { formatSelector, selectorFromLabels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podCondition } from "../../../api/pods.ts";
import { nodes, pods, resourceClaims, type ResourceInfo } from "../../../api/resources.ts";
import { createInformer, keyOf, type RestClient } from "../../../client/mod.ts";
import { inParallel, Semaphore } from "../../../platform/async/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import { tieBreakAnnotation } from "../../../scheduler/core/placement.ts";
import { untilQuiet } from "../../engine/measurement/cpu_time.ts";
import { runOpenLoop } from "../../engine/measurement/open_loop.ts";
import { tieBreakKey } from "../../model/placement/arrival_orders.ts";
import {
  type BenchWorkload,
  namespaceFor,
  nodeLabelsAt,
  type OperationOf,
  selects,
  type WorkloadOperation,
} from "../input/workload.ts";
import * as limits from "../limits.ts";
import { PodLog } from "../pod_log.ts";
import { CapacityTracker } from "./capacity_tracker.ts";
import { allocatedClaims, slicesFor } from "./devices.ts";
import type { ObjectFactory } from "./object_factory.ts";
import { updateObject } from "./updates.ts";
import { createVolume } from "./volumes.ts";

export interface LiveTarget {
  readonly client: RestClient;
  readonly factory: ObjectFactory;
  readonly platform: Platform;
  readonly concurrency: number;
  readonly seed: number;
  /** The scheduler of the pods that name none. */
  readonly schedulerName?: string | undefined;
  /** Ends the run early. It then returns what it has. */
  readonly signal?: AbortSignal | undefined;
  /** The CPU time of the cluster. If it is given, pods that follow a set-up wait until the cluster is quiet. */
  readonly cpuSeconds?: (() => number) | undefined;
  /** Called when half of an operation's measured pods are created. */
  readonly halfway?: (() => Promise<void>) | undefined;
  /** Called before pods are created, as long as none was measured. */
  readonly afterSetUp?: (() => Promise<void>) | undefined;
  /** Called when measuring starts and stops. */
  readonly onMeasuring?: ((isOn: boolean) => void) | undefined;
  readonly onProgress?: ((bound: number) => void) | undefined;
}

export interface LiveRecording {
  readonly log: PodLog;
  /** The monotonic time from which the log counts. */
  readonly originMs: number;
  /** The row of each pod, by `namespace/name`. */
  readonly rows: ReadonlyMap<string, number>;
  /** Overfilled nodes, pods that changed their node, and unmeasured pods that the workload awaited in vain. */
  readonly violations: readonly string[];
}

type PodStep = OperationOf<"createPods">;

interface ActivePod {
  readonly row: number;
  readonly step: PodStep;
  readonly object: KubeObject;
  readonly template: Pod;
  readonly lifetimeMs: number;
  /** In a steady state, this creates the pod that takes its place. */
  readonly replace: (() => Promise<void>) | undefined;
}

type PodTest = (pod: Pick<ActivePod, "step" | "template">) => boolean;

const pollMs = 10;
/** While no pod gets a node, the waiting ones are listed this often. */
const inspectMs = 3_000;
/** A barrier that awaits attempts lists them this often, or at most a fifth of the time. */
const attemptsPollMs = 100;

export class WorkloadRun {
  readonly #target: LiveTarget;
  readonly #workload: BenchWorkload;
  readonly #log: PodLog;
  readonly #capacityTracker = new CapacityTracker();
  readonly #rows = new Map<string, number>();
  /** The pods that wait or run, and those that wait, by `namespace/name`. */
  readonly #active = new Map<string, ActivePod>();
  readonly #waiting = new Map<string, ActivePod>();
  /** The timers that end pods after their lifetimes. */
  readonly #endings = new Set<Timer>();
  readonly #backgroundTasks = new Set<Promise<void>>();
  readonly #shutdown = new AbortController();
  readonly #signal: AbortSignal;
  readonly #problems: string[] = [];
  #isMeasured: PodTest | null = null;
  /** The monotonic time of the first operation that creates pods, from which the rows count. */
  #originMs: number | undefined;
  /** The monotonic time of the last change that a scheduler should see before the next pods. */
  #lastSetUpAtMs = -Infinity;
  #lastChangeAtMs = 0;
  #boundCount = 0;

  constructor(target: LiveTarget, workload: BenchWorkload, log: PodLog = new PodLog(workload)) {
    this.#target = target;
    this.#workload = workload;
    this.#log = log;
    this.#signal = AbortSignal.any([this.#shutdown.signal, ...target.signal ? [target.signal] : []]);
  }

  async perform(): Promise<LiveRecording> {
    const { client, factory, platform, signal } = this.#target;
    const informer = createInformer<Pod>(client, pods, {
      labelSelector: factory.selector,
      fieldSelector: "spec.nodeName!=",
      gatherMs: 0,
    }, platform);
    informer.subscribe({
      added: (pod) => this.#onBound(pod),
      updated: (_old, pod) => this.#capacityTracker.bound(pod),
      deleted: (pod) => {
        this.#capacityTracker.deleted(pod);
        // The run forgets a pod before it deletes it, so one that is still known was the scheduler's victim.
        this.#onEnded(keyOf(pod), true);
      },
    });
    informer.start();
    try {
      await informer.synced;
      await this.#createContext();
      for (const operation of this.#workload.operations) await this.#execute(operation);
      this.#signal.throwIfAborted();
    } catch (error) {
      if (!signal?.aborted) throw this.#shutdown.signal.reason ?? error;
    } finally {
      this.#measure(null);
      informer.stop();
      this.#log.finish(this.#nowMs);
      this.#shutdown.abort();
      for (const timer of this.#endings) timer.cancel();
      await Promise.all(this.#backgroundTasks);
    }
    if (!signal?.aborted) await this.#explainWaiting();
    const violations = [...this.#capacityTracker.violations, ...this.#problems];
    return { log: this.#log, originMs: this.#originMs ?? NaN, rows: this.#rows, violations };
  }

  get #nowMs(): number {
    const nowMs = this.#target.platform.clock.monotonic();
    return nowMs - (this.#originMs ?? nowMs);
  }

  async #createContext(): Promise<void> {
    const { factory } = this.#target;
    const { context = [] } = this.#workload;
    for (const { kind, metadata } of context) {
      if (kind === "Namespace") await factory.namespace(metadata?.name ?? "", metadata?.labels);
    }
    const others = context.filter(({ kind }) => kind !== "Namespace");
    await this.#inParallel(others.length, (i) => factory.create(others[i] ?? {}, others[i]?.metadata?.namespace ?? ""));
  }

  async #execute(step: WorkloadOperation): Promise<void> {
    const { client, factory } = this.#target;
    switch (step.opcode) {
      case "createNodes":
        return await this.#setUp(
          step.count,
          (i) => this.#createNode(factory.named(step.template(i), { labels: nodeLabelsAt(step, i) }), step.csiNode),
        );
      case "createNamespaces":
        return await this.#inParallel(step.count, (i) => factory.namespace(`${step.prefix}-${i}`, step.labels));
      case "createAny":
        return await this.#setUp(step.count, (i) => this.#createObject(step.template(i), step.namespace));
      case "updateAny":
        return await this.#atRate(step.count, step.perSecond, (i) => {
          if (step.template(i).kind === "Node") this.#capacityTracker.setNode(step.template(i));
          this.#lastChangeAtMs = this.#nowMs;
          return updateObject(step, i, client, factory);
        });
      case "createVolumes":
        return await this.#setUp(step.count, (i) => createVolume(step, i, client, factory));
      case "createResourceDriver": {
        const slices = await slicesFor(step, client, factory);
        return await this.#setUp(slices.length, (i) => factory.create(slices[i] ?? {}, ""));
      }
      case "allocResourceClaims": {
        const claims = await allocatedClaims(step.namespace, client, factory);
        return await this.#setUp(claims.length, (i) => client.update(resourceClaims, claims[i] ?? {}, "status"));
      }
      case "createPods":
        return await this.#createPods(step);
      case "churn":
        return this.#runInBackground(this.#churn(step));
      case "deletePods":
        return step.skipWaitToCompletion ? this.#runInBackground(this.#deletePods(step)) : await this.#deletePods(step);
      case "barrier": {
        const counts: PodTest = (pod) => selects(step, pod.step.namespace, pod.template);
        return await (step.untilAttempted ? this.#awaitAttempted(counts) : this.#awaitBound(counts));
      }
      case "sleep":
        return await this.#sleep(step.ms);
      case "startCollectingMetrics":
        return this.#measure((pod) => selects(step, pod.step.namespace, pod.template));
      case "stopCollectingMetrics":
        return this.#measure(null);
    }
  }

  /** Measures some pods, both those that wait and those to come, or with null no more. */
  #measure(isMeasured: PodTest | null): void {
    if ((isMeasured === null) !== (this.#isMeasured === null)) this.#target.onMeasuring?.(isMeasured !== null);
    this.#isMeasured = isMeasured;
    for (const pod of this.#waiting.values()) {
      if (isMeasured?.(pod)) this.#log.measureIfWaiting(pod.row, this.#nowMs);
    }
  }

  async #setUp(count: number, call: (index: number) => Promise<unknown>): Promise<void> {
    await this.#inParallel(count, call);
    this.#lastSetUpAtMs = this.#target.platform.clock.monotonic();
  }

  async #createObject(template: KubeObject, namespace: string): Promise<readonly [ResourceInfo, KubeObject]> {
    const { factory } = this.#target;
    return template.kind === "Node"
      ? [nodes, await this.#createNode(factory.named(template))]
      : await factory.create(template, namespace);
  }

  async #createNode(node: Node, csiNode?: CSINode): Promise<Node> {
    this.#capacityTracker.setNode(node);
    this.#log.addNode(node);
    if (csiNode !== undefined) {
      const name = node.metadata?.name ?? "";
      const drivers = csiNode.spec.drivers.map((each) => ({ ...each, nodeID: name }));
      const own: CSINode = { ...csiNode, metadata: { ...csiNode.metadata, name }, spec: { drivers } };
      await this.#target.factory.create(own, "");
    }
    await this.#target.factory.node(node);
    return node;
  }

  async #createPods(step: PodStep): Promise<void> {
    const { client, factory, platform, halfway, seed, schedulerName, cpuSeconds } = this.#target;
    const { collectMetrics, steadyMs, pods: { count, podAt, nameAt, arrivalAt, lifetimeAt } } = step;
    const namespaces = new Set([step.namespace]);
    for (let i = 0; i < count; i++) {
      namespaces.add(namespaceFor(step, podAt(i)));
      if (podAt(i).spec?.priority) await factory.priorityClassOf(podAt(i));
    }
    for (const namespace of namespaces) await factory.namespace(namespace);
    // Once pods are being measured, a pause would count against the scheduler.
    if (this.#isMeasured === null || this.#log.measuredSinceMs === Infinity) {
      if (this.#log.measuredSinceMs === Infinity) await this.#target.afterSetUp?.();
      if (cpuSeconds !== undefined && this.#lastSetUpAtMs > -Infinity) {
        await untilQuiet(cpuSeconds, (ms) => this.#sleep(ms));
      }
      await this.#sleep(Math.max(0, this.#lastSetUpAtMs + limits.nodeSettleMs - platform.clock.monotonic()));
      this.#lastSetUpAtMs = -Infinity;
    }
    const originMs = this.#originMs ??= platform.clock.monotonic();
    const isThisStep: PodTest = (pod) => pod.step === step;
    const steadyUntilMs = this.#nowMs + (steadyMs ?? 0);
    const measuredBefore = this.#isMeasured;
    if (collectMetrics) this.#measure(isThisStep);
    const inFlight = new Semaphore(limits.maxInFlight);
    const create = async (i: number, dueAtMs: number, isReplacement = false): Promise<void> => {
      const template = podAt(i);
      const namespace = namespaceFor(step, template);
      const isMeasured = this.#isMeasured?.({ step, template }) ?? false;
      // A replacement needs a new name, since the watch may yet show the deletion of the pod before it.
      const { name: _name, ...unnamed } = template.metadata ?? {};
      const { metadata, spec = { containers: [] }, ...rest } = factory.named(
        factory.admissible(isReplacement ? { ...template, metadata: unnamed } : template),
        { namespace },
      );
      const row = this.#log.arrive(nameAt?.(i) ?? metadata?.name ?? "", template, dueAtMs - originMs, isMeasured);
      this.#log.lateMs[row] = platform.clock.monotonic() - dueAtMs;
      const annotations = { ...metadata?.annotations, [tieBreakAnnotation]: tieBreakKey(seed, row) };
      const pod = {
        ...rest,
        metadata: { ...metadata, annotations },
        spec: { ...schedulerName && { schedulerName }, ...spec },
      };
      const object = { metadata: { name: metadata?.name ?? "", namespace } };
      const replace = steadyMs === undefined ? undefined : async () => {
        if (this.#nowMs < steadyUntilMs && !this.#signal.aborted) await create(i, platform.clock.monotonic(), true);
      };
      const active = { row, step, object, template, lifetimeMs: lifetimeAt?.(i) ?? Infinity, replace };
      for (const map of [this.#active, this.#waiting]) map.set(keyOf(object), active);
      this.#rows.set(keyOf(object), row);
      if (i === count >> 1 && isMeasured && !isReplacement) await halfway?.();
      await inFlight.run(() => client.create(pods, pod));
      this.#log.stagesMs.create[row] = platform.clock.monotonic() - dueAtMs;
    };
    if (arrivalAt === undefined) await this.#inParallel(count, (i) => create(i, platform.clock.monotonic()));
    else await runOpenLoop({ count, dueAt: arrivalAt, signal: this.#signal }, create, platform);
    if (arrivalAt !== undefined && this.#hasBacklog()) await this.#explainWaiting(limits.inspectedPods);
    if (steadyMs !== undefined) await this.#sleep(Math.max(0, steadyUntilMs - this.#nowMs));
    if (!step.skipWaitToCompletion) await this.#awaitBound(isThisStep);
    if (collectMetrics) this.#measure(measuredBefore);
    // A steady state may ask for more pods than fit, so those that still wait are deleted and fail nothing.
    const left = steadyMs === undefined ? [] : this.#waiting.values().filter(isThisStep).toArray();
    await this.#inParallel(left.length, (i) => this.#delete(left[i]?.object ?? {}));
  }

  async #churn({ mode, number, namespace, intervalMs, templates }: OperationOf<"churn">): Promise<void> {
    const { factory } = this.#target;
    const make = (template: KubeObject) => this.#createObject(template, namespace);
    const churnObjects = new Map<number, (readonly [ResourceInfo, KubeObject])[]>();
    for (let turn = 0; mode === "recreate" || number === 0 || turn < number; turn++) {
      const slot = mode === "recreate" ? turn % Math.max(number, 1) : turn;
      for (const [info, object] of churnObjects.get(slot) ?? []) await factory.remove(info, object);
      if (!churnObjects.delete(slot)) churnObjects.set(slot, await Promise.all(templates.map(make)));
      await this.#sleep(intervalMs);
    }
  }

  async #deletePods({ namespace, labels, perSecond }: OperationOf<"deletePods">): Promise<void> {
    const { client, factory } = this.#target;
    const labelSelector = [factory.selector, formatSelector(selectorFromLabels(labels))].filter((each) => each !== "")
      .join();
    const { items } = await client.list(pods, { namespace, labelSelector });
    await this.#atRate(items.length, perSecond, (i) => this.#delete(items[i] ?? {}));
  }

  /** @param perSecond 0 means as fast as the API takes the calls */
  #atRate(count: number, perSecond: number, call: (index: number) => Promise<unknown>): Promise<void> {
    const { clock } = this.#target.platform;
    const since = clock.monotonic();
    return this.#inParallel(count, async (i) => {
      if (perSecond > 0) await this.#sleep(Math.max(0, since + i * 1_000 / perSecond - clock.monotonic()));
      await call(i);
    });
  }

  #delete(pod: KubeObject): Promise<void> {
    this.#onEnded(keyOf(pod), false);
    return this.#target.factory.remove(pods, pod);
  }

  #onBound(pod: Readonly<Pod>): void {
    this.#capacityTracker.bound(pod);
    this.#lastChangeAtMs = this.#nowMs;
    const waiting = this.#waiting.get(keyOf(pod));
    if (waiting === undefined) return;
    this.#waiting.delete(keyOf(pod));
    this.#log.bind(waiting.row, pod.spec?.nodeName ?? "", this.#nowMs);
    this.#target.onProgress?.(++this.#boundCount);
    if (waiting.replace) return this.#runInBackground(this.#delete(waiting.object).then(waiting.replace));
    if (waiting.lifetimeMs > limits.maxLiveMs) return;
    const timer = this.#target.platform.timers.schedule(waiting.lifetimeMs, () => {
      this.#endings.delete(timer);
      this.#runInBackground(this.#delete(waiting.object));
    });
    this.#endings.add(timer);
  }

  #onEnded(key: string, isPreempted: boolean): void {
    const pod = this.#active.get(key);
    if (pod === undefined) return;
    for (const map of [this.#active, this.#waiting]) map.delete(key);
    this.#lastChangeAtMs = this.#nowMs;
    this.#log.end(pod.row, this.#nowMs, isPreempted);
  }

  /** Waits until the scheduler has bound or rejected each of some pods. A gated pod counts as rejected. */
  async #awaitAttempted(counts: PodTest): Promise<void> {
    const untried = () =>
      this.#waiting.values().filter((pod) => counts(pod) && this.#log.reasonOf(pod.row) === undefined).toArray();
    let fewest = Infinity;
    let progressAtMs = 0;
    while (true) {
      const sinceMs = this.#nowMs;
      await this.#explainWaiting();
      const { length } = untried();
      if (length === 0) return;
      if (length < fewest) {
        fewest = length;
        progressAtMs = this.#nowMs;
      }
      if (this.#nowMs - progressAtMs > limits.stalledMs) {
        return void this.#problems.push(`the scheduler never tried ${length} pods`);
      }
      await this.#sleep(Math.max(attemptsPollMs, 4 * (this.#nowMs - sinceMs)));
    }
  }

  /** Waits until some pods are bound, or until nothing can still make room for them. */
  async #awaitBound(counts: PodTest): Promise<void> {
    const sinceMs = this.#nowMs;
    let inspectedAtMs = sinceMs;
    while (this.#waiting.values().some(counts)) {
      await this.#sleep(pollMs);
      const quietMs = this.#nowMs - Math.max(sinceMs, this.#lastChangeAtMs);
      if (this.#endings.size > 0 || quietMs < limits.unschedulableMs || this.#nowMs - inspectedAtMs < inspectMs) {
        continue;
      }
      inspectedAtMs = this.#nowMs;
      await this.#explainWaiting();
      const isHopeless = (pod: ActivePod) => !counts(pod) || this.#log.reasonOf(pod.row) !== undefined;
      if (quietMs > limits.stalledMs || this.#waiting.values().every(isHopeless)) break;
    }
    // The report counts the measured pods. Without the others, the cluster is not the one that the workload describes.
    const [first, ...others] = this.#waiting.values()
      .filter((pod) => counts(pod) && !this.#log.isMeasured[pod.row] && pod.replace === undefined);
    if (first === undefined || this.#workload.mayLeavePods) return;
    const reason = this.#log.reasonOf(first.row) ?? "the scheduler gave no reason";
    this.#problems.push(`${1 + others.length} unmeasured pods never got a node: ${reason}`);
  }

  #hasBacklog(): boolean {
    const [oldest] = this.#waiting.values();
    return oldest !== undefined && this.#nowMs - (this.#log.arrivedMs[oldest.row] ?? 0) > limits.inspectedAfterMs;
  }

  /** Records what the scheduler has said about the waiting pods, or about `limit` of them. */
  async #explainWaiting(limit?: number): Promise<void> {
    if (this.#waiting.size === 0) return;
    const { client, factory } = this.#target;
    const { items } = await client.list<Pod>(pods, {
      labelSelector: factory.selector,
      fieldSelector: "spec.nodeName=",
      ...limit !== undefined && { limit },
    });
    for (const pod of items) {
      const waiting = this.#waiting.get(keyOf(pod));
      const condition = podCondition(pod, "PodScheduled");
      if (waiting && condition?.status === "False") this.#log.noteCondition(waiting.row, condition);
    }
  }

  #inParallel(count: number, call: (index: number) => Promise<unknown>): Promise<void> {
    return inParallel(count, this.#target.concurrency, (i) => {
      this.#signal.throwIfAborted();
      return call(i);
    });
  }

  /** Lets work continue in the background. If it fails, the run fails. */
  #runInBackground(work: Promise<void>): void {
    const task = work.catch((error) => this.#shutdown.abort(error)).finally(() => this.#backgroundTasks.delete(task));
    this.#backgroundTasks.add(task);
  }

  #sleep(ms: number): Promise<void> {
    return this.#target.platform.timers.sleep(ms, this.#signal);
  }
}
