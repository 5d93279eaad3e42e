import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import { sourceClusterLabel } from "../../../api/multicluster.ts";
import type { ClusterView } from "../types.ts";
import { addressBytes, addressKey, addressKeyOfReverseName } from "./addresses.ts";
import { type Question, recordTypes, type ResourceRecord } from "./message.ts";
import { lowerCase, type Name, parseName } from "./names.ts";
import {
  addressRecord,
  cnameRecord,
  nameServerRecord,
  pointerRecord,
  serviceRecord,
  type ServiceTarget,
  soaRecord,
  textRecord,
} from "./records.ts";

export interface ClusterOptions {
  /** The Corefile's `pods` option, which controls whether `10-1-2-3.NAMESPACE.pod` resolves. */
  readonly pods: "disabled" | "insecure" | "verified";
  readonly ttlSeconds: number;
  /** Endpoints without a hostname use their pod's name. */
  readonly endpointPodNames: boolean;
  /** Services without ready endpoints get NXDOMAIN, so that the client tries its next search domain. */
  readonly ignoreEmptyServices: boolean;
  /** This server's address, which the zone's NS record resolves to. */
  readonly ownAddress: string;
  /** The zone serves imported Services (KEP-1645), whose endpoints are named `HOST.CLUSTER`. */
  readonly isClusterSet?: boolean;
}

export type LookupResult =
  /** The name exists. Empty `answers` means that it has no records of the requested type. */
  | {
    readonly kind: "found";
    readonly answers: readonly ResourceRecord[];
    readonly additionals: readonly ResourceRecord[];
  }
  /** The name is a CNAME, and the caller must resolve `target`. */
  | { readonly kind: "alias"; readonly alias: ResourceRecord; readonly target: Name }
  | { readonly kind: "nameError" };

/** The version of Kubernetes's DNS specification that this server implements. */
const schemaVersion = "1.1.0";
const schemaVersionTtlSeconds = 28_800;

interface Endpoint {
  /** The DNS label that precedes the Service's name. */
  readonly name: string;
  /** The cluster that it was imported from, or "". */
  readonly cluster: string;
  readonly address: string;
  /** The canonical form of the address. */
  readonly key: string;
  readonly ports: readonly { readonly name?: string; readonly port?: number; readonly protocol?: string }[];
}

const maxLabel = 63;

const nameError: LookupResult = { kind: "nameError" };
const noData: LookupResult = { kind: "found", answers: [], additionals: [] };

function found(answers: readonly (ResourceRecord | null)[], additionals: readonly ResourceRecord[] = []): LookupResult {
  return { kind: "found", answers: answers.filter((each) => each !== null), additionals };
}

/** Follows the Kubernetes DNS specification. @param own the labels of the name that precede `zone` */
export function answerClusterQuery(
  question: Question,
  own: Name,
  zone: Name,
  view: ClusterView,
  options: ClusterOptions,
): LookupResult {
  const { type, name } = question;
  const { ttlSeconds } = options;
  const [kind, namespace, ...rest] = lowerCase(own).toReversed();
  const addressOf = (address: string) => ofType(type, addressRecord(name, address, ttlSeconds));
  if (kind === undefined) {
    if (type === recordTypes.SOA) return found([soaRecord(zone, view.serial, ttlSeconds)]);
    if (type !== recordTypes.NS) return noData;
    const server = ["ns", "dns", ...zone];
    const glue = addressRecord(server, options.ownAddress, ttlSeconds);
    return found([nameServerRecord(zone, server, ttlSeconds)], glue === null ? [] : [glue]);
  }
  if (kind === "dns-version" && namespace === undefined) {
    return type === recordTypes.TXT ? found([textRecord(name, schemaVersion, schemaVersionTtlSeconds)]) : noData;
  }
  if (kind === "dns" && rest.length === 0) {
    if (namespace === undefined) return noData;
    return namespace === "ns" ? found([addressOf(options.ownAddress)]) : nameError;
  }
  if (kind !== "svc" && (kind !== "pod" || options.isClusterSet)) return nameError;
  if (namespace === undefined) return noData;
  if (!view.hasNamespace(namespace) || (kind === "pod" && options.pods === "disabled")) return nameError;
  if (rest.length === 0) return noData;
  if (kind === "svc") return answerService(question, { namespace, rest, zone }, view, options);
  const address = podAddress(rest[0] ?? "");
  const podExists = rest.length === 1 && address !== null &&
    (options.pods === "insecure" || (options.pods === "verified" && view.hasPod(namespace, address)));
  return podExists ? found([addressOf(address)]) : nameError;
}

