import type { Cluster } from "../types.ts";
import type { MemberView, PlacementContext } from "./situation.ts";

export function cluster(name: string, spec: Partial<Cluster["spec"]> = {}): Cluster {
  const secretRef = { namespace: "karmada-cluster", name };
  return { metadata: { name }, spec: { syncMode: "Push", apiEndpoint: `https://${name}`, secretRef, ...spec } };
}

/** Builds a member that has been Ready for an hour and does not run the template yet. */
export function member(name: string, more: Partial<MemberView> = {}): MemberView {
  return {
    name,
    cluster: cluster(name),
    isReady: true,
    silentMs: 0,
    readyMs: 3_600_000,
    room: 100,
    healthyAt: undefined,
    unhealthyMs: undefined,
    ...more,
  };
}

export const silent: Partial<MemberView> = { isReady: false, silentMs: 60_000, readyMs: 0 };

export function situation(more: Partial<PlacementContext>): PlacementContext {
  return {
    settings: {},
    replicas: 6,
    mobility: "free",
    salt: 0,
    previous: {},
    members: ["a", "b", "c"].map((name) => member(name)),
    hasQuorum: true,
    now: 0,
    ...more,
  };
}
