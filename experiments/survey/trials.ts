/** Runs one loss on some of the workloads, and diagnoses the recording. */
import { resultOf, type TrafficResult } from "../engine/analysis/run_result.ts";
import type { VirtualPool } from "../engine/driver/virtual_pool.ts";
import { parseObjectReference } from "../engine/file/references.ts";
import type { ClusterDescription, Step } from "../engine/file/types.ts";
import { nameOf } from "../engine/input/portable.ts";
import * as limits from "../engine/limits.ts";
import type { PodRow, RunRecording, Setup } from "../engine/recording/rows.ts";
import { type Fields, hasRollout, type SurveyedService, type Workload } from "./application.ts";
import { type Evidence, evidenceOf } from "./diagnose/evidence.ts";
import { dependsOnOtherNodes, diagnoseObstacles, obstacleText } from "./diagnose/obstacles.ts";
import { diagnoseReplicas } from "./diagnose/replicas.ts";
import { diagnoseWebhook, podWebhookManifests } from "./diagnose/routes.ts";
import { diagnoseTraffic } from "./diagnose/traffic.ts";
import type { Group } from "./groups.ts";
import type { Subject } from "./input.ts";
import { type Loss, lossSteps, targetOf } from "./losses.ts";
import { partialCluster, reinstalling } from "./partial_cluster.ts";
import type { SavedState } from "./saved_state.ts";
import { variantOf } from "./variant.ts";
import type { Weakness } from "./weakness.ts";

export type TrafficFigures = Pick<
  TrafficResult,
  "name" | "requests" | "failed" | "outageMs" | "gapMs" | "hasRecovered"
>;

/** The effect of a loss on the ready pods of a workload. */
export interface ReplicaFigures extends Pick<Evidence, "before" | "lowest" | "after" | "downMs"> {
  readonly workload: string;
  readonly namespace: string;
  /** The reason why a pod could not start at the end, or "". */
  readonly obstacle: string;
}

/** The result of one run. A loss may have several runs, each with other workloads, or none if it takes no pod. */
export interface Trial {
  readonly loss: Loss;
  readonly setup: Setup;
  readonly weaknesses: readonly Weakness[];
  readonly traffic: readonly TrafficFigures[];
  readonly replicas: readonly ReplicaFigures[];
  readonly notes: readonly string[];
  /** Why the run says nothing about its workloads, or does not say all. */
  readonly problem: string | undefined;
  /** The workloads that a step was still waiting for when its time was over. */
  readonly stalled: readonly string[];
  readonly podsBefore: readonly PodRow[];
  readonly podsAfter: readonly PodRow[];
}

export interface TrialOptions {
  readonly seed: number;
  /** Installs the whole application anew for every loss, and runs the full simulation. */
  readonly fullSimulation?: boolean | undefined;
  readonly signal: AbortSignal;
}

export interface TrialContext extends TrialOptions {
  readonly subject: Subject;
  readonly state: SavedState;
  readonly pool: VirtualPool;
  /** The workloads to judge. Others take part only as far as they share a group or the room. */
  readonly judged: readonly Workload[];
}

/** The requests per second. A pod that stops too early fails requests only for a moment, so planned steps need many. */
const rates = { planned: 60, other: 20, samples: 10 };
/** The requests, and the samples, of a run together stay under these rates, so that it keeps within its limit. */
const totalRates = { standInNodes: 1_500, realNodes: 400, samples: 400 };

export class TrialRunner {
  readonly #context: TrialContext;
  readonly #workloads: ReadonlyMap<Group | undefined, readonly Workload[]>;
  readonly #services: ReadonlyMap<Group | undefined, readonly SurveyedService[]>;
  /** The number of simulations so far. */
  runs = 0;

  constructor(context: TrialContext) {
    const { subject, state, judged } = context;
    this.#context = context;
    const running = new Set(judged.filter((each) => state.readyPodsOf(each).length > 0));
    this.#workloads = Map.groupBy(running, ({ name }) => state.groupOf(name));
    const served = subject.application.services.filter(({ workloads }) => workloads.some((each) => running.has(each)));
    // A dump's unready pod would fail its share of such a Service's requests before any loss.
    const isQuiet = ({ publishesUnready, workloads }: SurveyedService) =>
      !publishesUnready || workloads.every((each) => state.readyPodsOf(each).length === state.podsOf(each).length);
    this.#services = Map.groupBy(served.filter(isQuiet), ({ name }) => state.groupOf(name));
  }

  /** Returns the workloads of a group that are judged and have a ready pod. */
  workloadsOf(group: Group): readonly Workload[] {
    return this.#workloads.get(group) ?? [];
  }

  servicesOf(group: Group): readonly SurveyedService[] {
    return this.#services.get(group) ?? [];
  }

