/** The ports of a portable cluster, whose components share 127.0.0.1 and so cannot have their usual ports. */
import type { ClusterSpec } from "./spec.ts";

export const portBlockSize = 1_000;

/** Each kind of listener's first port within the block. Its instances follow by number, up to their limit. */
const offsets = {
  balancerMetrics: 1,
  hollowNodes: 2,
  registryMetrics: 3,
  apiServer: 10,
  controllerManager: 20,
  scheduler: 30,
  federation: 40,
  cloud: 50,
  kubelet: 100,
  etcd: 325,
  storeMetrics: 550,
  gatewayMetrics: 775,
} as const;
export type PortName = keyof typeof offsets;

/** Returns a listener's port: the usual one, or in a portable cluster its own. */
export function portOf(
  { firstPort }: Pick<ClusterSpec, "firstPort">,
  usual: number,
  name: PortName,
  number = 0,
): number {
  return firstPort === undefined ? usual : firstPort + offsets[name] + number;
}
