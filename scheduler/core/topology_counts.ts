import { must } from "../../base/assert.ts";
import * as limits from "../limits.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import { type TagCondition, TagIndex, tagsOf } from "./pod_tags.ts";
import type { AffinityTerm } from "./terms.ts";
import { restrictTopology, type Topology, topologyOf } from "./topology.ts";

export interface CountQuery {
  /** The node label whose values define the topology domains. */
  readonly topologyKey: string;
  /** Every pod that counts must meet this condition. */
  readonly condition: TagCondition;
  /** Returns how much a pod adds to the count. It may depend only on {@linkcode PodInfo.likeness}. */
  counts(pod: PodInfo): number;
  /** Selects the nodes whose pods are counted, by labels and taints only. Equal IDs select the same nodes. */
  readonly nodes?: { readonly id: string; includes(node: NodeInfo): boolean } | undefined;
}

/** `nodesAbove` lists up to this share of the nodes, or up to this many. */
const maxListedShare = 0.25;
const minListedNodes = 16;

/** The pod counts per domain for a {@linkcode CountQuery}. They are kept up to date until the next cycle begins. */
export class DomainCounts {
  readonly query: CountQuery;
  readonly topology: Topology;
  /** The count of each domain. Only `add` changes it. */
  readonly counts: Int32Array;
  total = 0;
  /** The domains whose count is not 0. */
  readonly #occupied = new Set<number>();
  /** A histogram of the domains' counts, so that finding the minimum needs no scan of all domains. */
  readonly #histogram = new Map<number, number>();
  #min: number | null = null;

  constructor(query: CountQuery, topology: Topology) {
    this.query = query;
    this.topology = topology;
    this.counts = new Int32Array(topology.members.length);
    this.#histogram.set(0, topology.countedDomains);
  }

  /** Returns the count of the node's domain, or -1 if the node is in none. */
  at({ index }: NodeInfo): number {
    const domain = this.topology.domains[index] ?? -1;
    return domain < 0 ? -1 : this.counts[domain] ?? 0;
  }

  get least(): number {
    return this.#min ??= Math.min(...this.#histogram.keys());
  }

