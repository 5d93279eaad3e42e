/** The cluster that a question is asked of: its nodes, its pods with their owners, and the objects that pods refer to. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { SelectorError } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { betaPlatformLabels } from "../../api/node_selector.ts";
import { isPodTerminal, podCondition } from "../../api/pods.ts";
import { QuantityError } from "../../api/quantity.ts";
import * as resources from "../../api/resources.ts";
import { usageError } from "../../cluster/system/portable.ts";
import { termsOf } from "../../scheduler/core/terms.ts";
import { isPinnedByCreator } from "../input/field_origins.ts";
import type { Assumption, Gap, Input } from "../input/mod.ts";
import { podEditsOf } from "../input/pod_edits.ts";
import { assumption } from "../objects/assumption.ts";
import { isBuiltIn, nameOf, ofKind, placeOf, podPartOf } from "../objects/objects.ts";
import { Owners, ownerText, type PodOwner } from "../objects/owners.ts";
import { classesOfPods } from "../objects/priority_classes.ts";
import { hostLabel } from "../objects/shapes.ts";
import { suspensionsOf } from "../objects/workloads.ts";
import { counted } from "../report/text.ts";
import { withoutAttachmentsOf } from "./attachments.ts";
import { requestsOf, resourcesOf } from "./amounts.ts";
import type { HookPhase } from "./helm/hooks.ts";
import { unstatedTolerationsOf } from "./unedited_pods.ts";
import { type KnownObjects, standInsForStorage } from "./volumes.ts";

export interface ClusterPod {
  readonly pod: Readonly<Pod>;
  readonly owner: PodOwner;
  /** The node that it has in the input, or null if it is pending or new. */
  readonly from: string | null;
  /** Whether it is made from a workload's template, and so is not one of the input's pods. */
  readonly isNew: boolean;
  /** The reason why it never reaches the scheduler, such as the API's refusal to create it. */
  readonly refusal?: string;
  /** The pod of a hook runs alone, before or after the other added pods are placed, and then ends. */
  readonly hook?: HookPhase;
  /** Whether an operator has made it for its node, as a DaemonSet would. */
  readonly isForNode?: boolean;
}

export interface ClusterContents extends KnownObjects {
  readonly nodes: readonly Node[];
  /** The pods that have not finished. */
  readonly pods: readonly ClusterPod[];
  /** The pods of the input that the new ones replace. */
  readonly replaced: readonly ClusterPod[];
  readonly finished: readonly ClusterPod[];
  /** The gaps of the input include the kinds that its reader was not allowed to list. */
  readonly gaps: readonly Gap[];
  readonly assumptions: readonly Assumption[];
}

/** Returns whether a pod comes and goes with its node. */
export function belongsToNode({ owner, isForNode = false }: ClusterPod): boolean {
  return isForNode || owner.managedBy === "kubelet" || owner.kind === "DaemonSet";
}

/** A node that was written by hand has no conditions, and counts as ready. */
export function isNodeUnready({ status }: Readonly<Node> = {}): boolean {
  return status?.conditions?.some(({ type, status }) => type === "Ready" && status !== "True") ?? false;
}

/** Most controllers have already replaced a terminating pod. A StatefulSet waits until it is gone. */
export function isEnding({ pod, owner }: ClusterPod): boolean {
  return pod.metadata?.deletionTimestamp !== undefined && owner.kind !== "StatefulSet";
}

/** Whether a pod had a node in the input, and was terminating or did not serve there. */
export function isFailing({ pod, from }: ClusterPod): boolean {
  const ready = podCondition(pod, "Ready")?.status ?? (pod.status?.phase === "Pending" ? "False" : "True");
  return pod.metadata?.deletionTimestamp !== undefined || from !== null && ready !== "True";
}

/** @throws CliError for a node or a pod that no scheduler could read */
export function contentsOf(input: Input): ClusterContents {
  for (const each of input.objects) refuseUnreadable(each.object, placeOf(each));
  const all = input.objects.map(({ object }) => object).filter(isBuiltIn);
  const assumptions = [...input.assumptions];
  const nodes = ofKind<Node>(all, "Node").map((node) => wholeNode(node, assumptions));
  const allPods = ofKind<Pod>(all, "Pod");
  const active = allPods.filter((pod) => !isPodTerminal(pod));
  const given = withoutAttachmentsOf(active, all.filter(({ kind }) => kind !== "Node" && kind !== "Pod"));
  const owners = new Owners(given);
  const withOwner = (pod: Pod) => ({ pod, owner: owners.of(pod), from: pod.spec?.nodeName || null, isNew: false });
  const pods = withNodeAgents(active.map(withOwner));
  // A dump with a class that every cluster has lists them all, so one that it lacks was deleted.
  const hasAllClasses = owners.get("PriorityClass", "default", "system-node-critical") !== undefined;
  const classes = classesOfPods(hasAllClasses ? [] : allPods).filter((each) =>
    !owners.get("PriorityClass", "default", each.metadata?.name ?? "")
  );
  const listedKinds = new Set([...all.map(({ kind = "" }) => kind), ...listedKindsOf(input)]);
  const storage = standInsForStorage(active, nodes, given, listedKinds);
  assumptions.push(...suspensionsOf(given), ...assumptionsOnPods(pods, nodes), ...storage.assumptions);
  return {
    nodes,
    pods,
    replaced: [],
    finished: allPods.filter(isPodTerminal).map(withOwner),
    objects: [...given, ...classes, ...owners.standInsFor(active), ...storage.objects],
    listedKinds,
    gaps: input.gaps ?? [],
    assumptions,
  };
}

