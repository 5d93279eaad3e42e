/** Carries out a workload against any Kubernetes API that has a scheduler, and records each pod. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { formatSelector, selectorFromLabels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podCondition } from "../../../api/pods.ts";
import { nodes, pods, type ResourceInfo } from "../../../api/resources.ts";
import { createInformer, keyOf, type RestClient } from "../../../client/mod.ts";
import { inParallel, Semaphore } from "../../../platform/async/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import { tieBreakAnnotation } from "../../../scheduler/core/placement.ts";
import { runOpenLoop } from "../../common/open_loop.ts";
import { nodeLabelsAt, type Operation, type OperationOf, type Workload } from "../input/workload.ts";
import * as limits from "../limits.ts";
import { PodLog, tieBreakKey } from "../pod_log.ts";
import { CapacityTracker } from "./capacity_tracker.ts";
import type { ObjectFactory } from "./object_factory.ts";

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
  /** Called when half of an operation's measured pods are created. */
  readonly halfway?: (() => Promise<void>) | undefined;
  /** Called when measuring starts and stops. */
  readonly onMeasuring?: ((isOn: boolean) => void) | undefined;
  readonly onProgress?: ((bound: number) => void) | undefined;
}

export interface LiveRecording {
  readonly log: PodLog;
  /** The row of each pod, by `namespace/name`. */
  readonly rows: ReadonlyMap<string, number>;
  /** Overfilled nodes, and pods that changed their node. */
  readonly violations: readonly string[];
}

type PodStep = OperationOf<"createPods">;

interface ActivePod {
  readonly row: number;
  readonly step: PodStep;
  readonly object: KubeObject;
  readonly lifetimeMs: number;
}

const pollMs = 10;
/** While no pod gets a node, the waiting ones are listed this often. */
const inspectMs = 3_000;

export class WorkloadRun {
  readonly #target: LiveTarget;
  readonly #workload: Workload;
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
  #isMeasured: ((step: PodStep) => boolean) | null = null;
  /** The monotonic time of the first operation that creates pods, from which the rows count. */
  #originMs: number | undefined;
  #lastNodeAtMs = -Infinity;
  #lastChangeAtMs = 0;
  #boundCount = 0;

