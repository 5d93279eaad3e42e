/** Reconciles ServiceCIDRs, and the IPAddresses that record each Service's cluster IP (KEP-1880). */
import { setConditions } from "../../api/conditions.ts";
import type { IPAddress, Service, ServiceCIDR } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { ipAddresses, serviceCidrs, services } from "../../api/resources.ts";
import { familyOf, isServiceIpAddress, serviceIpAddressObject } from "../../api/service_addresses.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { isInAnyCidr, parseIp } from "../../base/ip.ts";
import { type Action, compareByCreation, type Decision, eventsFor, makeDecision, setFinalizer } from "./action.ts";

const finalizer = "networking.k8s.io/service-cidr-finalizer";
/** The time for all apiservers to see a deletion and stop allocating from the range (upstream waits 10 s). */
const deletionGraceMs = 2_000;

export interface ServiceCidrView {
  readonly serviceCidr: Readonly<ServiceCIDR>;
  readonly all: readonly Readonly<ServiceCIDR>[];
  readonly addresses: readonly string[];
}

/** Marks a range Ready, and blocks its deletion while it is the only range that covers an address in use. */
export function reconcileServiceCidr(
  { serviceCidr, all, addresses }: ServiceCidrView,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): Decision {
  function setReady(status: string, reason: string, message: string): Decision {
    const before = serviceCidr.status?.conditions;
    const conditions = setConditions(before, [{ type: "Ready", status, reason, message }], now);
    const object = { ...serviceCidr, status: { conditions } };
    return makeDecision(equalJson(conditions, before) ? [] : [{ kind: "updateStatus", info: serviceCidrs, object }]);
  }
  const deletedAt = parseTime(serviceCidr.metadata?.deletionTimestamp ?? "");
  if (deletedAt === undefined) {
    const guard = setFinalizer(serviceCidrs, serviceCidr, finalizer, true);
    return guard.length > 0 ? makeDecision(guard) : setReady("True", "", "Kubernetes Service CIDR is ready");
  }
  const nonTerminating = all.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  if (addresses.some((address) => covers([serviceCidr], address) && !covers(nonTerminating, address))) {
    return setReady(
      "False",
      "Terminating",
      "There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR",
    );
  }
  const remainingMs = rebase(deletedAt) + deletionGraceMs - now;
  return remainingMs > 0
    ? makeDecision([], remainingMs)
    : makeDecision(setFinalizer(serviceCidrs, serviceCidr, finalizer, false));
}

function covers(ranges: readonly Readonly<ServiceCIDR>[], address: string): boolean {
  const ip = parseIp(address);
  return ip !== undefined && ranges.some(({ spec }) => isInAnyCidr(ip, ...spec?.cidrs ?? []));
}

/** Repairs a manually edited or deleted IPAddress. @param holders the Services that have this cluster IP */
export function repairIpAddress(
  address: string,
  record: Readonly<IPAddress> | undefined,
  holders: readonly Readonly<Service>[],
): Action[] {
  const warn = (service: Readonly<Service>, reason: string, text: string) =>
    eventsFor(services, service)("Warning", reason, `Cluster IP [${familyOf(address)}]: ${address} ${text}`);
  if (record === undefined) {
    const [first] = holders.toSorted(compareByCreation);
    if (first === undefined) return [];
    const done = warn(first, "ClusterIPNotAllocated", "is not allocated; repairing");
    return [{ kind: "create", info: ipAddresses, object: serviceIpAddressObject(address, first), done }];
  }
  if (!isServiceIpAddress(record)) return [];
  const { resource, namespace, name } = record.spec?.parentRef ?? {};
  const parent = holders.find(({ metadata }) =>
    resource === "services" && metadata?.namespace === namespace && metadata?.name === name
  );
  if (parent === undefined) {
    const message = `IPAddress: ${address} for Service ${namespace}/${name} appears to have leaked: cleaning up`;
    const done = eventsFor(ipAddresses, record)("Warning", "IPAddressNotAllocated", message);
    return [{ kind: "delete", info: ipAddresses, objects: [record], done }];
  }
  return holders.filter((each) => each !== parent).map((each) => ({
    kind: "announce",
    event: warn(each, "ClusterIPAlreadyAllocated", "was assigned to multiple services; please recreate service"),
  }));
}
