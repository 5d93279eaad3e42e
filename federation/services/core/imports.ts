/** Decides what one member needs for one exported Service: a ServiceImport, a derived Service and its EndpointSlices. */
import type { NewCondition } from "../../../api/conditions.ts";
import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  type ImportedPort,
  importNameLabel,
  type ServiceImport,
  sourceClusterLabel,
} from "../../../api/multicluster.ts";
import { controllerOf } from "../../../api/pods.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { hubLabel, templateUidAnnotation } from "../../core/names.ts";
import { hubIdOf } from "../../core/ownership.ts";
import {
  type ClusterExport,
  exportConditions,
  type ExportedProperties,
  mergeExports,
  validExports,
} from "./exports.ts";
import { copySlices, planSliceWrites, retainedSlices, shortHash, type SliceCopy, sourceClusterOf } from "./slices.ts";
import { managedByLabel, manager, type ServiceName, serviceNameLabel, type ServiceSource } from "./types.ts";
import { planDelete, type PlannedWrite, planStatusUpdate, planUpsert } from "./writes.ts";

export interface ImportTarget extends ServiceName {
  readonly cluster: string;
  readonly hubId: string;
  /** False if the namespace does not exist there, or is being deleted. */
  readonly hasNamespace: boolean;
  readonly isOnLoopback: boolean;
  readonly serviceImport: Readonly<ServiceImport> | undefined;
  /** The Service with the {@linkcode derivedServiceName}, even if the hub did not create it. */
  readonly derived: Readonly<Service> | undefined;
  readonly slices: readonly Readonly<EndpointSlice>[];
}

const maxNameLength = 63;

/** Returns the name of an import's derived Service, which matches Karmada's. */
export function derivedServiceName(name: string): string {
  const fullName = `derived-${name}`;
  const suffix = `-${shortHash(name)}`;
  return fullName.length <= maxNameLength ? fullName : fullName.slice(0, maxNameLength - suffix.length) + suffix;
}

/**
 * Returns whether this hub's importer manages the object. Objects taken over by a policy are excluded, or the two
 * controllers would fight. Release ac49c45b set no hub label, so an object without one counts as ours.
 */
function isManaged(object: Readonly<KubeObject> | undefined, hubId: string): boolean {
  const { labels, annotations } = object?.metadata ?? {};
  return labels?.[managedByLabel] === manager && annotations?.[templateUidAnnotation] === undefined &&
    (labels[hubLabel] ?? hubId) === hubId;
}

/** Returns whether another hub or MCS implementation manages the import. A user-created import has no IP yet. */
function isForeign({ serviceImport, derived, hubId }: ImportTarget): boolean {
  if (serviceImport === undefined || isManaged(serviceImport, hubId)) return false;
  const { metadata, spec } = serviceImport;
  const managedBy = metadata?.labels?.[managedByLabel];
  if (
    controllerOf(metadata) !== undefined ||
    (managedBy !== undefined && managedBy !== manager && !/^(Helm|kustomize)/.test(managedBy))
  ) {
    return true;
  }
  if (hubIdOf(serviceImport) !== undefined) return hubIdOf(serviceImport) !== hubId;
  return spec?.ips?.some((ip) => !isManaged(derived, hubId) || ip !== derived?.spec?.clusterIP) === true;
}

/** Plans the writes for one import. @param sources all current members, including the importer */
export function planImport(found: ImportTarget, sources: readonly ServiceSource[], now: number): PlannedWrite[] {
  if (!found.hasNamespace) return [];
  const importer = { ...found, slices: found.slices.filter((each) => (hubIdOf(each) ?? found.hubId) === found.hubId) };
  // The other implementation also writes the export's status, so only clean up this hub's objects.
  if (isForeign(importer)) return removals({ ...importer, serviceImport: undefined }, now);
  const exports = validExports(sources);
  const own = sources.find(({ cluster }) => cluster === importer.cluster)?.objects;
  const exportWrites = own?.serviceExport === undefined
    ? []
    : planStatusUpdate("ServiceExport", own.serviceExport, { conditions: exportConditions(own, exports) }, now);
  return [...importWrites(importer, sources, exports, now), ...exportWrites];
}

