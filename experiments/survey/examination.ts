/** Installs an application, and decides which losses to run on which of its workloads. */
import { sortedJson } from "../../api/pods.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import type { VirtualPool } from "../engine/driver/virtual_pool.ts";
import type { Setup } from "../engine/recording/rows.ts";
import type { Workload } from "./application.ts";
import { diagnoseDrains } from "./diagnose/drains.ts";
import { podRowsOf } from "./diagnose/evidence.ts";
import { diagnoseRoutes, webhookLossesOf } from "./diagnose/routes.ts";
import { diagnoseWiring } from "./diagnose/wiring.ts";
import { lossSignatures } from "./equivalence.ts";
import type { Group } from "./groups.ts";
import type { Subject } from "./input.ts";
import { installation, type Loss, movingRolloutsOf, scalingsOf, singleLossesOf } from "./losses.ts";
import { zonesOf } from "./nodes.ts";
import { partialCluster } from "./partial_cluster.ts";
import { install, type SavedState } from "./saved_state.ts";
import type { Selection } from "./selection.ts";
import { type Trial, type TrialOptions, TrialRunner } from "./trials.ts";
import { simpleCauses, type Weakness } from "./weakness.ts";
import { upgradesOf, worstPlacementsOf } from "./worst_cases.ts";

export interface Examination {
  readonly state: SavedState;
  readonly setup: Setup | null;
  /** The weaknesses that the installed application shows without any loss. */
  readonly installed: readonly Weakness[];
  /** They are in the order of the losses, however the threads have finished. */
  readonly trials: readonly Trial[];
  /** The losses that were judged, and how many simulations that took. */
  readonly losses: readonly Loss[];
  readonly runs: number;
  /** The workloads that a simple loss takes down, and that were therefore not tried with a loss in a rollout. */
  readonly notTriedInRollouts: readonly string[];
}

export interface ExaminationOptions extends TrialOptions {
  readonly selection: Selection;
  readonly pool: VirtualPool;
  readonly onProgress: (done: number, all: number) => void;
}

/** A run on stand-in nodes has at most this many workloads and Services, unless they depend on each other. */
const batchSize = 50;

/** @returns null if the signal ends the installation @throws CliError if the application does not start */
export async function examine(subject: Subject, options: ExaminationOptions): Promise<Examination | null> {
  const installed = await install(subject, options);
  if (installed === null) return null;
  const { state } = installed;
  const { selection } = options;
  const planner = new Planner(subject, state, options);
  await planner.runAll();
  const standing = selection.hasLoss(installation)
    ? [...diagnoseWiring(subject, state), ...diagnoseRoutes(subject)]
    : [];
  const stopsDrain = ({ blockedNodes = [] }: Weakness) =>
    blockedNodes.some((place) =>
      (["installation", "drain", "upgrade"] as const).some((kind) =>
        selection.hasLoss({ name: `${kind} of ${place}`, kind, place })
      )
    );
  const blockers = diagnoseDrains(subject, state).filter(stopsDrain);
  const result = planner.result();
  const setup = installed.setup ?? result.trials[0]?.setup;
  return {
    ...result,
    state,
    setup: setup === undefined ? null : { ...setup, workers: state.nodes.length, zones: zonesOf(state.nodes).length },
    installed: [...installed.weaknesses, ...standing, ...blockers].filter(selection.hasObjectOf),
  };
}

class Planner {
  readonly #subject: Subject;
  readonly #state: SavedState;
  readonly #options: ExaminationOptions;
  readonly #runner: TrialRunner;
  readonly #workloads: readonly Workload[];
  readonly #trials = new Map<Loss, readonly Trial[]>();
  #losses: readonly Loss[] = [];
  #notTriedInRollouts: readonly string[] = [];

  constructor(subject: Subject, state: SavedState, options: ExaminationOptions) {
    this.#subject = subject;
    this.#state = state;
    this.#options = options;
    const judged = subject.application.workloads.filter(options.selection.hasWorkload);
    this.#runner = new TrialRunner({ ...options, subject, state, judged });
    this.#workloads = state.groups.flatMap((group) => this.#runner.workloadsOf(group));
  }

