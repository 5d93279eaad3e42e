import type { DaemonSet, Deployment } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allowsSurge } from "../../../controllers/core/daemon_rolling.ts";
import { rolloutLimitsOf } from "../../../controllers/core/rolling.ts";
import { isBarePod } from "../input/workloads.ts";
import { advice, rollWithoutSurge } from "../remedies/remedies.ts";
import type { Cause, Diagnosis } from "../weakness.ts";
import { stuckText } from "./_sentences.ts";

export const stepFails: Cause = {
  name: "step fails",
  meaning: "A rollout or a drain does not finish.",
  checks: { rollout: "workload" },
  explains: {
    "stuck"({ workload, evidence }, { subject }) {
      const { kind } = evidence.obstacle ?? {};
      if (
        evidence.loss.kind !== "rollout" || !["room", "spread", "exclusion", "volume", "no node"].includes(kind ?? "")
      ) return undefined;
      return {
        // The room on stand-in nodes is arbitrary, so a lack of it proves nothing.
        severity: kind === "room" && !subject.hasRealNodes ? "warning" : "error",
        explanation: stuckText(evidence),
        remedy: surges(workload.object)
          ? rollWithoutSurge(workload, "Leave a node for the surge pod")
          : advice("Leave a node that can take its new pod."),
      };
    },
    "not evicted": ({ refusal: { reason, node }, workload }) => {
      if (reason !== "no controller") return undefined;
      return isBarePod(workload) ? barePodOn(node) : {
        severity: "error",
        explanation: `Its pods do not name it as their controller, so kubectl drain refuses ${node}.`,
        remedy: advice("Drain with --force, if it replaces such a pod."),
      };
    },
    "back on node": ({ workload: { template }, evidence: { loss } }) => ({
      // The drain itself succeeds, and the loss of that node is judged by itself.
      severity: "warning",
      explanation: `Its evicted pod returns to ${loss.place}, so kubectl reports a node as drained that is not empty.`,
      remedy: advice(
        template.spec?.nodeName ? "Remove its nodeName." : "Narrow the toleration that covers a cordoned node.",
      ),
    }),
    "down": ({ workload }, { hostsOf }) => isBarePod(workload) ? barePodOn(hostsOf(workload)[0]) : undefined,
    "short": ({ workload, obstacle }, { hostsOf }) =>
      obstacle?.kind === "no controller" ? barePodOn(hostsOf(workload)[0]) : undefined,
  },
};

/** The casts follow a check of the kind. */
function surges(object: KubeObject): boolean {
  if (object.kind === "DaemonSet") return allowsSurge(object as DaemonSet);
  return object.kind === "Deployment" && rolloutLimitsOf(object as Deployment).surge > 0;
}

function barePodOn(node = "its node"): Diagnosis {
  return {
    severity: "error",
    explanation: `It has no controller, so kubectl drain refuses ${node}, and nothing replaces it after a loss.`,
    remedy: advice("Run it in a Deployment or a Job."),
  };
}
