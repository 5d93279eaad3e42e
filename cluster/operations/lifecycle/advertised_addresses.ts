import { tryParseJson } from "../../../base/json.ts";
import type { Platform } from "../../../platform/mod.ts";
import { changeSpec, clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { issueMissingCertificates } from "../../host/pki/mod.ts";
import { type ClusterSpec, hasPodNetwork, otherMachines } from "../../model/mod.ts";
import { readTextIfPresent } from "../../system/mod.ts";

/**
 * Makes the apiservers of a stopped cluster from an earlier release advertise the addresses that pods reach. A cluster
 * with other machines is left alone, because their proxies may be too old to serve those addresses.
 */
export async function withPodFacingEndpoints(spec: ClusterSpec, platform: Platform): Promise<ClusterSpec> {
  if (spec.advertisesToPods === true || !hasPodNetwork(spec)) return spec;
  const directory = dataDirectory(spec.name);
  const peers = tryParseJson(await readTextIfPresent(`${directory}/${clusterPaths.peers}`, platform.disk) ?? "[]");
  // After a loss of power the list may be damaged, and the next start decides.
  const mayHavePeers = !Array.isArray(peers) || peers.length > 0;
  if (spec.joined !== undefined || otherMachines(spec).length > 0 || mayHavePeers) return spec;
  // The certificates come first, so that an interruption repeats both steps.
  await issueMissingCertificates(spec);
  return await changeSpec(directory, (current) => ({ ...current, advertisesToPods: true }), platform);
}