  /** @returns null if the signal ends the run */
  async run(loss: Loss, groups: readonly Group[]): Promise<Trial | null> {
    const { subject, state } = this.#context;
    const lost = state.nodes.filter(({ name, zone }) => (loss.kind === "zone" ? zone : name) === loss.place);
    const nodes = subject.hasRealNodes ? [...lost.map(({ name }) => name), ...loss.waves?.flat() ?? []] : undefined;
    const first = await this.#runOn(
      loss,
      groups,
      partialCluster(state, { groups, keepsRoom: subject.hasRealNodes, nodes }),
    );
    const pending = first?.evidence.filter(({ obstacle, after, desired }) =>
      after < desired && dependsOnOtherNodes(obstacle)
    );
    if (!subject.hasRealNodes || !pending?.length) return first?.trial ?? null;
    // A pod that fits some of the nodes fits the cluster. One that does not needs all nodes, and the pods that it may preempt.
    const priority = Math.max(...pending.map(({ workload }) => state.priorityOf(workload.template)));
    const victims = state.groups.filter(({ pods }) => pods.some((pod) => state.priorityOf(pod) < priority));
    const all = [...new Set([...groups, ...victims])];
    if (all.length === groups.length && first?.trial.setup.workers === state.nodes.length) return first.trial;
    return (await this.#runOn(loss, groups, partialCluster(state, { groups: all, keepsRoom: true })))?.trial ?? null;
  }

  async #runOn(
    loss: Loss,
    groups: readonly Group[],
    saved: ClusterDescription,
  ): Promise<{ readonly trial: Trial; readonly evidence: readonly Evidence[] } | null> {
    const { subject, pool, seed, signal, fullSimulation } = this.#context;
    const workloads = groups.flatMap((group) => this.workloadsOf(group))
      .filter(({ name }) => loss.workloads?.includes(name) ?? true);
    const followed = new Set(workloads);
    const services = groups.flatMap((group) => this.servicesOf(group))
      .filter((service) => loss.kind !== "webhook" && service.workloads.some((each) => followed.has(each)))
      .slice(0, limits.maxTraffic);
    const variant = variantOf(
      this.#trafficOf(loss, workloads, services),
      lossSteps(loss, targetOf(loss), workloads),
    );
    const steps = loss.kind === "webhook" ? this.#withWebhooks(variant.steps, workloads) : variant.steps;
    const placed = this.#placed(loss, workloads, fullSimulation ? subject.cluster : saved);
    // Further control planes cost time, and matter only if one is lost.
    const { controlPlanes } = subject.cluster.request;
    const request = {
      ...placed.request,
      controlPlanes: loss.kind === "zone" || loss.kind === "control-plane" ? controlPlanes : 1,
    };
    const run = await pool.run({ ...variant, steps, cluster: { ...placed, request } }, {
      seed,
      signal,
      isFull: fullSimulation,
    });
    if (run === null || signal.aborted) return null;
    this.runs++;
    const evidence = run.durationMs === 0 ? [] : evidenceOf({ subject, loss, run, workloads, services });
    const weaknesses = evidence.flatMap((each) => [
      ...diagnoseReplicas(each, evidence),
      ...diagnoseObstacles(each, evidence),
      ...diagnoseTraffic(each),
      ...diagnoseWebhook(each),
    ]);
    const ofServices = { ...run, traffic: run.traffic.filter(({ kind }) => kind === "service") };
    const { traffic, notes } = resultOf({ run: 0, variant: "", seed }, ofServices);
    const trial = {
      loss,
      setup: { ...run.setup, controlPlanes },
      weaknesses,
      traffic: traffic.map(({ name, requests, failed, outageMs, gapMs, hasRecovered }) => (
        { name, requests, failed, outageMs, gapMs, hasRecovered }
      )),
      replicas: evidence.map(({ workload: { name, namespace }, before, lowest, after, downMs, obstacle }) => (
        { workload: name, namespace, before, lowest, after, downMs, obstacle: obstacle && obstacleText(obstacle) }
      )),
      notes: [...loss.isWorstPlacement ? [] : run.caveats ?? [], ...notes],
      problem: unexplainedProblem(loss, run, evidence, weaknesses),
      stalled: evidence.filter(isStalled).map(({ workload }) => workload.name),
      podsBefore: run.podsBefore,
      podsAfter: run.podsAfter,
    };
    return { trial, evidence };
  }

  #trafficOf(loss: Loss, workloads: readonly Workload[], services: readonly SurveyedService[]): Fields[] {
    const { subject, state } = this.#context;
    const rateFor = (wanted: number, total: number, count: number) =>
      Math.max(1, Math.min(wanted, Math.floor(total / count)));
    const total = subject.hasRealNodes ? totalRates.realNodes : totalRates.standInNodes;
    const isPlanned = loss.kind === "rollout" || loss.kind === "drain" && !loss.isInRollout;
    const rate = rateFor(isPlanned ? rates.planned : rates.other, total, services.length);
    // A run lasts until its samples succeed, so only one that looks at the recovery asks for every pod.
    const followsRecovery = !loss.isInRollout && !loss.isWorstPlacement;
    const readyOf = (workload: Workload) =>
      followsRecovery && workload.replicas !== null
        ? state.readyPodsOf(workload).length
        : subject.isRunning || workload.replicas === null
        ? 0
        : 1;
    return [
      ...services.map((service) => ({ ...service.traffic, ...this.#senderOf(service), rate })),
      ...workloads.map((each) => ({
        workload: each.name,
        ready: readyOf(each),
        rate: rateFor(rates.samples, totalRates.samples, workloads.length),
      })),
    ];
  }

  /** Returns the clients that a Service's routing tells apart. */
  #senderOf({ object: { metadata, spec = {} }, workloads, isHeadless }: SurveyedService): Fields {
    const { state } = this.#context;
    if (isHeadless) return {};
    if (spec.internalTrafficPolicy === "Local") {
      // The clients of a node without a pod would fail before any loss, which the installation has shown.
      const hosts = new Set(workloads.flatMap((each) => state.readyPodsOf(each)).map(({ spec }) => spec?.nodeName));
      return hosts.size === state.nodes.length ? { via: "nodes" } : {};
    }
    if (spec.externalTrafficPolicy === "Local") return spec.type === "LoadBalancer" ? { via: "load-balancer" } : {};
    const hasHints = Object.keys(metadata?.annotations ?? {}).some((key) =>
      key.startsWith("service.kubernetes.io/topology")
    );
    return hasHints || spec.trafficDistribution ? { via: "nodes" } : {};
  }

  #withWebhooks(steps: readonly Step[], workloads: readonly Workload[]): Step[] {
    const objects = workloads.flatMap((each) => podWebhookManifests(this.#context.subject, each));
    const common = { line: 0, text: "apply the webhooks" };
    const added: Step[] = [{ ...common, kind: "apply", path: "", objects, assumptions: [] }, {
      ...common,
      kind: "sleep",
      ms: 2_000,
    }];
    return steps.toSpliced(steps.findIndex(({ kind }) => kind === "sleep") + 1, 0, ...added);
  }

  /** Returns the cluster in which the workloads start anew in the place of the loss, if that is what the loss asks for. */
  #placed(loss: Loss, workloads: readonly Workload[], cluster: ClusterDescription): ClusterDescription {
    if (!loss.isWorstPlacement) return cluster;
    const { subject, fullSimulation } = this.#context;
    const resources = ["deployments", "statefulsets", "replicasets"] as const;
    const places = workloads.map(({ name }) => ({
      object: parseObjectReference(name, "default", resources),
      target: targetOf(loss),
    }));
    if (subject.isRunning || fullSimulation) return { ...cluster, places };
    const names = new Set(workloads.map(({ name }) => name));
    const manifests = subject.cluster.objects.filter(({ object }) => names.has(nameOf(object)));
    return { ...reinstalling(cluster, manifests, { keepsVolumes: false }), places };
  }
}

