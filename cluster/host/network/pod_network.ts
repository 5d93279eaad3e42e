import { asStrings, tryParseJson } from "../../../base/json.ts";
import type { ClusterNetwork, ClusterNetworkConfig, createLauncher, PodNetwork } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Machine, PodRanges } from "../../../proxy/types.ts";
import { clusterNames, clusterPaths, dataDirectory, readSpec } from "../../directory/mod.ts";
import { egressRelayAddress } from "../rootless/mod.ts";
import { exists, readTextIfPresent } from "../../system/mod.ts";
import {
  clusterCidr,
  type ClusterSpec,
  controlPlaneCidr,
  hasCniNetwork,
  hasOtherMachines,
  hasPodNetwork,
  hostAddress,
  isRootless,
  loadBalancerCidr,
  serviceCidr,
  type Worker,
  workersOf,
} from "../../model/mod.ts";

/**
 * Manages a cluster's pod network. No single process owns it: the supervisor adds unreachable routes first, each
 * kubelet and proxy creates what is missing, and the command that stops the cluster removes it.
 */

type NetworkPlatform = Pick<Platform, "disk" | "processes" | "timers">;

/** @param directory an absolute path for the launcher's files, used by one process at a time */
export async function clusterNetworkOf(
  spec: ClusterSpec,
  directory: string,
  platform: NetworkPlatform,
): Promise<ClusterNetwork | null> {
  if (!hasPodNetwork(spec)) return null;
  // Imported lazily, because loopback-only clusters do not need it.
  const { createClusterNetwork } = await import("../../../containers/mod.ts");
  const launcher = await createNetworkLauncher(directory, platform);
  return createClusterNetwork(networkConfigOf(spec), { launcher, disk: platform.disk });
}

export async function workerNetworkOf(
  spec: ClusterSpec,
  { podCidr }: Worker,
  directory: string,
  platform: NetworkPlatform,
): Promise<PodNetwork | null> {
  if (!hasPodNetwork(spec)) return null;
  const { createPodNetwork, createCniNetwork } = await import("../../../containers/mod.ts");
  const config = {
    ...networkConfigOf(spec),
    podCidr,
    ...(spec.cni === undefined ? {} : { plugins: createCniNetwork(spec.cni, platform) }),
  };
  const launcher = await createNetworkLauncher(directory, platform);
  return createPodNetwork(config, { launcher, disk: platform.disk });
}

/**
 * Returns the cluster's network configuration. All processes must use the same one, as they overwrite each other's
 * rules.
 */
export function networkConfigOf(spec: ClusterSpec): ClusterNetworkConfig {
  const relay = egressRelayAddress(spec);
  return {
    clusterCidr: clusterCidr(spec),
    serviceCidr: serviceCidr(spec),
    balancerCidr: loadBalancerCidr(spec),
    hostAddress: hostAddress(spec),
    controlPlaneCidr: controlPlaneCidr(spec),
    ...(relay === undefined ? {} : { relay }),
    ...(hasCniNetwork(spec) ? { podsElsewhere: true } : {}),
    ...(hasOtherMachines(spec) ? { peers: () => readPeers(spec) } : {}),
    linkedClusters: () => readLinkedRanges(spec),
  };
}

/** Reads the ranges that the machines component wrote: a /32 for each machine and a /24 for its pods. */
export async function readPeers({ name }: ClusterSpec): Promise<string[]> {
  return asStrings(tryParseJson(await readTextIfPresent(`${dataDirectory(name)}/${clusterPaths.peers}`) ?? "[]"));
}

/** Reads the linked clusters' ranges, which the supervisor writes (`cluster_links.ts`). */
export async function readLinkedRanges({ name }: ClusterSpec): Promise<string[]> {
  const path = `${dataDirectory(name)}/${clusterPaths.linkedClusters}`;
  // Proxies call this often, and the file is usually absent. The sync check avoids starting an I/O thread.
  return asStrings(tryParseJson(exists(path) && await readTextIfPresent(path) || "[]"));
}

export async function podRangesOf(spec: ClusterSpec): Promise<PodRanges> {
  const { relay, clusterCidr, serviceCidr } = networkConfigOf(spec);
  const served = { serviceCidr, balancerCidr: loadBalancerCidr(spec), controlPlaneCidr: controlPlaneCidr(spec) };
  return { clusterCidr, ...served, hostAddress: hostAddress(spec), hasRelay: relay !== undefined };
}

/** Returns the workers on this machine, and the cluster's other node addresses and linked ranges. */
export async function readMachineNetwork(spec: ClusterSpec): Promise<Machine> {
  const isolated = spec.isolateNodes === true ? { isIsolated: true } : {};
  const nodes = workersOf(spec).map(({ node, address, podCidr }) => ({ name: node, address, podCidr, ...isolated }));
  const peers = hasOtherMachines(spec) ? await readPeers(spec) : [];
  const others = peers.map((range) => range.replace(/\/32$/, "").replace(/0\/24$/, "1"));
  // The hostNetwork pods of an isolated node send from the first address of its range.
  const namespaces = spec.isolateNodes === true ? nodes.map((node) => node.podCidr.replace("/24", "")) : [];
  return { nodes, others: [...others, ...namespaces], linkedClusters: await readLinkedRanges(spec) };
}

/** Runs CNI DEL for the remaining pods, while their network namespaces still exist. */
export async function disconnectPods({ cni }: ClusterSpec, dataDirectory: string, platform: NetworkPlatform) {
  if (cni === undefined) return;
  const { createCniNetwork } = await import("../../../containers/mod.ts");
  const plugins = createCniNetwork(cni, platform);
  const subdirectories = async (directories: readonly string[], name = "") => {
    const found = await Promise.all(directories.map(async (directory) => {
      const names = await platform.disk.directories(directory).catch(() => []);
      return names.filter((each) => each.startsWith(name)).map((each) => `${directory}/${each}`);
    }));
    return found.flat();
  };
  const kubelets = await subdirectories([`${dataDirectory}/data`], "kubelet-");
  const sandboxes = await subdirectories(await subdirectories(kubelets.map((each) => `${each}/pods`)), "sandbox-");
  for (const sandbox of sandboxes) await plugins.disconnect(sandbox);
}

/** Returns every range that the machine routes, excluding default routes. */
export async function readRoutedCidrs(): Promise<string[]> {
  const { readRoutedRanges } = await import("../../../containers/mod.ts");
  return (await readRoutedRanges({ readFile: (path) => Deno.readFile(path) })).map(({ text }) => text);
}

/** Returns the routed ranges plus those of this home's root clusters, whose routes a reboot may have removed. */
export async function readUsedCidrs(): Promise<string[]> {
  const specs = await Promise.all((await clusterNames()).map((name) => readSpec(name).catch(() => null)));
  const ranges = specs.flatMap((spec) =>
    spec !== null && hasPodNetwork(spec) && !isRootless(spec) ? [clusterCidr(spec), serviceCidr(spec)] : []
  );
  return [...await readRoutedCidrs(), ...ranges];
}

export async function createNetworkLauncher(
  directory: string,
  platform: NetworkPlatform,
): Promise<ReturnType<typeof createLauncher>> {
  const { createLauncher } = await import("../../../containers/mod.ts");
  return createLauncher(platform, { directory, processor: Deno.build.arch });
}
