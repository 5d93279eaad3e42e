import type { Container } from "../../../api/gen/types.ts";
import type { Workload } from "../input/application.ts";
import { cutContainerOf, stopMsOf } from "../input/workloads.ts";
import { podPatch } from "../remedies/remedies.ts";
import type { Cause, Diagnosis } from "../weakness.ts";

export const gracePeriodTooShort: Cause = {
  name: "grace period too short",
  meaning: "A container is killed before it has shut down.",
  checks: { rollout: "workload" },
  explains: {
    "killed": ({ workload, container }) => diagnosisOf(workload, container),
    "failed requests"({ workload, failure }) {
      const container = failure === "stopped" ? cutContainerOf(workload) : undefined;
      return container && diagnosisOf(workload, container);
    },
  },
};

function diagnosisOf(workload: Workload, container: Container): Diagnosis {
  const seconds = Math.ceil(stopMsOf(workload, container) / 1_000);
  const terminationGracePeriodSeconds = seconds + 30;
  return {
    severity: "error",
    explanation: `Its container ${container.name} needs ${seconds} s for its preStop hook and shutdown, and is ` +
      `killed after terminationGracePeriodSeconds ${workload.template.spec?.terminationGracePeriodSeconds ?? 30}.`,
    remedy: {
      advice: `Set terminationGracePeriodSeconds to ${terminationGracePeriodSeconds}.`,
      patches: [podPatch(workload, { terminationGracePeriodSeconds })],
    },
  };
}
