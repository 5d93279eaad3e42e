/** Keeps a machine that has been removed from its cluster from being reported as running. */
import type { Platform } from "../../../platform/mod.ts";
import { failedError } from "../../system/mod.ts";
import { createLiveControl } from "../control/mod.ts";
import { clusterPaths, dataDirectory, requireSpec } from "../../directory/mod.ts";
import { type ClusterSpec, isWorkerOnly, otherMachines } from "../../model/mod.ts";

/** @throws CliError if this machine has been removed from the cluster */
export function requireMembership({ name, isRemoved }: ClusterSpec): void {
  if (!isRemoved) return;
  throw failedError(
    `This machine no longer belongs to cluster "${name}": it was removed or replaced, or the cluster was recovered without it`,
    {
      hint: `deno task cluster down --name ${name} deletes its data, after which it can join again; ` +
        `first save what is in ${dataDirectory(name)}/${clusterPaths.volumes}, the only copy of its local volumes`,
    },
  );
}

/**
 * Stores what the other machines say about this one before it starts, so that members and kubelets do not act on a
 * stale roster, or for a Node that another machine has taken over.
 * @returns false if there are machines to ask, and none responded
 */
export async function refreshMembershipBeforeStart(
  spec: ClusterSpec,
  warn: (line: string) => void,
  platform: Platform,
): Promise<boolean> {
  const hasOthers = otherMachines(spec).length > 0;
  const { askIfReplaced, markRemoved, refreshRoster } = await import("../machines/mod.ts");
  const control = createLiveControl(spec.name, platform);
  const [hasRoster, isReplaced] = await Promise.all([
    !hasOthers || refreshRoster(control),
    isWorkerOnly(spec) && askIfReplaced(spec, platform),
  ]);
  if (isReplaced) await markRemoved(control);
  if (!hasRoster) warn("No other machine serves the API: it needs a majority of the store's voters to be started");
  return hasRoster && isReplaced !== null;
}

/**
 * Asks the other machines again once this one is ready, because its components can become ready before it learns of
 * its removal. The `machines` component stores the roster and stops them, so this function writes nothing.
 * @throws CliError if this machine has been removed from the cluster
 */
export async function confirmMembership(spec: ClusterSpec, platform: Platform): Promise<void> {
  const { askIfReplaced, fetchOtherRosters, withRoster } = await import("../machines/mod.ts");
  const rosters = await fetchOtherRosters(spec, platform);
  if (isWorkerOnly(spec) && await askIfReplaced(spec, platform)) requireMembership({ ...spec, isRemoved: true });
  // The spec is read after the requests, so that a removal that was stored meanwhile counts.
  const current = await requireSpec(spec.name, platform.disk);
  requireMembership(rosters.reduce(withRoster, current));
}
