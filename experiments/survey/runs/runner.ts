/** Runs one loss in virtual time, with requests to the Services of the workloads that it follows. */
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { resultOf } from "../../engine/analysis/run_result.ts";
import type { ClusterDescription, Step } from "../../engine/experiment_file/types.ts";
import type { Setup } from "../../engine/recording/rows.ts";
import type { VirtualPool } from "../../engine/run/virtual_pool.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { Fields, SurveyedService, Workload } from "../input/application.ts";
import { followsRecovery, losesControlPlane, type Loss, lossSteps, targetOf } from "../losses.ts";
import type { Scene } from "../scene.ts";
import { evidenceInRun, type RunEvidence } from "./recording.ts";
import { variantOf } from "./variant.ts";

export interface LossRunOptions {
  readonly seed: number;
  /** Also runs every loss that placement can answer, in the full simulation and with the whole application. */
  readonly fullSimulation?: boolean | undefined;
  readonly signal: AbortSignal;
}

export interface RunPlan {
  readonly loss: Loss;
  readonly workloads: readonly Workload[];
  readonly cluster: ClusterDescription;
  /** The default is the steps of the loss. */
  readonly steps?: readonly Fields[];
  /** The webhooks that are applied while their workload has no pod, so that the API never has a simulated pod to call. */
  readonly webhooks?: readonly ManifestObject[];
}

export interface LossRunResult {
  readonly evidence: readonly RunEvidence[];
  /** The workloads about which the run says nothing. */
  readonly missed: readonly Workload[];
  readonly notes: readonly string[];
  /** Why it did not take all its steps. */
  readonly problem: string | undefined;
}

/** The requests per second. A pod that stops too early fails requests only for a moment, so planned steps need many. */
const rates = { planned: 60, other: 20 };
/** The requests of a run together stay under these rates, so that it keeps within its limit. */
const totalRates = { planned: 1_500, other: 300 };
/** A run follows about this many workloads and Services, unless they depend on each other. */
const batchSize = 50;

/** Joins sets of workloads into as few runs as their size allows. A set is split only if it is far too large for one. */
export function batchesOf<T>(sets: Iterable<readonly T[]>, workloadOf: (item: T) => Workload): T[][] {
  const sizeOf = (items: readonly T[]) => items.reduce((sum, each) => sum + 1 + workloadOf(each).services.length, 0);
  const batches: T[][] = [];
  for (const set of [...sets].flatMap((each) => sizeOf(each) > 4 * batchSize ? each.map((item) => [item]) : [each])) {
    const last = batches.at(-1);
    if (last === undefined || sizeOf(last) + sizeOf(set) > batchSize) batches.push([...set]);
    else last.push(...set);
  }
  return batches;
}

export class Runner {
  readonly #scene: Scene;
  readonly #options: LossRunOptions & { readonly pool: VirtualPool };
  /** The number of simulations so far, and the settings of one of them. */
  runs = 0;
  /** The doubts about the runs so far. The survey judges the settings of Services by causes of its own. */
  readonly doubts: Doubt[] = [];
  setup: Setup | undefined;

  constructor(scene: Scene, options: LossRunOptions & { readonly pool: VirtualPool }) {
    this.#scene = scene;
    this.#options = options;
  }

