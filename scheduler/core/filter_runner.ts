import type { NodeInfo, PodInfo } from "./node_info.ts";
import type { NodeCheck } from "./plugin.ts";
import { type MergedPreFilterResult, preFilterExcludedCode, type Profile, type ProfileFilter } from "./profile.ts";
import { rejections } from "./reasons.ts";
import type { Snapshot } from "./snapshot.ts";

export interface FilterFailure {
  readonly plugin: string;
  readonly reasons: readonly string[];
}

/**
 * Runs a profile's filters for one pod in one cycle, including while preemption simulates removing pods. Nominated pods
 * of equal or higher priority count as running.
 */
export class FilterRunner {
  readonly profile: Profile;
  readonly snapshot: Snapshot;
  readonly pod: PodInfo;
  readonly preselected: MergedPreFilterResult;
  #prepared: readonly { readonly filter: ProfileFilter; readonly check: NodeCheck }[] = [];
  #termsVersion = -1;

  constructor(profile: Profile, snapshot: Snapshot, pod: PodInfo) {
    this.profile = profile;
    this.snapshot = snapshot;
    this.pod = pod;
    this.preselected = profile.preselect(pod, snapshot);
  }

  /** Returns a status code: 0 if the pod fits both with and without the nominated pods, which may never arrive. */
  code(node: NodeInfo): number {
    if (this.preselected.nodes?.has(node.name) === false) return preFilterExcludedCode;
    return this.#firstCode(node) || (this.#withNominatedPods(node, () => this.#firstCode(node)) ?? 0);
  }

  /** Whether the totals of resources and pods alone decide if the pod fits this node, whichever pods are removed. */
  dependsOnlyOnSums(code: number, node: NodeInfo): boolean {
    // Filters earlier than the rejecting one have already passed the node.
    const rejecting = this.profile.filterOf(code)?.code ?? 0;
    return this.#checks().every(({ filter, check }) =>
      filter.compiles === "signature" ? filter.code < rejecting || check(node).length === 0 : filter.compiles !== null
    ) &&
      this.snapshot.nominations.on(node.name).every(({ terms }) => terms.length === 0);
  }

  /** The messages for a node's status code. */
  texts(code: number, node: NodeInfo): readonly string[] {
    const { reason, plugins } = this.preselected;
    if (code === preFilterExcludedCode) return [reason ?? `${rejections.preFilter} [${plugins.join(" ")}]`];
    return this.profile.words(code, this.pod) ?? this.#reasons(this.profile.filterOf(code), node);
  }

  pluginOf(code: number): string | undefined {
    return this.profile.filterOf(code)?.name;
  }

  /** Whether removing pods from a node with this code could help. */
  isPreemptible(code: number, node: NodeInfo): boolean {
    return this.profile.filterOf(code)?.preemptible?.(this.pod, node, () => this.texts(code, node)) ?? false;
  }

  /** The failures of all filters, not only of the first. */
  objections(node: NodeInfo): FilterFailure[] {
    const found = this.profile.filters.map((filter) => ({ plugin: filter.name, reasons: this.#reasons(filter, node) }))
      .filter(({ reasons }) => reasons.length > 0);
    if (this.code(node) !== preFilterExcludedCode) return found;
    const silent = this.preselected.plugins.filter((name) => found.every(({ plugin }) => plugin !== name));
    return [...silent.map((plugin) => ({ plugin, reasons: this.texts(preFilterExcludedCode, node) })), ...found];
  }

  #checks() {
    const { snapshot, pod } = this;
    // Re-prepare the checks if a simulated pod has added an affinity term that they do not cover.
    if (this.#termsVersion !== snapshot.topologyCounts.termsVersion) {
      this.#termsVersion = snapshot.topologyCounts.termsVersion;
      this.#prepared = this.profile.filters.flatMap((filter) => {
        const check = filter.prepare(pod, snapshot);
        return check === null ? [] : { filter, check };
      });
    }
    return this.#prepared;
  }

  #firstCode(node: NodeInfo): number {
    for (const { filter: { code, compiles }, check } of this.#checks()) {
      if (check(node).length === 0) continue;
      return compiles === null || compiles === "signature" ? code : compiles.bits(this.pod, node);
    }
    return 0;
  }

  #reasons(filter: ProfileFilter | undefined, node: NodeInfo): readonly string[] {
    const runFilter = () => this.#checks().find((each) => each.filter === filter)?.check(node) ?? [];
    const reasonsWithoutNominated = runFilter();
    return reasonsWithoutNominated.length > 0
      ? reasonsWithoutNominated
      : this.#withNominatedPods(node, runFilter) ?? reasonsWithoutNominated;
  }

  /** Runs `ask` with the node's competing nominated pods added. Returns null if there are none. */
  #withNominatedPods<T>(node: NodeInfo, ask: () => T): T | null {
    const { snapshot, pod } = this;
    const before = snapshot.nominations.before(pod, node.name);
    if (before.length === 0) return null;
    for (const other of before) snapshot.suppose(node, other, 1);
    const result = ask();
    for (const other of before) snapshot.suppose(node, other, -1);
    return result;
  }
}
