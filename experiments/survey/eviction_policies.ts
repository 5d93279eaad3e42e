/** Finds the drains that an admission policy may refuse. The survey asks no policy about an eviction. */
import { belongsToNode } from "../model/contents.ts";
import { bindingsOnEvictions } from "../model/installation/unmodelled_admission.ts";
import { namespaceOf } from "../objects/objects.ts";
import type { Examination } from "./examination.ts";
import type { Workload } from "./input/application.ts";
import { drainsNodes, type Loss } from "./losses.ts";
import type { ClusterAtRest } from "./placement/model.ts";

export interface UnjudgedDrain {
  readonly loss: Loss;
  readonly workload: Workload;
  /** The names of the bindings that may deny the eviction of its pods. */
  readonly bindings: readonly string[];
}

function bindingsByNamespace({ scene }: ClusterAtRest, namespaces: readonly string[]): Map<string, string[]> {
  return bindingsOnEvictions(scene.subject.given.map(({ object }) => object), namespaces);
}

export function unjudgedDrainsOf({ trials, model }: Pick<Examination, "trials" | "model">): UnjudgedDrain[] {
  const drained = trials.filter(({ loss }) => drainsNodes(loss))
    .flatMap(({ evidence }) => evidence);
  if (drained.length === 0) return [];
  const byNamespace = bindingsByNamespace(model, drained.map(({ workload }) => workload.namespace));
  return drained.flatMap(({ loss, workload }) => {
    const bindings = byNamespace.get(workload.namespace) ?? [];
    return bindings.length > 0 && isEvictable(workload, model) ? { loss, workload, bindings } : [];
  });
}

/** The outcome of a trial that drains nodes. */
export interface TriedDrain {
  readonly loss: Loss;
  /** Whether it asks for an eviction, unlike the drain of a node that has only a DaemonSet's pods. */
  readonly evicts: boolean;
  /** The sorted names of the bindings that leave it unjudged. A drain that something else blocks has none. */
  readonly mayBeDeniedBy: readonly string[];
}

export function triedDrainsOf({ trials, model }: Pick<Examination, "trials" | "model">): TriedDrain[] {
  const tried = trials.filter(({ loss, placed, evidence }) =>
    drainsNodes(loss) && (placed !== undefined || evidence.length > 0)
  );
  if (tried.length === 0) return [];
  const byNode = evictionBindingsByNode(model);
  const byNamespace = bindingsByNamespace(model, model.workloads.map(({ namespace }) => namespace));
  return tried.map(({ loss, evidence, placed = evidence }) => {
    const evicted = placed.filter(({ workload }) => isEvictable(workload, model));
    const bindings = isPlainDrain(loss)
      ? byNode.get(loss.place) ?? []
      : new Set(evicted.flatMap(({ workload }) => byNamespace.get(workload.namespace) ?? []));
    const isBlocked = placed.some(({ refusals }) => refusals.length > 0);
    return { loss, evicts: isBlocked || evicted.length > 0, mayBeDeniedBy: isBlocked ? [] : [...bindings].sort() };
  });
}

/** Returns whether the loss drains one node of the cluster at rest. */
export function isPlainDrain({ kind, isInRollout, isWorstPlacement }: Loss): boolean {
  return kind === "drain" && !isInRollout && !isWorstPlacement;
}

function isEvictable(workload: Workload, model: ClusterAtRest): boolean {
  return model.podsOf(workload).some(({ source }) => !belongsToNode(source));
}

/** Returns the names of the bindings that may deny an eviction from each node. A drain evicts finished pods too. */
function evictionBindingsByNode(model: ClusterAtRest): Map<string | null, Set<string>> {
  const pods = [...model.simulation.pods, ...model.contents.finished.map((source) => ({ source, node: source.from }))]
    .filter(({ source }) => !belongsToNode(source));
  const byNamespace = bindingsByNamespace(model, pods.map(({ source }) => namespaceOf(source.pod)));
  const byNode = new Map<string | null, Set<string>>();
  for (const { source, node } of pods) {
    for (const name of byNamespace.get(namespaceOf(source.pod)) ?? []) byNode.getOrInsert(node, new Set()).add(name);
  }
  return byNode;
}
