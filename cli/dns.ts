import { closeSync, openSync } from "node:fs";
import { lookUp, type LookupResult } from "../addons/dns/mod.ts";
import { notReadyError, usageError } from "../cluster/system/mod.ts";
import { NetworkError, parseAddress, type Streams } from "../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { dialPod } from "../cluster/host/rootless/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { type ClusterSpec, dnsServiceAddress, hasDns, isRootless } from "../cluster/model/mod.ts";
import { print, printNote } from "./output.ts";
import { escapeForTerminal } from "../base/printable.ts";

/** Implements `cluster dns NAME`: prints the DNS response that a pod in `namespace` would get. */
export async function queryDns(
  spec: ClusterSpec,
  { domain, namespace, type }: { domain: string; namespace: string; type: string | undefined },
): Promise<void> {
  if (!hasDns(spec)) {
    throw usageError(`Cluster "${spec.name}" has no DNS`, {
      hint:
        "clusters made by up --runtime container have one; with other runtimes, pods find Services through environment variables",
    });
  }
  const server = { host: dnsServiceAddress(spec), port: 53 };
  const searches = [`${namespace}.svc.cluster.local`, "svc.cluster.local", "cluster.local"];
  const platform = cliPlatform();
  const network = { ...platform.network, streams: streamsInto(spec, platform.network.streams) };
  const result = await lookUp({ name: domain, type, searches, server }, { ...platform, network }).catch((error) => {
    if (error instanceof TypeError) throw usageError(error.message);
    if (!(error instanceof NetworkError)) throw error;
    throw notReadyError(`The cluster's DNS does not respond at ${server.host}`, {
      hint: "its pods: deno task cluster kubectl -- -n kube-system get pods -l k8s-app=kube-dns",
      cause: error,
    });
  });
  if (result.outcome === "found") return result.answers.forEach((line) => print(escapeForTerminal(line)));
  for (const name of result.tried) printNote(`asked for ${name}`);
  throw notReadyError(describeOutcome(domain, result));
}

/** The addresses of a rootless cluster are in its own network namespace, and are dialled through its socket. */
function streamsInto(spec: ClusterSpec, streams: Streams): Streams {
  if (!isRootless(spec)) return streams;
  return {
    ...streams,
    async dial(address, options) {
      const at = parseAddress(address);
      if (at.kind !== "tcp") return await streams.dial(address, options);
      // The path of a Unix socket holds 107 bytes, so the directory is named by a link in /proc.
      const directory = openSync(dataDirectory(spec.name), "r");
      try {
        return await dialPod(`/proc/self/fd/${directory}/${clusterPaths.podsSocket}`, at, streams, options?.signal);
      } finally {
        closeSync(directory);
      }
    },
  };
}

function describeOutcome(domain: string, { outcome }: LookupResult): string {
  if (outcome === "noData") return `${domain} exists, but has no records of this type`;
  return outcome === "nameError" ? `No name ${domain}` : `The DNS server failed to resolve ${domain}`;
}
