/** The address ranges of pods and Services: `--pod-cidr` and `--service-cidr`, or ranges that the host does not route. */
import { cidrText, clearHostBits, containsIp, parseCidr } from "../../../base/ip.ts";
import { failedError, usageError } from "../../system/mod.ts";
import { clusterCidr, type ClusterSpec, isRootless, serviceCidr } from "../../model/mod.ts";

export type ClusterCidrs = Pick<ClusterSpec, "podCidr" | "serviceCidr">;

export interface RangeRequest {
  readonly podCidr?: string | undefined;
  readonly serviceCidr?: string | undefined;
}

/** Fallbacks for hosts whose VPN routes all of 10.0.0.0/8. They descend, as Docker allocates up from 172.16. */
const sparePodCidrs = ["172.30", "172.29", "172.28", "172.27", "172.26", "172.25", "198.18", "198.19"]
  .map((prefix) => `${prefix}.0.0/16`);

const reserved: Readonly<Record<string, string>> = {
  "0.0.0.0/8": "no host can have",
  "100.64.0.0/10": "simulated pods have",
  "127.0.0.0/8": "is the loopback",
  "169.254.0.0/16": "is link-local",
  "224.0.0.0/3": "is for multicast",
};

export function cidrsOverlap(a: string, b: string): boolean {
  const one = parseCidr(a);
  const other = parseCidr(b);
  if (one === undefined || other === undefined) return false;
  return containsIp(one, other.address) || containsIp(other, one.address);
}

function bitsOf(cidr: string): number {
  return Number(cidr.split("/")[1]);
}

/** @throws CliError if a range is invalid, reserved, or overlaps the other */
export function checkRanges({ podCidr, serviceCidr }: RangeRequest): void {
  if (podCidr !== undefined) checkRange("--pod-cidr", podCidr, [16, 16], "10.244.0.0/16");
  if (serviceCidr !== undefined) checkRange("--service-cidr", serviceCidr, [12, 27], "10.96.0.0/16");
  if (podCidr === undefined || serviceCidr === undefined || !cidrsOverlap(podCidr, serviceCidr)) return;
  throw usageError(`--service-cidr ${serviceCidr} overlaps --pod-cidr ${podCidr}`, {
    hint: "without --service-cidr, Services take the last /20 of the pods' range",
  });
}

function checkRange(flag: string, text: string, [least, most]: readonly [number, number], example: string): void {
  const invalid = (reason: string) => usageError(`Invalid ${flag} ${text}: ${reason}`, { hint: `such as ${example}` });
  const range = text.includes(":") ? undefined : parseCidr(text);
  if (range === undefined) throw invalid("it is not one IPv4 range");
  if (range.prefix < least || range.prefix > most) {
    throw invalid(least === most ? `it must be a /${least}` : `it must be from a /${least} to a /${most}`);
  }
  if (cidrText(clearHostBits(range)) !== text) throw invalid(`its range is written ${cidrText(clearHostBits(range))}`);
  const conflict = Object.entries(reserved).find(([each]) => cidrsOverlap(each, text));
  if (conflict !== undefined) throw invalid(`it overlaps ${conflict[0]}, which ${conflict[1]}`);
}

export interface RangePlan {
  /** Returns why a new cluster cannot have this slice, or null if it can. */
  otherUse(slice: number): string | null;
  /** Returns the spec's ranges for the slice that was claimed. */
  rangesFor(slice: number): ClusterCidrs;
}

export interface HostRanges {
  /** The ranges that the host routes or that other clusters use. */
  readonly used: readonly string[];
  /** The slices that may be claimed. */
  readonly slices: readonly number[];
  /** A rootless cluster changes no host routes, so any range works, but its pods cannot reach hosts in that range. */
  readonly isRootless: boolean;
}

