/** Explains a pod that did not return, and a rollout, scaling or drain that did not finish. */
import { tolerates } from "../../../api/pods.ts";
import { timeText } from "../../engine/report/tables.ts";
import type { Workload } from "../application.ts";
import { losesControlPlane, maximumOf } from "../losses.ts";
import * as remedies from "../remedies.ts";
import { type Diagnosis, type Weakness, weaknessOf } from "../weakness.ts";
import { type Evidence, podRowsOf } from "./evidence.ts";

/** The kinds of obstacles, by the words of the API, the kubelet and the scheduler. The first that matches decides. */
const obstaclePatterns = {
  quota: /exceeded quota|failed quota/,
  attachment: /Multi-Attach/,
  volume:
    /volume node affinity|PersistentVolume's node affinity|no available volume zone|available persistent volumes/i,
  spread: /topology spread/,
  exclusion: /anti-affinity|free ports/,
  room: /Insufficient|Too many pods/,
} as const;

type ObstacleKind = keyof typeof obstaclePatterns | "other";

function kindOf(obstacle: string): ObstacleKind {
  // The cast is safe, because the keys are those of the table.
  const kinds = Object.keys(obstaclePatterns) as (keyof typeof obstaclePatterns)[];
  // A node that has no room would otherwise have taken the pod, whatever excludes it from the others.
  if (obstaclePatterns.room.test(obstacle) && !obstaclePatterns.volume.test(obstacle)) return "room";
  return kinds.find((kind) => obstaclePatterns[kind].test(obstacle)) ?? "other";
}

/** Whether more nodes, or pods to preempt, could remove the obstacle. */
export function dependsOnOtherNodes(obstacle: string): boolean {
  return /^(room|exclusion|spread|other)$/.test(kindOf(obstacle)) && obstacle.includes("nodes are available");
}

/** Returns the obstacle as a sentence, without the name of the pod, which differs from run to run. */
export function obstacleText(obstacle: string): string {
  return obstacle.replace(/^pod\/[^ ]*: /, "").replace(/^.*Multi-Attach.*/s, "its volume is attached to another node")
    .replace(/\.?\s*$/, ".");
}

/** @param all the evidence about every workload of the run */
export function diagnoseObstacles(evidence: Evidence, all: readonly Evidence[]): Weakness[] {
  const { subject, loss, workload, own } = evidence;
  const context = { workload, traffic: own[0]?.name };
  const blame = (diagnoses: readonly Diagnosis[]) => diagnoses.map((each) => weaknessOf(each, workload, context));
  if (loss.kind === "rollout") return blame(stuckRollout(evidence));
  if (loss.kind === "scale") return blame(stuckScaling(evidence));
  if (loss.isInRollout || loss.isWorstPlacement || workload.replicas === null) return [];
  if (loss.kind === "drain" || loss.kind === "upgrade") {
    const blocking = blockingBudgets(evidence, all);
    // The pods that wait for a node during an upgrade get it back at its next step.
    const isStuck = loss.kind === "drain" || evidence.run.problems.length > 0;
    return blocking.length > 0 || !isStuck ? blocking : blame(notReplaced(evidence));
  }
  const isLoss = loss.kind === "node" || loss.kind === "zone";
  return isLoss && !losesControlPlane(loss, subject) ? blame(notReplaced(evidence)) : [];
}

function stuckRollout({ subject, loss, workload, isRolledOut, obstacle }: Evidence): Diagnosis[] {
  if (isRolledOut || obstacle === "") return [];
  const kind = kindOf(obstacle);
  // A rollout away from a full node says nothing about a workload that may run only there.
  if (loss.workloads !== undefined && kind !== "attachment") return [];
  const common = { severity: "error", explanation: `The rollout does not finish: ${obstacleText(obstacle)}` } as const;
  if (kind === "quota") {
    return [{ ...common, cause: "quota blocks", remedy: remedies.rollWithoutSurge(workload, "Raise the quota") }];
  }
  if (kind === "attachment") return [{ ...common, cause: "volume blocks", remedy: remedies.recreate(workload) }];
  const severity = kind === "room" && !subject.hasRealNodes ? "warning" : "error";
  const remedy = remedies.rollWithoutSurge(workload, "Leave a node for the surge pod");
  return [{ ...common, severity, cause: "step fails", remedy }];
}

function stuckScaling({ subject, workload, after, obstacle }: Evidence): Diagnosis[] {
  const kind = kindOf(obstacle);
  if (after >= maximumOf(workload) || obstacle === "" || kind === "room" && !subject.hasRealNodes) return [];
  const explanation = `It reaches ${after} of the ${maximumOf(workload)} replicas that ${workload.autoscaler?.name} ` +
    `may ask for: ${obstacleText(obstacle)}`;
  if (kind === "quota") {
    const remedy = remedies.advice("Raise the quota, or lower maxReplicas.");
    return [{ cause: "quota blocks", severity: "error", explanation, remedy }];
  }
  const remedy = remedies.advice(
    kind === "attachment" || kind === "volume"
      ? "Use a volume that several nodes can mount, or lower maxReplicas."
      : "Make sure that nodes are added in time, or lower maxReplicas.",
  );
  return [{ cause: "cannot scale", severity: kind === "attachment" ? "error" : "warning", explanation, remedy }];
}