function isStalled(
  { run: { problems: [problem] }, workload: { name, namespace, object }, obstacle }: Evidence,
): boolean {
  return problem !== undefined &&
    (obstacle !== "" || problem.includes(`${name} is not ready`) ||
      problem.includes(` ${namespace}/${object.metadata?.name}-`));
}

/** Returns the problem that ended a run early, unless the run was looking for just that and has its cause. */
function unexplainedProblem(
  loss: Loss,
  { problems: [problem], durationMs }: RunRecording,
  evidence: readonly Evidence[],
  weaknesses: readonly Weakness[],
): string | undefined {
  if (problem === undefined) return undefined;
  const text = problem.replace(/^line \d+: /, "");
  if (durationMs === 0) return text;
  if (loss.kind === "rollout") {
    const stuck = evidence.filter(({ workload, isRolledOut }) => hasRollout(workload) && !isRolledOut);
    return stuck.length > 0 && stuck.every(({ obstacle }) => obstacle !== "") ? undefined : text;
  }
  if (loss.kind === "scale" || loss.kind === "webhook") {
    return evidence.some(({ obstacle }) => obstacle) ? undefined : text;
  }
  if (!problem.includes("have not left")) return text;
  // In a rollout, a sound budget may hold up a drain for as long as the rollout takes.
  const isExplained = loss.isInRollout || evidence.some(({ obstacle }) => obstacle) ||
    weaknesses.some(({ cause }) => cause === "budget blocks" || cause === "budgets overlap");
  return isExplained ? undefined : text;
}
