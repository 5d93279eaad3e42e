import type { Pod } from "../../api/gen/types.ts";
import { isBeingDeleted } from "../../api/meta.ts";
import { type Endpoint, type Route, routeKey } from "./table.ts";

/** Builds routes, without a cluster IP, for a node's pods. A terminating pod yields its port to its replacement. */
export function hostPortRoutes(pods: readonly Readonly<Pod>[], nodeAddress: string): [string, Route][] {
  const routes = new Map<string, Route>();
  for (const pod of pods.toSorted((a, b) => Number(isBeingDeleted(a)) - Number(isBeingDeleted(b)))) {
    const podIP = pod.status?.podIP ?? "";
    const isTerminal = pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
    if (podIP === "" || isTerminal || pod.spec?.hostNetwork === true) continue;
    // Include init containers, since sidecars can have ports too.
    for (const container of [...pod.spec?.containers ?? [], ...pod.spec?.initContainers ?? []]) {
      for (const { hostPort = 0, containerPort, hostIP = "", protocol = "TCP" } of container.ports ?? []) {
        if (hostPort === 0 || (protocol !== "TCP" && protocol !== "UDP")) continue;
        const address = hostIP === "" || hostIP === "0.0.0.0" ? nodeAddress : hostIP;
        const key = routeKey(address, hostPort, protocol);
        if (routes.has(key)) continue;
        const endpoint = { ip: podIP, port: containerPort, node: pod.spec?.nodeName ?? "" };
        const name = `${pod.metadata?.namespace}/${pod.metadata?.name}:${hostPort}`;
        routes.set(key, routeToOne({ name, protocol, address, port: hostPort }, endpoint));
      }
    }
  }
  return [...routes];
}

function routeToOne(
  { name, protocol, address, port }: Pick<Route, "name" | "protocol" | "port"> & { readonly address: string },
  endpoint: Endpoint,
): Route {
  return {
    name,
    protocol,
    clusterIP: "",
    externalIPs: [address],
    port,
    nodePort: 0,
    endpoints: [endpoint],
    internalByNode: null,
    externalByNode: null,
    affinityMs: 0,
  };
}
