/**
 * The model of kube-proxy's choices for new flows, and for open ones. It follows endpointslicecache.go, topology.go
 * and conntrack/cleanup.go in pkg/proxy, and shares no code with our proxy.
 */

export interface EndpointStory {
  readonly ip: string;
  readonly nodeName?: string;
  readonly ready?: boolean;
  readonly serving?: boolean;
  readonly terminating?: boolean;
  readonly zoneHint?: string;
  readonly nodeHint?: string;
}

/** One state of a Service and its EndpointSlices. */
export interface ServiceState {
  readonly internalTrafficPolicy: "Cluster" | "Local";
  readonly externalTrafficPolicy: "Cluster" | "Local";
  /** The field is for the EndpointSlice controller, and kube-proxy does not read it. */
  readonly publishNotReadyAddresses: boolean;
  readonly slices: readonly (readonly EndpointStory[])[];
}

export interface Place {
  readonly nodeName: string;
  readonly zone: string;
}

export type Frontend = "clusterIP" | "nodePort";

function isServing({ serving }: EndpointStory): boolean {
  return serving !== false;
}

/** Returns the addresses among which a new flow is placed (`CategorizeEndpoints`). Without any, it is refused or dropped. */
export function targetsOf(state: ServiceState, frontend: Frontend, { nodeName, zone }: Place): string[] {
  const isLocal = (frontend === "clusterIP" ? state.internalTrafficPolicy : state.externalTrafficPolicy) === "Local";
  const endpoints = state.slices.flat().filter((each) => !isLocal || each.nodeName === nodeName);
  const ready = endpoints.filter((each) => each.ready !== false);
  const hinted = (hint: "nodeHint" | "zoneHint", value: string) =>
    isLocal || ready.some((each) => each[hint] === undefined) ? [] : ready.filter((each) => each[hint] === value);
  const leaving = endpoints.filter((each) => isServing(each) && each.terminating === true);
  const choices = [hinted("nodeHint", nodeName), hinted("zoneHint", zone), ready, leaving];
  return (choices.find((each) => each.length > 0) ?? []).map(({ ip }) => ip).sort();
}

/**
 * Returns whether an open flow stays with its endpoint. A TCP connection always does. A UDP flow does while the endpoint
 * serves, whatever the traffic policy and the hints say (`CleanStaleEntries`).
 * @returns null if no endpoint serves, where the versions of kube-proxy differ
 */
export function staysOpen(state: ServiceState, protocol: "TCP" | "UDP", ip: string): boolean | null {
  if (protocol === "TCP") return true;
  const serving = state.slices.flat().filter(isServing);
  return serving.length === 0 ? null : serving.some((each) => each.ip === ip);
}