/** Parses a label such as `10-1-2-3`. In IPv6 addresses, dashes replace the colons. */
function podAddress(label: string): string | null {
  const address = /^\d+-\d+-\d+-\d+$/.test(label) ? label.replaceAll("-", ".") : label.replaceAll("-", ":");
  return addressBytes(address) === null ? null : address;
}

function ofType(type: number, record: ResourceRecord | null): ResourceRecord | null {
  return record?.type === type ? record : null;
}

interface ServiceName {
  readonly namespace: string;
  /** The Service name followed by the labels that precede it, from right to left. */
  readonly rest: readonly string[];
  readonly zone: Name;
}

function answerService(
  question: Question,
  { namespace, rest, zone }: ServiceName,
  view: ClusterView,
  options: ClusterOptions,
): LookupResult {
  const [name = "", ...before] = rest;
  const key = `${namespace}/${name}`;
  const service = options.isClusterSet ? view.importedService(key) : view.service(key);
  if (service === undefined || before.length > 2) return nameError;
  const { type, name: asked } = question;
  const { ttlSeconds } = options;
  const serviceName = [name, namespace, "svc", ...zone];
  if (service.spec?.type === "ExternalName") {
    const target = parseName(service.spec.externalName ?? "");
    if (before.length > 0 || target === null) return nameError;
    return { kind: "alias", alias: cnameRecord(asked, target, ttlSeconds), target };
  }
  const addresses = clusterIpsOf(service);
  const isHeadless = service.spec?.clusterIP === "None";
  const [first = "", second] = before;
  const isHostName = before.length > 0 && !first.startsWith("_");
  const endpoints = isHeadless || isHostName || options.ignoreEmptyServices
    ? endpointsOf(options.isClusterSet ? view.importedSlices(key) : view.slices(key), options.endpointPodNames)
    : [];
  const hasName = isHeadless || options.ignoreEmptyServices ? endpoints.length > 0 : addresses.length > 0;
  if (!hasName) return nameError;

  const hostOf = ({ name, cluster }: Endpoint) => options.isClusterSet ? [name, cluster] : [name];
  const nameOf = (endpoint: Endpoint) => [...hostOf(endpoint), ...serviceName];
  if (isHostName) {
    const matchingEndpoints = endpoints.filter((each) => before.every((label, i) => hostOf(each).at(-1 - i) === label));
    if (matchingEndpoints.length === 0) return nameError;
    // `CLUSTER.SERVICE` is an empty non-terminal: it has subdomains but no records.
    if (options.isClusterSet && second === undefined) return noData;
    return type === recordTypes.SRV
      ? targets(question, endpointTargets(matchingEndpoints, nameOf, null), options)
      : found(matchingEndpoints.map(({ address }) => ofType(type, addressRecord(asked, address, ttlSeconds))));
  }
  // In `_http._tcp.web` the protocol is the first label from the right. `_tcp.web` exists if a TCP port matches.
  const portQuery = before.length === 0 ? null : { protocol: first, port: second ?? null };
  const all = isHeadless
    ? endpointTargets(endpoints, nameOf, portQuery)
    : (service.spec?.ports ?? []).filter((port) => matchesPort(port, portQuery)).flatMap(({ port }) =>
      port === undefined ? [] : [{ port, target: serviceName, addresses }]
    );
  if (portQuery !== null && all.length === 0) return nameError;
  if (type === recordTypes.SRV && (portQuery === null || portQuery.port !== null)) {
    return targets(question, all, options);
  }
  if (portQuery !== null) return noData;
  const serviceAddresses = isHeadless ? [...new Set(endpoints.map(({ address }) => address))] : addresses;
  return found(serviceAddresses.map((address) => ofType(type, addressRecord(asked, address, ttlSeconds))));
}

interface PortQuery {
  /** The protocol label, including its leading underscore. */
  readonly protocol: string;
  readonly port: string | null;
}

