import { equalJson } from "../../api/json_value.ts";
import type {
  DiscoveryV1EndpointPort,
  Endpoint,
  EndpointAddress,
  Endpoints,
  EndpointSlice,
  EndpointSubset,
  Service,
} from "../../api/gen/types.ts";
import { endpoints as endpointsInfo, endpointSlices } from "../../api/resources.ts";
import { mirroredAddressesPerSubset } from "../limits.ts";
import { type Action, compareByCreation, type Decision, makeDecision } from "./action.ts";
import { controllerReference } from "./claim.ts";
import { managedByLabel, serviceNameLabel, takeUnusedSlice } from "./endpoint_slice.ts";
import { triggerTimeAnnotation } from "./trigger_time.ts";

export const mirroringControllerName = "endpointslicemirroring-controller.k8s.io";
const skipLabel = "endpointslice.kubernetes.io/skip-mirror";
/** Marks an Endpoints object that is used for leader election, which is not mirrored. */
const leaderAnnotation = "control-plane.alpha.kubernetes.io/leader";
const skippedAnnotations: ReadonlySet<string> = new Set([
  triggerTimeAnnotation,
  "kubectl.kubernetes.io/last-applied-configuration",
]);

export interface MirroringView {
  /** The Endpoints object, or undefined if it was deleted. */
  readonly endpoints: Readonly<Endpoints> | undefined;
  readonly service: Readonly<Service> | undefined;
  /** The mirrored slices of that Service. */
  readonly slices: readonly Readonly<EndpointSlice>[];
}

interface DesiredSlice {
  readonly addressType: "IPv4" | "IPv6";
  readonly ports: DiscoveryV1EndpointPort[];
  readonly endpoints: Endpoint[];
}

/** Proxies read only slices, so a selectorless Service's own Endpoints are mirrored to them (KEP-752). */
export function reconcileMirroring({ endpoints, service, slices }: MirroringView): Decision {
  const present = slices.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  if (endpoints === undefined || !isMirrored(endpoints, service)) {
    return makeDecision(present.length === 0 ? [] : [{ kind: "delete", info: endpointSlices, objects: present }]);
  }
  const actions: Action[] = [];
  const unmatched = [...present].sort(compareByCreation);
  const matched = desiredSlices(endpoints).map((wanted) => {
    const at = unmatched.findIndex((slice) =>
      slice.addressType === wanted.addressType && equalJson(slice.ports ?? [], wanted.ports)
    );
    return { wanted, match: at < 0 ? undefined : unmatched.splice(at, 1)[0] };
  });
  for (const { wanted, match } of matched) {
    const slice = match ?? takeUnusedSlice(unmatched, wanted.addressType);
    const action = slice === undefined ? create(endpoints, wanted) : update(endpoints, slice, wanted);
    if (action !== null) actions.push(action);
  }
  if (unmatched.length > 0) actions.push({ kind: "delete", info: endpointSlices, objects: unmatched });
  return makeDecision(actions);
}

function isMirrored({ metadata }: Readonly<Endpoints>, service: Readonly<Service> | undefined): boolean {
  if (service === undefined || Object.keys(service.spec?.selector ?? {}).length > 0) return false;
  if (metadata?.deletionTimestamp !== undefined || metadata?.labels?.[skipLabel] === "true") return false;
  return metadata?.annotations?.[leaderAnnotation] === undefined;
}

function desiredSlices({ subsets = [] }: Readonly<Endpoints>): DesiredSlice[] {
  const found = new Map<string, { readonly wanted: DesiredSlice; readonly seen: Set<string> }>();
  for (const subset of subsets) {
    const ports = portsOf(subset);
    for (const { address, ready } of addressesOf(subset)) {
      const addressType = address.ip.includes(":") ? "IPv6" : "IPv4";
      const key = `${addressType} ${JSON.stringify(ports)}`;
      const { wanted, seen } = found.get(key) ?? { wanted: { addressType, ports, endpoints: [] }, seen: new Set() };
      found.set(key, { wanted, seen });
      if (seen.has(address.ip)) continue;
      seen.add(address.ip);
      wanted.endpoints.push(endpointOf(address, ready));
    }
  }
  return [...found].sort(([a], [b]) => a < b ? -1 : 1).map(([, { wanted }]) => wanted);
}

function addressesOf({ addresses = [], notReadyAddresses = [] }: EndpointSubset) {
  return [
    ...addresses.map((address) => ({ address, ready: true })),
    ...notReadyAddresses.map((address) => ({ address, ready: false })),
  ].slice(0, mirroredAddressesPerSubset);
}

function portsOf({ ports = [] }: EndpointSubset): DiscoveryV1EndpointPort[] {
  return ports.map(({ name = "", port, protocol = "TCP", appProtocol }) => ({
    name,
    port,
    protocol,
    ...(appProtocol === undefined ? {} : { appProtocol }),
  }));
}

function endpointOf({ ip, hostname, nodeName, targetRef }: EndpointAddress, ready: boolean): Endpoint {
  return {
    addresses: [ip],
    conditions: { ready },
    ...(hostname === undefined ? {} : { hostname }),
    ...(nodeName === undefined ? {} : { nodeName }),
    ...(targetRef === undefined ? {} : { targetRef }),
  };
}

function labelsOf({ metadata }: Readonly<Endpoints>): Record<string, string> {
  return { ...metadata?.labels, [serviceNameLabel]: metadata?.name ?? "", [managedByLabel]: mirroringControllerName };
}

function annotationsOf({ metadata }: Readonly<Endpoints>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(metadata?.annotations ?? {}).filter(([name]) => !skippedAnnotations.has(name)),
  );
}

function create(endpoints: Readonly<Endpoints>, { addressType, ports, endpoints: list }: DesiredSlice): Action {
  const { name = "", namespace } = endpoints.metadata ?? {};
  const annotations = annotationsOf(endpoints);
  const object: EndpointSlice = {
    metadata: {
      generateName: `${name}-`,
      ...(namespace === undefined ? {} : { namespace }),
      labels: labelsOf(endpoints),
      ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
      ownerReferences: [controllerReference(endpointsInfo, endpoints)],
    },
    addressType,
    endpoints: list,
    ports,
  };
  return { kind: "create", info: endpointSlices, object };
}

function update(endpoints: Readonly<Endpoints>, slice: Readonly<EndpointSlice>, wanted: DesiredSlice): Action | null {
  const labels = labelsOf(endpoints);
  const annotations = annotationsOf(endpoints);
  const { labels: oldLabels = {}, annotations: oldAnnotations = {} } = slice.metadata ?? {};
  const same = equalJson(oldLabels, labels) && equalJson(oldAnnotations, annotations) &&
    equalJson(slice.endpoints ?? [], wanted.endpoints) && equalJson(slice.ports ?? [], wanted.ports);
  if (same) return null;
  const patch = {
    // Clear generateName, as upstream does by writing a new object under the old name.
    metadata: {
      generateName: null,
      labels: replaced(oldLabels, labels),
      annotations: replaced(oldAnnotations, annotations),
    },
    endpoints: wanted.endpoints,
    ports: wanted.ports,
  };
  return { kind: "patch", info: endpointSlices, object: slice, patch };
}

function replaced(old: Readonly<Record<string, string>>, next: Readonly<Record<string, string>>) {
  const removedKeys = Object.keys(old).filter((key) => !(key in next)).map((key) => [key, null]);
  return { ...Object.fromEntries(removedKeys), ...next };
}
