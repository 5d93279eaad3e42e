/** Reads the node selectors that a namespace's annotations give to its pods. */
import type { Namespace, Node, Pod } from "../../../api/gen/types.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import { addNodeSelector } from "../../../apiserver/admission/namespace_placement.ts";
import { messageOf } from "../api_errors.ts";

const upstreamSelector = "scheduler.alpha.kubernetes.io/node-selector";
const openShiftSelector = "openshift.io/node-selector";

export function nodeSelectorsOf({ metadata }: Readonly<Namespace> = {}): string[] {
  return [upstreamSelector, openShiftSelector].flatMap((name) => metadata?.annotations?.[name] || []);
}

/** Returns the namespace with OpenShift's selector in the annotation that PodNodeSelector reads. */
export function withUpstreamSelector(namespace: Namespace): Namespace {
  const { metadata } = namespace;
  if (!metadata?.annotations?.[openShiftSelector]) return namespace;
  const annotations = { ...metadata.annotations, [upstreamSelector]: nodeSelectorsOf(namespace).join() };
  return { ...namespace, metadata: { ...metadata, annotations } };
}

/**
 * Returns the nodes for which a namespace's DaemonSets make pods. Only OpenShift's controller heeds its selectors.
 * @see openshift/kubernetes pkg/controller/daemon/patch_nodeselector.go
 */
export function daemonNodesOf(namespace: Readonly<Namespace> | undefined, nodes: readonly Node[]): readonly Node[] {
  if (namespace?.metadata?.annotations?.[openShiftSelector] === undefined) return nodes;
  const pod: Pod = { spec: { containers: [] } };
  const refusal = messageOf(() => nodeSelectorsOf(namespace).forEach((each) => addNodeSelector(pod, each)));
  // The pods are made if the selectors are unusable, so that the answer shows admission's reason.
  if (refusal !== undefined) return nodes;
  const matchLabels = pod.spec?.nodeSelector ?? {};
  return nodes.filter(({ metadata }) => matchesLabelSelector({ matchLabels }, metadata?.labels));
}
