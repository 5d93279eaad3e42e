import type { ProcessId } from "../../../platform/mod.ts";
import { decodeTable, isEmpty } from "../faults/mod.ts";
import { layout } from "../../directory/mod.ts";
import { ageMs, isStopped } from "./process_state.ts";
import { isAlive } from "../../system/mod.ts";

/** Thousands of simulated nodes may fall silent at once, and share one process. */
const cacheMs = 100;

/**
 * For the node lifecycle controller, which shares a machine with the kubelets: whether a silent node's kubelet is merely
 * slow. It is when its process has been there for all of the silence and is not stopped, and no fault is injected. So a
 * kubelet that an experiment kills, pauses or cuts off keeps the short grace period.
 * @param directory the cluster's own
 */
export function createKubeletLiveness(directory: string): (node: string, silentMs: number) => boolean {
  let cache = { at: -Infinity, ages: new Map<string, number>() };
  return (node, silentMs) => {
    if (performance.now() - cache.at > cacheMs) cache = { at: performance.now(), ages: readAges(directory) };
    const own = /^(worker|hollow)-\d+$/.exec(node)?.[1];
    if (own === undefined) return false;
    const age = cache.ages.get(own === "hollow" ? "hollow-nodes" : `kubelet-${node}`) ?? cache.ages.get("all-in-one");
    return age !== undefined && age > silentMs;
  };
}

/** The ages of the components that are running, by name; none while a fault is injected. */
function readAges(directory: string): Map<string, number> {
  try {
    if (!isEmpty(decodeTable(Deno.readTextFileSync(`${directory}/${layout.faults}`)))) return new Map();
    const { components }: { components: readonly (ProcessId & { name: string })[] } = JSON.parse(
      Deno.readTextFileSync(`${directory}/${layout.state}`),
    );
    const running = components.filter((each) => isAlive(each) && !isStopped(each.pid));
    return new Map(running.map((each) => [each.name, ageMs(each)]));
  } catch {
    return new Map(); // No supervisor has written them.
  }
}
