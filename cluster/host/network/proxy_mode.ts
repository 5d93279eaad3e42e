import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { dataDirectory, layout, writeSpec } from "../../directory/mod.ts";
import { findFirewallFor } from "./pod_network.ts";
import { type ClusterSpec, hasOwnPodNetwork, isRootless } from "../../model/mod.ts";

/**
 * Gives a new cluster whose proxy mode nobody chose the kernel's, where that works. A spec without a mode keeps meaning
 * `userspace`, as it did for every earlier cluster.
 * @param spec already written, so that `down` removes what the firewall's trial makes
 */
export async function withBestProxyMode(spec: ClusterSpec, hasNftables: boolean): Promise<ClusterSpec> {
  if (spec.proxyMode !== undefined || !hasOwnPodNetwork(spec)) return spec;
  if (!hasNftables || (!isRootless(spec) && !await forwardsPackets(spec))) return spec;
  const changed = { ...spec, proxyMode: "nft" } as const;
  await writeSpec(dataDirectory(spec.name), changed);
  return changed;
}

/** Docker's and ufw's rules drop forwarded packets: Services then work through the proxies alone. */
async function forwardsPackets(spec: ClusterSpec): Promise<boolean> {
  const platform = createDenoPlatform({ component: "cluster", logLevel: "error" });
  const owner = dataDirectory(spec.name);
  const paths = { directory: `${await Deno.realPath(owner)}/${layout.run}/firewall`, owner };
  return await findFirewallFor(spec, paths, platform).then((found) => found === null, () => false);
}
