import { labelOf, type NodeInfo, type PodInfo } from "./node_info.ts";
import type { Term } from "./terms.ts";

/** A selection of pods to count, and the topology key to count them by. */
export interface CountQuery {
  /** Equal for questions that mean the same. */
  readonly id: string;
  /** Nodes with one value of this label are a domain. */
  readonly topologyKey: string;
  /** How often a pod counts, by no more than its {@linkcode PodInfo.likeness}. */
  counts(pod: PodInfo): number;
  /** Whether a node's pods count, by its labels and taints. Absent: those of all do. */
  includes?(node: NodeInfo): boolean;
}

/** The domain of each node, by its index: from 0 to below `size`, or -1 where it lacks the label. */
export interface Topology {
  readonly domains: Int32Array;
  readonly size: number;
}

/** The counts per domain for a {@linkcode CountQuery}. They follow the pods until the next cycle begins. */
export class DomainCounts {
  readonly topology: Topology;
  /** How many domains have a node that is included. */
  readonly domainCount: number;
  total = 0;
  readonly #question: CountQuery;
  readonly #counts: Int32Array;
  /** How many of those domains have each count: the least is known without a look at all. */
  readonly #levels = new Map<number, number>();
  #least: number | null = null;

  constructor(question: CountQuery, topology: Topology, nodes: readonly NodeInfo[]) {
    this.#question = question;
    this.topology = topology;
    this.#counts = new Int32Array(topology.size);
    const { includes } = question;
    this.domainCount = includes === undefined ? topology.size : distinctDomains(topology, nodes.filter(includes));
    this.#levels.set(0, this.domainCount);
  }

  /** Returns the count of the node's domain, or -1 if the node is in none. */
  at({ index }: NodeInfo): number {
    const domain = this.topology.domains[index] ?? -1;
    return domain < 0 ? -1 : this.#counts[domain] ?? 0;
  }

  /** The count of the domain that has the fewest pods. */
  get least(): number {
    return this.#least ??= Math.min(...this.#levels.keys());
  }

  /** Only `TopologyCounts` calls this. @param times how many such pods came to the node; negative if they left */
  add(pod: PodInfo, node: NodeInfo, times: number): void {
    const domain = this.topology.domains[node.index] ?? -1;
    const change = domain < 0 ? 0 : times * this.#question.counts(pod);
    if (change === 0 || this.#question.includes?.(node) === false) return;
    const before = this.#counts[domain] ?? 0;
    this.#counts[domain] = before + change;
    this.total += change;
    adjust(this.#levels, before, -1);
    adjust(this.#levels, before + change, 1);
    this.#least = null;
  }
}

/** In how many domains these nodes are. */
export function distinctDomains({ domains, size }: Topology, nodes: readonly NodeInfo[]): number {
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

/** Changes a count in a map that holds no zeros. @returns what it is now */
export function adjust<K>(counts: Map<K, number>, key: K, change: number): number {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
  return count;
}

/** Each is looked at when a pod comes or goes; one that was dropped is counted anew when it is asked for. */
const talliesMax = 64;

/**
 * How many pods of a sort are in each topology domain. kube-scheduler counts all pods for each pod that it places; here a
 * count is made once, over sorts of pods and not over pods, and then kept up to date.
 */
export class TopologyCounts {
  readonly #nodes: readonly NodeInfo[];
  /** Groups of alike pods: a sample of each, and how many of them each node has. */
  readonly #sorts = new Map<string, { readonly sample: PodInfo; readonly nodes: Map<NodeInfo, number> }>();
  readonly #terms = new Map<string, Term>();
  readonly #sortsWithTerm = new Map<string, number>();
  readonly #claims = new Map<string, number>();
  readonly #topologies = new Map<string, Topology>();
  /** The one that was asked for last is last. */
  readonly #tallies = new Map<string, DomainCounts>();
  #termsVersion = 0;

  /** @param nodes the snapshot's own list */
  constructor(nodes: readonly NodeInfo[]) {
    this.#nodes = nodes;
  }

  /** The affinity terms of the pods on nodes, each term once. */
  get terms(): ReadonlyMap<string, Term> {
    return this.#terms;
  }

  /** Raised when there is a new one among them. */
  get termsVersion(): number {
    return this.#termsVersion;
  }

  /** @param claim `namespace/name` */
  isInUse(claim: string): boolean {
    return this.#claims.has(claim);
  }

  tally(question: CountQuery): DomainCounts {
    const tally = this.#tallies.get(question.id) ?? this.#count(question);
    this.#tallies.delete(question.id);
    this.#tallies.set(question.id, tally);
    return tally;
  }

  /** A pod has come to a node, or gone. */
  record(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    let sort = this.#sorts.get(pod.likeness);
    if (sort === undefined) {
      sort = { sample: pod, nodes: new Map() };
      this.#sorts.set(pod.likeness, sort);
      this.#recordTerms(pod, 1);
    }
    adjust(sort.nodes, node, sign);
    if (sort.nodes.size === 0) {
      this.#sorts.delete(pod.likeness);
      this.#recordTerms(pod, -1);
    }
    for (const claim of pod.claims) adjust(this.#claims, claim, sign);
    for (const tally of this.#tallies.values()) tally.add(pod, node, sign);
  }

  /** Nodes or namespaces are not what they were. */
  forget(): void {
    this.#tallies.clear();
    this.#topologies.clear();
  }

  /** Between cycles, so that a cycle may hold on to its tallies. */
  trim(): void {
    if (this.#topologies.size > talliesMax) this.#topologies.clear();
    for (const id of this.#tallies.keys()) {
      if (this.#tallies.size <= talliesMax) return;
      this.#tallies.delete(id);
    }
  }

  #recordTerms({ terms }: PodInfo, sign: 1 | -1): void {
    for (const term of terms) {
      if (adjust(this.#sortsWithTerm, term.id, sign) === 0) this.#terms.delete(term.id);
      else if (!this.#terms.has(term.id)) {
        this.#terms.set(term.id, term);
        this.#termsVersion++;
      }
    }
  }

  #count(question: CountQuery): DomainCounts {
    const { topologyKey } = question;
    const topology = this.#topologies.get(topologyKey) ?? topologyOf(this.#nodes, topologyKey);
    this.#topologies.set(topologyKey, topology);
    const tally = new DomainCounts(question, topology, this.#nodes);
    for (const { sample, nodes } of this.#sorts.values()) {
      if (question.counts(sample) !== 0) { for (const [node, times] of nodes) tally.add(sample, node, times); }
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
