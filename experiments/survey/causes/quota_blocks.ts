import { advice, rollWithoutSurge } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { shortText, stuckText } from "./_sentences.ts";

export const quotaBlocks: Cause = {
  name: "quota blocks",
  meaning: "A ResourceQuota refuses a pod that a rollout or a scaling needs.",
  checks: { rollout: "workload" },
  explains: {
    "stuck": ({ workload, evidence }) =>
      evidence.obstacle?.kind !== "quota" ? undefined : {
        severity: "error",
        explanation: stuckText(evidence),
        remedy: evidence.loss.kind === "rollout"
          ? rollWithoutSurge(workload, "Raise the quota")
          : advice("Raise the quota, or lower maxReplicas."),
      },
    "short": (damage) =>
      damage.obstacle?.kind !== "quota" ? undefined : {
        severity: damage.after === 0 ? "error" : "warning",
        explanation: shortText(damage),
        remedy: advice("Raise the quota."),
      },
  },
};