  /**
   * Lists the nodes of the domains whose count exceeds `bound`, which must not be negative.
   * @returns null if they are so many that looking at all nodes in their order is faster
   */
  nodesAbove(bound: number): NodeInfo[] | null {
    const { members, domains } = this.topology;
    const most = Math.max(minListedNodes, domains.length * maxListedShare);
    if (this.#occupied.size > most) return null;
    const found: NodeInfo[] = [];
    for (const domain of this.#occupied) {
      const nodes = (this.counts[domain] ?? 0) > bound ? members[domain] ?? [] : [];
      if (found.length + nodes.length > most) return null;
      for (const node of nodes) found.push(node);
    }
    return found;
  }

  /** Adds `count * weight + offset` to `sums[i]` if the node with `indexes[i]` is in a domain. */
  addWeighted(sums: Float64Array, indexes: Int32Array, weight: number, offset: number): void {
    const { counts, topology: { domains } } = this;
    for (let i = 0; i < indexes.length; i++) {
      const domain = domains[indexes[i] ?? 0] ?? -1;
      if (domain >= 0) sums[i] = (sums[i] ?? 0) + ((counts[domain] ?? 0) * weight + offset);
    }
  }

  /** Called only by `TopologyCounts`, when the count of a node's pods changes. */
  add({ index }: NodeInfo, change: number): void {
    const { domains, counted } = this.topology;
    const domain = domains[index] ?? -1;
    if (change === 0 || domain < 0 || counted?.[index] === 0) return;
    const before = this.counts[domain] ?? 0;
    const after = this.counts[domain] = before + change;
    this.total += change;
    if (before === 0) this.#occupied.add(domain);
    else if (after === 0) this.#occupied.delete(domain);
    adjustCount(this.#histogram, before, -1);
    adjustCount(this.#histogram, after, 1);
    this.#min = null;
  }
}

/** Adds `change` to a count, deleting the entry at zero. @returns the new count */
export function adjustCount<K>(counts: Map<K, number>, key: K, change: number): number {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
  return count;
}

/** The pods that have one `likeness`. */
interface PodClass {
  readonly sample: PodInfo;
  /** The cached result of {@linkcode tagsOfClass}. */
  tags: readonly string[] | null;
  /** The number of such pods on each node that has any. */
  readonly nodes: Map<NodeInfo, number>;
}

function tagsOfClass(podClass: PodClass): readonly string[] {
  return podClass.tags ??= tagsOf(podClass.sample);
}

/**
 * Counts matching pods per topology domain. Unlike kube-scheduler, it counts once and then updates incrementally. Pods,
 * terms and counts are indexed by tags, so the cost of a pod does not grow with the number of unrelated workloads.
 */
export class TopologyCounts {
  readonly #nodes: readonly NodeInfo[];
  readonly #podClasses = new Map<string, PodClass>();
  readonly #podClassIndex = new TagIndex<PodClass>();
  /** The classes are indexed only when pods are next counted, which in many clusters is never. */
  readonly #unindexedClasses = new Set<PodClass>();
  /** The affinity terms of the pods on nodes, each with the tags that it is indexed by and the number of its uses. */
  readonly #terms = new Map<string, { readonly term: AffinityTerm; readonly tags: readonly string[]; uses: number }>();
  readonly #termIndex = new TagIndex<AffinityTerm>();
  readonly #claims = new Map<string, number>();
  readonly #topologies = new Map<string, Topology>();
  /** The cached counts with the tags that they are indexed by, oldest first. */
  readonly #tallies = new Map<string, { readonly tally: DomainCounts; readonly tags: readonly string[] }>();
  readonly #tallyIndex = new TagIndex<DomainCounts>();
  #cachedDomains = 0;
  #termsVersion = 0;

  /** @param nodes the snapshot's own list */
  constructor(nodes: readonly NodeInfo[]) {
    this.#nodes = nodes;
  }

  /** Whether any pod on a node has an affinity term. */
  get hasTerms(): boolean {
    return this.#terms.size > 0;
  }

  /** Incremented when a pod brings a term that no other pod on a node has. */
  get termsVersion(): number {
    return this.#termsVersion;
  }

  /** Returns the affinity terms of the pods on nodes that may select `pod`, each term once. */
  candidateTerms(pod: PodInfo): AffinityTerm[] {
    const terms: AffinityTerm[] = [];
    this.#termIndex.forEach(this.#podClasses.get(pod.likeness)?.tags ?? tagsOf(pod), (term) => terms.push(term));
    return terms;
  }

  /** Returns whether a pod on any node uses the claim. @param claim `namespace/name` */
  isInUse(claim: string): boolean {
    return this.#claims.has(claim);
  }

  /** @param id is equal for equivalent queries @param queryOf is called only if the counts are not cached */
  tally(id: string, queryOf: () => CountQuery): DomainCounts {
    const cached = this.#tallies.get(id);
    if (cached !== undefined) return cached.tally;
    const query = queryOf();
    const tally = new DomainCounts(query, this.#topologyFor(query));
    for (const podClass of this.#unindexedClasses) this.#podClassIndex.add(podClass, tagsOfClass(podClass));
    this.#unindexedClasses.clear();
    this.#podClassIndex.forEach(this.#podClassIndex.rarest(query.condition), ({ sample, nodes }) => {
      const each = query.counts(sample);
      if (each !== 0) nodes.forEach((times, node) => tally.add(node, times * each));
    });
    const tags = this.#tallyIndex.rarest(query.condition);
    this.#tallyIndex.add(tally, tags);
    this.#tallies.set(id, { tally, tags });
    this.#cachedDomains += tally.counts.length;
    return tally;
  }

  /** Records that a pod was added to (1) or removed from (-1) a node. */
  record(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    let podClass = this.#podClasses.get(pod.likeness);
    if (podClass === undefined) {
      podClass = { sample: pod, tags: null, nodes: new Map() };
      this.#podClasses.set(pod.likeness, podClass);
      this.#unindexedClasses.add(podClass);
      for (const term of pod.terms) this.#addTerm(term);
    }
    adjustCount(podClass.nodes, node, sign);
    if (podClass.nodes.size === 0) {
      this.#podClasses.delete(pod.likeness);
      if (!this.#unindexedClasses.delete(podClass)) this.#podClassIndex.delete(podClass, tagsOfClass(podClass));
      for (const term of pod.terms) this.#removeTerm(term);
    }
    for (const claim of pod.claims) adjustCount(this.#claims, claim, sign);
    if (this.#tallies.size === 0) return;
    this.#tallyIndex.forEach(tagsOfClass(podClass), (tally) => tally.add(node, sign * tally.query.counts(pod)));
  }

  /** Clears the cached counts. Call it when nodes or namespaces change. */
  forget(): void {
    this.#tallies.clear();
    this.#tallyIndex.clear();
    this.#cachedDomains = 0;
    this.#topologies.clear();
  }

  /** Evicts excess cache entries. Call it only between cycles, since a cycle holds references to its counts. */
  trim(): void {
    if (this.#topologies.size > limits.maxCachedTopologies) return this.forget();
    while (this.#tallies.size > limits.maxCachedCounts || this.#cachedDomains > limits.maxCachedDomainCounts) {
      const [id, { tally, tags }] = must(this.#tallies.entries().next().value, "the cache is not empty");
      this.#tallies.delete(id);
      this.#tallyIndex.delete(tally, tags);
      this.#cachedDomains -= tally.counts.length;
    }
  }

  #addTerm(term: AffinityTerm): void {
    const known = this.#terms.get(term.id);
    if (known !== undefined) return void known.uses++;
    const tags = this.#termIndex.rarest(term.condition);
    this.#terms.set(term.id, { term, tags, uses: 1 });
    this.#termIndex.add(term, tags);
    this.#termsVersion++;
  }

  #removeTerm({ id }: AffinityTerm): void {
    const known = must(this.#terms.get(id), "the term was added with its pod");
    if (--known.uses > 0) return;
    this.#terms.delete(id);
    this.#termIndex.delete(known.term, known.tags);
  }

  #topologyFor({ topologyKey, nodes }: CountQuery): Topology {
    const whole = this.#topologies.getOrInsertComputed(topologyKey, () => topologyOf(this.#nodes, topologyKey));
    if (nodes === undefined) return whole;
    const id = `${topologyKey} ${nodes.id}`;
    return this.#topologies.getOrInsertComputed(id, () => restrictTopology(whole, nodes.includes));
  }
}
