/** Runs the losses of a survey, each on the workloads that it can affect. */
import { must } from "../../base/assert.ts";
import { zoneLabel } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { resultOf, type TrafficResult } from "../engine/analysis/run_result.ts";
import { VirtualPool } from "../engine/driver/virtual_runs.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { readExperiment } from "../engine/file/read.ts";
import type { ClusterDescription, Variant } from "../engine/file/types.ts";
import { nodesOf } from "../engine/input/configured_cluster.ts";
import { nameOf } from "../engine/input/mod.ts";
import * as limits from "../engine/limits.ts";
import type { PodRow, Setup } from "../engine/recording/rows.ts";
import { diagnose, podsOf, simpleCauses, type Weakness } from "./diagnose.ts";
import { lossSignatures } from "./equivalence.ts";
import type { Group } from "./groups.ts";
import { type Application, type Loss, lossSteps, targetOf } from "./losses.ts";
import { requireStarted, type SavedState, saveState } from "./saved_state.ts";

export type TrafficFigures = Pick<
  TrafficResult,
  "name" | "requests" | "failed" | "outageMs" | "gapMs" | "hasRecovered"
>;

/** The result of one run. A loss may have several runs, each with other workloads, or none if it takes no pod. */
export interface Trial {
  readonly loss: Loss;
  readonly weaknesses: readonly Weakness[];
  readonly traffic: readonly TrafficFigures[];
  readonly notes: readonly string[];
}

export interface Trials {
  readonly setup: Setup | null;
  /** They are in the order of the losses, however the threads have finished. */
  readonly trials: readonly Trial[];
  /** How many losses were judged, and how many simulations that took. */
  readonly losses: number;
  readonly runs: number;
  /** The workloads that a simple loss takes down, and that were therefore not tried with a loss in a rollout. */
  readonly notTriedInRollouts: readonly string[];
}

export interface TrialOptions {
  readonly seed: number;
  /** Installs the whole application anew for every loss, and runs the full simulation. */
  readonly fullSimulation?: boolean | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (done: number, all: number) => void;
}

/** A run has at most this many Services and workloads, unless they depend on each other. */
const batchSize = 100;
/** A thread is worth its start-up, which compiles the simulator again, for this many pods. */
const podsPerThread = 50;

interface Observed extends Omit<Trial, "loss"> {
  readonly setup: Setup;
  readonly podsBefore: readonly PodRow[];
  readonly podsAfter: readonly PodRow[];
}

/** @throws CliError if the application does not start, or is too large */
export async function runTrials(
  application: Application,
  cluster: ClusterDescription,
  losses: readonly Loss[],
  options: TrialOptions,
): Promise<Trials> {
  if (options.fullSimulation) {
    using runner = new TrialRunner(application, losses, options, Math.ceil(losses.length / 4));
    await runner.runWhole(cluster);
    return runner.result();
  }
  const state = await saveState({ ...await variantOf([], [{ sleep: "1s" }]), cluster }, options);
  const pods = state?.groups.reduce((sum, group) => sum + group.pods.length, 0) ?? 0;
  using runner = new TrialRunner(application, losses, options, Math.floor(pods / podsPerThread));
  if (state !== null) await runner.runFrom(state, cluster);
  return { ...runner.result(), setup: state?.setup ?? null };
}

async function variantOf(traffic: readonly object[], steps: readonly object[]): Promise<Variant> {
  const { variants } = await readExperiment(JSON.stringify({ ...experimentFormat, traffic, steps }), "the survey");
  return must(variants[0], "a file has a variant");
}

class TrialRunner implements Disposable {
  readonly #application: Application;
  readonly #losses: readonly Loss[];
  readonly #options: TrialOptions;
  readonly #pool: VirtualPool;
  readonly #observed = new Map<Loss, readonly Observed[]>();
  #notTriedInRollouts: readonly string[] = [];
  #runs = 0;

