import { invariant } from "../../base/assert.ts";
import type { Pod } from "../../api/gen/types.ts";
import type { Evaluation } from "./evaluation.ts";
import type { ClusterEvent } from "./events.ts";
import { noTimer, type PointTimer } from "./extension_points.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import type {
  ClusterFilter,
  ClusterScore,
  CompiledFilter,
  CompiledScore,
  FailedAttempt,
  Filter,
  Plugin,
  PostFilterResult,
  ReleaseReservation,
  Score,
  ScoreNodes,
} from "./plugin.ts";
import { minMax, normalizeScore } from "./plugin.ts";
import type { Snapshot } from "./snapshot.ts";
import { withVolumeNeeds } from "./volumes.ts";

/**
 * The status code of a node excluded by PreFilter. Other codes are 0 if the pod fits, the 1-based index of the first
 * rejecting filter, or the compiled filter's flags from 1 << 8 upward. asm/ uses the same numbers.
 */
export const preFilterExcludedCode = 254;
const firstBit = 1 << 8;

/** A filter with all optional fields filled in, since V8 is faster with objects of a single shape. */
export interface ProfileFilter {
  readonly name: string;
  readonly code: number;
  readonly prepare: ClusterFilter["prepare"];
  readonly sameWords: boolean;
  /** Null if preemption never helps. */
  readonly preemptible: NonNullable<Filter["preemptible"]> | null;
  readonly compiles: "signature" | CompiledFilter | null;
}

export interface ProfileScore extends ClusterScore {
  readonly name: string;
  /** The kernel's column, and the score that it holds. */
  readonly compiles: { readonly column: CompiledScore; readonly score: Score } | null;
}

function listedFilter(name: string, code: number, filter: Filter | ClusterFilter): ProfileFilter {
  const { sameWords = false, preemptible = null } = filter;
  if ("prepare" in filter) return { name, code, prepare: filter.prepare, sameWords, preemptible, compiles: null };
  const { reject, applies = () => true, compiles = null } = filter;
  const prepare = (pod: PodInfo) => applies(pod) ? (node: NodeInfo) => reject(pod, node) : null;
  return { name, code, prepare, sameWords, preemptible, compiles };
}

function listedScore(name: string, score: Score | ClusterScore): ProfileScore {
  if ("prepare" in score) return { name, weight: score.weight, prepare: score.prepare, compiles: null };
  const { weight, raw, normalize, applies = () => true, compiles: column } = score;
  const rank = (pod: PodInfo): ScoreNodes => (nodes) => {
    const raws = nodes.map((node) => raw(pod, node));
    const { most } = minMax(raws);
    return raws.map((each) => normalizeScore(each, most, normalize));
  };
  const compiles = column === undefined ? null : { column, score };
  return { name, weight, prepare: (pod) => applies(pod) ? rank(pod) : null, compiles };
}

export interface MergedPreFilterResult {
  /** Null: every node. */
  readonly nodes: ReadonlySet<string> | null;
  readonly reason: string | null;
  /** The plugins that restricted the nodes, sorted. */
  readonly plugins: readonly string[];
}

const everyNode: MergedPreFilterResult = { nodes: null, reason: null, plugins: [] };

/** An ordered list of plugins. A rejected node reports the reasons of the first plugin that rejects it. */
export class Profile {
  /** The `spec.schedulerName` of its pods. */
  readonly name: string;
  readonly filters: readonly ProfileFilter[];
  readonly scores: readonly ProfileScore[];
  /** The weight of each score that the kernel computes; 0 for one that is not listed. */
  readonly weights: Readonly<Record<CompiledScore, number>>;
  /** A running scheduler sets this, for its metrics. */
  timer: PointTimer = noTimer;
  readonly #plugins: ReadonlyMap<string, Plugin>;
  readonly #gates: readonly Plugin[];
  readonly #sorters: readonly Plugin[];
  readonly #reservers: readonly Plugin[];
  readonly #isIgnored: (resource: string) => boolean;
  readonly #preFilters: readonly Plugin[];
  readonly #compiled: { readonly filter: ProfileFilter; readonly by: CompiledFilter } | null;

