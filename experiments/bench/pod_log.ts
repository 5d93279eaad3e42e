/** The recording of one run, live or virtual: a row for each pod, and the cluster's use over time. */
import type { Node, Pod, PodCondition } from "../../api/gen/types.ts";
import { type Demand, demandOf } from "../objects/shapes.ts";
import type { Doubt } from "../report/doubts.ts";
import { type BenchWorkload, samplePods } from "./input/workload.ts";
import type { JobLog } from "./job_log.ts";
import type { PathPart, SchedulerSteps } from "./report/latency_types.ts";
import type { LiveFigures, SlowPod, Stage } from "./report/types.ts";
import { ClusterUsage, type GpusOfNode } from "./usage.ts";

export interface BenchRecording {
  readonly log: PodLog;
  readonly problems: readonly string[];
  /** Whether the run ended because a request of the workload got no response, as happens under overload. */
  readonly isUnanswered?: boolean;
  readonly notes?: readonly string[];
  readonly warnings?: readonly Doubt[];
  /** The output of the commands of a scheduler file, by their names. */
  readonly logs?: ReadonlyMap<string, string> | undefined;
  readonly live?: LiveFigures;
  /** The steps that the scheduler's metrics have shown. */
  readonly steps?: SchedulerSteps | null;
  /** The CPU seconds that each process of the cluster spent on the measured pods. */
  readonly spentSeconds?: ReadonlyMap<string, number>;
  /** Whether somebody's program took part in the scheduling. */
  readonly isExternal?: boolean;
  /** A run has it if it followed its measured pods as jobs. */
  readonly jobs?: JobLog | undefined;
  /** The failures that the caller has found. With these, pods without a node are no failure by themselves. */
  readonly failures?: readonly string[];
  /** Whether the run starts from a cluster as it is, whose nodes may be overfull already. */
  readonly mayBeOverfull?: boolean;
}

/** The stranded resources are estimated from this many pods of the workload. */
const sampleSize = 64;

/** The rows are columns of numbers, in which NaN is a time that never came, because a trace has millions. */
export class PodLog {
  readonly names: string[] = [];
  /** The pods as the workload has them, whatever a webhook made of them. Equal pods share an object. */
  readonly templates: Readonly<Pod>[] = [];
  readonly arrivedMs: number[] = [];
  readonly boundMs: number[] = [];
  readonly endedMs: number[] = [];
  readonly nodes: string[] = [];
  /** NaN if the scheduler does not tell. */
  readonly attempts: number[] = [];
  readonly isMeasured: boolean[] = [];
  readonly preempted = new Set<number>();
  /** Each is a sparse column. */
  readonly stagesMs: Readonly<Record<Stage, number[]>> = {
    create: [],
    queue: [],
    filter: [],
    score: [],
    bind: [],
    extender: [],
    admission: [],
    podCreation: [],
    binding: [],
  };
  /** The parts of a live pod's path. They are sparse too. */
  readonly pathMs: Readonly<Record<PathPart, number[]>> = {
    submit: [],
    deliver: [],
    decide: [],
    commit: [],
    notify: [],
  };
  /** The `namespace/name` of a live pod in the API, by which a scheduler's own log knows it. */
  readonly apiNames: string[] = [];
  /** How long after its due time the generator began to create a pod. */
  readonly lateMs: number[] = [];
  /** The pods for which the scheduler was seen to find no node, or whose job it never admitted. */
  readonly rejected = new Set<number>();
  /** The whole decision of a live scheduler, of which filtering and scoring are parts. It is sparse too. */
  readonly decisionsMs: number[] = [];
  readonly usage: ClusterUsage;
  readonly nodeObjects = new Map<string, Readonly<Node>>();
  /** Whether nodes and pods keep the sizes that the log has for them. */
  readonly hasFixedSizes: boolean;
  /** The slow pods of a live run, by row. */
  slowPods: ReadonlyMap<number, SlowPod> = new Map();
  measuredSinceMs = Infinity;
  endMs = 0;
  /** The row of each binding, and the complement of the row of each bound pod's end. Times alone would leave ties. */
  readonly #changes: number[] = [];
  /** The demand of each pod that waits or runs. */
  readonly #demands = new Map<number, Demand>();
  /** Why each waiting pod has no node, as far as that is known. */
  readonly #reasons = new Map<number, string>();