/** Marks each pod that an operator has pinned to its node or labelled with it, if its owner has no other pod there. */
function withNodeAgents(pods: readonly ClusterPod[]): ClusterPod[] {
  const namesNode = ({ pod, from }: ClusterPod) =>
    isPinnedByCreator(pod) ||
    Object.entries(pod.metadata?.labels ?? {}).some(([key, value]) => value === from && /node/i.test(key));
  const ofOperators = pods.filter(({ owner, from }) => owner.managedBy === "operator" && from !== null);
  const neighbours = Map.groupBy(ofOperators, ({ owner, from }) => `${ownerText(owner)} ${from}`);
  const agents = new Set([...neighbours.values()].filter(({ length }) => length === 1).flat().filter(namesNode));
  return pods.map((each) => agents.has(each) ? { ...each, isForNode: true } : each);
}

/** Returns the kinds that pods refer to and that were listed from a cluster, so that none of its objects is missing. */
function listedKindsOf({ isListed = false, gaps = [] }: Input): string[] {
  return [
    resources.priorityClasses,
    resources.runtimeClasses,
    resources.limitRanges,
    resources.storageClasses,
    resources.persistentVolumeClaims,
    resources.persistentVolumes,
    resources.csiDrivers,
    resources.csiStorageCapacities,
    resources.services,
  ].filter(({ resource }) => isListed && !gaps.some((gap) => gap.resource === resource)).map(({ kind }) => kind);
}

/** A dump is not validated, so its quantities and selectors are checked here. The casts follow a check of the kind. */
function refuseUnreadable(object: KubeObject, place: string): void {
  if (!isBuiltIn(object)) return;
  try {
    if (object.kind === "Node") resourcesOf(object as Node);
    const pod = podPartOf(object)?.pod;
    if (pod === undefined) return;
    if (!(pod.spec.containers?.length > 0)) throw usageError(`Cannot use ${place}: ${nameOf(object)} has no container`);
    requestsOf(pod);
    termsOf(pod);
  } catch (cause) {
    if (!(cause instanceof QuantityError || cause instanceof SelectorError)) throw cause;
    throw usageError(`Cannot use ${place}: ${nameOf(object)} is invalid: ${cause.message}`, { cause });
  }
}

/** Gives a node that was written by hand what its kubelet would report. */
function wholeNode(node: Node, assumptions: Assumption[]): Node {
  const { name = "", labels } = node.metadata ?? {};
  const { capacity, allocatable = capacity } = node.status ?? {};
  if (allocatable === undefined) {
    assumptions.push(
      assumption("dump-adapted", node, "status.allocatable", "The node reports no resources, so it takes no pods."),
    );
  }
  return {
    ...node,
    metadata: { ...node.metadata, labels: { [hostLabel]: name, ...labels, ...betaPlatformLabels(labels) } },
    status: { ...node.status, allocatable: allocatable === undefined ? {} : { pods: "110", ...allocatable } },
  };
}

/** Lists the pods that something else than Kubernetes's controllers and scheduler looks after. */
function assumptionsOnPods(pods: readonly ClusterPod[], nodes: readonly Node[]): Assumption[] {
  const nodeNames = new Set(nodes.map(({ metadata }) => metadata?.name));
  return [...Map.groupBy(pods, ({ owner }) => owner)].flatMap(([owner, own]) => {
    const object = ownerText(owner);
    const scheduler = own[0]?.pod.spec?.schedulerName ?? "default-scheduler";
    const homeless = own.filter(({ from }) => from !== null && !nodeNames.has(from)).length;
    const rows = [
      owner.managedBy === "kubelet" && ["", "It is a static pod, which keeps its room and ends with its node."],
      own.some(({ isForNode }) => isForNode) &&
      ["", "Its operator has chosen or named the node of its pod, so that pod is taken to end with its node."],
      owner.managedBy === "operator" && !own.every(belongsToNode) &&
      ["", "Its operator does not run. Its pods keep their room, and one that is evicted is replaced by an equal one."],
      scheduler !== "default-scheduler" && [
        "spec.schedulerName",
        `Its pods keep their room and place. Only a --scheduler-config with a profile ${scheduler} can place them.`,
      ],
      own.some(({ pod }) => pod.spec?.resourceClaims !== undefined) &&
      ["spec.resourceClaims", "Its pods keep their room and place. Claims of devices are not modelled."],
      own.some(({ pod }) => pod.metadata?.finalizers?.some((name) => !name.startsWith("batch.kubernetes.io/"))) &&
      ["metadata.finalizers", "A program is taken to remove the finalizers of its pods, for which a drain waits."],
      own.some(hasTolerationOfUnknownOrigin) &&
      [
        "spec.tolerations",
        "Its pods tolerate more than their template. A webhook is taken to add that to new pods too.",
      ],
      homeless > 0 && ["spec.nodeName", `The input lacks the nodes of ${counted(homeless, "pod")}, which stay there.`],
    ];
    return rows.filter((row) => row !== false).map(([field = "", assumed = ""]): Assumption => ({
      code: "dump-adapted",
      object,
      field,
      assumed,
    }));
  });
}

/** Before Kubernetes 1.33, a pod has no generation that would show an edit. */
function hasTolerationOfUnknownOrigin(source: ClusterPod): boolean {
  const { pod, owner: { object } } = source;
  if (object === undefined || pod.metadata?.generation !== undefined || belongsToNode(source)) return false;
  const template = podPartOf(object)?.pod ?? pod;
  return unstatedTolerationsOf(pod, template).length > 0 && !podEditsOf(pod).hasAddedTolerations;
}
