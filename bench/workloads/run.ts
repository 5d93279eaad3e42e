import type { Node, Pod } from "../../api/gen/types.ts";
import { formatSelector, selectorFromLabels } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { nodes, pods, type ResourceInfo, services } from "../../api/resources.ts";
import { createInformer, type RestClient } from "../../client/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import type { Platform } from "../../platform/mod.ts";
import { LatencyHistogram } from "../histograms.ts";
import { inParallel } from "../workers.ts";
import { CapacityTracker } from "./ledger.ts";
import type { ObjectFactory } from "./maker.ts";
import type { Operation, Workload } from "./workload.ts";

/** Any Kubernetes API with a scheduler behind it. */
export interface Subject {
  readonly client: RestClient;
  readonly maker: ObjectFactory;
  readonly platform: Platform;
  readonly concurrency: number;
  /** Called when half of an operation's measured pods are created. */
  readonly halfway?: (() => Promise<void>) | undefined;
}

export interface WorkloadMeasurement {
  readonly measured: number;
  readonly elapsedMs: number;
  readonly createToBound: LatencyHistogram;
  /** The longest time between two bindings of measured pods. */
  readonly longestPauseMs: number;
  readonly violations: readonly string[];
}

/** A run counts as stalled when no pod is bound for this long. */
const stalledMs = 60_000;
const pollMs = 10;

type Step<Code> = Operation & { opcode: Code };

export class WorkloadRun {
  readonly #subject: Subject;
  readonly #capacityTracker = new CapacityTracker();
  readonly #createToBound = new LatencyHistogram();
  /** Pods without a node, by name. */
  readonly #pendingPods = new Map<string, { readonly since: number; readonly step: Step<"createPods"> }>();
  readonly #backgroundTasks: Promise<void>[] = [];
  readonly #shutdown = new AbortController();
  #collecting: { readonly since: number; readonly counts: (step: Step<"createPods">) => boolean } | null = null;
  #measured = 0;
  #elapsedMs = 0;
  #lastBoundAt = 0;
  #longestPauseMs = 0;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  async perform({ operations }: Workload): Promise<WorkloadMeasurement> {
    const { client, maker, platform } = this.#subject;
    const informer = createInformer<Pod>(client, pods, {
      labelSelector: maker.selector,
      fieldSelector: "spec.nodeName!=",
      gatherMs: 0,
    }, platform);
    informer.subscribe({
      added: (pod) => this.#onBound(pod),
      updated: (_old, pod) => this.#capacityTracker.bound(pod),
      deleted: (pod) => this.#capacityTracker.deleted(pod),
    });
    informer.start();
    try {
      await informer.synced;
      for (const operation of operations) await this.#execute(operation);
      this.#shutdown.signal.throwIfAborted();
    } finally {
      this.#stopCollecting();
      this.#shutdown.abort();
      await Promise.all(this.#backgroundTasks);
      informer.stop();
    }
    return {
      measured: this.#measured,
      elapsedMs: this.#elapsedMs,
      createToBound: this.#createToBound,
      longestPauseMs: this.#longestPauseMs,
      violations: this.#capacityTracker.violations,
    };
  }

  async #execute(step: Operation): Promise<void> {
    const { maker, concurrency } = this.#subject;
    const inNamespaces = (namespaces: readonly string[]) => ({ namespace }: Step<"createPods">) =>
      namespaces.length === 0 || namespaces.includes(namespace);
    switch (step.opcode) {
      case "createNodes":
        return await inParallel(step.count, concurrency, async (i) => {
          const labels = Object.entries(step.labels ?? {}).map((
            [key, values],
          ) => [key, values[i % values.length] ?? ""]);
          await this.#createNode(maker.named(step.template, { labels: Object.fromEntries(labels) }));
        });
      case "createNamespaces":
        return await inParallel(step.count, concurrency, (i) => maker.namespace(`${step.prefix}-${i}`, step.labels));
      case "createPods":
        return await this.#createPods(step);
      case "churn":
        return this.#runInBackground(this.#churn(step));
      case "deletePods":
        return step.skipWaitToCompletion ? this.#runInBackground(this.#deletePods(step)) : await this.#deletePods(step);
      case "barrier":
        return await this.#waitAllBound(inNamespaces(step.namespaces));
      case "sleep":
        return await this.#sleep(step.ms);
      case "startCollectingMetrics":
        return void (this.#collecting = { since: performance.now(), counts: inNamespaces(step.namespaces) });
      case "stopCollectingMetrics":
        return this.#stopCollecting();
    }
  }

