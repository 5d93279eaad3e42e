/** Tries the losses: at once by placement where that can answer, and in virtual time where time matters. */
import { must } from "../../base/assert.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import type { Setup } from "../engine/recording/rows.ts";
import type { VirtualPool } from "../engine/run/virtual_pool.ts";
import type { PodState } from "../model/placement/simulation.ts";
import { nameOf } from "../objects/objects.ts";
import type { Doubt } from "../report/doubts.ts";
import { type Damage, damagesOf } from "./damage.ts";
import type { Evidence } from "./evidence.ts";
import { named, namedOfKind, type Workload } from "./input/application.ts";
import type { SurveySubject } from "./input/input.ts";
import { zonesOf } from "./input/nodes.ts";
import { isJob } from "./input/workloads.ts";
import { installation, type Loss, movingRolloutsOf, scalingsOf, singleLossesOf } from "./losses.ts";
import { ClusterAtRest, type ModelOptions } from "./placement/model.ts";
import { Placer } from "./placement/placer.ts";
import { gather, upgradesOf, worstPlacementsOf } from "./placement/worst_cases.ts";
import { type LossRunOptions, Runner, type RunPlan } from "./runs/runner.ts";
import type { SavedState } from "./runs/saved_state.ts";
import { acrossInstallations, attemptsFor, installationsOf } from "./runs/ties.ts";
import { isAtRiskInRollout, mayNotScale, plansOf, webhookLossesOf } from "./runs/timed_losses.ts";
import { type CopyResults, Timing } from "./runs/timing.ts";
import type { Selection } from "./selection.ts";
import { displacedIn, standingDamagesOf } from "./standing_damage.ts";

/** The outcome of one loss. */
export interface LossTrial {
  readonly loss: Loss;
  /** The evidence about the judged workloads that it has touched. The full simulation's comes after that of placement. */
  readonly evidence: readonly Evidence[];
  readonly damages: readonly Damage[];
  /** The evidence of placement about all workloads, judged or not. It is undefined if placement was not asked. */
  readonly placed: readonly Evidence[] | undefined;
}

/** A run has ended before a workload had got through its loss, although nothing was seen to block it. */
export interface Unfinished {
  readonly loss: Loss;
  readonly workload: Workload;
  readonly sentence: string;
}

export interface Examination {
  readonly model: ClusterAtRest;
  /** It is undefined for a cluster that is running, since nothing is installed then. */
  readonly state: SavedState | undefined;
  readonly setup: Setup | null;
  /** The workloads of the input, and those of them that are selected and have a ready pod. */
  readonly workloads: readonly Workload[];
  readonly judged: readonly Workload[];
  /** The damage that needs no loss. */
  readonly standing: readonly Damage[];
  readonly trials: readonly LossTrial[];
  /** The names of the losses in which a pod had few nodes to choose from. */
  readonly scarce: ReadonlySet<string>;
  readonly runs: number;
  readonly notes: readonly string[];
  readonly doubts: readonly Doubt[];
  /** A sentence for each run that says nothing about some workload. */
  readonly problems: readonly string[];
  readonly unfinished: readonly Unfinished[];
  /** The workloads that a simple loss takes down, and that were therefore not tried with a loss in a rollout. */
  readonly notTriedInRollouts: readonly string[];
}

export interface ExaminationOptions extends LossRunOptions, ModelOptions {
  readonly selection: Selection;
  readonly pool: VirtualPool;
  readonly copyResults: CopyResults;
  /** Tells from the workloads in its place whether a loss needs no placement after all. */
  readonly isKnown?: (loss: Loss, workloads: readonly Workload[]) => boolean;
  /** Selects the cases of placement that get times. By default all do. */
  readonly isTimed?: (evidence: Evidence) => boolean;
  readonly onProgress: (done: number, all: number, what: "losses" | "runs") => void;
}

/** @returns null if the signal ends the installation @throws CliError if the application does not start */
export async function examine(subject: SurveySubject, options: ExaminationOptions): Promise<Examination | null> {
  const installations = subject.contents === undefined ? await installationsOf(subject, options) : [];
  if (installations === null) return null;
  const [installed, ...further] = installations;
  const contents = must(subject.contents ?? installed?.contents, "it runs or is installed");
  const model = await ClusterAtRest.create(subject, contents, options);
  const others = await mapLimit(further, 1, (each) => ClusterAtRest.create(subject, each.contents, options));
  const unstarted = installations.flatMap(({ damages }) => damages);
  const examiner = new Examiner(model, { state: installed?.state, others, unstarted }, options);
  const result = await examiner.tryAll();
  const { nodes } = model.scene;
  const setup = installed?.setup ?? examiner.runner.setup;
  const size = {
    controlPlanes: subject.cluster.request.controlPlanes,
    workers: nodes.length,
    zones: zonesOf(nodes).length,
  };
  const standing = options.selection.hasLoss(installation)
    ? [...standingDamagesOf(model.scene), ...[model, ...others].flatMap(displacedIn)]
    : [];
  return {
    ...result,
    model,
    state: installed?.state,
    setup: setup === undefined ? null : { ...setup, ...size },
    standing: [...unstarted, ...standing],
  };
}