/** Returns whether a port matches the SRV query. Unnamed ports have no SRV name of their own. */
function matchesPort(port: { readonly name?: string; readonly protocol?: string }, wanted: PortQuery | null): boolean {
  if (wanted === null) return true;
  const { name = "", protocol = "TCP" } = port;
  if (name === "" || wanted.protocol !== `_${protocol.toLowerCase()}`) return false;
  return wanted.port === null || wanted.port === `_${name.toLowerCase()}`;
}

interface Target extends Omit<ServiceTarget, "weight"> {
  readonly addresses: readonly string[];
}

function endpointTargets(
  endpoints: readonly Endpoint[],
  nameOf: (endpoint: Endpoint) => Name,
  wanted: PortQuery | null,
): Target[] {
  return endpoints.flatMap((endpoint) =>
    endpoint.ports.filter((port) => matchesPort(port, wanted)).flatMap(({ port }) =>
      port === undefined ? [] : [{ port, target: nameOf(endpoint), addresses: [endpoint.address] }]
    )
  );
}

function targets({ name }: Question, all: readonly Target[], { ttlSeconds }: ClusterOptions): LookupResult {
  const addressCount = all.reduce((sum, { addresses }) => sum + addresses.length, 0);
  const weight = Math.max(1, Math.floor(100 / Math.max(1, addressCount)));
  const glue = new Map<string, ResourceRecord>();
  for (const { target, addresses } of all) {
    for (const address of addresses) {
      const record = addressRecord(target, address, ttlSeconds);
      if (record !== null) glue.set(`${target[0]} ${target[1]} ${address}`, record);
    }
  }
  const records = new Map(all.map(({ port, target }) => [
    `${target[0]} ${target[1]} ${port}`,
    serviceRecord(name, { port, target, weight }, ttlSeconds),
  ]));
  return found([...records.values()], [...glue.values()]);
}

export function clusterIpsOf({ spec }: Readonly<Service>): readonly string[] {
  const all = spec?.clusterIPs ?? (spec?.clusterIP === undefined ? [] : [spec.clusterIP]);
  return all.filter((address) => address !== "None" && address !== "");
}

/** Answers a reverse lookup: a ClusterIP with its Service, and an endpoint's address with its name in each Service. */
export function answerReverseQuery(
  question: Question,
  zone: Name,
  view: ClusterView,
  options: ClusterOptions,
): LookupResult {
  const { name } = question;
  const address = addressKeyOfReverseName(name);
  if (address === null) return nameError;
  const isExposed = ({ metadata }: Readonly<Service | EndpointSlice>) => view.hasNamespace(metadata?.namespace ?? "");
  const services = view.servicesAt(address).filter(isExposed).map((
    { metadata },
  ) => [metadata?.name ?? "", metadata?.namespace ?? ""]);
  const endpoints = services.length > 0 ? [] : view.slicesAt(address).filter(isExposed).flatMap((slice) => {
    const service = slice.metadata?.labels?.["kubernetes.io/service-name"];
    if (service === undefined) return [];
    return endpointsOf([slice], options.endpointPodNames).filter((each) => each.key === address).map((each) => [
      each.name,
      service,
      slice.metadata?.namespace ?? "",
    ]);
  });
  const names = [...services, ...endpoints].map((labels) => [...labels, "svc", ...zone]);
  if (names.length === 0) return nameError;
  if (question.type !== recordTypes.PTR) return noData;
  return found(names.map((target) => pointerRecord(name, target, options.ttlSeconds)));
}

/** Returns the ready endpoints. @param byPodName names those without a hostname after their pod, not their address */
function endpointsOf(slices: readonly Readonly<EndpointSlice>[], byPodName: boolean): Endpoint[] {
  return slices.flatMap(({ metadata, endpoints = [], ports }) =>
    (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false).flatMap((endpoint) =>
      (endpoint.addresses ?? []).map((address) => {
        const pod = byPodName && endpoint.targetRef?.kind === "Pod" ? endpoint.targetRef.name ?? "" : "";
        const name = endpoint.hostname || (pod.length <= maxLabel && pod) ||
          address.replace(/:$/, ":0").replace(/[.:]/g, "-");
        const cluster = metadata?.labels?.[sourceClusterLabel]?.toLowerCase() ?? "";
        return { name: name.toLowerCase(), cluster, address, key: addressKey(address), ports: ports ?? [] };
      })
    )
  );
}
