import type { Node, Pod } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { withStatusResources } from "../api/pods.ts";
import { tieBreakAnnotation } from "./core/placement.ts";
import { inlineDisksOf } from "./core/volumes.ts";

const readConditions: ReadonlySet<string> = new Set(["PodScheduled", "DisruptionTarget", "PodResizePending"]);

/** Drops the pod fields that scheduling does not read, which saves most of the memory at 50,000 pods. */
export function slimPod(pod: Pod): Pod {
  const { managedFields: _managed, annotations, ...metadata } = pod.metadata ?? {};
  const tieBreak = annotations?.[tieBreakAnnotation];
  const { phase, conditions, startTime, nominatedNodeName, resourceClaimStatuses } = pod.status ?? {};
  const scheduled = conditions?.filter(({ type }) => readConditions.has(type));
  // The containers' statuses matter only during a resize.
  const { containerStatuses, initContainerStatuses } = withStatusResources(pod) === pod ? {} : pod.status ?? {};
  const { volumes = [], ...spec } = pod.spec ?? { containers: [] };
  const claimed = volumes.filter((each) =>
    (each.persistentVolumeClaim ?? each.ephemeral ?? inlineDisksOf(each)[0]) !== undefined
  );
  return {
    ...pod,
    metadata: tieBreak === undefined ? metadata : { ...metadata, annotations: { [tieBreakAnnotation]: tieBreak } },
    spec: claimed.length === 0 ? spec : { ...spec, volumes: claimed },
    status: {
      ...(phase === undefined ? {} : { phase }),
      ...(startTime === undefined ? {} : { startTime }),
      ...(nominatedNodeName === undefined ? {} : { nominatedNodeName }),
      ...(resourceClaimStatuses === undefined ? {} : { resourceClaimStatuses }),
      ...containerStatuses && { containerStatuses },
      ...initContainerStatuses && { initContainerStatuses },
      ...(scheduled === undefined ? {} : { conditions: scheduled }),
    },
  };
}

export function slimNode(node: Node): Node {
  const { managedFields: _managed, annotations: _annotations, ...metadata } = node.metadata ?? {};
  const { allocatable = {}, images = [] } = node.status ?? {};
  return { ...node, metadata, status: { allocatable, images } };
}

/** Reduces an owner of pods to its selector and basic metadata. */
export function selectorOnly<T extends KubeObject & { spec?: { selector?: unknown } }>(object: T): T {
  const { managedFields: _managed, annotations: _annotations, ...metadata } = object.metadata ?? {};
  return { ...object, metadata, spec: { selector: object.spec?.selector }, status: undefined };
}
