/** Makes the pods that belong to one node: those of DaemonSets, and static pods. */
import type { DaemonSet, Node, Pod } from "../../api/gen/types.ts";
import { daemonPod, eligibilityOf, nodeConstraintsOf } from "../../controllers/core/daemon_pods.ts";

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
