import { familyOf } from "../../api/service_addresses.ts";
import { equalJson } from "../../api/json_value.ts";
import type { DiscoveryV1EndpointPort, Endpoint, EndpointSlice, Node, Pod, Service } from "../../api/gen/types.ts";
import { findNamedPort, isControlledBy, isPodReady, isPodTerminal } from "../../api/pods.ts";
import { endpointSlices, services } from "../../api/resources.ts";
import { endpointsPerSlice } from "../limits.ts";
import { type Action, compareByCreation, type Decision, eventsFor, independent, makeDecision } from "./action.ts";
import { controllerReference } from "./claim.ts";
import { assignTopologyHints, wantsTopologyHints } from "./endpoint_hints.ts";
import { triggerTimeAnnotation } from "./trigger_time.ts";

export const serviceNameLabel = "kubernetes.io/service-name";
export const managedByLabel = "endpointslice.kubernetes.io/managed-by";
export const sliceControllerName = "endpointslice-controller.k8s.io";
export const headlessLabel = "service.kubernetes.io/headless";

export interface EndpointSliceView {
  readonly service: Readonly<Service>;
  readonly pods: readonly Readonly<Pod>[];
  readonly slices: readonly Readonly<EndpointSlice>[];
  /** The `topology.kubernetes.io/zone` label by node name. */
  readonly zones: ReadonlyMap<string, string>;
  /** All nodes, for a Service that is annotated for topology-aware routing. */
  readonly nodes?: readonly Readonly<Node>[];
  readonly triggerTime?: string | undefined;
}

/** Endpoints with the same resolved ports. A named port may have a different number in each pod. */
interface Group {
  readonly ports: DiscoveryV1EndpointPort[];
  readonly endpoints: Map<string, Endpoint>;
}

/** Endpoints stay in their slice, so a pod change rewrites only one. A Service without any keeps one empty slice. */
export function reconcileEndpointSlices(view: EndpointSliceView): Decision {
  const { selector = {}, type, ipFamilies: [first = "IPv4", second] = [] } = view.service.spec ?? {};
  if (Object.keys(selector).length === 0 || type === "ExternalName") return makeDecision([]);
  // Slices of an IP family that the Service no longer has are passed to the first family's sync, which deletes them.
  const slicesOf = (isSecond: boolean) =>
    view.slices.filter(({ addressType }) => (addressType === second) === isSecond);
  return makeDecision([
    ...independent(first, syncFamily({ ...view, slices: slicesOf(false), family: first })),
    ...second === undefined ? [] : independent(second, syncFamily({ ...view, slices: slicesOf(true), family: second })),
  ]);
}

interface FamilyView extends EndpointSliceView {
  readonly family: string;
}

function syncFamily(view: FamilyView): Action[] {
  const { service, pods, slices, zones, family } = view;
  const groups = new Map<string, Group>();
  for (const pod of [...pods].sort(compareByCreation)) {
    const address = addressOf(pod, family);
    if (isPodTerminal(pod) || address === undefined) continue;
    const ports = portsOf(service, pod);
    const key = JSON.stringify(ports);
    const group = groups.get(key) ?? { ports, endpoints: new Map<string, Endpoint>() };
    group.endpoints.set(pod.metadata?.uid ?? "", endpointOf(service, pod, address, zones));
    groups.set(key, group);
  }
  const noHintsReason = assignTopologyHints(
    service,
    [...groups.values()].flatMap((group) => [...group.endpoints.values()]),
    view.nodes ?? [],
  );
  const actions: Action[] = [];
  const unused: Readonly<EndpointSlice>[] = [];
  // The slices of an earlier Service of this name are not reused, since the garbage collector may be deleting them.
  const foreign: Readonly<EndpointSlice>[] = [];
  const byPorts = new Map<string, Readonly<EndpointSlice>[]>();
  for (const slice of [...slices].sort(compareByCreation)) {
    if (slice.metadata?.deletionTimestamp !== undefined) continue;
    const key = JSON.stringify((slice.ports ?? []).map(orderedPort));
    // As upstream, a lone empty slice serves as the placeholder whoever owns it.
    const isPlaceholder = groups.size === 0 && slices.length === 1 && !slice.endpoints?.length;
    if (!isControlledBy(slice.metadata, service.metadata?.uid) && !isPlaceholder) foreign.push(slice);
    else if (slice.addressType === family && groups.has(key)) {
      byPorts.set(key, [...byPorts.get(key) ?? [], slice]);
    } else unused.push(slice);
  }
  const contents = [...groups].sort(([a], [b]) => a < b ? -1 : 1)
    .flatMap(([key, group]) => place(group, byPorts.get(key) ?? [], unused));
  if (contents.length === 0) contents.push({ ports: [], endpoints: [] });
  for (const content of contents) {
    // Reuse a slice that would be deleted. That saves a write and leaves no gap in the endpoints.
    const slice = content.slice ?? takeUnusedSlice(unused, family);
    if (slice !== undefined) actions.push(...update(view, slice, content));
    // Create no slice for a Service that is being deleted, because the garbage collector would remove it.
    else if (service.metadata?.deletionTimestamp === undefined) actions.push(create(view, content));
  }
  const obsolete = [...unused, ...foreign];
  if (obsolete.length > 0) actions.push({ kind: "delete", info: endpointSlices, objects: obsolete });
  if (actions.length > 0 && wantsTopologyHints(service)) actions.push(...hintEvents(view, noHintsReason));
  return actions;
}

