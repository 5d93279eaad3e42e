import type { Node } from "../../api/gen/types.ts";
import { matchesNodeSelector } from "../../api/node_selector.ts";
import { reservationsMax } from "../../api/resource_claims.ts";
import { allocationOf } from "../core/devices/allocation.ts";
import type { Claim } from "../core/devices/inventory.ts";
import { type Choice, DeviceSearch } from "../core/devices/search.ts";
import { claimsOf, type DeviceSources, type Way, wishesOf } from "../core/devices/wishes.ts";
import type { PodInfo } from "../core/node_info.ts";
import { extremes, normalized, passes, type Plugin } from "../core/plugin.ts";

/** The API's bound for `firstAvailable`. */
const waysMax = 8;

interface Needs {
  readonly claims: readonly Claim[];
  readonly wishes: readonly (readonly Way[])[];
  /** Devices for the claims that have none yet, or why the node will not do. */
  on(node: Readonly<Node>): readonly Choice[] | string;
}

/** Null: the pod has no claims. */
function needsOf({ pod, uid }: PodInfo, sources: DeviceSources): Needs | null {
  if (!pod.spec?.resourceClaims?.length) return null;
  const never = (reason: string) => ({ claims: [], wishes: [], on: () => reason });
  const claims = claimsOf(pod, sources);
  if (typeof claims === "string") return never(claims);
  if (claims.some((claim) => othersOn(claim, uid) >= reservationsMax)) return never("resourceclaim in use");
  const wishes = wishesOf(claims.filter((claim) => sources.inventory.allocationOf(claim) === undefined), sources);
  if (typeof wishes === "string") return never(wishes);
  const search = new DeviceSearch(wishes, sources);
  const on = (node: Readonly<Node>) =>
    claims.every((claim) => isUsableOn(claim, node, sources))
      ? search.on(node)
      : "resourceclaim not available on the node";
  return { claims, wishes, on };
}

function othersOn({ status }: Claim, podUid: string): number {
  return status?.reservedFor?.filter(({ uid }) => uid !== podUid).length ?? 0;
}

function isUsableOn(claim: Claim, node: Readonly<Node>, { inventory }: DeviceSources): boolean {
  const selector = inventory.allocationOf(claim)?.nodeSelector;
  return selector === undefined || matchesNodeSelector(selector, node);
}

/** A pod runs where its ResourceClaims have or can get their devices; rather where they get their first choice. */
export const dynamicResources = {
  name: "DynamicResources",
  preEnqueue(pod, { around: { devices } }) {
    if (!pod.spec?.resourceClaims?.length) return null;
    const claims = claimsOf(pod, devices);
    if (typeof claims === "string") return claims;
    return claims.length > 0 && devices.selects === null ? "waiting for CEL to be loaded" : null;
  },
  preFilter({ pod }, { around: { devices } }) {
    const claims = pod.spec?.resourceClaims?.length ? claimsOf(pod, devices) : [];
    if (typeof claims === "string" || claims.length === 0) return null;
    const wishes = wishesOf(claims.filter((claim) => devices.inventory.allocationOf(claim) === undefined), devices);
    return typeof wishes === "string" ? { reason: wishes } : null;
  },
  filter: {
    prepare(pod, { around }) {
      const needs = needsOf(pod, around.devices);
      return needs && (({ node }) => {
        const found = needs.on(node);
        return typeof found === "string" ? [found] : passes;
      });
    },
  },
  postFilter({ judge: { pod, snapshot: { around: { devices }, nodes } } }) {
    const claim = needsOf(pod, devices)?.claims.find((each) =>
      othersOn(each, pod.uid) === 0 && !devices.inventory.isPromised(each) &&
      nodes.some(({ node }) => !isUsableOn(each, node, devices))
    );
    return claim === undefined
      ? null
      : { kind: "deallocate", claim, message: "deallocation of ResourceClaim completed" };
  },
  score: {
    weight: 2,
    prepare(pod, { around }) {
      const needs = needsOf(pod, around.devices);
      if (!needs?.wishes.some(([first]) => first?.rank === 0)) return null;
      return (nodes) => {
        const raws = nodes.map(({ node }) => {
          const found = needs.on(node);
          const ways = new Set(typeof found === "string" ? [] : found.map(({ way }) => way));
          return ways.values().reduce((sum, { rank }) => sum + waysMax - (rank ?? waysMax), 0);
        });
        const { most } = extremes(raws);
        return raws.map((raw) => normalized(raw, most, "most"));
      };
    },
  },
  reserve(pod, { node, name }, { around: { devices, devices: { inventory } } }) {
    const needs = needsOf(pod, devices);
    if (needs === null) return null;
    const found = needs.on(node);
    if (typeof found === "string") return found;
    const promises = needs.claims.map((claim) =>
      inventory.promise(claim, inventory.allocationOf(claim) ?? allocationOf(claim, found, name))
    );
    return () => promises.forEach((end) => end());
  },
  hint(_pod, event) {
    if (event.kind === "AssignedPodDelete") return event.pod.pod.spec?.resourceClaims !== undefined;
    return event.kind === "DeviceChange" || event.kind === "NodeAdd" || event.kind === "NodeUpdate";
  },
} satisfies Plugin;
