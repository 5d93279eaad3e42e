import { labelOf, type NodeInfo, type PodInfo } from "./node_info.ts";
import type { AffinityTerm } from "./terms.ts";

export interface CountQuery {
  readonly id: string;
  /** The node label whose values define the topology domains. */
  readonly topologyKey: string;
  /** Returns how much a pod adds to the count. It may depend only on {@linkcode PodInfo.likeness}. */
  counts(pod: PodInfo): number;
  /** Selects the nodes whose pods are counted, by labels and taints only. Defaults to all nodes. */
  includes?(node: NodeInfo): boolean;
}

/** Maps each node index to a domain number below `size`, or to -1 if the node lacks the label. */
export interface Topology {
  readonly domains: Int32Array;
  readonly size: number;
}

/** The pod counts per domain for a {@linkcode CountQuery}. They are kept up to date until the next cycle begins. */
export class DomainCounts {
  readonly topology: Topology;
  readonly domainCount: number;
  total = 0;
  readonly #query: CountQuery;
  readonly #counts: Int32Array;
  /** A histogram of the domains' counts, so that finding the minimum needs no scan of all domains. */
  readonly #histogram = new Map<number, number>();
  #min: number | null = null;

  constructor(query: CountQuery, topology: Topology, nodes: readonly NodeInfo[]) {
    this.#query = query;
    this.topology = topology;
    this.#counts = new Int32Array(topology.size);
    const { includes } = query;
    this.domainCount = includes === undefined ? topology.size : countDistinctDomains(topology, nodes.filter(includes));
    this.#histogram.set(0, this.domainCount);
  }

  /** Returns the count of the node's domain, or -1 if the node is in none. */
  at({ index }: NodeInfo): number {
    const domain = this.topology.domains[index] ?? -1;
    return domain < 0 ? -1 : this.#counts[domain] ?? 0;
  }

  get least(): number {
    return this.#min ??= Math.min(...this.#histogram.keys());
  }

  /** Called only by `TopologyCounts`. @param times the number of such pods added to the node; negative if removed */
  add(pod: PodInfo, node: NodeInfo, times: number): void {
    const domain = this.topology.domains[node.index] ?? -1;
    const change = domain < 0 ? 0 : times * this.#query.counts(pod);
    if (change === 0 || this.#query.includes?.(node) === false) return;
    const before = this.#counts[domain] ?? 0;
    this.#counts[domain] = before + change;
    this.total += change;
    adjustCount(this.#histogram, before, -1);
    adjustCount(this.#histogram, before + change, 1);
    this.#min = null;
  }
}

export function countDistinctDomains({ domains, size }: Topology, nodes: readonly NodeInfo[]): number {
  const seen = new Uint8Array(size);
  let count = 0;
  for (const { index } of nodes) {
    const domain = domains[index] ?? -1;
    if (domain < 0 || seen[domain] === 1) continue;
    seen[domain] = 1;
    count++;
  }
  return count;
}

/** Adds `change` to a count, deleting the entry at zero. @returns the new count */
export function adjustCount<K>(counts: Map<K, number>, key: K, change: number): number {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
  return count;
}

/** Limits the cached counts, since each pod change updates all of them. Evicted ones are recomputed on demand. */
const cachedCountsMax = 64;

/** Counts matching pods per topology domain. Unlike kube-scheduler, it counts once and then updates incrementally. */
export class TopologyCounts {
  readonly #nodes: readonly NodeInfo[];
  /** Groups of equivalent pods, each with a sample pod and its count per node. */
  readonly #podClasses = new Map<string, { readonly sample: PodInfo; readonly nodes: Map<NodeInfo, number> }>();
  readonly #terms = new Map<string, AffinityTerm>();
  readonly #sortsWithTerm = new Map<string, number>();
  readonly #claims = new Map<string, number>();
  readonly #topologies = new Map<string, Topology>();
  /** The cached counts, least recently used first. */
  readonly #countsCache = new Map<string, DomainCounts>();
  #termsVersion = 0;

  /** @param nodes the snapshot's own list */
  constructor(nodes: readonly NodeInfo[]) {
    this.#nodes = nodes;
  }

  /** The affinity terms of the pods on nodes, each term once. */
  get terms(): ReadonlyMap<string, AffinityTerm> {
    return this.#terms;
  }

  /** Incremented when a new term is added to `terms`. */
  get termsVersion(): number {
    return this.#termsVersion;
  }

  /** Returns whether a pod on any node uses the claim. @param claim `namespace/name` */
  isInUse(claim: string): boolean {
    return this.#claims.has(claim);
  }

  tally(query: CountQuery): DomainCounts {
    const tally = this.#countsCache.get(query.id) ?? this.#count(query);
    this.#countsCache.delete(query.id);
    this.#countsCache.set(query.id, tally);
    return tally;
  }

  /** Records that a pod was added to (1) or removed from (-1) a node. */
  record(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    let podClass = this.#podClasses.get(pod.likeness);
    if (podClass === undefined) {
      podClass = { sample: pod, nodes: new Map() };
      this.#podClasses.set(pod.likeness, podClass);
      this.#recordTerms(pod, 1);
    }
    adjustCount(podClass.nodes, node, sign);
    if (podClass.nodes.size === 0) {
      this.#podClasses.delete(pod.likeness);
      this.#recordTerms(pod, -1);
    }
    for (const claim of pod.claims) adjustCount(this.#claims, claim, sign);
    for (const tally of this.#countsCache.values()) tally.add(pod, node, sign);
  }

  /** Clears the cached counts. Call it when nodes or namespaces change. */
  forget(): void {
    this.#countsCache.clear();
    this.#topologies.clear();
  }

  /** Evicts excess cache entries. Call it only between cycles, since a cycle holds references to its counts. */
  trim(): void {
    if (this.#topologies.size > cachedCountsMax) this.#topologies.clear();
    for (const id of this.#countsCache.keys()) {
      if (this.#countsCache.size <= cachedCountsMax) return;
      this.#countsCache.delete(id);
    }
  }

  #recordTerms({ terms }: PodInfo, sign: 1 | -1): void {
    for (const term of terms) {
      if (adjustCount(this.#sortsWithTerm, term.id, sign) === 0) this.#terms.delete(term.id);
      else if (!this.#terms.has(term.id)) {
        this.#terms.set(term.id, term);
        this.#termsVersion++;
      }
    }
  }

  #count(query: CountQuery): DomainCounts {
    const { topologyKey } = query;
    const topology = this.#topologies.get(topologyKey) ?? topologyOf(this.#nodes, topologyKey);
    this.#topologies.set(topologyKey, topology);
    const tally = new DomainCounts(query, topology, this.#nodes);
    for (const { sample, nodes } of this.#podClasses.values()) {
      if (query.counts(sample) !== 0) { for (const [node, times] of nodes) tally.add(sample, node, times); }
    }
    return tally;
  }
}

function topologyOf(nodes: readonly NodeInfo[], key: string): Topology {
  const numbers = new Map<string, number>();
  const domains = Int32Array.from(nodes, ({ node }) => {
    const value = labelOf(node, key);
    if (value === undefined) return -1;
    if (!numbers.has(value)) numbers.set(value, numbers.size);
    return numbers.get(value) ?? -1;
  });
  return { domains, size: numbers.size };
}
