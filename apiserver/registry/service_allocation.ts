import { stringifyWithBigints } from "../../api/codec/json.ts";
import { needsHealthCheckNodePort } from "../../api/rules/service_defaults.ts";
import { allocatedClusterIps, serviceIpAddressObject } from "../../api/service_addresses.ts";
import { utf8 } from "../../base/bytes.ts";
import { invalid as invalidField } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { ApiError, internalServerError, invalid } from "../../api/status.ts";
import type { Random } from "../../platform/mod.ts";
import { asRecord, asStrings, getPath, items, type Json, numberOrZero, text } from "../../api/json_value.ts";
import type { SideWrite } from "../store_access.ts";
import { addressAt, type Cidr, contains, firstDynamicIndex } from "./cidr.ts";

const nodePortRange = { first: 30000, last: 32767 } as const;

export interface AllocationDeps {
  /** The configured ranges, then those of ServiceCIDR objects. An address is picked from the first that has one free. */
  readonly cidrs: readonly Cidr[];
  /** As upstream, a dry run does not check the range of node ports. */
  readonly isDryRun?: boolean;
  readonly random: Random;
  /** Returns whether the cache shows the address as allocated. The transaction makes the final check. */
  readonly addressTaken: (address: string) => boolean;
  readonly portTaken: (port: number) => boolean;
  readonly uuid: () => string;
  /** The current time in RFC 3339 format. */
  readonly now: string;
}

/** The allocations and releases of one attempt, which are committed with the object's own write. */
export interface Allocation {
  readonly side: readonly SideWrite[];
  /** The error to throw if `side[i]` is taken and was explicitly requested; null means pick another. */
  readonly refusals: readonly (ApiError | null)[];
}

function addressKey(address: string): Uint8Array {
  return utf8(`/registry/ipaddresses/${address}`);
}

function portKey(port: number): Uint8Array {
  return utf8(`/registry/ranges/servicenodeports/${port}`);
}

function wantsAddress(spec: Json): boolean {
  return spec["type"] !== "ExternalName" && spec["clusterIP"] !== "None";
}

function wantsPorts(spec: Json): boolean {
  return spec["type"] === "NodePort" ||
    (spec["type"] === "LoadBalancer" && spec["allocateLoadBalancerNodePorts"] !== false);
}

/** The node ports that a Service holds, each once. */
export function nodePortsOf(service: KubeObject | null): number[] {
  const spec = asRecord(getPath(service, "spec"));
  const ports = items(spec["ports"]).map((port) => numberOrZero(asRecord(port)["nodePort"]));
  ports.push(numberOrZero(spec["healthCheckNodePort"]));
  return [...new Set(ports.filter((port) => port > 0))];
}

/**
 * Fills in the cluster IPs and node ports, and returns the keys to allocate or free. Each IP and port has a key written
 * in the Service's transaction, so concurrent apiservers cannot allocate it twice.
 * @param service modified in place
 * @param old the stored Service, or null on create
 */
export function allocateIpsAndNodePorts(service: KubeObject, old: KubeObject | null, deps: AllocationDeps): Allocation {
  const spec = asRecord(getPath(service, "spec"));
  const name = text(service.metadata?.name);
  const sideWrites: SideWrite[] = [];
  const refusals: (ApiError | null)[] = [];
  const currentAddresses = new Set(allocatedClusterIps(old));
  const requestedAddresses = allocatedClusterIps(service);
  for (const address of requestedAddresses.filter((each) => !currentAddresses.has(each))) {
    if (!deps.cidrs.some((cidr) => contains(cidr, address))) {
      throw addressRefused(service, address, "the provided network does not match the current range");
    }
    const refusal = addressRefused(service, address, "provided IP is already allocated");
    reserve(addressKey(address), addressObject(address, service, deps), refusal);
  }
  const families = asStrings(spec["ipFamilies"] ?? ["IPv4"]);
  for (const family of wantsAddress(spec) ? families.slice(requestedAddresses.length) : []) {
    const address = freeAddress(deps, family);
    spec["clusterIP"] ||= address;
    spec["clusterIPs"] = [...asStrings(spec["clusterIPs"]), address];
    reserve(addressKey(address), addressObject(address, service, deps), null);
  }
  allocatePorts(spec, name, new Set(nodePortsOf(old)), deps, (port, refusal) => {
    reserve(portKey(port), utf8(JSON.stringify({ namespace: service.metadata?.namespace, name })), refusal);
  });
  const releaseWrites = releaseWritesOf(old, service);
  sideWrites.push(...releaseWrites);
  for (const _ of releaseWrites) refusals.push(null);
  return { side: sideWrites, refusals };

  function reserve(key: Uint8Array, value: Uint8Array, refusal: ApiError | null): void {
    sideWrites.push({ key, value, mustBeAbsent: true });
    refusals.push(refusal);
  }
}

