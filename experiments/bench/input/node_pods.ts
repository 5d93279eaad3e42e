/** The pods that come with a node: those of DaemonSets, and static pods. */
import type { DaemonSet, Node, Pod } from "../../../api/gen/types.ts";
import { daemonPod, eligibilityOf, nodeConstraintsOf } from "../../../controllers/core/daemon_pods.ts";
import type { PodTemplate } from "./manifests.ts";
import type { TakenNode } from "./nodes.ts";
import type { PodList } from "./workload.ts";

/** Returns the pod that a DaemonSet's controller would create for each node. */
export function daemonPodsOf(daemonSet: Readonly<DaemonSet>, nodes: readonly Readonly<Node>[]): Pod[] {
  const constraints = nodeConstraintsOf(daemonSet);
  return nodes.filter((node) => eligibilityOf(node, constraints) === "run").map(({ metadata: { name = "" } = {} }) => {
    const pod = daemonPod(daemonSet, name, "1");
    return { ...pod, metadata: { ...pod.metadata, name: `${daemonSet.metadata?.name}-${name}` } };
  });
}

/** Returns an unbound pod that only one node can take, whatever its taints and labels. */
export function pinnedTo(node: string, pod: Readonly<Pod>): Pod {
  const { nodeName: _nodeName, nodeSelector: _nodeSelector, ...spec } = pod.spec ?? { containers: [] };
  const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return {
    ...pod,
    spec: { ...spec, affinity: { ...spec.affinity, nodeAffinity }, tolerations: [{ operator: "Exists" }] },
  };
}

/**
 * Returns a pod of each DaemonSet for each of its nodes, and the pods of a dump that belong to a node.
 * @param byNode the static pods and the pods of absent DaemonSets, which a copy of their node also gets
 */
export function nodePodList(
  daemons: readonly PodTemplate[],
  byNode: ReadonlyMap<string, readonly PodTemplate[]>,
  taken: readonly TakenNode[],
): PodList {
  const nodes = taken.map(({ node }) => node);
  const ofDaemonSets = daemons.flatMap(({ name, pod: template }) => {
    const daemonSet = { metadata: { name }, spec: { selector: {}, template } };
    return daemonPodsOf(daemonSet, nodes).map(({ metadata, spec = { containers: [] } }) => ({
      name: metadata?.name ?? name,
      pod: { ...template, spec },
    }));
  });
  const others = taken.flatMap(({ node: { metadata: { name: node = "" } = {} }, model }) =>
    byNode.get(model)?.map(({ name, pod }) => ({ name: `${name}-${node}`, pod: pinnedTo(node, pod) })) ?? []
  );
  const all = [...ofDaemonSets, ...others];
  return { count: all.length, podAt: (i) => all[i]?.pod ?? {}, nameAt: (i) => all[i]?.name ?? "" };
}