  constructor(application: Application, losses: readonly Loss[], options: TrialOptions, threads: number) {
    this.#application = application;
    this.#losses = losses;
    this.#options = options;
    this.#pool = new VirtualPool(threads);
  }

  async runWhole(cluster: ClusterDescription): Promise<void> {
    await Promise.all(
      this.#losses.map(async (loss) => this.#finish(loss, [await this.#run(loss, this.#application, cluster)])),
    );
  }

  /** The losses in a rollout come second, because they need what the rollout and the simple losses have shown. */
  async runFrom(state: SavedState, cluster: ClusterDescription): Promise<void> {
    const zones = new Map(
      nodesOf(cluster.request).map(({ metadata }) => [metadata?.name, metadata?.labels?.[zoneLabel]]),
    );
    const parts = new Map(state.groups.map((group) => [group, this.#partOf([group])]));
    const isServed = (group: Group) => (parts.get(group)?.services.length ?? 0) > 0;
    const isTaken = ({ kind, place }: Loss, node: string | undefined) =>
      (kind === "zone" ? zones.get(node) : node) === place;
    const hasPodIn = (group: Group, loss: Loss) => group.pods.some(({ spec }) => isTaken(loss, spec?.nodeName));
    const isSimple = ({ kind, isInRollout }: Loss) => kind === "rollout" || !isInRollout;
    // A drain and a rollout can fail by themselves, whereas any other loss shows only in traffic.
    await this.#runEach(
      state,
      this.#losses.filter(isSimple),
      (group, loss) => loss.kind === "rollout" || hasPodIn(group, loss) && (loss.kind === "drain" || isServed(group)),
    );

    const weaknesses = [...this.#observed.values()].flat().flatMap((each) => each.weaknesses);
    const explained = new Set(
      weaknesses.filter(({ cause }) => simpleCauses.includes(cause)).map(({ object }) => object),
    );
    const servedNames = (group: Group) =>
      parts.get(group)?.services.flatMap(({ workloads }) => workloads.map(({ name }) => name)) ?? [];
    const open = new Set(state.groups.filter((group) => servedNames(group).some((name) => !explained.has(name))));
    const later = this.#losses.filter((loss) => !isSimple(loss));
    if (later.length > 0) {
      this.#notTriedInRollouts = [...new Set(state.groups.filter((group) => !open.has(group)).flatMap(servedNames))];
    }
    const rolledOut = [...this.#observed].filter(([{ kind }]) => kind === "rollout")
      .flatMap(([, runs]) => runs.flatMap(({ podsAfter }) => podsAfter));
    const getsPodIn = (group: Group, loss: Loss) =>
      parts.get(group)?.workloads.some((workload) =>
        podsOf(workload, rolledOut).some(({ node }) => isTaken(loss, node))
      );
    // A lost control plane takes no pod, but it can hold up every rollout.
    await this.#runEach(
      state,
      later,
      (group, loss) =>
        open.has(group) && (loss.kind === "control plane" || hasPodIn(group, loss) || !!getsPodIn(group, loss)),
    );
  }

  async #runEach(
    state: SavedState,
    losses: readonly Loss[],
    isAffected: (group: Group, loss: Loss) => boolean,
  ): Promise<void> {
    // The first run of some groups shows where their pods are at the instant of each loss of its kind.
    const firstRuns = new Map<string, { readonly loss: Loss; readonly observed: Promise<Observed | null> }>();
    const equivalentRuns = new Map<string, Promise<Observed | null>>();
    const runBatch = async (loss: Loss, groups: readonly Group[]): Promise<Observed | null> => {
      const cluster = state.clusterWith(groups);
      const run = () => this.#run(loss, this.#partOf(groups), cluster);
      const key = [loss.kind, ...groups.map((group) => state.groups.indexOf(group))].join();
      const first = firstRuns.getOrInsertComputed(key, () => ({ loss, observed: run() }));
      const observed = await first.observed;
      if (observed === null || first.loss === loss) return observed;
      const signatureOf = lossSignatures({ cluster, pods: observed.podsBefore, leaders: state.leaders });
      if (signatureOf(loss) === signatureOf(first.loss)) return observed;
      return await equivalentRuns.getOrInsertComputed(`${key} ${signatureOf(loss)}`, run);
    };
    await Promise.all(losses.map(async (loss) => {
      const batches = this.#batchesOf(state.groups.filter((group) => isAffected(group, loss)));
      this.#finish(loss, await Promise.all(batches.map((groups) => runBatch(loss, groups))));
    }));
  }

  #batchesOf(groups: readonly Group[]): Group[][] {
    const batches: Group[][] = [];
    let room = 0;
    for (const group of groups) {
      const size = group.objects.filter(({ kind }) => kind !== "Pod" && kind !== "ReplicaSet").length;
      if (size > room) {
        batches.push([]);
        room = batchSize;
      }
      batches.at(-1)?.push(group);
      room -= size;
    }
    return batches;
  }

  #partOf(groups: readonly Group[]): Application {
    const names = new Set(groups.flatMap(({ objects }) => objects.map(nameOf)));
    const { objects, workloads, services } = this.#application;
    const isIncluded = ({ name }: { readonly name: string }) => names.has(name);
    return { objects, workloads: workloads.filter(isIncluded), services: services.filter(isIncluded) };
  }

