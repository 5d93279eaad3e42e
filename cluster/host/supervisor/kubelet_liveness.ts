import type { ProcessId } from "../../../platform/mod.ts";
import { decodeTable, impairedComponents, namesIn } from "../faults/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { ageMs, isPaused } from "./process_state.ts";
import { isAlive } from "../../system/mod.ts";

/** Results are cached because thousands of simulated nodes share one process and may miss heartbeats together. */
const cacheMs = 100;

/**
 * Returns a check by which the node lifecycle controller tells a slow local kubelet from a failed one. A kubelet is
 * only slow if its process has run throughout the silence, is not stopped, and has no injected fault. A kubelet that an
 * experiment kills, pauses or partitions thus keeps the short grace period.
 * @param directory the cluster's data directory
 */
export function createKubeletLiveness(directory: string): (node: string, silentMs: number) => boolean {
  let cache = { at: -Infinity, ...nothingKnown };
  return (node, silentMs) => {
    if (performance.now() - cache.at > cacheMs) cache = { at: performance.now(), ...readProcesses(directory) };
    const nodeKind = /^(worker|hollow)-\d+$/.exec(node)?.[1];
    const component = nodeKind === "hollow" ? "hollow-nodes" : `kubelet-${node}`;
    if (nodeKind === undefined || [node, component, "all-in-one"].some((name) => cache.broken.has(name))) return false;
    const age = cache.ages.get(component) ?? cache.ages.get("all-in-one");
    return age !== undefined && age > silentMs;
  };
}

interface Processes {
  /** The running components' ages by name. */
  readonly ages: ReadonlyMap<string, number>;
  /** The components and nodes with an injected fault. */
  readonly broken: ReadonlySet<string>;
}

const nothingKnown: Processes = { ages: new Map(), broken: new Set() };

function readProcesses(directory: string): Processes {
  try {
    const table = decodeTable(Deno.readTextFileSync(`${directory}/${clusterPaths.faults}`));
    const { components }: { components: readonly (ProcessId & { name: string })[] } = JSON.parse(
      Deno.readTextFileSync(`${directory}/${clusterPaths.state}`),
    );
    const running = components.filter((each) => isAlive(each) && !isPaused({ directory, ...each }));
    const broken = new Set([
      ...impairedComponents(table, components),
      ...namesIn(table, "node"),
      ...table.faults.flatMap(({ clocks = [], disks = [] }) => [...clocks, ...disks].map(({ component }) => component)),
    ]);
    return { ages: new Map(running.map((each) => [each.name, ageMs(each)])), broken };
  } catch {
    return nothingKnown; // No supervisor has written these files.
  }
}
