/** Finds the pods that would stop a drain, and that no run can include because nothing would replace them there. */
import type { Pod, PodDisruptionBudget } from "../../../api/gen/types.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import { isMirrorPod, isPodReady, isPodTerminal, staysWithNode } from "../../../api/pods.ts";
import { nameOf } from "../../engine/input/portable.ts";
import { inNamespaces, type Named, namedOfKind, owns } from "../application.ts";
import type { Subject } from "../input.ts";
import * as remedies from "../remedies.ts";
import type { SavedState } from "../saved_state.ts";
import { type Diagnosis, type Weakness, weaknessOf } from "../weakness.ts";

export function diagnoseDrains(subject: Subject, state: SavedState): Weakness[] {
  return [...barePods(subject, state), ...subject.isRunning ? exhaustedBudgets(subject, state) : []];
}

function barePods({ application, given }: Subject, state: SavedState): Weakness[] {
  const nodes = new Map(
    state.pods.filter((pod) => state.foreignPods.has(pod)).map((pod) => [nameOf(pod), pod.spec?.nodeName]),
  );
  const judged = new Set(namedOfKind(application.objects, "Pod").map(({ name }) => name));
  return namedOfKind<Pod>(given, "Pod").flatMap((pod) => {
    const node = nodes.get(pod.name);
    const hasController = pod.object.metadata?.ownerReferences?.some(({ controller }) => controller);
    if (!node || !judged.has(pod.name) || hasController || isMirrorPod(pod.object)) return [];
    const diagnosis: Diagnosis = {
      cause: "step fails",
      severity: "error",
      explanation: `It has no controller, so kubectl drain refuses ${node}, and nothing replaces it after a loss.`,
      remedy: remedies.advice("Run it in a Deployment or a Job."),
    };
    return [{ ...weaknessOf(diagnosis, pod), blockedNodes: [node] }];
  });
}

/** The status of a budget in the dump is the evidence for the pods of operators, and for those that are not ready. */
function exhaustedBudgets({ given, application }: Subject, state: SavedState): Weakness[] {
  const podsIn = inNamespaces(namedOfKind<Pod>(given, "Pod"));
  const workloadsIn = inNamespaces(application.workloads);
  const foreign = new Set([...state.foreignPods].map(nameOf));
  return namedOfKind<PodDisruptionBudget>(given, "PodDisruptionBudget").flatMap((budget) => {
    const { spec, status } = budget.object;
    if (status?.disruptionsAllowed !== 0) return [];
    // The API evicts a pod that is pending or being deleted without asking its budget.
    const covered = podsIn(budget.namespace).filter(({ object }) =>
      matchesLabelSelector(spec?.selector, object.metadata?.labels) && object.status?.phase === "Running" &&
      !object.metadata?.deletionTimestamp && !isPodTerminal(object) && !staysWithNode(object)
    );
    const keepsUnready = spec?.unhealthyPodEvictionPolicy !== "AlwaysAllow" &&
      (status.currentHealthy ?? 0) < (status.desiredHealthy ?? 0);
    const unready = covered.filter(({ object }) => keepsUnready && !isPodReady(object));
    const ofOperators = covered.filter(({ name, object }) => foreign.has(name) && isPodReady(object));
    const blocked = unready.length > 0 ? unready : ofOperators;
    if (blocked.length === 0) return [];
    const workload = workloadsIn(budget.namespace).find((each) => owns(each, blocked[0]?.object.metadata));
    const diagnosis = unready.length > 0 ? unreadyPods(unready) : operatorsPods;
    const blockedNodes = blocked.map(({ object }) => object.spec?.nodeName ?? "");
    return [{ ...weaknessOf(diagnosis, budget, { workload }), blockedNodes }];
  });
}

function unreadyPods([first]: readonly Named<Pod>[]): Diagnosis {
  return {
    cause: "budget blocks",
    severity: "error",
    explanation:
      `Its status has too few healthy pods, so the API refuses to evict even ${first?.name}, which is not ready.`,
    remedy: remedies.advice("Mend those pods, and set its unhealthyPodEvictionPolicy to AlwaysAllow."),
  };
}

const operatorsPods: Diagnosis = {
  cause: "budget blocks",
  severity: "warning",
  explanation: "Its status allows no eviction now. Its pods belong to a controller that does not run here, which may " +
    "move them when their node is cordoned.",
  remedy: remedies.advice("Look up how that controller handles a drain."),
};
