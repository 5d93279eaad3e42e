/** The workers that stand for the control planes' machines, as kind's control-plane nodes and k3d's servers do. */
import type { NodeSettings } from "./extras.ts";
import type { ClusterSpec } from "./spec.ts";

export const controlPlaneRole = "node-role.kubernetes.io/control-plane";

/** Returns the value of `controlPlaneWorkers` for the nodes that a file lists. */
export function controlPlaneWorkersAmong(nodes: readonly NodeSettings[]): number[] | undefined {
  const numbers = nodes.filter(({ isHollow }) => !isHollow)
    .flatMap(({ labels }, i) => controlPlaneRole in labels ? [i + 1] : []);
  return numbers.length === 0 ? undefined : numbers;
}

/** Returns the number of each control plane's worker. In a kind cluster of an earlier release, the names tell. */
export function controlPlaneWorkersOf(
  { controlPlaneWorkers, kindName, workerNames = [] }: Pick<
    ClusterSpec,
    "controlPlaneWorkers" | "kindName" | "workerNames"
  >,
): readonly number[] {
  if (controlPlaneWorkers !== undefined || kindName === undefined) return controlPlaneWorkers ?? [];
  return workerNames.flatMap((name, i) => /-control-plane\d*$/.test(name) ? [i + 1] : []);
}
