/** Resolves the targets of a run's steps, and remembers what their words meant, since pods and leaders move. */
import { type FaultableCluster, resolveTargets } from "../../../cluster/host/faults/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { hostTarget, parseObjectReference, placedResources, randomTarget } from "../experiment_file/references.ts";
import type { ClusterView } from "../observers/cluster_view.ts";

export type StepTarget = Awaited<ReturnType<typeof resolveTargets>>[number];

/** The words of one side of a step, and the targets that they selected at that step. */
export interface Meaning {
  readonly words: string;
  readonly targets: readonly StepTarget[];
}

export class StepTargets {
  readonly #view: ClusterView;
  readonly #cluster: FaultableCluster;

  constructor(view: ClusterView, cluster: FaultableCluster) {
    this.#view = view;
    this.#cluster = cluster;
  }

  /**
   * Replaces `node-of/` and `zone-of/` by the node or zone that has most of the object's pods now, and `pod-of/` by the
   * first of them. @throws CliError if there is none
   */
  placed(targets: string): string {
    if (targets.match(randomTarget)) throw notReadyError(`this run has no fault of ${targets}`);
    return targets.replace(hostTarget, (whole, kind: string, reference: string) => {
      const object = parseObjectReference(reference, "default", placedResources);
      const pods = this.#view.podsOf(object).filter(({ spec }) => spec?.nodeName);
      const names = pods.map(({ metadata, spec }) => (kind === "pod" ? metadata?.name : spec?.nodeName) ?? "").sort();
      const places = Map.groupBy(names, (name) => kind === "zone" ? this.#view.zoneOf(name) : name);
      const [place] = [...places].toSorted(([, a], [, b]) => b.length - a.length)[0] ?? [];
      if (this.#view.get(object) === undefined) {
        const { resource, namespace, name } = object;
        throw notReadyError(
          `${whole} selects nothing: there is no ${resource.slice(0, -1)} ${name} in namespace ${namespace}`,
        );
      }
      if (!place) {
        throw notReadyError(`${whole} selects nothing: it has no pod ${kind === "zone" ? "in a zone" : "on a node"}`);
      }
      if (kind === "pod") return `pod/${object.namespace}/${place}`;
      return kind === "node" ? `node/${place}` : `zone=${place}`;
    });
  }

  /** Returns what the words select now. */
  resolve(words: string, namespace = "default"): Promise<StepTarget[]> {
    return resolveTargets(this.placed(words), this.#cluster, { namespace, kindMeans: "all" });
  }

  /** Returns the meaning of a list of targets, and of each item in it that follows an object. */
  async meaningsOf(words: string, namespace?: string): Promise<[whole: Meaning, ...items: Meaning[]]> {
    const meaningOf = async (each: string) => ({ words: each, targets: await this.resolve(each, namespace) });
    const items = [...words.matchAll(hostTarget)].map(([item]) => item).filter((item) => item !== words);
    return await Promise.all([meaningOf(words), ...items.map(meaningOf)]);
  }
}

/** Returns what earlier steps meant by the words, or by all items of their list, or undefined if they have not used them. */
export function recall(words: string, meanings: readonly Meaning[]): StepTarget[] | undefined {
  const meantBy = (text: string) =>
    meanings.filter((each) => canonical(each.words) === canonical(text)).flatMap(({ targets }) => targets);
  const whole = meantBy(words);
  if (whole.length > 0) return whole;
  const items = words.split(/[,|]/).map(meantBy);
  return items.every(({ length }) => length > 0) ? items.flat() : undefined;
}

/** Gives `node-of/deploy/web` and `node-of/deployment/default/web` one spelling. */
function canonical(words: string): string {
  if (words.match(randomTarget)) return words;
  return words.replace(hostTarget, (_, kind: string, reference: string) => {
    const { resource, namespace, name } = parseObjectReference(reference, "default", placedResources);
    return `${kind}-of/${resource}/${namespace}/${name}`;
  }).replace(/\s+/g, "");
}

export function nodeNamesOf(targets: readonly StepTarget[]): string[] {
  return [...new Set(targets.flatMap(({ nodes }) => nodes.map(({ name }) => name)))];
}
