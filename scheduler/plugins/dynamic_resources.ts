import type { Node } from "../../api/gen/types.ts";
import { matchesNodeSelector } from "../../api/node_selector.ts";
import { reservationsMax } from "../../api/resource_claims.ts";
import { allocationOf } from "../core/devices/allocation.ts";
import type { Claim } from "../core/devices/inventory.ts";
import { type DeviceChoice, DeviceSearch } from "../core/devices/search.ts";
import { claimsOf, deviceRequestsOf, type DeviceSources, type Subrequest } from "../core/devices/requests.ts";
import type { PodInfo } from "../core/node_info.ts";
import { minMax, noReasons, normalizeScore, type Plugin } from "../core/plugin.ts";

/** The API's limit on `firstAvailable` entries. */
const waysMax = 8;

interface Needs {
  readonly claims: readonly Claim[];
  readonly deviceRequests: readonly (readonly Subrequest[])[];
  /** Allocates devices on a node for the unallocated claims, or returns why that is impossible. */
  on(node: Readonly<Node>): readonly DeviceChoice[] | string;
}

function needsOf({ pod, uid }: PodInfo, sources: DeviceSources): Needs | null {
  if (!pod.spec?.resourceClaims?.length) return null;
  const unsatisfiable = (reason: string) => ({ claims: [], deviceRequests: [], on: () => reason });
  const claims = claimsOf(pod, sources);
  if (typeof claims === "string") return unsatisfiable(claims);
  if (claims.some((claim) => otherConsumers(claim, uid) >= reservationsMax)) {
    return unsatisfiable("resourceclaim in use");
  }
  const deviceRequests = deviceRequestsOf(
    claims.filter((claim) => sources.inventory.allocationOf(claim) === undefined),
    sources,
  );
  if (typeof deviceRequests === "string") return unsatisfiable(deviceRequests);
  const search = new DeviceSearch(deviceRequests, sources);
  const on = (node: Readonly<Node>) =>
    claims.every((claim) => isUsableOn(claim, node, sources))
      ? search.on(node)
      : "resourceclaim not available on the node";
  return { claims, deviceRequests, on };
}

function otherConsumers({ status }: Claim, podUid: string): number {
  return status?.reservedFor?.filter(({ uid }) => uid !== podUid).length ?? 0;
}

function isUsableOn(claim: Claim, node: Readonly<Node>, { inventory }: DeviceSources): boolean {
  const selector = inventory.allocationOf(claim)?.nodeSelector;
  return selector === undefined || matchesNodeSelector(selector, node);
}

/** Filters for nodes where a pod's ResourceClaims can be satisfied, preferring earlier `firstAvailable` choices. */
export const dynamicResources = {
  name: "DynamicResources",
  preEnqueue(pod, { listers: { devices } }) {
    if (!pod.spec?.resourceClaims?.length) return null;
    const claims = claimsOf(pod, devices);
    if (typeof claims === "string") return claims;
    return claims.length > 0 && devices.selects === null ? "waiting for CEL to be loaded" : null;
  },
  preFilter({ pod }, { listers: { devices } }) {
    const claims = pod.spec?.resourceClaims?.length ? claimsOf(pod, devices) : [];
    if (typeof claims === "string" || claims.length === 0) return null;
    const deviceRequests = deviceRequestsOf(
      claims.filter((claim) => devices.inventory.allocationOf(claim) === undefined),
      devices,
    );
    return typeof deviceRequests === "string" ? { reason: deviceRequests } : null;
  },
  filter: {
    prepare(pod, { listers }) {
      const needs = needsOf(pod, listers.devices);
      return needs && (({ node }) => {
        const found = needs.on(node);
        return typeof found === "string" ? [found] : noReasons;
      });
    },
  },
  postFilter({ filterRunner: { pod, snapshot: { listers: { devices }, nodes } } }) {
    const claim = needsOf(pod, devices)?.claims.find((each) =>
      otherConsumers(each, pod.uid) === 0 && !devices.inventory.isPromised(each) &&
      nodes.some(({ node }) => !isUsableOn(each, node, devices))
    );
    return claim === undefined
      ? null
      : { kind: "deallocate", claim, message: "deallocation of ResourceClaim completed" };
  },
  score: {
    weight: 2,
    prepare(pod, { listers }) {
      const needs = needsOf(pod, listers.devices);
      if (!needs?.deviceRequests.some(([first]) => first?.rank === 0)) return null;
      return (nodes) => {
        const raws = nodes.map(({ node }) => {
          const found = needs.on(node);
          const subrequests = new Set(typeof found === "string" ? [] : found.map(({ subrequest }) => subrequest));
          return subrequests.values().reduce((sum, { rank }) => sum + waysMax - (rank ?? waysMax), 0);
        });
        const { most } = minMax(raws);
        return raws.map((raw) => normalizeScore(raw, most, "most"));
      };
    },
  },
  reserve(pod, { node, name }, { listers: { devices, devices: { inventory } } }) {
    const needs = needsOf(pod, devices);
    if (needs === null) return null;
    const found = needs.on(node);
    if (typeof found === "string") return found;
    const assumedAllocations = needs.claims.map((claim) =>
      inventory.promise(claim, inventory.allocationOf(claim) ?? allocationOf(claim, found, name))
    );
    return () => assumedAllocations.forEach((end) => end());
  },
  hint(_pod, event) {
    if (event.kind === "AssignedPodDelete") return event.pod.pod.spec?.resourceClaims !== undefined;
    return event.kind === "DeviceChange" || event.kind === "NodeAdd" || event.kind === "NodeUpdate";
  },
} satisfies Plugin;
