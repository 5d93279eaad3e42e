import type { ComponentState, FaultableCluster } from "../../../cluster/host/faults/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { recoveryMaxMs } from "../clients/limits.ts";

/** How long a supervisor may still report a killed process as ready. */
export const exitDetectionMs = 300;

/** Returns the states of the store's members. */
export async function storeStates(cluster: FaultableCluster): Promise<ComponentState[]> {
  return ofStore(cluster, await cluster.states({ withLeases: false }));
}

function ofStore({ instances }: FaultableCluster, states: readonly ComponentState[]): ComponentState[] {
  const members = new Set(instances.filter(({ kind }) => kind === "store").map(({ name }) => name));
  return states.filter(({ name }) => members.has(name));
}

/**
 * Waits until every component is ready and the store has a leader.
 * @param excused the components that need not be ready
 * @returns that leader, unless the cluster has no members of a store @throws CliError if that takes too long
 */
export async function awaitRecovery(
  cluster: FaultableCluster,
  platform: Pick<Platform, "clock" | "timers">,
  signal?: AbortSignal,
  excused: ReadonlySet<string> = new Set(),
): Promise<ComponentState | undefined> {
  let missing = "";
  const recovered = await poll(platform, { timeoutMs: recoveryMaxMs, intervalMs: 50, signal }, async () => {
    const states = await cluster.states({ withLeases: false });
    const members = ofStore(cluster, states);
    const leader = members.find(({ role }) => role === "leader");
    missing = states.filter(({ name, state }) => state !== "ready" && !excused.has(name)).map(({ name }) => name).join(
      ", ",
    );
    return missing === "" && (leader !== undefined || members.length === 0) && { leader };
  });
  if (recovered !== undefined) return recovered.leader;
  throw notReadyError(`Not back within ${recoveryMaxMs / 1_000} s: ${missing || "no leader"}`);
}
