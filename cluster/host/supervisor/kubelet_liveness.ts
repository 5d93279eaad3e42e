import type { ProcessId } from "../../../platform/mod.ts";
import { decodeTable, isEmpty } from "../faults/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { ageMs, isPaused } from "./process_state.ts";
import { isAlive } from "../../system/mod.ts";

/** Results are cached because thousands of simulated nodes share one process and may miss heartbeats together. */
const cacheMs = 100;

/**
 * Returns a check by which the node lifecycle controller tells a slow local kubelet from a failed one. A kubelet is
 * only slow if its process has run throughout the silence, is not stopped, and no fault is injected. A kubelet that an
 * experiment kills, pauses or partitions thus keeps the short grace period.
 * @param directory the cluster's data directory
 */
export function createKubeletLiveness(directory: string): (node: string, silentMs: number) => boolean {
  let cache = { at: -Infinity, ages: new Map<string, number>() };
  return (node, silentMs) => {
    if (performance.now() - cache.at > cacheMs) cache = { at: performance.now(), ages: readAges(directory) };
    const nodeKind = /^(worker|hollow)-\d+$/.exec(node)?.[1];
    if (nodeKind === undefined) return false;
    const age = cache.ages.get(nodeKind === "hollow" ? "hollow-nodes" : `kubelet-${node}`) ??
      cache.ages.get("all-in-one");
    return age !== undefined && age > silentMs;
  };
}

/** Returns the running components' process ages by name, or an empty map while a fault is injected. */
function readAges(directory: string): Map<string, number> {
  try {
    if (!isEmpty(decodeTable(Deno.readTextFileSync(`${directory}/${clusterPaths.faults}`)))) return new Map();
    const { components }: { components: readonly (ProcessId & { name: string })[] } = JSON.parse(
      Deno.readTextFileSync(`${directory}/${clusterPaths.state}`),
    );
    const running = components.filter((each) => isAlive(each) && !isPaused({ directory, ...each }));
    return new Map(running.map((each) => [each.name, ageMs(each)]));
  } catch {
    return new Map(); // No supervisor has written these files.
  }
}
