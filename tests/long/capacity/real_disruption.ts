/** Lets Kubernetes drain or lose a node of each generated cluster, and records what happens. */
import type { Job, Pod, PodDisruptionBudget, ReplicaSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, isMirrorPod, isPodActive, isPodTerminal, podCondition } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { hostLabel } from "../../kit/objects.ts";
import type { DisruptionDraft } from "./disruption_draft.ts";
import { fullName, type ReadyCounts, ReadyPods, selects } from "./ready_pods.ts";
import { RealCluster } from "./real_cluster.ts";
import { RealEvictions } from "./real_evictions.ts";
import { apiServerFlags, RealTenants } from "./real_tenants.ts";

export interface WorkloadOutcome extends ReadyCounts {
  readonly name: string;
  /** The number of its pods before, ready or not. */
  readonly pods: number;
  /** The kind that controls the pods directly, or "". */
  readonly controller: string;
  /** Whether one of its budgets lost pods, and then had fewer ready ones than its `minAvailable`. */
  readonly fellBelowBudget: boolean;
  /** Whether its Service had an endpoint throughout, as that of a canary has while the stable version runs. */
  readonly keptEndpoint: boolean;
  readonly isEvictionRefused: boolean;
  /** Kubernetes's messages about the pods that are missing in the end. */
  readonly messages: readonly string[];
}

export interface Outcome {
  readonly seed: number;
  readonly features: readonly string[];
  readonly loss: DisruptionDraft["loss"];
  readonly node: string;
  /** The budgets and the pods without a controller that keep a drain from finishing. */
  readonly blockedBy: readonly string[];
  readonly workloads: readonly WorkloadOutcome[];
}

export interface Recording {
  /** The cluster before the disruption. */
  readonly dump: readonly KubeObject[];
  readonly outcome: Outcome;
}

export async function disrupt(drafts: readonly DisruptionDraft[]): Promise<Recording[]> {
  await using cluster = await RealCluster.start({ admits: true, attaches: true, apiServerFlags });
  const tenants = new RealTenants(cluster);
  await tenants.install(drafts);
  const items = await until(async () => {
    const versionsOf = (pods: readonly KubeObject[]) =>
      pods.map(({ metadata }) => metadata?.resourceVersion).sort().join();
    const settled = await cluster.pods();
    await tenants.settle({ quietMs: 0 });
    const { items }: { items: KubeObject[] } = JSON.parse(await cluster.dump("json"));
    return versionsOf(settled) === versionsOf(await cluster.pods()) ? items : undefined;
  }, { description: "no pod changes during the dump", timeoutMs: 240_000 });
  const outcomes = await new Disruption(cluster, tenants, items).run(drafts);
  const byCase = Map.groupBy(items, (each) => /case-(\d+)/.exec(JSON.stringify(each))?.[1]);
  return outcomes.map((outcome) => ({
    outcome,
    dump: [`${outcome.seed}`, undefined].flatMap((key) => byCase.get(key) ?? []),
  }));
}

class Disruption {
  readonly #cluster: RealCluster;
  readonly #tenants: RealTenants;
  readonly #pods: readonly Pod[];
  readonly #budgets: readonly PodDisruptionBudget[];
  readonly #ready: ReadyPods;

  constructor(cluster: RealCluster, tenants: RealTenants, objects: readonly KubeObject[]) {
    this.#cluster = cluster;
    this.#tenants = tenants;
    const pods = objects.filter((each): each is Pod => each.kind === "Pod");
    this.#pods = pods.filter((pod) => !isMirrorPod(pod) && controllerOf(pod.metadata)?.kind !== "DaemonSet");
    this.#budgets = objects.filter((each): each is PodDisruptionBudget => each.kind === "PodDisruptionBudget");
    const ready = this.#ready = new ReadyPods(objects, pods, this.#budgets);
    cluster.subscribeToPods({
      updated: (_old, pod) => ready.observe(pod),
      deleted: (pod) => ready.observe(pod, { isGone: true }),
    });
  }

