/** Decides which nodes get a DaemonSet's pod, and builds that pod. */
import type { Affinity, DaemonSet, Node, Pod, PodTemplateSpec, Toleration } from "../../api/gen/types.ts";
import { compileAffinity, type CompiledAffinity, matchesRequiredAffinity } from "../../api/node_selector.ts";
import { findUntoleratedTaint } from "../../api/pods.ts";
import { daemonSets } from "../../api/resources.ts";
import { podFromTemplate } from "./replica_pods.ts";

export const revisionLabel = "controller-revision-hash";
const generationLabel = "pod-template-generation";
const generationAnnotation = "deprecated.daemonset.template.generation";

/** `run`: the node should have a pod. `stay`: it may keep an existing pod. `leave`: it must not have one. */
export type NodeEligibility = "run" | "stay" | "leave";

/** The template's constraints on nodes, compiled once for all of them. */
export interface NodeConstraints {
  readonly nodeName: string;
  readonly affinity: CompiledAffinity;
  readonly tolerations: readonly Toleration[];
}

export function nodeConstraintsOf(daemonSet: Readonly<DaemonSet>): NodeConstraints {
  const spec = daemonSet.spec?.template.spec;
  return {
    nodeName: spec?.nodeName ?? "",
    affinity: compileAffinity(spec === undefined ? {} : { spec }),
    tolerations: tolerationsOf(daemonSet.spec?.template ?? {}),
  };
}

export function eligibilityOf(
  node: Readonly<Node>,
  { nodeName, affinity, tolerations }: NodeConstraints,
): NodeEligibility {
  if (nodeName !== "" && nodeName !== node.metadata?.name) return "leave";
  if (!matchesRequiredAffinity(affinity, node)) return "leave";
  const taints = node.spec?.taints;
  if (findUntoleratedTaint(taints, tolerations, ["NoSchedule", "NoExecute"]) === undefined) return "run";
  return findUntoleratedTaint(taints, tolerations, ["NoExecute"]) === undefined ? "stay" : "leave";
}

/** Adds tolerations for node conditions, so that daemons run where other pods are evicted or not scheduled. */
function tolerationsOf({ spec }: Readonly<PodTemplateSpec>): Toleration[] {
  const tolerated: [string, string][] = [
    ["not-ready", "NoExecute"],
    ["unreachable", "NoExecute"],
    ["disk-pressure", "NoSchedule"],
    ["memory-pressure", "NoSchedule"],
    ["pid-pressure", "NoSchedule"],
    ["unschedulable", "NoSchedule"],
    // A hostNetwork pod does not need the pod network.
    ...(spec?.hostNetwork === true ? [["network-unavailable", "NoSchedule"] satisfies [string, string]] : []),
  ];
  const all = [...spec?.tolerations ?? []];
  for (const [name, effect] of tolerated) {
    const added: Toleration = { key: `node.kubernetes.io/${name}`, operator: "Exists", effect };
    // Replace a time-limited toleration with a permanent one.
    const at = all.findIndex(({ key, operator, effect, value = "" }) =>
      key === added.key && operator === added.operator && effect === added.effect && value === ""
    );
    if (at >= 0) all[at] = added;
    else all.push(added);
  }
  return all;
}

/** Builds the DaemonSet's pod for one node. Node affinity makes the default scheduler bind it there. */
export function daemonPod(daemonSet: Readonly<DaemonSet>, nodeName: string, hash: string): Pod {
  const template = daemonSet.spec?.template ?? {};
  const generation = templateGeneration(daemonSet);
  const pod = podFromTemplate(daemonSets, daemonSet, template);
  return {
    metadata: {
      ...pod.metadata,
      labels: {
        ...template.metadata?.labels,
        ...(generation === undefined ? {} : { [generationLabel]: generation }),
        [revisionLabel]: hash,
      },
    },
    spec: {
      ...template.spec ?? { containers: [] },
      affinity: pinnedTo(nodeName, template.spec?.affinity),
      tolerations: tolerationsOf(template),
    },
  };
}

/** Replaces the required node affinity, which was already checked, with a match on the node's name. */
function pinnedTo(nodeName: string, affinity: Affinity | undefined): Affinity {
  const term = { matchFields: [{ key: "metadata.name", operator: "In", values: [nodeName] }] };
  return {
    ...affinity,
    nodeAffinity: {
      ...affinity?.nodeAffinity,
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] },
    },
  };
}

/** Returns the node that the pod is bound or pinned to, or undefined for an adopted pod that has neither. */
export function targetNode(pod: Readonly<Pod>): string | undefined {
  if (pod.spec?.nodeName) return pod.spec.nodeName;
  const required = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  for (const { matchFields = [] } of required?.nodeSelectorTerms ?? []) {
    for (const { key, operator, values } of matchFields) {
      if (key === "metadata.name" && operator === "In" && values?.length === 1) return values[0];
    }
  }
  return undefined;
}

/** Returns the template generation annotation, which the API server increments and older clients rely on. */
export function templateGeneration({ metadata }: Readonly<DaemonSet>): string | undefined {
  const text = metadata?.annotations?.[generationAnnotation];
  return text !== undefined && /^-?[0-9]+$/.test(text) ? text : undefined;
}

/** The label values that identify pods of the current template. */
export interface TemplateRevision {
  readonly hash: string;
  readonly generation: string | undefined;
}

export function isUpdated({ metadata }: Readonly<Pod>, { hash, generation }: TemplateRevision): boolean {
  const labels = metadata?.labels;
  return labels?.[revisionLabel] === hash || (generation !== undefined && labels?.[generationLabel] === generation);
}