function importWrites(
  importer: ImportTarget,
  sources: readonly ServiceSource[],
  seenExports: readonly ClusterExport[],
  now: number,
): PlannedWrite[] {
  const { namespace, name, derived, slices, hubId } = importer;
  const isUnread = (cluster: string) => sources.some((each) => each.cluster === cluster && each.objects === null);
  const exports = withUnreadExports(seenExports, importer, isUnread);
  const merged = mergeExports(exports);
  if (merged === null) return slices.some((slice) => isUnread(sourceClusterOf(slice))) ? [] : removals(importer, now);

  const clusters = exports.map(({ cluster }) => cluster);
  if (derived !== undefined && !isManaged(derived, hubId)) {
    const message = `The Service ${derivedServiceName(name)} exists already, and is left alone`;
    const ready = { type: "Ready", status: "False", reason: "ServiceNameTaken", message };
    return [
      ...planSliceWrites(namespace, slices, []),
      ...serviceImportWrites(importer, merged, { clusters, ready, ip: undefined }, now),
    ];
  }
  const isHeadless = merged.spec.type === "Headless";
  // A Service's clusterIP is immutable, so switching to or from headless requires recreating it.
  const isCurrent = derived !== undefined && (derived.spec?.clusterIP === "None") === isHeadless;
  const ports = withNames(merged.spec.ports);
  const target = { ...importer, serviceName: derivedServiceName(name), ports };
  const copies = sources.filter(({ cluster, state }) => state === "live" && clusters.includes(cluster))
    .flatMap((source) => copySlices(source, target))
    .map((copy) => ({ ...copy, labels: { ...copy.labels, [importNameLabel]: name, [hubLabel]: hubId } }));
  const desiredSlices = [
    ...isHeadless ? copies : preferLocal(copies, importer.cluster),
    ...retainedSlices(slices, sources),
  ];
  const ready = isCurrent ? { type: "Ready", status: "True", reason: "Ready", message: "" } : {
    type: "Ready",
    status: "False",
    reason: "Pending",
    message: `Creating the Service ${derivedServiceName(name)}`,
  };
  const ip = isCurrent && !isHeadless ? derived.spec?.clusterIP : undefined;
  return [
    ...planSliceWrites(namespace, slices, desiredSlices),
    ...derived === undefined || isCurrent
      ? planUpsert("Service", derived, derivedService(importer, merged, ports))
      : planDelete("Service", derived),
    ...serviceImportWrites(importer, merged, { clusters, ready, ip }, now),
  ];
}

/**
 * Adds exports for members that a new leader has not been able to read, reconstructed from the existing import. The
 * import's status lists the clusters in order of export age, which preserves their precedence.
 */
function withUnreadExports(
  seen: readonly ClusterExport[],
  { serviceImport }: ImportTarget,
  isUnread: (cluster: string) => boolean,
): readonly ClusterExport[] {
  if (serviceImport?.spec === undefined) return seen;
  const { spec, metadata: { labels = {}, annotations = {} } = {} } = serviceImport;
  const all = [...seen];
  (serviceImport.status?.clusters ?? []).forEach(({ cluster }, position) => {
    if (isUnread(cluster)) all.splice(position, 0, { cluster, spec, labels, annotations });
  });
  return all;
}

/** Plans an import's removal. Only objects with this hub's label are removed, since other hubs have other exports. */
function removals(importer: ImportTarget, now: number): PlannedWrite[] {
  const { namespace, serviceImport, derived, slices, hubId } = importer;
  const isFromHub = (object: Readonly<KubeObject> | undefined) => object !== undefined && hubIdOf(object) === hubId;
  const ready = { type: "Ready", status: "False", reason: "Pending", message: "No cluster exports this Service" };
  return [
    ...isFromHub(derived) && isManaged(derived, hubId) ? planDelete("Service", derived) : [],
    ...planSliceWrites(namespace, slices.filter(isFromHub), []),
    ...!isFromHub(serviceImport)
      ? []
      : isManaged(serviceImport, hubId)
      ? planDelete("ServiceImport", serviceImport)
      : serviceImportWrites(importer, null, { clusters: [], ready, ip: undefined }, now),
  ];
}

