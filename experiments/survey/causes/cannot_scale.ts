import { advice } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { stuckText } from "./_sentences.ts";

export const cannotScale: Cause = {
  name: "cannot scale",
  meaning: "A workload cannot reach its autoscaler's maximum.",
  checks: { scale: "workload" },
  explains: {
    "stuck"({ evidence }) {
      const { kind = "" } = evidence.obstacle ?? {};
      if (evidence.loss.kind !== "scale") return undefined;
      if (kind === "admission") {
        const remedy = advice("Change its template, or the rule that now refuses its pods.");
        return { severity: "error", explanation: stuckText(evidence), remedy };
      }
      const needsVolume = kind === "attachment" || kind === "volume";
      if (!needsVolume && !["room", "spread", "exclusion", "no node"].includes(kind)) return undefined;
      const first = needsVolume
        ? "Use a volume that several nodes can mount"
        : "Make sure that nodes are added in time";
      return {
        severity: kind === "attachment" ? "error" : "warning",
        explanation: stuckText(evidence),
        remedy: advice(`${first}, or lower maxReplicas.`),
      };
    },
  },
};