function hintEvents({ service, slices, family }: FamilyView, unhinted: string | undefined): Action[] {
  const makeEvent = eventsFor(services, service);
  const message = `${unhinted ?? "Topology Aware Hints has been enabled"}, addressType: ${family}`;
  if (unhinted !== undefined) {
    return [{ kind: "announce", event: makeEvent("Warning", "TopologyAwareHintsDisabled", message) }];
  }
  const hadHints = slices.some(({ endpoints }) => endpoints?.some(({ hints }) => hints !== undefined));
  return hadHints ? [] : [{ kind: "announce", event: makeEvent("Normal", "TopologyAwareHintsEnabled", message) }];
}

/** Removes and returns an unused slice with this address type, which is immutable. */
export function takeUnusedSlice(
  unused: Readonly<EndpointSlice>[],
  addressType: string,
): Readonly<EndpointSlice> | undefined {
  const at = unused.findIndex((slice) => slice.addressType === addressType);
  return at < 0 ? undefined : unused.splice(at, 1)[0];
}

interface Content {
  /** The existing slice to update, if any. */
  readonly slice?: Readonly<EndpointSlice>;
  readonly ports: DiscoveryV1EndpointPort[];
  readonly endpoints: Endpoint[];
}

/** Distributes a group's endpoints over slices. Slices that end up empty are added to `unused`. */
function place(group: Group, slices: readonly Readonly<EndpointSlice>[], unused: Readonly<EndpointSlice>[]): Content[] {
  const { ports } = group;
  const unplaced = new Map(group.endpoints);
  const contents = slices.map((slice) => {
    const endpoints: Endpoint[] = [];
    for (const endpoint of slice.endpoints ?? []) {
      const uid = endpoint.targetRef?.uid ?? "";
      const wanted = unplaced.get(uid);
      if (wanted === undefined) continue;
      endpoints.push(wanted);
      unplaced.delete(uid);
    }
    return { slice, ports, endpoints };
  });
  const rest = [...unplaced.values()];
  // The fullest slices are filled first, so that few remain half empty.
  for (const { endpoints } of [...contents].sort((a, b) => b.endpoints.length - a.endpoints.length)) {
    endpoints.push(...rest.splice(0, Math.max(0, endpointsPerSlice - endpoints.length)));
  }
  unused.push(...contents.filter(({ endpoints }) => endpoints.length === 0).map(({ slice }) => slice));
  const used: Content[] = contents.filter(({ endpoints }) => endpoints.length > 0);
  while (rest.length > 0) used.push({ ports, endpoints: rest.splice(0, endpointsPerSlice) });
  return used;
}

function update(
  { service, triggerTime }: EndpointSliceView,
  slice: Readonly<EndpointSlice>,
  { ports, endpoints }: Content,
): Action[] {
  const labels = labelsOf(service);
  const sameLabels = equalJson(slice.metadata?.labels, labels);
  if (sameLabels && equalJson(slice.ports ?? [], ports) && equalJson(slice.endpoints ?? [], endpoints)) return [];
  const removedLabels = Object.keys(slice.metadata?.labels ?? {}).filter((key) => !(key in labels)).map((
    key,
  ) => [key, null]);
  const patch = {
    metadata: {
      ...(sameLabels ? {} : { labels: { ...Object.fromEntries(removedLabels), ...labels } }),
      annotations: { [triggerTimeAnnotation]: triggerTime ?? null },
    },
    ports,
    endpoints,
  };
  return [{ kind: "patch", info: endpointSlices, object: slice, patch }];
}

