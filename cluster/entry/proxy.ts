import type { Component } from "../../platform/mod.ts";
import { createRestClient, createTransport, type RestClient } from "../../client/mod.ts";
import { inRanges, startProxy } from "../../proxy/mod.ts";
import { workerNetworkOf } from "../network.ts";
import { apiServerUrls, loadBalancerCidr, nodeAddress, nodeOfPod, serviceCidr } from "../plan.ts";
import { type Entry, readIdentity, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

export async function proxy(entry: Entry): Promise<Component> {
  const { spec, plan, index, platform, dataDirectory } = entry;
  const clientOf = (identity: string): RestClient => {
    const tls = readIdentity(identity);
    const transport = createTransport({ endpoints: apiServerUrls(spec), tls, http2: true }, platform);
    return createRestClient(transport, { encoding: "msgpack", userAgent: "sauropod-proxy" });
  };
  const config = { nodeName: plan.node ?? "", nodeAddress: nodeAddress(spec, index - 1), timers: {} };
  const deps = { client: clientOf("proxy"), ...platform };
  // It listens at the node's address, whichever of kubelet and proxy starts first; the kubelet keeps it.
  const network = await workerNetworkOf(spec, index - 1, `${dataDirectory}/data/${plan.name}/network`, platform);
  if (network === null) return await withMetrics(entry, startProxy(config, deps));
  const { listenPort } = await network.setUp();
  const isServed = inRanges([serviceCidr(spec), loadBalancerCidr(spec)]);
  const node = {
    nodeOf: (address: string) => isServed(address) ? null : nodeOfPod(spec, address),
    listenPort: (address: string, port: number) => isServed(address) ? listenPort(port) : null,
  };
  // Proxies may not read pods. Nodes may read their own, and this is one node's.
  const podClient = clientOf(config.nodeName);
  return await withMetrics(entry, startProxy({ ...config, network: node }, { ...deps, podClient }));
}

if (import.meta.main) await runEntry(proxy);
