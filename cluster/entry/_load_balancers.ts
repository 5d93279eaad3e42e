/** Watches the Services for the balancer's port mappings. It is loaded only if a mapping needs it, to save memory. */
import type { Service } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { services } from "../../api/resources.ts";
import { createInformer } from "../../client/mod.ts";
import { lowPortOffset } from "../../proxy/mod.ts";
import { loadBalancerAddressOf, loadBalancerPortsOf } from "../host/network/load_balancers.ts";
import type { LoadBalancers } from "../host/network/port_server.ts";
import { tryRead } from "../system/mod.ts";
import { apiTransport, componentClient } from "../wiring/clients.ts";
import { type EntryContext, readIdentity } from "./_entry.ts";

export function watchLoadBalancers(entry: EntryContext): LoadBalancers {
  const client = componentClient(entry, "balancer", apiTransport(entry, { tls: readIdentity("proxy") }), "msgpack");
  const indexers = { port: loadBalancerPortsOf };
  const informer = createInformer<Service & KubeObject>(client, services, { indexers }, entry.platform);
  informer.start();
  // The proxies of an ordinary user without a network namespace listen above the ports that they may not bind.
  const lowestPort = Deno.uid() === 0 ? 0 : Number(tryRead("/proc/sys/net/ipv4/ip_unprivileged_port_start") ?? 1024);
  return {
    targetOf(mapping) {
      const host = loadBalancerAddressOf(mapping, (key) => informer.byIndex("port", key));
      const { nodePort: port } = mapping;
      return host === undefined ? undefined : { host, port: port < lowestPort ? port + lowPortOffset : port };
    },
    stop: () => informer.stop(),
  };
}
