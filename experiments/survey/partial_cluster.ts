/** Builds the part of a saved cluster that one run needs, so that a run's cost follows its own pods. */
import type { Node, PersistentVolume, Pod, ReplicaSet, StatefulSet } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { sortedJson } from "../../api/pods.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import type { ClusterDescription } from "../engine/file/types.ts";
import { nameOf, namespaceOf, objectText } from "../engine/input/portable.ts";
import { applicationOf, owns, type Workload } from "./application.ts";
import type { Group } from "./groups.ts";
import { less, requestsOf, type SurveyNode } from "./nodes.ts";
import type { SavedState } from "./saved_state.ts";

/** Every run needs the objects of these kinds. */
const commonKinds = /^(Namespace|PriorityClass|RuntimeClass|StorageClass|LimitRange)$/;
/** A run on real nodes has the hosts of its pods, and this many of the emptiest other nodes of each zone and pool. */
const spareNodes = 3;

export interface Part {
  readonly groups: readonly Group[];
  /** Whether the absent pods keep their room, which matters only on real nodes. */
  readonly keepsRoom: boolean;
  /** The nodes that must be present besides the hosts and some spare nodes. By default all are. */
  readonly nodes?: readonly string[] | undefined;
}

export function partialCluster(state: SavedState, { groups, keepsRoom, nodes: needed }: Part): ClusterDescription {
  // The pods that nothing would replace cannot be judged, and would stop a drain.
  const own = new Set(groups.flatMap(({ objects }) => objects.filter((each) => !state.foreignPods.has(each))));
  const pods = groups.flatMap((group) => group.pods).filter((pod) => own.has(pod));
  const nodes = needed === undefined ? state.nodes : withSpares(state, pods, needed);
  const names = new Set(nodes.map(({ name }) => name));
  const needs = new Set(groups.flatMap((group) => [...group.needs]));
  // The casts are safe, because each follows a check of the kind.
  const isKept = ({ object }: ManifestObject) =>
    own.has(object) || commonKinds.test(object.kind ?? "") || needs.has(nameOf(object)) ||
    object.kind === "Node" && (object as Node).spec?.unschedulable && names.has(object.metadata?.name ?? "") ||
    // A volume without a claim may get one that a new pod brings.
    object.kind === "PersistentVolume" && state.groupOf(nameOf(object)) === undefined &&
      (object as PersistentVolume).spec?.claimRef === undefined;
  const { cluster } = state;
  const restored = cluster.restored.filter(isKept);
  if (!keepsRoom) return { ...cluster, restored };
  const settings = new Map(state.nodes.map(({ name }, i) => [name, cluster.request.nodes?.[i]]));
  const request = {
    ...cluster.request,
    workers: nodes.length,
    workerNames: [...names],
    nodes: nodes.map(({ name, allocatable }) => {
      const left = less(allocatable, requestsOf(state.podsOn(name).filter((pod) => !own.has(pod))));
      const resources = [...left].map(([resource, amount]) => [
        resource,
        resource === "cpu" ? `${Math.ceil(amount)}m` : `${Math.ceil(amount / 1_000)}`,
      ]);
      return {
        isHollow: false,
        labels: {},
        taints: [],
        ...settings.get(name),
        options: { resources: Object.fromEntries(resources) },
      };
    }),
  };
  return { ...cluster, request, restored };
}

function withSpares(state: SavedState, pods: readonly Pod[], needed: readonly string[]): SurveyNode[] {
  const kept = new Set([...needed, ...pods.map(({ spec }) => spec?.nodeName)]);
  const keys = [...new Set(pods.flatMap(selectedLabelsOf))];
  const poolOf = ({ zone, object }: SurveyNode) =>
    sortedJson([zone, object.spec?.taints ?? [], keys.map((key) => object.metadata?.labels?.[key] ?? null)]);
  const freeCpu = ({ name, allocatable }: SurveyNode) =>
    (allocatable.get("cpu") ?? 0) - (state.takenOn(name).get("cpu") ?? 0);
  const others = state.nodes.filter(({ name, isCordoned }) => !kept.has(name) && !isCordoned);
  for (const pool of Map.groupBy(others, poolOf).values()) {
    for (const { name } of pool.sort((a, b) => freeCpu(b) - freeCpu(a)).slice(0, spareNodes)) kept.add(name);
  }
  return state.nodes.filter(({ name }) => kept.has(name));
}

function selectedLabelsOf({ spec }: Pod): string[] {
  const terms = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return [
    ...Object.keys(spec?.nodeSelector ?? {}),
    ...terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key)),
  ].filter((key) => key !== "kubernetes.io/hostname");
}

/**
 * Returns the cluster with these objects as manifests, in the place of their restored copies and their pods.
 * @param keepsVolumes whether a StatefulSet's new pods get the claims of its old ones
 */
export function reinstalling(
  cluster: ClusterDescription,
  objects: readonly ManifestObject[],
  { keepsVolumes }: { readonly keepsVolumes: boolean },
): ClusterDescription {
  const names = new Set(objects.map(({ object }) => nameOf(object)));
  const { workloads } = applicationOf(objects);
  const claims = new Set(keepsVolumes ? [] : workloads.flatMap(claimNamesOf));
  // The casts are safe, because each follows a check of the kind.
  function isReplaced(object: KubeObject): boolean {
    if (names.has(nameOf(object)) || claims.has(nameOf(object))) return true;
    const { claimRef } = object.kind === "PersistentVolume" ? (object as PersistentVolume).spec ?? {} : {};
    if (claimRef !== undefined) return claims.has(objectText("persistentvolumeclaim", claimRef));
    if (object.kind !== "Pod" && object.kind !== "ReplicaSet") return false;
    const { labels = {} } = (object.kind === "Pod" ? object : (object as ReplicaSet).spec?.template)?.metadata ?? {};
    return workloads.some((each) => owns(each, { namespace: namespaceOf(object), labels }));
  }
  return { ...cluster, objects, restored: cluster.restored.filter(({ object }) => !isReplaced(object)) };
}

function claimNamesOf({ object, namespace, replicas }: Workload): string[] {
  // The cast is safe, because the other kinds lack these fields.
  const { volumeClaimTemplates = [], ordinals } = (object as StatefulSet).spec ?? {};
  return volumeClaimTemplates.flatMap(({ metadata }) =>
    Array.from({ length: replicas ?? 0 }, (_, i) => {
      const name = `${metadata?.name}-${object.metadata?.name}-${i + (ordinals?.start ?? 0)}`;
      return objectText("persistentvolumeclaim", { namespace, name });
    })
  );
}