  constructor(workload: BenchWorkload, gpusOf?: GpusOfNode) {
    this.usage = new ClusterUsage(samplePods(workload, sampleSize).map(demandOf), gpusOf);
    this.hasFixedSizes = workload.operations.every(({ opcode }) => opcode !== "updateAny");
  }

  get count(): number {
    return this.names.length;
  }

  addNode(node: Readonly<Node>): void {
    this.usage.addNode(node);
    this.nodeObjects.set(node.metadata?.name ?? "", node);
  }

  /** @returns the pod's row */
  arrive(name: string, pod: Readonly<Pod>, atMs: number, isMeasured: boolean): number {
    const row = this.names.push(name) - 1;
    this.templates.push(pod);
    this.arrivedMs.push(atMs);
    this.boundMs.push(NaN);
    this.endedMs.push(NaN);
    this.nodes.push("");
    this.attempts.push(NaN);
    this.isMeasured.push(isMeasured);
    if (isMeasured) this.measuredSinceMs = Math.min(this.measuredSinceMs, atMs);
    const demand = demandOf(pod);
    this.#demands.set(row, demand);
    this.usage.arrive(atMs, demand);
    return row;
  }

  /** Records that a job's victim waits again. @returns its new row */
  submitAgain(jobs: JobLog, row: number, atMs: number): number {
    jobs.addReplacement(row);
    return this.arrive(this.names[row] ?? "", this.templates[row] ?? {}, atMs, true);
  }

  isWaiting(row: number): boolean {
    return this.nodes[row] === "" && this.#demands.has(row);
  }

  measureIfWaiting(row: number, atMs: number): void {
    if (!this.isWaiting(row)) return;
    this.isMeasured[row] = true;
    this.measuredSinceMs = Math.min(this.measuredSinceMs, atMs);
  }

  /** A pod without a node has waited until its own end, or the run's. */
  waitMsOf(row: number): number {
    const boundMs = this.boundMs[row] ?? NaN;
    const endedMs = this.endedMs[row] ?? NaN;
    const untilMs = !Number.isNaN(boundMs) ? boundMs : !Number.isNaN(endedMs) ? endedMs : this.endMs;
    return untilMs - (this.arrivedMs[row] ?? 0);
  }

  attempted(row: number, failure: string | null): void {
    this.attempts[row] = (this.attempts[row] || 0) + 1;
    if (failure !== null) this.explain(row, failure);
  }

  explain(row: number, reason: string): void {
    this.#reasons.set(row, reason);
  }

  /** Records the condition `PodScheduled` of a pod that has no node. */
  noteCondition(row: number, { reason, message = "" }: PodCondition): void {
    this.explain(row, message);
    if (reason === "Unschedulable") this.rejected.add(row);
  }

  reasonOf(row: number): string | undefined {
    return this.#reasons.get(row);
  }

  bind(row: number, node: string, atMs: number): void {
    const demand = this.#demands.get(row);
    if (demand === undefined || this.nodes[row] !== "") return;
    this.boundMs[row] = atMs;
    this.nodes[row] = node;
    this.#changes.push(row);
    this.#reasons.delete(row);
    this.usage.stopWaiting(atMs);
    this.usage.change(atMs, node, demand, 1);
  }

  end(row: number, atMs: number, isPreempted: boolean): void {
    const demand = this.#demands.get(row);
    const node = this.nodes[row];
    if (demand === undefined) return;
    this.#demands.delete(row);
    this.endedMs[row] = atMs;
    if (isPreempted) this.preempted.add(row);
    if (!node) return this.usage.stopWaiting(atMs);
    this.#changes.push(~row);
    this.usage.change(atMs, node, demand, -1);
  }

  /** Visits the bindings, and the ends of bound pods, in the order in which they happened. */
  replay(visit: (row: number, isBinding: boolean) => void): void {
    for (const change of this.#changes) visit(change < 0 ? ~change : change, change >= 0);
  }

  finish(atMs: number): void {
    this.endMs = atMs;
    this.usage.finish(atMs);
  }
}