/** Names unnamed ports. A multi-port Service requires names, but a single-port export may lack one. */
function withNames(ports: readonly ImportedPort[]): readonly ImportedPort[] {
  if (ports.length < 2) return ports;
  return ports.map((each) => ({ name: `port-${each.port}-${each.protocol ?? "TCP"}`.toLowerCase(), ...each }));
}

/**
 * Removes ports from remote slices while the importer has a ready local endpoint for them. A slice that would have no
 * ports left keeps them, but loses the label that proxies select by. Active slices are returned first, so that the
 * Service never lacks endpoints between writes.
 */
function preferLocal(copies: readonly SliceCopy[], cluster: string): SliceCopy[] {
  const isLocal = ({ labels }: SliceCopy) => labels[sourceClusterLabel] === cluster;
  const local = copies.filter(isLocal);
  const served = new Set(
    local.filter(({ endpoints }) => endpoints.some(({ conditions }) => conditions?.ready !== false))
      .flatMap(({ ports }) => ports.map(({ name }) => name)),
  );
  const inUse: SliceCopy[] = [];
  const standby: SliceCopy[] = [];
  for (const copy of copies.filter((each) => !isLocal(each))) {
    const ports = copy.ports.filter(({ name }) => !served.has(name));
    const { [serviceNameLabel]: _, ...labels } = copy.labels;
    if (ports.length > 0) inUse.push({ ...copy, ports });
    else standby.push({ ...copy, labels });
  }
  return [...inUse, ...local, ...standby];
}

function derivedService(
  { namespace, name, derived, hubId }: ImportTarget,
  { spec }: ExportedProperties,
  ports: readonly ImportedPort[],
) {
  const labels = {
    ...derived?.metadata?.labels,
    [importNameLabel]: name,
    [managedByLabel]: manager,
    [hubLabel]: hubId,
  };
  const { sessionAffinity = "None", sessionAffinityConfig, trafficDistribution } = spec;
  return {
    ...derived,
    metadata: { ...derived?.metadata, namespace, name: derivedServiceName(name), labels },
    spec: omitUndefined({
      ...derived?.spec ?? { ipFamilies: ["IPv4"], clusterIP: spec.type === "Headless" ? "None" : undefined },
      ports: ports.length === 0 ? undefined : ports.map((each) => ({ ...each, targetPort: each.port })),
      internalTrafficPolicy: spec.internalTrafficPolicy ?? derived?.spec?.internalTrafficPolicy,
      sessionAffinity,
      sessionAffinityConfig,
      trafficDistribution,
    }),
  } as Service;
}

interface ImportState {
  readonly clusters: readonly string[];
  readonly ready: NewCondition;
  readonly ip: string | undefined;
}

/**
 * Plans the ServiceImport's writes. A user-created import, as in Karmada's tutorials, gets only its IP, status and the
 * hub's label, because the user may reapply it at any time.
 */
function serviceImportWrites(
  { namespace, name, serviceImport: old, hubId }: ImportTarget,
  merged: ExportedProperties | null,
  { clusters, ready, ip }: ImportState,
  now: number,
): PlannedWrite[] {
  const exported = old === undefined || isManaged(old, hubId) ? merged : null;
  const spec = exported?.spec ?? old?.spec;
  if (spec === undefined) return [];
  const metadata = exported === null
    ? { ...old?.metadata, labels: { ...old?.metadata?.labels, [hubLabel]: hubId } }
    : omitUndefined({
      ...old?.metadata,
      namespace,
      name,
      labels: { ...exported.labels, [managedByLabel]: manager, [hubLabel]: hubId },
      annotations: Object.keys(exported.annotations).length === 0 ? undefined : exported.annotations,
    });
  const ips = ip === undefined ? undefined : [ip];
  const wanted = { ...old, metadata, spec: { ...omitUndefined({ ...spec, ips }), ipFamilies: ["IPv4"] } };
  const writes = planUpsert<ServiceImport>("ServiceImport", old, wanted);
  if (old === undefined || writes.length > 0) return writes;
  const status = { clusters: clusters.map((cluster) => ({ cluster })), conditions: [ready] };
  return planStatusUpdate("ServiceImport", old, status, now);
}