/** Plans a new cluster's address ranges. @throws CliError if a root cluster's range conflicts with the host's */
export function planRanges(request: RangeRequest, { used, slices, isRootless }: HostRanges): RangePlan {
  for (const [flag, wanted] of [["--pod-cidr", request.podCidr], ["--service-cidr", request.serviceCidr]]) {
    const clash = wanted === undefined ? undefined : clashOf(wanted, { used, slices, isRootless });
    if (clash === undefined) continue;
    throw failedError(`${flag} ${wanted} overlaps ${clash}, which this machine uses`, {
      hint: "ip route show table all says for what",
    });
  }
  const services = request.serviceCidr === undefined ? {} : { serviceCidr: request.serviceCidr };
  const fixed = (podCidrOf: (slice: number) => string | undefined): RangePlan => ({
    otherUse: () => null,
    rangesFor: (slice) => ({ podCidr: podCidrOf(slice) ?? "", ...services }),
  });
  if (request.podCidr !== undefined) return fixed(() => request.podCidr);
  const avoiding = (ranges: readonly string[]): RangePlan => ({
    otherUse: (slice) => ranges.find((each) => cidrsOverlap(each, clusterCidr({ slice }))) ?? null,
    rangesFor: () => services,
  });
  const usedRanges = [...used, ...Object.values(services)];
  if (slices.some((slice) => avoiding(usedRanges).otherUse(slice) === null)) return avoiding(usedRanges);
  const spareCidrs = sparePodCidrs.filter((range) => !usedRanges.some((each) => cidrsOverlap(each, range)));
  // The slice, which is unique on the machine, selects the CIDR, so clusters created concurrently get different ones.
  if (spareCidrs.length > 0) return fixed((slice) => spareCidrs[(slice - (slices[0] ?? 0)) % spareCidrs.length]);
  return avoiding(isRootless ? Object.values(services) : usedRanges);
}

/**
 * Returns the request without those optional ranges that the cluster cannot have, and a sentence for each of them.
 * @param host null if the cluster has no pod network
 */
export function planOptionalRanges(
  request: RangeRequest,
  optional: readonly (keyof RangeRequest)[],
  host: HostRanges | null,
): RangeRequest & { readonly notes: readonly string[] } {
  const kept = { podCidr: request.podCidr, serviceCidr: request.serviceCidr };
  const notes = optional.flatMap((field) => {
    const wanted = kept[field];
    if (wanted === undefined) return [];
    const clash = host && clashOf(wanted, host);
    if (clash === undefined) return [];
    kept[field] = undefined;
    const why = clash === null ? "this runtime has no pod network" : `this machine uses ${clash}`;
    return `${field === "podCidr" ? "Pods" : "Services"} get another range than ${wanted}, because ${why}`;
  });
  return { ...kept, notes };
}

/** A broader route, such as a VPN's, is no conflict: the user explicitly chose to override part of it. */
function clashOf(wanted: string, { used, isRootless }: HostRanges): string | undefined {
  return isRootless ? undefined : used.find((each) => cidrsOverlap(each, wanted) && bitsOf(each) >= bitsOf(wanted));
}

export function shadowedRangeWarnings(spec: ClusterSpec, routed: readonly string[]): string[] {
  const clusterRanges = [clusterCidr(spec), ...spec.serviceCidr === undefined ? [] : [spec.serviceCidr]];
  const who = isRootless(spec) ? "Pods" : "Pods and this machine";
  return clusterRanges.flatMap((range) => {
    // Skip a root cluster's own routes, none of which is broader than its ranges.
    const isForeign = (each: string) => isRootless(spec) || bitsOf(each) < bitsOf(range);
    const other = routed.find((each) => cidrsOverlap(each, range) && isForeign(each));
    if (other === undefined) return [];
    return `${who} reach no host of ${other} within the cluster's ${range}: --pod-cidr and --service-cidr choose others`;
  });
}

/** Whether a host name is an address of the cluster's nodes, pods, Services or components. */
export function isClusterAddress(spec: ClusterSpec, host: string): boolean {
  return [clusterCidr(spec), serviceCidr(spec), `127.${spec.slice}.0.0/16`].some((each) =>
    cidrsOverlap(each, `${host}/32`)
  );
}
