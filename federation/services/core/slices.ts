/** Copies the EndpointSlices of members into another cluster. */
import type { DiscoveryV1EndpointPort as EndpointPort, Endpoint, EndpointSlice } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { type ImportedPort, sourceClusterLabel } from "../../../api/multicluster.ts";
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { isInAnyCidr, parseIp } from "../../../base/ip.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { isSamePort } from "./exports.ts";
import { manager, serviceNameLabel, type ServiceSource, sliceManagedByLabel } from "./types.ts";
import { planDelete, type PlannedWrite } from "./writes.ts";

export interface SliceCopy {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly ports: readonly EndpointPort[];
  readonly endpoints: readonly Endpoint[];
}

/** The Service that the copies belong to. */
export interface CopyTarget {
  readonly serviceName: string;
  readonly ports: readonly ImportedPort[];
  /** The member that contains the Service, or null for the hub. */
  readonly cluster: string | null;
  /** Whether the Service's clients can reach this machine's loopback, where the pods of `--runtime process` listen. */
  readonly isOnLoopback: boolean;
}

/** The addresses of simulated pods. They are never copied, since they may belong to other hosts on a real network. */
const simulatedCidr = "100.64.0.0/10";
const loopbackCidr = "127.0.0.0/8";

export function shortHash(text: string): string {
  return crc32c(utf8(text)).toString(16).padStart(8, "0");
}

/** Copies each of a member's slices, keeping the ports whose number and protocol the target also has. */
export function copySlices({ cluster, objects }: ServiceSource, target: CopyTarget): SliceCopy[] {
  const servicePorts = objects?.service?.spec?.ports ?? [];
  const labels = {
    [serviceNameLabel]: target.serviceName,
    [sourceClusterLabel]: cluster,
    [sliceManagedByLabel]: manager,
  };
  return (objects?.slices ?? []).filter(({ addressType }) => addressType === "IPv4").map((slice) => ({
    name: `${target.serviceName}-${cluster}-${shortHash(`${cluster}/${slice.metadata?.name}`)}`,
    labels,
    ports: (slice.ports ?? []).flatMap((port) => {
      const own = servicePorts.find(({ name = "" }) => name === (port.name ?? ""));
      const match = own && target.ports.find((each) => isSamePort(each, own));
      return match === undefined ? [] : [{ ...port, name: match.name ?? "" }];
    }),
    endpoints: cluster === target.cluster
      ? slice.endpoints ?? []
      : (slice.endpoints ?? []).filter((each) => isReachable(each, target)).map(asRemote),
  }));
}

function isReachable({ addresses }: Endpoint, { isOnLoopback }: CopyTarget): boolean {
  const address = parseIp(addresses[0] ?? "");
  return address !== undefined && !isInAnyCidr(address, simulatedCidr) &&
    (isOnLoopback || !isInAnyCidr(address, loopbackCidr));
}

/** Drops node names, hints and pod references, which would be misread as referring to the importing cluster. */
function asRemote({ addresses, conditions, hostname, zone }: Endpoint): Endpoint {
  return omitUndefined({ addresses, conditions, hostname, zone });
}

export function sourceClusterOf(slice: Readonly<EndpointSlice>): string {
  return slice.metadata?.labels?.[sourceClusterLabel] ?? "";
}

/** Returns the existing copies from members that are not live: unchanged if starting, marked not ready if silent. */
export function retainedSlices(
  existing: readonly Readonly<EndpointSlice>[],
  sources: readonly ServiceSource[],
): SliceCopy[] {
  return existing.flatMap((slice) => {
    const state = sources.find(({ cluster }) => cluster === sourceClusterOf(slice))?.state;
    if (state === undefined || state === "live") return [];
    const conditions = { ready: false, serving: false, terminating: false };
    const endpoints = (slice.endpoints ?? []).map((each) => state === "silent" ? { ...each, conditions } : each);
    const { name = "", labels = {} } = slice.metadata ?? {};
    return [{ name, labels, ports: slice.ports ?? [], endpoints }];
  });
}

/** Plans writes for the wanted slices in order, followed by deletions of the rest. */
export function planSliceWrites(
  namespace: string,
  existing: readonly Readonly<EndpointSlice>[],
  wanted: readonly SliceCopy[],
): PlannedWrite[] {
  const obsolete = new Map(existing.map((slice) => [slice.metadata?.name, slice]));
  const writes = wanted.flatMap(({ name, labels, ports, endpoints }): PlannedWrite[] => {
    const old = obsolete.get(name);
    obsolete.delete(name);
    const before = [old?.metadata?.labels, old?.ports ?? [], old?.endpoints ?? []];
    if (equalJson(before, [labels, ports, endpoints])) return [];
    const object = { metadata: { ...old?.metadata, namespace, name, labels }, addressType: "IPv4", ports, endpoints };
    return [{ verb: old === undefined ? "create" : "update", kind: "EndpointSlice", object }];
  });
  return [...writes, ...[...obsolete.values()].flatMap((slice) => planDelete("EndpointSlice", slice))];
}
