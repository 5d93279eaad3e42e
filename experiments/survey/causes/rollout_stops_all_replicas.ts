import { getPath } from "../../../api/json_value.ts";
import { advice, couldOverlap, rollOneByOne } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";

export const rolloutStopsAllReplicas: Cause = {
  name: "rollout stops all replicas",
  meaning: "A rollout stops every pod before a new one is ready.",
  checks: { rollout: "workload" },
  explains: {
    "down"({ workload, evidence: { loss } }) {
      if (loss.kind !== "rollout") return undefined;
      if (workload.replicas !== 1 || couldOverlap(workload)) {
        const setting = getPath(workload.object, "spec", "strategy", "type") === "Recreate"
          ? "strategy Recreate"
          : "maxUnavailable";
        const explanation = `Its ${setting} lets a rollout stop every pod before a new one is ready.`;
        return { severity: "error", explanation, remedy: rollOneByOne(workload) };
      }
      return workload.standbys.length === 0 ? undefined : {
        // The manifests do not say whether they are applied together.
        severity: "warning",
        explanation: `No pod is left if it rolls out together with ${
          workload.standbys.map(({ name }) => name).join(" and ")
        }.`,
        remedy: advice("Update them one after another."),
      };
    },
  },
};
