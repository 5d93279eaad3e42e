import type { Node } from "../../../api/gen/types.ts";
import { type ClusterSpec, isReady } from "../../model/mod.ts";
import { machineIdentity, planMachines } from "./neighbours.ts";

/** Reports the machines that have no Ready node. The probe between machines skips them. */
export function absentMachines(
  spec: ClusterSpec,
  nodes: readonly Node[],
): { readonly cause: string; readonly cure: string }[] {
  const nodeByName = new Map(nodes.map((node) => [node.metadata?.name, node]));
  const isUp = (name: string) => isReady(nodeByName.get(name) ?? {});
  const { neighbours } = planMachines(nodes, machineIdentity(spec));
  const problems = [...Map.groupBy(neighbours, ({ machine }) => machine)].flatMap(([address, hosted]) => {
    const names = hosted.map(({ node }) => node);
    if (names.some(isUp)) return [];
    const controlPlane = spec.roster?.machines.find((each) => each.address === address);
    const remove = controlPlane === undefined
      ? `kubectl delete node ${names.join(" ")}`
      : `deno task cluster machine remove ${controlPlane.name} --name ${spec.name}`;
    return [{
      cause: `The machine of ${names.join(", ")} (${address}) is NotReady: it is off, stopped or cut off`,
      cure: `deno task cluster status on that machine says more; if it is gone for good: ${remove}`,
    }];
  });
  const own = spec.joined?.node;
  if (own === undefined || isUp(own)) return problems;
  const ownProblem = nodeByName.has(own)
    ? { cause: `This machine's node ${own} is NotReady`, cure: `kubectl describe node ${own} says why` }
    : {
      cause: `The cluster has no node ${own}: it was deleted, or a leave was interrupted`,
      cure: `deno task cluster leave --name ${spec.name} finishes that; stop and start register it again`,
    };
  return [ownProblem, ...problems];
}