  async run(drafts: readonly DisruptionDraft[]): Promise<Outcome[]> {
    const { drain = [], node = [] } = Object.groupBy(drafts, ({ loss }) => loss);
    await Promise.all(drain.map(({ target }) => this.#tenants.cordon(target)));
    if (node.length > 0) await this.#cluster.removeNodes(`${hostLabel} in (${node.map(({ target }) => target)})`);
    const remaining = new Set(this.#pods.filter(({ spec }) => drain.some(({ target }) => target === spec?.nodeName)));
    await this.#evictFrom(remaining);
    do await this.#recover(); while (await this.#evictFrom(remaining));
    const messages = await this.#messages();
    return drafts.map((draft) => this.#outcomeOf(draft, remaining, messages));
  }

  /** Tries each eviction once, and returns whether any pod has left the set. No pod starts meanwhile. */
  async #evictFrom(remaining: Set<Pod>): Promise<boolean> {
    using evictions = new RealEvictions(this.#cluster.kubeconfig);
    const before = remaining.size;
    const byNode = Map.groupBy([...remaining].filter((pod) => !needsForce(pod)), ({ spec }) => spec?.nodeName);
    await Promise.all([...byNode.values()].map(async (pods) => {
      for (const pod of pods) if (await evictions.evict(pod)) remaining.delete(pod);
    }));
    return remaining.size < before;
  }

  async #recover(): Promise<void> {
    // A container takes longer to start than the scheduler takes to preempt.
    await this.#tenants.settle({ quietMs: 200, stateOf: () => "pending" });
    await until(async () => {
      const { items } = await this.#cluster.client.list<Job>(resources.jobs);
      await this.#tenants.settle({ stateOf: (pod) => this.#ready.stateOfNew(pod) });
      return items.every(({ status }) => status?.active || status?.conditions?.length);
    }, { description: "each Job has ended or has a pod again", timeoutMs: 240_000 });
  }

  /** Returns by workload why pods have no node, why they cannot be created, or why a Job has failed. */
  async #messages(): Promise<Map<string, string[]>> {
    const messages = new Map<string, string[]>();
    const add = (object: KubeObject, message = "") =>
      messages.getOrInsert(this.#ready.workloadOf(object), []).push(message);
    for (const pod of await this.#cluster.pods()) {
      if (!pod.spec?.nodeName) add(pod, podCondition(pod, "PodScheduled")?.message?.split(" preemption:")[0]);
    }
    for (const info of [resources.replicaSets, resources.jobs]) {
      for (const each of (await this.#cluster.client.list<ReplicaSet | Job>(info)).items) {
        const failure = each.status?.conditions?.find(({ type }) => /^(ReplicaFailure|FailureTarget)$/.test(type));
        if (failure !== undefined) add({ ...each, kind: info.kind }, failure.message);
      }
    }
    return messages;
  }

  #outcomeOf(draft: DisruptionDraft, remaining: ReadonlySet<Pod>, messages: ReadonlyMap<string, string[]>): Outcome {
    const { seed, features, loss, target, namespace } = draft;
    const pods = this.#pods.filter((pod) => pod.metadata?.namespace === namespace && isPodActive(pod));
    const blockers = pods.filter((pod) => remaining.has(pod))
      .flatMap((pod) => needsForce(pod) ? [fullName("Pod", pod)] : this.#ready.budgetsOf(pod));
    const workloads = [...Map.groupBy(pods, (pod) => this.#ready.workloadOf(pod))].map(([name, own]) => ({
      name,
      ...this.#ready.countsOf(name),
      pods: own.length,
      controller: controllerOf(own[0]?.metadata)?.kind ?? "",
      fellBelowBudget: this.#budgets.some((each) => own.some((pod) => selects(each, pod)) && this.#fellBelow(each)),
      keptEndpoint: own.flatMap((pod) => this.#ready.servicesOf(pod)).some((each) =>
        this.#ready.countsOf(each).lowest > 0
      ),
      isEvictionRefused: own.some((pod) => remaining.has(pod)),
      messages: messages.get(name) ?? [],
    }));
    return { seed, features, loss, node: target, blockedBy: [...new Set(blockers)].sort(), workloads };
  }

  #fellBelow(budget: PodDisruptionBudget): boolean {
    const { before, lowest } = this.#ready.countsOf(fullName("PodDisruptionBudget", budget));
    return budget.spec?.minAvailable !== undefined && lowest < Math.min(before, budget.status?.desiredHealthy ?? 0);
  }
}

/** kubectl evicts a running pod without a controller only with `--force`. */
function needsForce(pod: Pod): boolean {
  return controllerOf(pod.metadata) === undefined && !isPodTerminal(pod);
}