/** Explains a workload that has not returned to its size by the end of the run. */
function notReplaced(evidence: Evidence): Diagnosis[] {
  const { subject, loss, workload, before, after, obstacle } = evidence;
  if (after >= before) return [];
  if (obstacle === "") return toleratedLoss(evidence);
  const explanation = `It stays at ${after} of ${workload.replicas} ready pods: ${obstacleText(obstacle)}`;
  const common = { severity: "warning", explanation, needs: before } as const;
  switch (kindOf(obstacle)) {
    case "quota":
      return [{
        ...common,
        cause: "quota blocks",
        remedy: remedies.advice("Raise the quota: a pod counts until it is gone."),
      }];
    case "attachment":
    case "volume": {
      // A replica with a disk of its own is meant to wait for it, while the others serve.
      if (workload.object.kind === "StatefulSet" && after > 0 && evidence.run.problems.length === 0) return [];
      const remedy = remedies.advice(
        "Use a volume that other nodes and zones can mount, or replicas with a volume each.",
      );
      return [{ ...common, cause: "volume blocks", remedy }];
    }
    case "spread":
      return [{ ...common, cause: "spread blocks", remedy: remedies.honorTaints(workload) }];
    case "exclusion": {
      const remedy = remedies.advice("Keep a spare node or zone, or make the rule a preference.");
      return [{ ...common, cause: "spread blocks", remedy }];
    }
    case "room": {
      const severity = subject.hasRealNodes && loss.kind !== "upgrade" ? "error" : "warning";
      const remedy = remedies.advice("Add nodes, lower its requests, or give it a higher priority than other pods.");
      return [{ ...common, severity, cause: "no room", remedy }];
    }
    case "other": {
      // A workload that is tied to the lost place has a finding of its own, and a stand-in pool has any size.
      if (after === 0 || !subject.hasRealNodes) return [];
      return [{
        ...common,
        cause: "no room",
        remedy: remedies.advice("Add nodes that it may run on, in other zones."),
      }];
    }
  }
}

/** A lost node gets its taint within this time. */
const taintDelayMs = 60_000;

function toleratedLoss({ run, loss, workload, before, after }: Evidence): Diagnosis[] {
  const taint = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" };
  const isOnLost = ({ node, zone }: { node: string; zone: string }) =>
    (loss.kind === "zone" ? zone : node) === loss.place;
  const stays = podRowsOf(workload, run.podsAfter).some((pod) => isOnLost(pod) && !pod.isTerminating);
  const toleration = workload.template.spec?.tolerations?.find((each) => tolerates(each, taint));
  const seconds = toleration?.tolerationSeconds;
  // A pod also outstays a short toleration if evictions stop, as they do when every node is lost.
  const isTolerated = toleration !== undefined && (seconds ?? Infinity) * 1_000 + taintDelayMs > run.durationMs;
  if (!stays || !isTolerated || loss.kind === "drain" || workload.object.kind === "StatefulSet") return [];
  return [{
    cause: "never replaced",
    severity: "warning",
    needs: before,
    explanation:
      `It still has ${after} of ${workload.replicas} ready pods after ${timeText(run.durationMs)}, because ` +
      `its pods tolerate ${taint.key}.`,
    remedy: remedies.advice(
      seconds === undefined
        ? "Narrow that toleration, or give it tolerationSeconds."
        : `Lower its tolerationSeconds of ${seconds}.`,
    ),
  }];
}

/** Blames a budget only if the API refused evictions although every pod that could be ready was. */
function blockingBudgets({ loss, run, workload, own, before }: Evidence, all: readonly Evidence[]): Weakness[] {
  if (!run.problems[0]?.includes("have not left") || loss.kind === "upgrade") return [];
  const remains = podRowsOf(workload, run.podsAfter).some(({ node, isTerminating }) =>
    node === loss.place && !isTerminating
  );
  const [budget, ...others] = workload.budgets;
  if (!remains || budget === undefined) return [];
  const context = { workload, traffic: own[0]?.name };
  if (others.length > 0) {
    const last = others.at(-1) ?? budget;
    const explanation = `The pods of ${workload.name} have ${
      workload.budgets.map(({ name }) => name).join(" and ")
    }, ` +
      "and the API refuses to evict a pod with several budgets.";
    const remedy = remedies.deleteBudget(last);
    return [weaknessOf({ cause: "budgets overlap", severity: "error", explanation, remedy }, last, context)];
  }
  const isCovered = ({ budgets }: Workload) => budgets.some(({ name }) => name === budget.name);
  if (all.some((each) => isCovered(each.workload) && each.lowest < each.before)) return [];
  const { minAvailable, maxUnavailable } = budget.object.spec ?? {};
  const limit = minAvailable === undefined ? `maxUnavailable ${maxUnavailable}` : `minAvailable ${minAvailable}`;
  const isDegraded = before < (workload.replicas ?? 0);
  return [weaknessOf(
    {
      cause: "budget blocks",
      severity: "error",
      explanation: `Its ${limit} allows no eviction of ${workload.name}, which has ${before} of ${workload.replicas} ` +
        "pods ready, so a drain never ends.",
      remedy: isDegraded
        ? remedies.advice("Find out why its other pods are not ready.")
        : workload.replicas === 1
        ? remedies.advice("Add a replica. If the budget allowed an eviction now, each drain would take the only pod.")
        : remedies.allowOneEviction(budget),
    },
    budget,
    context,
  )];
}