  constructor(target: LiveTarget, workload: Workload) {
    [this.#target, this.#workload, this.#log] = [target, workload, new PodLog(workload)];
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
    return { log: this.#log, rows: this.#rows, violations: this.#capacityTracker.violations };
  }

  get #nowMs(): number {
    const nowMs = this.#target.platform.clock.monotonic();
    return nowMs - (this.#originMs ?? nowMs);
  }

  async #execute(step: Operation): Promise<void> {
    const { factory } = this.#target;
    const within = (namespaces: readonly string[]) => ({ namespace }: PodStep) =>
      namespaces.length === 0 || namespaces.includes(namespace);
    switch (step.opcode) {
      case "createNodes":
        await this.#inParallel(
          step.count,
          (i) => this.#createNode(factory.named(step.template(i), { labels: nodeLabelsAt(step, i) })),
        );
        return void (this.#lastNodeAtMs = this.#target.platform.clock.monotonic());
      case "createNamespaces":
        return await this.#inParallel(step.count, (i) => factory.namespace(`${step.prefix}-${i}`, step.labels));
      case "createAny":
        return await this.#inParallel(step.count, (i) => factory.create(step.template(i), step.namespace));
      case "createPods":
        return await this.#createPods(step);
      case "churn":
        return this.#runInBackground(this.#churn(step));
      case "deletePods":
        return step.skipWaitToCompletion ? this.#runInBackground(this.#deletePods(step)) : await this.#deletePods(step);
      case "barrier":
        return await this.#awaitBound(within(step.namespaces));
      case "sleep":
        return await this.#sleep(step.ms);
      case "startCollectingMetrics":
        return this.#measure(within(step.namespaces));
      case "stopCollectingMetrics":
        return this.#measure(null);
    }
  }

  /** Measures the pods of some operations, both those that wait and those to come, or with null no more. */
  #measure(isMeasured: ((step: PodStep) => boolean) | null): void {
    if ((isMeasured === null) !== (this.#isMeasured === null)) this.#target.onMeasuring?.(isMeasured !== null);
    this.#isMeasured = isMeasured;
    for (const { row, step } of this.#waiting.values()) {
      if (isMeasured?.(step)) this.#log.measureIfWaiting(row, this.#nowMs);
    }
  }

  async #createNode(node: Node): Promise<Node> {
    this.#capacityTracker.addNode(node);
    this.#log.addNode(node);
    await this.#target.factory.node(node);
    return node;
  }

  async #createPods(step: PodStep): Promise<void> {
    const { client, factory, platform, halfway, seed, schedulerName } = this.#target;
    const { namespace, collectMetrics, pods: { count, podAt, nameAt, arrivalAt, lifetimeAt } } = step;
    await factory.namespace(namespace);
    for (let i = 0; i < count; i++) if (podAt(i).spec?.priority) await factory.priorityClassOf(podAt(i));
    await this.#sleep(Math.max(0, this.#lastNodeAtMs + limits.nodeSettleMs - platform.clock.monotonic()));
    const originMs = this.#originMs ??= platform.clock.monotonic();
    const isThisStep = (other: PodStep) => other === step;
    if (collectMetrics) this.#measure(isThisStep);
    const inFlight = new Semaphore(limits.maxInFlight);
    const create = async (i: number, dueAtMs: number) => {
      const isMeasured = this.#isMeasured?.(step) ?? false;
      const template = podAt(i);
      const { metadata, spec = { containers: [] }, ...rest } = factory.named(factory.admissible(template), {
        namespace,
      });
      const row = this.#log.arrive(nameAt?.(i) ?? metadata?.name ?? "", template, dueAtMs - originMs, isMeasured);
      const annotations = { ...metadata?.annotations, [tieBreakAnnotation]: tieBreakKey(seed, row) };
      const pod = {
        ...rest,
        metadata: { ...metadata, annotations },
        spec: { ...schedulerName && { schedulerName }, ...spec },
      };
      const object = { metadata: { name: metadata?.name ?? "", namespace } };
      const active = { row, step, object, lifetimeMs: lifetimeAt?.(i) ?? Infinity };
      for (const map of [this.#active, this.#waiting]) map.set(keyOf(object), active);
      this.#rows.set(keyOf(object), row);
      if (i === count >> 1 && isMeasured) await halfway?.();
      await inFlight.run(() => client.create(pods, pod));
      this.#log.stagesMs.create[row] = platform.clock.monotonic() - dueAtMs;
    };
    if (arrivalAt === undefined) await this.#inParallel(count, (i) => create(i, platform.clock.monotonic()));
    else await runOpenLoop({ count, dueAt: arrivalAt, signal: this.#signal }, create, platform);
    if (!step.skipWaitToCompletion) await this.#awaitBound(isThisStep);
    if (collectMetrics) this.#measure(null);
  }

  async #churn({ mode, number, namespace, intervalMs, templates }: OperationOf<"churn">): Promise<void> {
    const { factory } = this.#target;
    const make = async (template: KubeObject): Promise<readonly [ResourceInfo, KubeObject]> =>
      template.kind === "Node"
        ? [nodes, await this.#createNode(factory.named(template))]
        : await factory.create(template, namespace);
    const churnObjects = new Map<number, (readonly [ResourceInfo, KubeObject])[]>();
    for (let turn = 0; mode === "recreate" || number === 0 || turn < number; turn++) {
      const slot = mode === "recreate" ? turn % Math.max(number, 1) : turn;
      for (const [info, object] of churnObjects.get(slot) ?? []) await factory.remove(info, object);
      if (!churnObjects.delete(slot)) churnObjects.set(slot, await Promise.all(templates.map(make)));
      await this.#sleep(intervalMs);
    }
  }

  async #deletePods({ namespace, labels, perSecond }: OperationOf<"deletePods">): Promise<void> {
    const { client, factory, platform: { clock } } = this.#target;
    const labelSelector = [factory.selector, formatSelector(selectorFromLabels(labels))].filter((each) => each !== "")
      .join();
    const { items } = await client.list(pods, { namespace, labelSelector });
    const since = clock.monotonic();
    await this.#inParallel(items.length, async (i) => {
      if (perSecond > 0) await this.#sleep(Math.max(0, since + i * 1_000 / perSecond - clock.monotonic()));
      await this.#delete(items[i] ?? {});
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

  /** Waits until the pods of some operations are bound, or until nothing can still make room for them. */
  async #awaitBound(counts: (step: PodStep) => boolean): Promise<void> {
    const sinceMs = this.#nowMs;
    let inspectedAtMs = sinceMs;
    while (this.#waiting.values().some(({ step }) => counts(step))) {
      await this.#sleep(pollMs);
      const quietMs = this.#nowMs - Math.max(sinceMs, this.#lastChangeAtMs);
      if (this.#endings.size > 0 || quietMs < limits.unschedulableMs || this.#nowMs - inspectedAtMs < inspectMs) {
        continue;
      }
      inspectedAtMs = this.#nowMs;
      await this.#explainWaiting();
      const isHopeless = ({ row, step }: ActivePod) => !counts(step) || this.#log.reasonOf(row) !== undefined;
      if (quietMs > limits.stalledMs || this.#waiting.values().every(isHopeless)) return;
    }
  }

  /** Records what the scheduler has said about each waiting pod. */
  async #explainWaiting(): Promise<void> {
    if (this.#waiting.size === 0) return;
    const { client, factory } = this.#target;
    const { items } = await client.list<Pod>(pods, {
      labelSelector: factory.selector,
      fieldSelector: "spec.nodeName=",
    });
    for (const pod of items) {
      const [waiting, condition] = [this.#waiting.get(keyOf(pod)), podCondition(pod, "PodScheduled")];
      if (waiting && condition?.status === "False") this.#log.explain(waiting.row, condition.message ?? "");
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
