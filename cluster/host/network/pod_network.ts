import type { ClusterNetwork, ClusterNetworkConfig, createLauncher, PodNetwork } from "../../../containers/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Machine, PodRanges } from "../../../proxy/types.ts";
import { clusterNames, dataDirectory, layout, readSpec } from "../../directory/mod.ts";
import { relayOf } from "../rootless/mod.ts";
import { exists, readTextIfPresent } from "../../system/mod.ts";
import {
  clusterCidr,
  type ClusterSpec,
  hasCniNetwork,
  hasOtherMachines,
  hasPodNetwork,
  isRootless,
  loadBalancerCidr,
  serviceCidr,
  type Worker,
  workersOf,
} from "../../model/mod.ts";

/**
 * The network of a cluster whose pods have one of their own. It belongs to no process: the supervisor closes the range off
 * before anything runs, each kubelet and proxy makes what it finds missing, and whoever ends the cluster takes it away.
 */

type NetworkPlatform = Pick<Platform, "disk" | "processes" | "timers">;

/** @param directory for the launcher's own files: absolute, used by one process at a time */
export async function clusterNetworkOf(
  spec: ClusterSpec,
  directory: string,
  platform: NetworkPlatform,
): Promise<ClusterNetwork | null> {
  if (!hasPodNetwork(spec)) return null;
  // Loaded when needed: clusters on the loopback start without it.
  const { createClusterNetwork } = await import("../../../containers/mod.ts");
  const launcher = await createNetworkLauncher(directory, platform);
  return createClusterNetwork(sharedBy(spec), { launcher, disk: platform.disk });
}

export async function workerNetworkOf(
  spec: ClusterSpec,
  { podCidr }: Worker,
  directory: string,
  platform: NetworkPlatform,
): Promise<PodNetwork | null> {
  if (!hasPodNetwork(spec)) return null;
  const { createPodNetwork, createPodPlugins } = await import("../../../containers/mod.ts");
  const config = {
    ...sharedBy(spec),
    podCidr,
    ...(spec.cni === undefined ? {} : { plugins: createPodPlugins(spec.cni, platform) }),
  };
  const launcher = await createNetworkLauncher(directory, platform);
  return createPodNetwork(config, { launcher, disk: platform.disk });
}

/**
 * Returns the network configuration of the cluster. Every process that writes its rules must use the same, because each
 * replaces the others' rules.
 */
function sharedBy(spec: ClusterSpec): ClusterNetworkConfig {
  const relay = relayOf(spec);
  return {
    clusterCidr: clusterCidr(spec),
    serviceCidr: serviceCidr(spec),
    balancerCidr: loadBalancerCidr(spec),
    ...(relay === undefined ? {} : { relay }),
    ...(hasCniNetwork(spec) ? { podsElsewhere: true } : {}),
    ...(hasOtherMachines(spec) ? { peers: () => readPeers(spec) } : {}),
    linkedClusters: () => readLinkedRanges(spec),
  };
}

/** As whoever keeps the cluster's machines has written them: a /32 for each machine, a /24 for its pods. */
async function readPeers({ name }: ClusterSpec): Promise<string[]> {
  return JSON.parse(await readTextIfPresent(`${dataDirectory(name)}/${layout.peers}`) ?? "[]");
}

/** As the supervisor has written them (`cluster_links.ts`). */
export async function readLinkedRanges({ name }: ClusterSpec): Promise<string[]> {
  const path = `${dataDirectory(name)}/${layout.linkedClusters}`;
  // Each proxy asks every second, and few clusters have the file: reading it would start a thread each time.
  return JSON.parse(exists(path) && await readTextIfPresent(path) || "[]");
}

export async function podRangesOf(spec: ClusterSpec): Promise<PodRanges> {
  const { relay, clusterCidr, serviceCidr } = sharedBy(spec);
  return { clusterCidr, serviceCidr, balancerCidr: loadBalancerCidr(spec), hasRelay: relay !== undefined };
}

/** The workers that share this machine's kernel, and who else belongs to the cluster. */
export async function readMachine(spec: ClusterSpec): Promise<Machine> {
  const isolated = spec.isolateNodes === true ? { isIsolated: true } : {};
  const nodes = workersOf(spec).map(({ node, address, podCidr }) => ({ name: node, address, podCidr, ...isolated }));
  const peers = hasOtherMachines(spec) ? await readPeers(spec) : [];
  const others = peers.map((range) => range.replace(/\/32$/, "").replace(/0\/24$/, "1"));
  // The hostNetwork pods of an isolated node send from the first address of its range.
  const namespaces = spec.isolateNodes === true ? nodes.map((node) => node.podCidr.replace("/24", "")) : [];
  return { nodes, others: [...others, ...namespaces], linkedClusters: await readLinkedRanges(spec) };
}

/**
 * Tries whether another firewall of the machine is in the way of pods.
 * @param owner by which `cluster stop` finds what this may leave behind
 * @return what is wrong and the way out, in a sentence; null: nothing
 */
export async function findFirewallFor(
  spec: ClusterSpec,
  { directory, owner }: { readonly directory: string; readonly owner: string },
  platform: NetworkPlatform,
): Promise<string | null> {
  const { findFirewall } = await import("../../../containers/mod.ts");
  const launcher = await createNetworkLauncher(`${directory}/launcher`, platform);
  const sandboxes = { directory: `${directory}/sandboxes`, marks: { SAUROPOD_CONTAINER_OF: owner } };
  return await findFirewall({ ...sharedBy(spec), ...sandboxes }, { launcher, disk: platform.disk });
}

/** Lets CNI plug-ins take back what they made for pods that still run, while those have their networks. */
export async function disconnectPods({ cni }: ClusterSpec, dataDirectory: string, platform: NetworkPlatform) {
  if (cni === undefined) return;
  const { createPodPlugins } = await import("../../../containers/mod.ts");
  const plugins = createPodPlugins(cni, platform);
  const below = async (directories: readonly string[], name = "") => {
    const found = await Promise.all(directories.map(async (directory) => {
      const names = await platform.disk.directories(directory).catch(() => []);
      return names.filter((each) => each.startsWith(name)).map((each) => `${directory}/${each}`);
    }));
    return found.flat();
  };
  const kubelets = await below([`${dataDirectory}/data`], "kubelet-");
  const sandboxes = await below(await below(kubelets.map((each) => `${each}/pods`)), "sandbox-");
  for (const sandbox of sandboxes) await plugins.disconnect(sandbox);
}

/** Every range that the machine routes, but for default routes. */
export async function readRoutedCidrs(): Promise<string[]> {
  const { readRoutedRanges } = await import("../../../containers/mod.ts");
  return (await readRoutedRanges({ readFile: (path) => Deno.readFile(path) })).map(({ text }) => text);
}

/** With the ranges of this home's clusters that are on the machine's network: a reboot has taken their routes away. */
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