  /** The upgrades and the losses in a rollout come second, because they need what the simple losses have shown. */
  async runAll(): Promise<void> {
    const subject = this.#subject;
    const state = this.#state;
    const workloads = this.#workloads;
    const selected = (losses: readonly Loss[]) => losses.filter(this.#options.selection.hasLoss);
    const singles = selected(singleLossesOf(subject, state.nodes));
    const inRollouts = singles.filter(({ isInRollout }) => isInRollout);
    const first = [
      ...singles.filter(({ isInRollout }) => !isInRollout),
      ...selected([
        ...worstPlacementsOf(subject, state, workloads),
        ...scalingsOf(workloads.filter((each) => this.#mayNotScale(each))),
        ...subject.isRunning ? [] : movingRolloutsOf(subject, workloads),
        ...webhookLossesOf(subject, workloads),
      ]),
    ];
    this.#losses = [...first, ...selected(upgradesOf(state, workloads)), ...inRollouts];
    await this.#runEach(first, (group, loss) => loss.kind === "rollout" || this.#hasPodIn(group, loss));

    const seen = [...this.#trials].filter(([loss]) => !loss.isWorstPlacement).flatMap(([, trials]) => trials);
    const namesWith = (test: (weakness: Weakness) => boolean) =>
      new Set(seen.flatMap(({ weaknesses }) => weaknesses.filter(test)).map(({ workload }) => workload));
    // One pod that cannot be evicted stops the upgrade for all the others of its run, so its group gets its own.
    const blocked = namesWith(({ cause }) => cause === "budget blocks" || cause === "budgets overlap");
    const blockedGroups = new Set([...blocked].map((name) => state.groupOf(name)));
    const byBlock = Map.groupBy(
      workloads.filter(({ name }) => !blocked.has(name)),
      ({ name }) => blockedGroups.has(state.groupOf(name)),
    );
    const upgrades = selected([...byBlock.values()].flatMap((some) => upgradesOf(state, some)));
    const down = namesWith(({ cause }) => simpleCauses.includes(cause));
    const isOpen = (group: Group) => this.#runner.workloadsOf(group).some(({ name }) => !down.has(name));
    if (inRollouts.length > 0) {
      this.#notTriedInRollouts = state.groups.filter((group) => !isOpen(group))
        .flatMap((group) => this.#runner.workloadsOf(group)).map(({ name }) => name);
    }
    const rolledOut = seen.filter(({ loss }) => loss.kind === "rollout").flatMap(({ podsAfter }) => podsAfter);
    const getsPodIn = (group: Group, { kind, place }: Loss) =>
      this.#runner.workloadsOf(group).some((workload) =>
        podRowsOf(workload, rolledOut).some(({ node, zone }) => (kind === "zone" ? zone : node) === place)
      );
    this.#losses = [...first, ...upgrades, ...inRollouts];
    // A lost control plane takes no pod, but it can hold up every rollout.
    await this.#runEach(
      [...upgrades, ...inRollouts],
      (group, loss) =>
        isOpen(group) && (loss.kind === "control-plane" || this.#hasPodIn(group, loss) || getsPodIn(group, loss)),
    );
  }

  /** Whether anything but the size of stand-in nodes could keep a workload from its autoscaler's maximum. */
  #mayNotScale({ name, template }: Workload): boolean {
    return this.#subject.hasRealNodes ||
      /"(requiredDuring\w+|hostPort|hostNetwork|persistentVolumeClaim|nodeName|DoNotSchedule)"/.test(
        sortedJson(template),
      ) ||
      (this.#state.groupOf(name)?.objects.some(({ kind }) => kind === "ResourceQuota") ?? false);
  }

  #hasPodIn(group: Group, { kind, place }: Loss): boolean {
    const own = group.pods.filter((pod) => !this.#state.foreignPods.has(pod));
    const lost = own.filter((pod) => (kind === "zone" ? this.#state.nodeOf(pod)?.zone : pod.spec?.nodeName) === place);
    // A real cluster's DaemonSets would bring all its nodes into every run, and lose only the pods that belong to a node.
    const isOfDaemons = !group.objects.some(({ kind }) => /^(Deployment|StatefulSet|ReplicaSet)$/.test(kind ?? ""));
    return lost.length > 0 && !(this.#subject.hasRealNodes && isOfDaemons && lost.length < own.length);
  }

  #groupsOf(loss: Loss, isAffected: (group: Group, loss: Loss) => boolean): Group[] {
    const state = this.#state;
    if (loss.workloads !== undefined) return [...new Set(loss.workloads.flatMap((name) => state.groupOf(name) ?? []))];
    const isJudged = (group: Group) => this.#runner.workloadsOf(group).length > 0;
    const judged = state.groups.filter((group) => isJudged(group) && isAffected(group, loss));
    if (judged.length === 0 || !this.#subject.hasRealNodes) return judged;
    // On real nodes, the other pods that the loss takes compete for the room that is left.
    return [...judged, ...state.groups.filter((group) => !isJudged(group) && this.#hasPodIn(group, loss))];
  }

  async #runEach(losses: readonly Loss[], isAffected: (group: Group, loss: Loss) => boolean): Promise<void> {
    const state = this.#state;
    const { signal, fullSimulation, onProgress } = this.#options;
    // The first run of some groups shows where their pods are at the instant of each loss of its kind.
    const firstRuns = new Map<string, { readonly loss: Loss; readonly trial: Promise<Trial | null> }>();
    const equivalentRuns = new Map<string, Promise<Trial | null>>();
    const runBatch = async (loss: Loss, groups: readonly Group[]): Promise<Trial | null> => {
      const run = () => this.#runner.run(loss, groups);
      if (fullSimulation || this.#subject.hasRealNodes || loss.workloads !== undefined) return await run();
      const key = [loss.kind, ...groups.map((group) => state.groups.indexOf(group))].join();
      const first = firstRuns.getOrInsertComputed(key, () => ({ loss, trial: run() }));
      const trial = await first.trial;
      if (trial === null || first.loss === loss) return trial;
      const cluster = partialCluster(state, { groups, keepsRoom: false });
      const signatureOf = lossSignatures({ cluster, pods: trial.podsBefore, leaders: state.leaders });
      if (signatureOf(loss) === signatureOf(first.loss)) return trial;
      return await equivalentRuns.getOrInsertComputed(`${key} ${signatureOf(loss)}`, run);
    };
    await mapLimit(losses, 2 * this.#options.pool.size, async (loss) => {
      if (signal.aborted) return;
      const groups = this.#groupsOf(loss, fullSimulation ? () => true : isAffected);
      const trials = await Promise.all(this.#batchesOf(loss, groups).map((batch) => runBatch(loss, batch)));
      if (signal.aborted) return;
      this.#trials.set(loss, trials.filter((each) => each !== null).map((each) => ({ ...each, loss })));
      onProgress(this.#trials.size, this.#losses.length);
    });
  }

  #batchesOf(loss: Loss, groups: readonly Group[]): (readonly Group[])[] {
    if (groups.length === 0) return [];
    if (this.#options.fullSimulation || this.#subject.hasRealNodes && loss.workloads === undefined) return [groups];
    const batches: Group[][] = [];
    let room = 0;
    for (const group of groups) {
      const size = this.#runner.workloadsOf(group).length + this.#runner.servicesOf(group).length;
      if (size > room) {
        batches.push([]);
        room = batchSize;
      }
      batches.at(-1)?.push(group);
      room -= size;
    }
    return batches;
  }

  result(): Pick<Examination, "trials" | "losses" | "runs" | "notTriedInRollouts"> {
    const losses = this.#losses.filter((loss) => this.#trials.has(loss));
    return {
      trials: losses.flatMap((loss) => this.#trials.get(loss) ?? []),
      losses,
      runs: this.#runner.runs,
      notTriedInRollouts: this.#notTriedInRollouts,
    };
  }
}