/** Returns deletes for the IPs and ports that `old` has and `service` lacks. `service` is null on delete. */
export function releaseWritesOf(old: KubeObject | null, service: KubeObject | null): SideWrite[] {
  const addresses = new Set(allocatedClusterIps(service));
  const ports = new Set(nodePortsOf(service));
  return [
    ...allocatedClusterIps(old).filter((it) => !addresses.has(it)).map(addressKey),
    ...nodePortsOf(old).filter((it) => !ports.has(it)).map(portKey),
  ].map((key) => ({ key, value: null, mustBeAbsent: false }));
}

function allocatePorts(
  spec: Json,
  name: string,
  held: ReadonlySet<number>,
  deps: AllocationDeps,
  take: (port: number, refusal: ApiError | null) => void,
): void {
  const ports = items(spec["ports"]).map(asRecord);
  if (spec["type"] !== "NodePort" && spec["type"] !== "LoadBalancer") return;
  const reservedPorts = new Set<number>(held);
  const portAllocatedText = "provided port is already allocated";
  function reservePort(asked: number, field: string): void {
    if (asked === 0 || reservedPorts.has(asked)) return;
    if (deps.isDryRun !== true && (asked < nodePortRange.first || asked > nodePortRange.last)) {
      const range = `${nodePortRange.first}-${nodePortRange.last}`;
      throw refuse(name, field, asked, `provided port is not in the valid range. The range of valid ports is ${range}`);
    }
    reservedPorts.add(asked);
    take(asked, refuse(name, field, asked, portAllocatedText));
  }
  function pick(): number {
    const free = freePort(deps, reservedPorts);
    reservedPorts.add(free);
    take(free, null);
    return free;
  }
  for (const [index, port] of ports.entries()) {
    reservePort(numberOrZero(port["nodePort"]), `spec.ports[${index}].nodePort`);
  }
  if (needsHealthCheckNodePort(spec)) {
    const asked = numberOrZero(spec["healthCheckNodePort"]);
    const field = "spec.healthCheckNodePort";
    if (asked === 0) spec["healthCheckNodePort"] = pick();
    else if (ports.some((port) => port["nodePort"] === asked)) throw refuse(name, field, asked, portAllocatedText);
    else reservePort(asked, field);
  }
  if (!wantsPorts(spec)) return;
  for (const port of ports) port["nodePort"] ||= pick();
}

function freeAddress(deps: AllocationDeps, family: string): string {
  for (const cidr of deps.cidrs.filter((each) => each.family === family)) {
    const start = firstDynamicIndex(cidr);
    const isFree = (n: number) => !deps.addressTaken(addressAt(cidr, n));
    const found = search(start, cidr.size - 1, deps.random, isFree) ?? search(1, start, deps.random, isFree);
    if (found !== undefined) return addressAt(cidr, found);
  }
  throw internalServerError("failed to allocate a serviceIP: range is full");
}

function freePort(deps: AllocationDeps, mine: ReadonlySet<number>): number {
  const { first, last } = nodePortRange;
  const found = search(first, last + 1, deps.random, (port) => !mine.has(port) && !deps.portTaken(port));
  if (found === undefined) throw internalServerError("failed to allocate a nodePort: range is full");
  return found;
}

/** Returns the first free number in [start, end), scanning from a random offset with wraparound. */
function search(start: number, end: number, random: Random, isFree: (n: number) => boolean): number | undefined {
  const span = end - start;
  if (span <= 0) return undefined;
  const offset = random.int(span);
  for (let i = 0; i < span; i++) {
    const n = start + (offset + i) % span;
    if (isFree(n)) return n;
  }
  return undefined;
}

function addressObject(address: string, service: KubeObject, deps: AllocationDeps): Uint8Array {
  const object = serviceIpAddressObject(address, service);
  object.metadata = { ...object.metadata, uid: deps.uuid(), creationTimestamp: deps.now };
  return utf8(stringifyWithBigints(object));
}

function refuse(name: string, field: string, value: unknown, detail: string): ApiError {
  return invalid({ group: "", kind: "Service" }, name, [invalidField(field, value, detail)]);
}

function addressRefused(service: KubeObject, address: string, why: string): ApiError {
  // Pad `clusterIPs` with "" for each IP family not yet allocated, to match upstream's error message.
  const given = asStrings(getPath(service, "spec", "clusterIPs"));
  const addresses = [...given, ...items(getPath(service, "spec", "ipFamilies")).slice(given.length).map(() => "")];
  return refuse(text(service.metadata?.name), "spec.clusterIPs", addresses, `failed to allocate IP ${address}: ${why}`);
}