  /** @returns null if the signal ends the run */
  async #run(loss: Loss, part: Application, cluster: ClusterDescription): Promise<Observed | null> {
    const { seed, signal, fullSimulation } = this.#options;
    const steps = lossSteps(loss, targetOf(loss), part.workloads);
    if (part.services.length > limits.maxTraffic || steps.length > limits.maxSteps) {
      throw usageError(
        `A survey can run ${limits.maxTraffic} Services and ${
          limits.maxSteps / 2
        } workloads together. The ${loss.name} ` +
          `needs ${part.services.length} and ${part.workloads.length}, which share Services, budgets, quotas or affinities`,
      );
    }
    const variant = await variantOf(
      part.services.map(({ traffic }) => traffic),
      steps.length > 0 ? steps : [{ sleep: "1s" }],
    );
    // Further control planes cost time, and matter only if one is lost.
    const controlPlanes = loss.kind === "zone" || loss.kind === "control plane" ? cluster.request.controlPlanes : 1;
    const recording = await this.#pool.run(
      { ...variant, cluster: { ...cluster, request: { ...cluster.request, controlPlanes } } },
      { seed, signal, isFull: fullSimulation },
    );
    if (recording === null || signal.aborted) return null;
    requireStarted(recording);
    this.#runs++;
    const { traffic, notes } = resultOf({ run: 0, variant: "", seed }, recording);
    return {
      setup: { ...recording.setup, controlPlanes: cluster.request.controlPlanes },
      weaknesses: diagnose(part, loss, recording),
      traffic: traffic.map(({ name, requests, failed, outageMs, gapMs, hasRecovered }) => (
        { name, requests, failed, outageMs, gapMs, hasRecovered }
      )),
      notes: [...recording.caveats ?? [], ...notes],
      podsBefore: recording.podsBefore,
      podsAfter: recording.podsAfter,
    };
  }

  #finish(loss: Loss, runs: readonly (Observed | null)[]): void {
    if (this.#options.signal.aborted) return;
    this.#observed.set(loss, runs.filter((each) => each !== null));
    this.#options.onProgress(this.#observed.size, this.#losses.length);
  }

  result(): Trials {
    const trials = this.#losses.flatMap((loss) => this.#observed.get(loss)?.map((each) => ({ ...each, loss })) ?? []);
    return {
      setup: trials[0]?.setup ?? null,
      trials,
      losses: this.#observed.size,
      runs: this.#runs,
      notTriedInRollouts: this.#notTriedInRollouts,
    };
  }

  [Symbol.dispose](): void {
    this.#pool[Symbol.dispose]();
  }
}
