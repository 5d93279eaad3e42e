/** Tells which nodes a cluster's autoscaler must add for the pods that find no room. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { keyOf } from "../../../client/cache.ts";
import { copyOfNode, isControlPlane, lastingTaintsOf, numberedName, poolOf, zoneOf } from "../../objects/nodes.ts";
import { requestsOf, resourcesOf, sumOf } from "../amounts.ts";
import { belongsToNode, type ClusterContents, type ClusterPod } from "../contents.ts";
import type { PodState, Simulation } from "./simulation.ts";

const autoscalerImage = /(^|\/)(cluster-autoscaler|karpenter)[/:@]/;
const autoscalerMark = /^(karpenter\.sh|cluster-autoscaler\.kubernetes\.io)\/|ClusterAutoscaler$/;

/** Whether the dump has an autoscaler's pod or status, or a node that one has marked. */
export function hasAutoscaler({ nodes, pods, objects }: ClusterContents): boolean {
  const marksOf = ({ metadata, spec }: Node) => [
    ...Object.keys({ ...metadata?.labels, ...metadata?.annotations }),
    ...spec?.taints?.map(({ key }) => key) ?? [],
  ];
  const runsOne = ({ spec }: Readonly<Pod>) => spec?.containers.some(({ image = "" }) => autoscalerImage.test(image));
  return nodes.some((node) => marksOf(node).some((key) => autoscalerMark.test(key))) ||
    pods.some(({ pod }) => runsOne(pod)) ||
    objects.some(({ kind, metadata }) => kind === "ConfigMap" && metadata?.name === "cluster-autoscaler-status");
}

export class NewNodes {
  /** One node of each pool in each zone, with the pods that every such node has. */
  readonly #models: readonly { readonly node: Node; readonly residents: readonly ClusterPod[] }[];

  constructor({ nodes, pods }: ClusterContents) {
    const residents = Map.groupBy(pods.filter(belongsToNode), ({ from }) => from);
    const workers = nodes.filter((node) => !isControlPlane(node));
    this.#models = [...new Map(workers.map((node) => [`${poolOf(node)} ${zoneOf(node)}`, node])).values()]
      .map((node) => ({ node, residents: residents.get(keyOf(node)) ?? [] }));
  }

  /**
   * Returns the number of nodes by pool, and the pods that they take. The pools of the lost nodes are tried first, and
   * a lost zone gets none. The simulation stays as it is.
   */
  neededFor(
    simulation: Simulation,
    pods: readonly PodState[],
    lost: { readonly nodes: readonly Node[]; readonly zone?: string | undefined },
  ): Promise<{ readonly counts: ReadonlyMap<string, number>; readonly helped: ReadonlySet<PodState> }> {
    const pools = new Set(lost.nodes.map(poolOf));
    const models = this.#models.filter(({ node }) => zoneOf(node) !== lost.zone)
      .sort((a, b) => Number(pools.has(poolOf(b.node))) - Number(pools.has(poolOf(a.node))));
    const waiting = () => pods.filter(({ state }) => state === "waiting");
    return simulation.trial(async () => {
      const added = new Map<string | null, string>();
      for (const { node, residents } of models) {
        // The steps grow only while the nodes fill, since the scheduler would spread a few pods over all empty ones.
        for (let step = 1, left = waiting(); left.length > 0; step *= 2) {
          for (let i = Math.min(step, Math.ceil(nodesFilledBy(left, node) / 2)); i > 0; i--) {
            const name = numberedName("added-by-the-autoscaler", added.size);
            const healthy = {
              ...node,
              spec: { taints: lastingTaintsOf(node) },
              status: { ...node.status, conditions: [] },
            };
            simulation.addNode(copyOfNode(healthy, name), keyOf(node));
            for (const each of residents) simulation.addBound(each, name);
            added.set(name, poolOf(node));
          }
          await simulation.settle();
          if (waiting().length >= left.length) break;
          left = waiting();
        }
      }
      const used = [...new Set(pods.map(({ node }) => node))].flatMap((node) => added.get(node) ?? []);
      return {
        counts: new Map([...Map.groupBy(used, (pool) => pool)].map(([pool, { length }]) => [pool, length])),
        helped: new Set(pods.filter(({ state }) => state === "bound")),
      };
    });
  }
}

function nodesFilledBy(pods: readonly PodState[], node: Node): number {
  const wanted = sumOf(pods.map(({ pod }) => requestsOf(pod)));
  return Math.max(0, ...Object.entries(resourcesOf(node)).map(([name, size]) => size && (wanted[name] ?? 0) / size));
}