  async #createNode(node: Node): Promise<Node> {
    this.#capacityTracker.addNode(node);
    await this.#subject.maker.node(node);
    return node;
  }

  async #createPods(step: Step<"createPods">): Promise<void> {
    const { client, maker, concurrency, halfway } = this.#subject;
    const { namespace, count, collectMetrics } = step;
    await maker.namespace(namespace);
    const template = await maker.admissible(step.template);
    const isThisStep = (other: Operation) => other === step;
    if (collectMetrics) this.#collecting = { since: performance.now(), counts: isThisStep };
    await inParallel(count, concurrency, async (i) => {
      if (i === count >> 1 && this.#collecting?.counts(step)) await halfway?.();
      const pod = maker.named(template, { namespace });
      this.#pendingPods.set(pod.metadata?.name ?? "", { since: performance.now(), step });
      await client.create(pods, pod);
    });
    if (!step.skipWaitToCompletion) await this.#waitAllBound(isThisStep);
    if (collectMetrics) this.#stopCollecting();
  }

  async #churn({ mode, number, namespace, intervalMs, templates }: Step<"churn">): Promise<void> {
    const { client, maker } = this.#subject;
    const make = async (template: KubeObject): Promise<[ResourceInfo, KubeObject]> => {
      if (template.kind === "Node") return [nodes, await this.#createNode(maker.named(template))];
      const info = [pods, services].find(({ kind }) => kind === template.kind);
      if (info === undefined) {
        throw new CliError(exitCode.usage, `churn makes Nodes, Pods and Services, no ${template.kind}`);
      }
      return [info, await client.create(info, maker.named(await maker.admissible(template), { namespace }))];
    };
    await maker.namespace(namespace);
    const churnObjects = new Map<number, [ResourceInfo, KubeObject][]>();
    for (let turn = 0; mode === "recreate" || number === 0 || turn < number; turn++) {
      const slot = mode === "recreate" ? turn % Math.max(number, 1) : turn;
      for (const [info, object] of churnObjects.get(slot) ?? []) await maker.remove(info, object);
      if (!churnObjects.delete(slot)) churnObjects.set(slot, await Promise.all(templates.map(make)));
      await this.#sleep(intervalMs);
    }
  }

  async #deletePods({ namespace, labels, perSecond }: Step<"deletePods">): Promise<void> {
    const { client, maker, concurrency } = this.#subject;
    const labelSelector = [maker.selector, formatSelector(selectorFromLabels(labels))].filter((each) => each !== "")
      .join();
    const { items } = await client.list(pods, { namespace, labelSelector });
    const since = performance.now();
    await inParallel(items.length, concurrency, async (i) => {
      if (perSecond > 0) await this.#sleep(Math.max(0, since + i * 1_000 / perSecond - performance.now()));
      this.#pendingPods.delete(items[i]?.metadata?.name ?? "");
      await maker.remove(pods, items[i] ?? {});
    });
  }

  #onBound(pod: Readonly<Pod>): void {
    this.#capacityTracker.bound(pod);
    const before = this.#lastBoundAt;
    this.#lastBoundAt = performance.now();
    const pendingPod = this.#pendingPods.get(pod.metadata?.name ?? "");
    this.#pendingPods.delete(pod.metadata?.name ?? "");
    if (pendingPod === undefined || !this.#collecting?.counts(pendingPod.step)) return;
    this.#measured++;
    if (before > this.#collecting.since) {
      this.#longestPauseMs = Math.max(this.#longestPauseMs, this.#lastBoundAt - before);
    }
    this.#createToBound.record(this.#lastBoundAt - pendingPod.since);
  }

  async #waitAllBound(counts: (step: Step<"createPods">) => boolean): Promise<void> {
    const since = performance.now();
    for (;;) {
      const [name] = this.#pendingPods.entries().find(([, { step }]) => counts(step)) ?? [];
      if (name === undefined) return;
      if (performance.now() - Math.max(since, this.#lastBoundAt) > stalledMs) {
        throw new CliError(
          exitCode.failed,
          `No pod got a node for ${stalledMs / 1_000} s, and ${this.#pendingPods.size} wait, such as ${name}`,
        );
      }
      await this.#sleep(pollMs);
    }
  }

  #stopCollecting(): void {
    if (this.#collecting !== null) this.#elapsedMs += performance.now() - this.#collecting.since;
    this.#collecting = null;
  }

  /** Lets work continue in the background. If it fails, the run fails. */
  #runInBackground(work: Promise<void>): void {
    this.#backgroundTasks.push(work.catch((error) => this.#shutdown.abort(error)));
  }

  #sleep(ms: number): Promise<void> {
    return this.#subject.platform.timers.sleep(ms, this.#shutdown.signal);
  }
}
