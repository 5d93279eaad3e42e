import type { Plugin } from "../core/plugin.ts";

/** Keeps pods with scheduling gates out of the active queue. @see KEP-3521 */
export const schedulingGates = {
  name: "SchedulingGates",
  preEnqueue(pod) {
    const gates = pod.spec?.schedulingGates ?? [];
    return gates.length === 0 ? null : `waiting for scheduling gates: [${gates.map(({ name }) => name).join(" ")}]`;
  },
} satisfies Plugin;