interface Installed {
  readonly state: SavedState | undefined;
  /** The other placements in which the installation can end. */
  readonly others: readonly ClusterAtRest[];
  readonly unstarted: readonly Damage[];
}

class Examiner {
  readonly runner: Runner;
  readonly #model: ClusterAtRest;
  readonly #others: readonly ClusterAtRest[];
  readonly #subject: SurveySubject;
  readonly #state: SavedState | undefined;
  readonly #options: ExaminationOptions;
  readonly #placer: Placer;
  readonly #workloads: readonly Workload[];
  readonly #selected: ReadonlySet<Workload | undefined>;
  /** The cluster's own workloads that a budget of the manifests selects. */
  readonly #budgeted: ReadonlySet<Workload | undefined>;
  readonly #judged: readonly Workload[];
  readonly #placed = new Map<Loss, readonly Evidence[] | undefined>();
  /** The evidence of each planned run, in the order of the plans however the threads have finished. */
  readonly #simulated = new Map<Loss, (readonly Evidence[])[]>();
  readonly #remarks: Record<"notes" | "problems", string[]> = { notes: [], problems: [] };
  readonly #unfinished: Unfinished[] = [];

  constructor(model: ClusterAtRest, { state, others, unstarted }: Installed, options: ExaminationOptions) {
    const { subject } = model.scene;
    this.#model = model;
    this.#subject = subject;
    this.#state = state;
    this.#others = others;
    this.#options = options;
    this.#placer = new Placer(model, options.seed);
    this.runner = new Runner(model.scene, options);
    const own = new Set(subject.application.objects.map(({ object }) => nameOf(object)));
    // Whether a Job of the manifests still runs at the end of the installation is a coincidence.
    this.#workloads = model.workloads.filter((each) =>
      subject.isRunning || own.has(nameOf(each.object)) && !isJob(each)
    );
    // The old pods of an update that did not start are still there, and say nothing about the manifests.
    const failed = new Set(unstarted.map(({ workload }) => workload));
    this.#selected = new Set(this.#workloads.filter(options.selection.hasWorkload)).difference(failed);
    this.#budgeted = new Set(
      model.workloads.filter((each) =>
        each.budgets.some(({ name }) => own.has(name)) && options.selection.hasWorkload(each)
      ),
    );
    this.#judged = this.#workloads.filter((each) => this.#selected.has(each) && model.readyCountOf(each) > 0);
  }

  async tryAll(): Promise<Omit<Examination, "model" | "state" | "setup" | "standing">> {
    const { fullSimulation, isTimed = () => true, signal, pool, onProgress, copyResults } = this.#options;
    const losses = this.#losses();
    await this.#placeAll(losses.filter((loss) => this.#isPlaced(loss)));
    await this.#placeInOthers();
    const placed = new Map(
      [...this.#placed].map(([loss, all = []]) => [loss, all.filter((each) => this.#isJudged(each))]),
    );
    const cases = [...placed.values()].flat();
    const down = new Set(
      cases.filter(({ loss, isServed }) => !isServed && !loss.isWorstPlacement && loss.kind !== "upgrade")
        .map(({ workload }) => workload),
    );
    const timing = new Timing({ subject: this.#subject, runner: this.runner, state: this.#state, copyResults });
    const runs = [
      ...losses.filter((loss) => fullSimulation || !this.#isPlaced(loss)).flatMap((loss) =>
        this.#runsOf(loss, losses, down)
      ),
      ...timing.runsFor(cases.filter(isTimed)),
    ];
    let done = 0;
    await mapLimit(runs, 2 * pool.size, async (run) => {
      if (!signal.aborted) await run();
      onProgress(++done, runs.length, "runs");
    });
    const trials = losses.filter((loss) => placed.has(loss) || !signal.aborted || this.#simulated.get(loss)?.length)
      .map((loss) => {
        const evidence = [
          ...placed.get(loss)?.map((each) => timing.withTimes(each)) ?? [],
          ...this.#simulated.get(loss)?.flat() ?? [],
        ];
        const damages = [...evidence.flatMap(damagesOf), ...this.#controlPlaneDamagesOf(loss)];
        return { loss, evidence, damages, placed: this.#placed.get(loss) };
      });
    const { notes, problems } = this.#remarks;
    return {
      workloads: this.#workloads,
      judged: this.#judged,
      trials,
      scarce: this.#placer.scarce,
      runs: this.runner.runs,
      notes: [...notes, ...timing.notes].sort(),
      doubts: this.runner.doubts.toSorted((a, b) => a.text.localeCompare(b.text)),
      problems: [...problems, ...timing.problems].sort(),
      unfinished: this.#unfinished.sort((a, b) =>
        `${a.sentence} ${a.workload.name}`.localeCompare(`${b.sentence} ${b.workload.name}`)
      ),
      notTriedInRollouts: losses.some(({ isInRollout }) => isInRollout) ? [...down].map(({ name }) => name) : [],
    };
  }

  #losses(): Loss[] {
    const subject = this.#subject;
    const judged = this.#judged;
    const singles = singleLossesOf(subject, this.#model.scene.nodes);
    return [
      ...singles.filter(({ isInRollout }) => !isInRollout),
      ...worstPlacementsOf(this.#model, judged),
      ...scalingsOf(
        judged.filter((each) => each.autoscaler !== undefined && mayNotScale(each, subject, this.#state)),
        subject.isRunning ? (each) => this.#model.readyCountOf(each) : undefined,
      ),
      ...subject.isRunning ? [] : movingRolloutsOf(judged),
      ...webhookLossesOf(subject, judged),
      ...upgradesOf(this.#model, judged),
      ...singles.filter(({ isInRollout }) => isInRollout),
    ].filter(this.#options.selection.hasLoss);
  }

  /** The scaling of manifests is run in the cluster that has installed them. */
  #isPlaced({ kind, isInRollout }: Loss): boolean {
    return !isInRollout && ["node", "zone", "drain", "upgrade"].includes(kind) ||
      kind === "scale" && this.#subject.isRunning;
  }

  /** The victims of a judged workload are judged too, and so are the pods that a budget of the manifests keeps. */
  #isJudged({ workload, preemptedBy, refusals }: Evidence): boolean {
    return this.#selected.has(workload) || this.#selected.has(preemptedBy) ||
      refusals.length > 0 && this.#budgeted.has(workload);
  }

  async #placeAll(losses: readonly Loss[]): Promise<void> {
    const { signal, onProgress, isKnown } = this.#options;
    const model = this.#model;
    const priorityOf = ({ pod }: PodState) => pod.spec?.priority ?? 0;
    const lowest = this.#judged.flatMap((each) => model.podsOf(each))
      .reduce((least, pod) => Math.min(least, priorityOf(pod)), Infinity);
    const mayMatter = (pod: PodState) =>
      this.#selected.has(model.workloadOf(pod)) || this.#budgeted.has(model.workloadOf(pod)) ||
      model.workloadOf(pod)?.replicas !== null && priorityOf(pod) > lowest;
    const isWhole = this.#selected.size === model.workloads.length;
    for (const loss of losses.filter(({ isWorstPlacement }) => !isWorstPlacement)) {
      if (signal.aborted) return;
      const pods = this.#placer.podsOf(loss);
      const isNeeded = loss.workloads !== undefined ||
        (isWhole || pods.some(mayMatter)) && !isKnown?.(loss, pods.flatMap((pod) => model.workloadOf(pod) ?? []));
      this.#placed.set(loss, isNeeded ? await this.#placer.evidenceOf(loss) : undefined);
      onProgress(this.#placed.size, losses.length, "losses");
    }
    const gathered = await gather(model, losses.filter(({ isWorstPlacement }) => isWorstPlacement));
    for (const [loss, evidence] of gathered) this.#placed.set(loss, evidence);
  }

  async #placeInOthers(): Promise<void> {
    const attempts = this.#state === undefined ? 0 : attemptsFor(this.#subject);
    if (attempts > 1) {
      this.#remarks.notes.push(
        `Ties between nodes decide where new pods go. The outcomes of ${attempts} installations were judged, and others may be possible.`,
      );
    }
    if (this.#others.length === 0) return;
    const { seed, signal } = this.#options;
    const losses = [...this.#placed.keys()].filter(({ workloads }) => workloads === undefined);
    const byName = new Map(this.#model.workloads.map((each) => [each.name, each]));
    const all = [losses.flatMap((loss) => this.#placed.get(loss) ?? [])];
    for (const model of this.#others) {
      const placer = new Placer(model, seed);
      const found = await mapLimit(losses, 1, async (loss) => signal.aborted ? [] : await placer.evidenceOf(loss));
      // Each model has its own objects for the workloads of the cluster.
      const own = found.flat().map((each) => ({ ...each, workload: byName.get(each.workload.name) ?? each.workload }));
      all.push(own.filter((each) => this.#isJudged(each)));
    }
    for (const [loss, evidence] of Map.groupBy(acrossInstallations(all), ({ loss }) => loss)) {
      this.#placed.set(loss, evidence);
    }
  }

  #controlPlaneDamagesOf(loss: Loss): Damage[] {
    const remark = this.#placer.controlPlaneLossOf(loss);
    if (remark === undefined) return [];
    const [node] = this.#placer.controlPlanesOf(loss);
    const object = namedOfKind(this.#subject.given, "Node").find((each) => each.object.metadata?.name === node?.name) ??
      named({ object: node?.object ?? {}, file: "" });
    return [{ kind: "control plane lost", object, remark }];
  }

  /** @param down the workloads that a simple loss takes down */
  #runsOf(loss: Loss, losses: readonly Loss[], down: ReadonlySet<Workload>): (() => Promise<void>)[] {
    const { fullSimulation } = this.#options;
    const lost = new Set(this.#placer.nodesOf(loss).map(({ name }) => name));
    // A lost control plane takes no pod. It can hold up a rollout, which any one of them shows.
    const isRepeated = loss.kind === "control-plane" &&
      loss !== losses.find(({ kind, isInRollout }) => kind === "control-plane" && isInRollout);
    const isNeeded = (workload: Workload) =>
      loss.kind === "control-plane"
        ? !isRepeated && !down.has(workload)
        : !loss.isInRollout || !down.has(workload) && isAtRiskInRollout(workload, lost, this.#model.scene);
    const chosen = this.#judged.filter(({ name }) => loss.workloads?.includes(name) ?? true);
    const workloads = chosen.filter((each) =>
      loss.kind === "webhook" || each.object.spec !== undefined && (fullSimulation || isNeeded(each))
    );
    const results = this.#simulated.getOrInsert(loss, []);
    return plansOf(loss, workloads, this.#subject, fullSimulation ? undefined : this.#state).map(
      (plan, i) => async () => {
        const evidence = await this.#run(plan);
        // A webhook's run may have followed a copy.
        results[i] = loss.kind === "webhook"
          ? evidence.flatMap((each) => chosen.map((workload) => ({ ...each, workload })))
          : evidence;
      },
    );
  }

  async #run(plan: RunPlan): Promise<readonly Evidence[]> {
    const result = await this.runner.run(plan);
    if (result === null) return [];
    const { loss } = plan;
    const { evidence, missed, notes, problem = "a workload had no ready pod" } = result;
    // Only placement knows why a drain is refused, and in a rollout a sound budget may hold one up.
    const isRefused = [...this.#placed].some(([other, all]) =>
      (other === loss || loss.kind === "upgrade") && all?.some(({ refusals }) => refusals.length > 0)
    );
    const isExpected = isRefused || loss.isInRollout || evidence.some(({ isStuck }) => isStuck);
    const sentence = `The ${loss.name} did not run to its end: ${problem}`;
    if (missed.length > 0 && !loss.isWorstPlacement) this.#remarks.problems.push(sentence);
    else if (result.problem !== undefined) {
      const slow = evidence.filter(({ isUnfinished, isStuck }) => isUnfinished && !isStuck);
      const cutShort = isExpected || slow.length > 0 ? slow : evidence;
      this.#unfinished.push(...cutShort.map(({ workload }) => ({ loss, workload, sentence })));
    }
    this.#remarks.notes.push(...notes);
    return evidence.map((each) => this.#withPlacedObstacle(isRefused ? { ...each, refusals: [] } : each));
  }

  /** A run has only the scheduler's message, in which a lack of room may hide the rule that placement has found. */
  #withPlacedObstacle(evidence: Evidence): Evidence {
    if (evidence.obstacle?.kind !== "room") return evidence;
    const { obstacle } = this.#placed.get(evidence.loss)?.find(({ workload }) => workload === evidence.workload) ?? {};
    return obstacle && ["volume", "spread", "exclusion"].includes(obstacle.kind) ? { ...evidence, obstacle } : evidence;
  }
}