function create({ service, triggerTime, family }: FamilyView, { ports, endpoints }: Content): Action {
  const object: EndpointSlice = {
    metadata: {
      generateName: `${service.metadata?.name ?? ""}-`,
      ...(service.metadata?.namespace === undefined ? {} : { namespace: service.metadata.namespace }),
      labels: labelsOf(service),
      ...(triggerTime === undefined ? {} : { annotations: { [triggerTimeAnnotation]: triggerTime } }),
      ownerReferences: [controllerReference(services, service)],
    },
    addressType: family,
    endpoints,
    ports,
  };
  return { kind: "create", info: endpointSlices, object };
}

function labelsOf(service: Readonly<Service>): Record<string, string> {
  const headless = service.spec?.clusterIP === "None";
  return {
    ...service.metadata?.labels,
    ...(headless ? { [headlessLabel]: "" } : {}),
    [serviceNameLabel]: service.metadata?.name ?? "",
    [managedByLabel]: sliceControllerName,
  };
}

export function addressOf({ status }: Readonly<Pod>, family: string): string | undefined {
  return [status?.podIP, ...(status?.podIPs ?? []).map(({ ip }) => ip)].find((ip) => ip && familyOf(ip) === family);
}

function endpointOf(
  service: Readonly<Service>,
  pod: Readonly<Pod>,
  address: string,
  zones: ReadonlyMap<string, string>,
): Endpoint {
  const serving = isPodReady(pod);
  const terminating = pod.metadata?.deletionTimestamp !== undefined;
  const nodeName = pod.spec?.nodeName;
  const zone = nodeName === undefined ? undefined : zones.get(nodeName);
  return {
    addresses: [address],
    conditions: {
      ready: service.spec?.publishNotReadyAddresses === true || (serving && !terminating),
      serving,
      terminating,
    },
    ...podIdentityFields(service, pod),
    ...(zone === undefined ? {} : { zone }),
  };
}

/** Resolves the Service's ports for one pod, omitting named ports that the pod lacks. */
export function portsOf(service: Readonly<Service>, pod: Readonly<Pod>): DiscoveryV1EndpointPort[] {
  const ports: DiscoveryV1EndpointPort[] = [];
  for (const each of service.spec?.ports ?? []) {
    const protocol = each.protocol ?? "TCP";
    const target = each.targetPort ?? each.port;
    // A targetPort of 0 or "" defaults to the Service port.
    const port = typeof target === "number"
      ? target || each.port
      : target === ""
      ? each.port
      : findNamedPort(pod, target, protocol);
    if (port === undefined) continue;
    ports.push(orderedPort({
      name: each.name ?? "",
      port,
      protocol,
      ...(each.appProtocol === undefined ? {} : { appProtocol: each.appProtocol }),
    }));
  }
  return ports;
}

/** Normalizes the field order, so that equal port lists serialize identically. */
function orderedPort(port: DiscoveryV1EndpointPort): DiscoveryV1EndpointPort {
  return {
    name: port.name ?? "",
    ...(port.port === undefined ? {} : { port: port.port }),
    protocol: port.protocol ?? "TCP",
    ...(port.appProtocol === undefined ? {} : { appProtocol: port.appProtocol }),
  };
}

/** Returns the fields that identify a pod, which Endpoints and EndpointSlices have in common. */
export function podIdentityFields(
  service: Readonly<Service>,
  { metadata, spec }: Readonly<Pod>,
): Pick<Endpoint, "hostname" | "nodeName" | "targetRef"> {
  const { name, namespace, uid } = metadata ?? {};
  const hostname = spec?.subdomain === service.metadata?.name ? spec?.hostname : undefined;
  const nodeName = spec?.nodeName;
  return {
    ...(hostname === undefined ? {} : { hostname }),
    ...(nodeName === undefined ? {} : { nodeName }),
    targetRef: {
      kind: "Pod",
      ...(name === undefined ? {} : { name }),
      ...(namespace === undefined ? {} : { namespace }),
      ...(uid === undefined ? {} : { uid }),
    },
  };
}
