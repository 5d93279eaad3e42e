import type { Pod } from "../../api/gen/types.ts";
import { isDeleted } from "../../api/meta.ts";
import { type Endpoint, type Route, routeKey } from "./table.ts";

/**
 * The ports that pods of one node ask for at the node's address (`hostPort`), as routes like those of Services, which have
 * no address of their own. A pod that ends gives way to one that has come in its place.
 */
export function hostPortRoutes(pods: readonly Readonly<Pod>[], nodeAddress: string): [string, Route][] {
  const routes = new Map<string, Route>();
  for (const pod of pods.toSorted((a, b) => Number(isDeleted(a)) - Number(isDeleted(b)))) {
    const podIP = pod.status?.podIP ?? "";
    const isOver = pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";
    if (podIP === "" || isOver || pod.spec?.hostNetwork === true) continue;
    // Init containers that go on beside the others have ports too.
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
