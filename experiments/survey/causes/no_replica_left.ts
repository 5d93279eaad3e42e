import type { Evidence } from "../evidence.ts";
import { podNameLabels } from "../input/workloads.ts";
import { addBudget, advice, keepsData, rollOneByOne } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Diagnosis } from "../weakness.ts";
import { isAllInPlace } from "./_placement.ts";

export const noReplicaLeft: Cause = {
  name: "no replica left",
  meaning: "A workload or a Service has no ready pod, or a loss leaves none because others were down already.",
  checks: { rollout: "workload" },
  explains: {
    "down"({ workload, evidence }, scene) {
      if (evidence.loss.isInRollout) return inRollout(evidence, scene);
      const family = [workload, ...workload.standbys];
      const replicas = family.reduce((sum, each) => sum + (each.replicas ?? 1), 0);
      const ready = workload.standbys.reduce((sum, each) => sum + scene.hostsOf(each).length, evidence.before);
      if (!isAllInPlace(evidence) || ready > 1 || replicas === 1) return undefined;
      const explanation = `Only 1 of its ${replicas} replicas is ready now.`;
      return {
        severity: "error",
        explanation,
        remedy: advice("Repair the others. kubectl describe shows why they are not ready."),
      };
    },
    "not ready": ({ workload }) => ({
      // A dump may have caught it while it was starting.
      severity: "warning",
      explanation: `None of its ${workload.replicas === null ? "pods" : `${workload.replicas} replicas`} is ready now.`,
      remedy: advice("Repair those pods. kubectl describe shows why they are not ready."),
    }),
    "no ready endpoints": () => ({
      severity: "warning",
      explanation: "None of the pods that it selects is ready now.",
      remedy: advice("Repair those pods. kubectl describe shows why they are not ready."),
    }),
    "endpoints lost": ({ service, workload }) => ({
      blamed: service,
      // The labels that tell the pods of one workload apart come from a program, which may move them.
      severity: "warning",
      explanation:
        `It selects only some pods of ${workload.name}, and has no endpoint until another pod gets their labels.`,
      remedy: advice(
        "If a program moves those labels, time that failover with an experiment. If they only name a pod, accept this.",
      ),
      // A Service for one pod of a StatefulSet is meant to have no endpoint while that pod is away.
      isInformational: podNameLabels.some((key) => service.object.spec?.selector?.[key] !== undefined),
    }),
  },
};

/** A node that fails just during a rollout is a coincidence, whereas a budget can make a drain wait. */
function inRollout({ loss, workload }: Evidence, scene: Scene): Diagnosis {
  const what = loss.kind === "drain" ? "drain" : "loss";
  const explanation = `A rollout takes some of its pods, and a ${what} at that time takes the rest.`;
  if (loss.kind === "drain" && workload.budgets.length === 0 && workload.replicas !== 1) {
    return { severity: "error", explanation, remedy: addBudget(workload, scene) };
  }
  const remedy = workload.object.kind === "Deployment" && !keepsData(workload)
    ? { ...rollOneByOne(workload), advice: "Set maxUnavailable to 0, or add a replica." }
    : advice("Add a replica.");
  return { severity: "warning", explanation, remedy };
}
