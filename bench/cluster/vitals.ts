import type { Lease } from "../../api/gen/types.ts";
import { leases } from "../../api/resources.ts";
import { requireRunning } from "../../cluster/operations/control/processes.ts";
import { residentBytes } from "../../cluster/system/processes.ts";
import type { LiveCluster } from "../live_cluster.ts";

/** Counters that stay constant in an undisturbed cluster. */
export interface FailureCounts {
  readonly term: number;
  /** The number of leader changes among the schedulers and the controller managers. */
  readonly handovers: number;
  readonly restarts: number;
}

export async function failureCountsOf({ spec, platform, direct }: LiveCluster): Promise<FailureCounts> {
  const { components } = await requireRunning(spec.name, platform);
  const { items } = await direct.list<Lease>(leases, { namespace: "kube-system" });
  const terms = components.flatMap(({ detail }) => /^term (\d+)/.exec(detail)?.[1] ?? []).map(Number);
  if (terms.length === 0) throw new Error("No member of the store has told its term");
  return {
    term: Math.max(...terms),
    handovers: items.reduce((sum, { spec }) => sum + (spec?.leaseTransitions ?? 0), 0),
    restarts: components.reduce((sum, { restarts }) => sum + restarts, 0),
  };
}

const objectHoldingKinds = ["store", "apiserver", "scheduler", "controller-manager", "hollow-nodes"];

/** Returns the resident MB of the largest process of each kind that holds objects, and the total as `all`. */
export async function memoryByKind(cluster: LiveCluster): Promise<Record<string, number>> {
  const sizes = [...await cluster.pids()].map(([name, pid]) => ({ name, mb: Math.round(residentBytes(pid) / 1e6) }));
  const largest: Record<string, number> = {};
  for (const kind of objectHoldingKinds) {
    for (const { name, mb } of sizes) if (name.startsWith(kind)) largest[kind] = Math.max(largest[kind] ?? 0, mb);
  }
  return { ...largest, all: sizes.reduce((sum, { mb }) => sum + mb, 0) };
}
