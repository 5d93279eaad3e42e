/** Finds the drains that an admission policy may refuse. The survey asks no policy about an eviction. */
import { belongsToNode } from "../model/contents.ts";
import { bindingsOnEvictions } from "../model/installation/unmodelled_admission.ts";
import { namespaceOf } from "../objects/objects.ts";
import type { Examination } from "./examination.ts";
import type { Workload } from "./input/application.ts";
import type { Loss } from "./losses.ts";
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
  const drained = trials.filter(({ loss }) => loss.kind === "drain" || loss.kind === "upgrade")
    .flatMap(({ evidence }) => evidence);
  if (drained.length === 0) return [];
  const byNamespace = bindingsByNamespace(model, drained.map(({ workload }) => workload.namespace));
  return drained.flatMap(({ loss, workload }) => {
    const bindings = byNamespace.get(workload.namespace) ?? [];
    const mayBeDenied = bindings.length > 0 && model.podsOf(workload).some(({ source }) => !belongsToNode(source));
    return mayBeDenied ? { loss, workload, bindings } : [];
  });
}

/** Returns the names of the bindings that may deny an eviction from each node. A drain evicts finished pods too. */
export function evictionBindingsByNode(model: ClusterAtRest): Map<string | null, Set<string>> {
  const pods = [...model.simulation.pods, ...model.contents.finished.map((source) => ({ source, node: source.from }))]
    .filter(({ source }) => !belongsToNode(source));
  const byNamespace = bindingsByNamespace(model, pods.map(({ source }) => namespaceOf(source.pod)));
  const byNode = new Map<string | null, Set<string>>();
  for (const { source, node } of pods) {
    for (const name of byNamespace.get(namespaceOf(source.pod)) ?? []) byNode.getOrInsert(node, new Set()).add(name);
  }
  return byNode;
}
