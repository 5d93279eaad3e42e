import type { Workload } from "../input/application.ts";
import { advice, podPatch } from "../remedies/remedies.ts";
import type { Cause, Suggestion } from "../weakness.ts";
import { shortText } from "./_sentences.ts";

export const spreadBlocks: Cause = {
  name: "spread blocks",
  meaning: "A rule that spreads the pods keeps a replacement Pending.",
  checks: { node: "workload" },
  explains: {
    "short"(damage) {
      const { kind } = damage.obstacle ?? {};
      if (kind !== "spread" && kind !== "exclusion") return undefined;
      const remedy = kind === "spread"
        ? honorTaints(damage.workload)
        : advice("Keep a spare node or zone, or drop the host port or required rule that keeps it off the others.");
      // The rule is the workload's own choice, and an outage that follows from it is a finding of its own.
      return { severity: "warning", explanation: shortText(damage), remedy };
    },
  },
};

function honorTaints(workload: Workload): Suggestion {
  const hard = workload.template.spec?.topologySpreadConstraints?.filter((each) =>
    each.whenUnsatisfiable === "DoNotSchedule"
  );
  const topologySpreadConstraints = hard?.map((each) => ({ ...each, nodeTaintsPolicy: "Honor" }));
  return {
    advice: "Set nodeTaintsPolicy to Honor, so that lost nodes do not count, or whenUnsatisfiable to ScheduleAnyway.",
    patches: [podPatch(workload, { topologySpreadConstraints })],
  };
}
