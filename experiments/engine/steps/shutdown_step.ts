/** Follows a planned shutdown until its components have exited and its machines are off. */
import { type Fault, faultKeyOf } from "../../../cluster/host/faults/mod.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { Timeline } from "../observers/timeline.ts";
import type { Subject } from "../subjects/subject.ts";

const pollMs = 50;

/** Resolves at once for other faults. The wait is bounded, because a machine is switched off when its time is over. */
export async function awaitShutdowns(
  faults: readonly Fault[],
  { subject, view, timeline, signal }: { subject: Subject; view: ClusterView; timeline: Timeline; signal: AbortSignal },
): Promise<void> {
  const pending = new Set(faults.filter(({ shutdown }) => shutdown !== undefined).map(faultKeyOf));
  while (pending.size > 0) {
    await subject.platform.timers.sleep(pollMs, signal);
    const { table } = await subject.changeFaults(null);
    view.faults = table;
    const present = new Map(table.faults.map((fault) => [faultKeyOf(fault), fault]));
    for (const key of pending) {
      const fault = present.get(key);
      if (fault?.shutdown !== undefined) continue;
      pending.delete(key);
      if (fault === undefined) continue;
      const isOff = fault.outages?.some(({ state }) => state === "off");
      timeline.add("affected", fault.targets[0] ?? "", `${isOff ? "switched off" : "exited"} after its shutdown`);
    }
  }
}
