/** The pods that come with a node: those of DaemonSets, and static pods. */
import { daemonPodsOf, pinnedTo } from "../../objects/node_pods.ts";
import type { TakenNode } from "../../objects/nodes.ts";
import type { PodTemplate } from "./manifests.ts";
import type { PodList } from "./workload.ts";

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