  /** @returns null if the signal ends the run */
  async run({ loss, workloads, cluster, steps, webhooks }: RunPlan): Promise<LossRunResult | null> {
    const { pool, seed, signal, fullSimulation } = this.#options;
    const variant = variantOf(this.#trafficOf(loss, workloads), steps ?? lossSteps(loss, targetOf(loss), workloads));
    // Further control planes cost time, and matter only if one is lost.
    const controlPlanes = loss.kind === "zone" || loss.kind === "control-plane" ? cluster.request.controlPlanes : 1;
    const run = await pool.run({
      ...variant,
      steps: webhooks === undefined ? variant.steps : withWebhooks(variant.steps, webhooks),
      cluster: { ...cluster, request: { ...cluster.request, controlPlanes } },
    }, { seed, signal, isFull: fullSimulation });
    if (run === null || signal.aborted) return null;
    this.runs++;
    this.setup ??= run.setup;
    const ofServices = { ...run, traffic: run.traffic.filter(({ kind }) => kind === "service") };
    const { traffic: results, notes } = resultOf({ run: 0, variant: "", seed }, ofServices);
    const recorded = { loss, run, results, losesControlPlane: losesControlPlane(loss, this.#scene.subject) };
    const evidence = run.durationMs === 0 ? [] : workloads.flatMap((each) => evidenceInRun(each, recorded) ?? []);
    const caveats = [...loss.isWorstPlacement ? [] : [run], ...ofServices.traffic].flatMap(({ caveats = [] }) =>
      caveats
    );
    if (!loss.isWorstPlacement) this.doubts.push(...run.caveats ?? []);
    const seen = new Set(evidence.map(({ workload }) => workload));
    return {
      evidence,
      missed: workloads.filter((each) => !seen.has(each)),
      notes: [...caveats.map(({ text }) => text), ...notes],
      problem: run.problems[0]?.replace(/^line \d+: /, ""),
    };
  }

  #trafficOf(loss: Loss, workloads: readonly Workload[]): Fields[] {
    const { hostsOf } = this.#scene;
    // A copy has no pod in the scene, and gets all its replicas.
    const readyOf = (workload: Workload) => hostsOf(workload).length || (workload.replicas ?? 0);
    // A dump's unready pod would fail its share of such a Service's requests before any loss.
    const isQuiet = (service: SurveyedService) =>
      !service.publishesUnready || service.workloads.every((each) => readyOf(each) >= (each.replicas ?? 0));
    const services = loss.kind === "webhook"
      ? []
      : [...new Set(workloads.flatMap((each) => each.services))].filter(isQuiet);
    const sort = loss.kind === "rollout" || loss.kind === "drain" && !loss.isInRollout ? "planned" : "other";
    const rate = Math.max(1, Math.min(rates[sort], Math.floor(totalRates[sort] / services.length)));
    return [
      ...services.map((service) => ({ ...service.traffic, ...this.#senderOf(service), rate })),
      // A run lasts until its samples succeed, so only one that looks at the recovery asks for every pod.
      ...workloads.map((each) => ({
        workload: nameOf(each.object),
        ready: each.replicas === null ? 0 : followsRecovery(loss) ? readyOf(each) : 1,
        rate: Math.max(1, Math.min(10, Math.floor(100 / workloads.length))),
      })),
    ];
  }

  /** Returns the clients that a Service's routing tells apart. */
  #senderOf(service: SurveyedService): Fields {
    const { hostsOf, nodes } = this.#scene;
    const { object: { spec = {} }, workloads } = service;
    if (!routesByNode(service)) return {};
    if (spec.internalTrafficPolicy === "Local") {
      // The clients of a node without a pod would fail before any loss, which the installation has shown.
      return new Set(workloads.flatMap((each) => hostsOf(each))).size === nodes.length ? { via: "nodes" } : {};
    }
    if (spec.externalTrafficPolicy === "Local") return spec.type === "LoadBalancer" ? { via: "load-balancer" } : {};
    return { via: "nodes" };
  }
}

/** Whether the endpoints that a Service offers depend on the client's node. */
export function routesByNode({ object: { metadata, spec = {} }, isHeadless }: SurveyedService): boolean {
  const hasHints = Object.keys(metadata?.annotations ?? {}).some((key) =>
    key.startsWith("service.kubernetes.io/topology")
  );
  return !isHeadless &&
    (hasHints || Boolean(spec.trafficDistribution) ||
      [spec.internalTrafficPolicy, spec.externalTrafficPolicy].includes("Local"));
}

function withWebhooks(steps: readonly Step[], objects: readonly ManifestObject[]): Step[] {
  const common = { line: 0, text: "apply the webhooks" };
  const apply: Step = { ...common, kind: "apply", path: "", objects, assumptions: [] };
  const pause: Step = { ...common, kind: "sleep", ms: 2_000 };
  return steps.toSpliced(steps.findIndex(({ kind }) => kind === "sleep") + 1, 0, apply, pause);
}
