import { getPath } from "../../../api/json_value.ts";
import { controllerOf } from "../../../api/pods.ts";
import { needsControllerScales } from "../../../controllers/core/disruption.ts";
import { nameOf } from "../../objects/objects.ts";
import type { Damage } from "../damage.ts";
import type { Budget } from "../input/application.ts";
import { keptBy } from "../input/workloads.ts";
import { advice, allowOneEviction } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Diagnosis, Suspicion } from "../weakness.ts";
import { limitText } from "./_sentences.ts";

/** These operators move a database's primary, or release a storage agent's budget, when its node is cordoned. */
const drainingOperators = /^(postgresql\.cnpg\.io|longhorn\.io)\//;

export const budgetBlocks: Cause = {
  name: "budget blocks",
  meaning: "A PodDisruptionBudget allows no eviction, so a drain never ends.",
  checks: { drain: "budget" },
  explains: {
    "not evicted"(damage, scene) {
      const { refusal: { reason, detail, budgets: [budget] }, evidence: { loss, obstacle } } = damage;
      if (budget === undefined || reason === "several budgets") return undefined;
      if (reason === "uncountable") return { ...uncountable(detail), blamed: budget };
      if (reason === "exhausted") return { ...exhausted(damage, budget, scene), blamed: budget };
      return {
        blamed: budget,
        // The number of stand-in nodes is arbitrary, and an upgrade can drain fewer nodes at a time.
        severity: scene.subject.hasRealNodes && loss.kind === "drain" ? "error" : "warning",
        explanation:
          `It keeps ${damage.refusal.pod} until an evicted pod is ready again, which never happens: ${detail}`,
        remedy: advice(
          obstacle?.kind === "room"
            ? "Add a node for that pod before the drain."
            : "Remove that obstacle before the drain.",
        ),
      };
    },
  },
  doubts: (scene) => scene.subject.application.budgets.flatMap((budget) => futureJobsOf(budget, scene)),
};

function uncountable(why: string): Diagnosis {
  return {
    severity: "error",
    explanation: `It allows no eviction, because its controller cannot count its pods: ${why}.`,
    remedy: advice("Narrow its selector to the pods of scalable workloads, or give it a whole number as minAvailable."),
  };
}

/** The pods of a CronJob stay after they have finished, so its first run stops every later drain. */
function futureJobsOf(budget: Budget, { podsAndTemplates }: Scene): Suspicion[] {
  const [workload] = budget.workloads;
  const job = podsAndTemplates.select(budget.namespace, budget.object.spec?.selector)
    .find((each) => each.kind === "CronJob" && !getPath(each, "spec", "suspend"));
  if (job === undefined || workload === undefined || !needsControllerScales(budget.object)) return [];
  return [{
    ...uncountable(`it selects the pods that ${nameOf(job)} will make, and that has no scale`),
    blamed: budget,
  }];
}

function exhausted(
  { workload, refusal, evidence: { before } }: Damage<"not evicted">,
  budget: Budget,
  { hostsOf }: Scene,
): Diagnosis {
  if (!refusal.isReady) {
    return {
      severity: "error",
      explanation: `It has too few healthy pods, so the API refuses to evict even ${refusal.pod}, which is not ready.`,
      remedy: advice("Mend those pods, and set its unhealthyPodEvictionPolicy to AlwaysAllow."),
    };
  }
  const operator = (controllerOf(budget.object.metadata) ?? workload.object).apiVersion ?? "";
  if (drainingOperators.test(operator) && workload.replicas !== 1) {
    return {
      severity: "warning",
      explanation:
        `It allows no eviction of ${refusal.pod} now. Its operator is meant to change that once the node is cordoned.`,
      remedy: advice("Make sure that the operator runs during a drain."),
    };
  }
  if (budget.workloads.length === 0) {
    return {
      severity: "error",
      explanation:
        `It selects only some pods of ${workload.name}, and allows no eviction of ${refusal.pod}, so a drain never ends.`,
      remedy: advice("Let it select all those pods, or move its label to a pod on another node before the drain."),
    };
  }
  const replicas = budget.workloads.reduce((sum, each) => sum + (each.replicas ?? hostsOf(each).length), 0);
  const isDegraded = budget.workloads.some((each) => hostsOf(each).length < (each.replicas ?? 0));
  const { minAvailable, maxUnavailable } = budget.object.spec ?? {};
  const allowsOneOf = (count: number) =>
    (minAvailable ?? maxUnavailable) !== undefined && keptBy(budget, count) < count;
  const isStale = allowsOneOf(replicas) && !isDegraded;
  return {
    severity: "error",
    explanation:
      `Its ${isStale ? "status" : limitText(budget)} allows no eviction of ${workload.name}, which has ${before} of ` +
      `${workload.replicas ?? before} pods ready, so a drain never ends.`,
    remedy: isStale
      ? advice("Find out which pods its controller misses, with kubectl describe.")
      : allowsOneOf(replicas)
      ? advice("Find out why its other pods are not ready.")
      : replicas > 1
      ? allowOneEviction(budget)
      : advice(
        `Add a replica${
          allowsOneOf(2) ? "" : ", and give the budget maxUnavailable 1"
        }. If the budget allowed an eviction ` +
          "now, each drain would take the only pod.",
      ),
  };
}