  /** @param isIgnored selects the extended resources that the scheduler does not account for */
  constructor(plugins: readonly Plugin[], name = "default-scheduler", isIgnored = (_resource: string) => false) {
    this.name = name;
    this.#isIgnored = isIgnored;
    this.#plugins = new Map(plugins.map((plugin) => [plugin.name, plugin]));
    invariant(this.#plugins.size === plugins.length, "every plugin has a name of its own");
    this.filters = plugins.flatMap(({ name, filter }) => filter === undefined ? [] : { name, filter })
      .map(({ name, filter }, place) => listedFilter(name, place + 1, filter));
    this.scores = plugins.flatMap(({ name, score }) => score === undefined ? [] : listedScore(name, score));
    invariant(this.filters.length < preFilterExcludedCode, "a filter's place fits a byte");
    const weight = (column: CompiledScore) =>
      this.scores.find(({ compiles }) => compiles?.column === column)?.weight ?? 0;
    this.weights = {
      taints: weight("taints"),
      affinity: weight("affinity"),
      fit: weight("fit"),
      balance: weight("balance"),
    };
    this.#gates = plugins.filter(({ preEnqueue }) => preEnqueue !== undefined);
    this.#sorters = plugins.filter(({ queueSort }) => queueSort !== undefined);
    this.#reservers = plugins.filter(({ reserve }) => reserve !== undefined);
    this.#preFilters = plugins.filter(({ preFilter }) => preFilter !== undefined);
    const compiled = this.filters.flatMap((filter) =>
      filter.compiles === null || filter.compiles === "signature" ? [] : { filter, by: filter.compiles }
    );
    invariant(compiled.length <= 1, "the kernel holds the bits of one filter");
    this.#compiled = compiled[0] ?? null;
  }

  /** Runs the PreEnqueue plugins. Returns why the pod is gated, or null. */
  gate(pod: Readonly<Pod>, cluster: Snapshot): string | null {
    const startedAt = this.timer.now();
    let reason: string | null = null;
    for (const plugin of this.#gates) reason ??= plugin.preEnqueue?.(pod, cluster) ?? null;
    this.timer.record("PreEnqueue", reason === null ? "Success" : "UnschedulableAndUnresolvable", startedAt);
    return reason;
  }

  /** Returns a pod's queue rank. Higher ranks are popped first. */
  rank(pod: PodInfo): number {
    for (const plugin of this.#sorters) {
      const rank = plugin.queueSort?.(pod) ?? null;
      if (rank !== null) return rank;
    }
    return pod.priority;
  }

  /** Prepares a pod for the plugins: resolves its volumes and drops ignored extended resources. */
  complete(waiting: PodInfo, { listers }: Snapshot): PodInfo {
    const pod = withVolumeNeeds(waiting, listers.storage);
    if (!pod.request.extended.some(([name]) => this.#isIgnored(name))) return pod;
    return {
      ...pod,
      request: { ...pod.request, extended: pod.request.extended.filter(([name]) => !this.#isIgnored(name)) },
    };
  }

  postFilter(attempt: FailedAttempt): PostFilterResult | undefined {
    const startedAt = this.timer.now();
    let postFilterResult: PostFilterResult | undefined;
    for (const plugin of this.#plugins.values()) {
      postFilterResult = plugin.postFilter?.(attempt) ?? postFilterResult;
      if (postFilterResult !== undefined && postFilterResult.kind !== "none") break;
    }
    if (postFilterResult === undefined) return undefined;
    const isHelped = postFilterResult.kind === "preempt" || postFilterResult.kind === "deallocate";
    this.timer.record("PostFilter", isHelped ? "Success" : "Unschedulable", startedAt);
    return postFilterResult;
  }

  /** Reserves a node for a pod with all plugins, or with none if one refuses. */
  reserve(pod: PodInfo, node: NodeInfo, cluster: Snapshot): ReleaseReservation | { plugin: string; message: string } {
    const startedAt = this.timer.now();
    const releases: ReleaseReservation[] = [];
    const release: ReleaseReservation = (wasBound) => {
      const releasedAt = wasBound ? 0 : this.timer.now();
      while (releases.length > 0) releases.pop()?.(wasBound);
      if (!wasBound) this.timer.record("Unreserve", "Success", releasedAt);
    };
    for (const plugin of this.#reservers) {
      const result = plugin.reserve?.(pod, node, cluster) ?? null;
      if (typeof result === "function") releases.push(result);
      if (typeof result !== "string") continue;
      this.timer.record("Reserve", "Unschedulable", startedAt);
      release(false);
      return { plugin: plugin.name, message: `running Reserve plugin "${plugin.name}": ${result}` };
    }
    this.timer.record("Reserve", "Success", startedAt);
    return release;
  }

  /** Runs the PreFilter plugins. @param by limits them to plugins whose filter has this `compiles` value */
  preselect(pod: PodInfo, snapshot: Snapshot, by?: "signature"): MergedPreFilterResult {
    let selected = everyNode;
    for (const plugin of this.#preFilters) {
      if (by !== undefined && this.filters.find(({ name }) => name === plugin.name)?.compiles !== by) continue;
      const found = plugin.preFilter?.(pod, snapshot) ?? null;
      if (found === null) continue;
      if ("reason" in found) return { nodes: new Set(), reason: found.reason, plugins: [plugin.name] };
      const nodes = selected.nodes?.intersection(found.nodes) ?? found.nodes;
      selected = { nodes, reason: null, plugins: [...selected.plugins, plugin.name].sort() };
    }
    return selected;
  }

  /** Returns whether the event may help, according to any plugin that rejected the pod. True if there is none. */
  helps(rejectedBy: readonly string[], pod: PodInfo, event: ClusterEvent): boolean {
    if (rejectedBy.length === 0) return true;
    return rejectedBy.some((name) => this.#plugins.get(name)?.hint?.(pod, event) ?? true);
  }

  /** Returns the filter that produced a code; undefined for 0 and {@linkcode preFilterExcludedCode}. */
  filterOf(code: number): ProfileFilter | undefined {
    return code >= firstBit ? this.#compiled?.filter : this.filters[code - 1];
  }

  /** Returns the messages for a compiled filter's code, or null if they depend on the node. */
  words(code: number, pod: PodInfo): readonly string[] | null {
    return code >= firstBit ? this.#compiled?.by.words(code, pod) ?? null : null;
  }

  /** Returns whether a code has the same messages on every node. */
  isPrecise(code: number, pod: PodInfo): boolean {
    if (code >= firstBit) return this.#compiled?.by.words(code, pod) !== null;
    return code === preFilterExcludedCode || this.filterOf(code)?.sameWords === true;
  }
}

/** Filters and scores all nodes with a profile's plugins. It has no side effects other than caching. */
export interface Evaluator {
  readonly profile: Profile;
  evaluate(snapshot: Snapshot, pod: PodInfo): Evaluation;
}
