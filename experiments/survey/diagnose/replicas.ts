/** Explains why a workload had too few ready pods: none, no majority, or fewer than its budget asks for. */
import type { Deployment } from "../../../api/gen/types.ts";
import { zoneLabel } from "../../../cluster/model/mod.ts";
import { counted } from "../../engine/report/tables.ts";
import {
  type Budget,
  declaredQuorumOf,
  diskClaimsOf,
  isMetricsPort,
  keptBy,
  majorityOf,
  namedOfKind,
  standbysOf,
  whyQuorum,
  type Workload,
} from "../application.ts";
import { surveyNodesOf, zonesOf } from "../nodes.ts";
import { unknownKeysOf } from "../preferences.ts";
import * as remedies from "../remedies.ts";
import { type Diagnosis, type Severity, type Weakness, weaknessOf } from "../weakness.ts";
import { type Evidence, podRowsOf } from "./evidence.ts";

const wellKnownKeys =
  /^((topology|failure-domain\.beta)\.kubernetes\.io\/(zone|region)|(node|beta)\.kubernetes\.io\/instance-type)$/;

/** @param all the evidence about every workload of the run */
export function diagnoseReplicas(observed: Evidence, all: readonly Evidence[]): Weakness[] {
  const evidence = { ...observed, lowest: Math.max(observed.lowest, sparedPodsOf(observed)) };
  const { loss, workload, own, lowest, before } = evidence;
  if (loss.kind === "scale" || loss.kind === "webhook" || lowest >= before || hasStandby(evidence, all)) return [];
  const context = { workload, traffic: own[0]?.name };
  if (loss.kind === "upgrade") {
    return budgetOfUpgrade(evidence).map(([each, blamed]) => weaknessOf(each, blamed, context));
  }
  const diagnoses = lowest === 0
    ? noPodLeft(evidence)
    : loss.isInRollout
    ? []
    : [...tooFewLeft(evidence), ...filledZone(evidence)];
  return diagnoses.map((each) => weaknessOf(each, workload, context));
}

/**
 * Counts the ready pods outside a lost node or zone. With short timers, a lost control plane can make healthy nodes
 * NotReady for a moment, for which no placement is to blame.
 */
function sparedPodsOf({ loss: { kind, place, isInRollout }, run, workload }: Evidence): number {
  if (isInRollout || kind !== "node" && kind !== "zone") return 0;
  return podRowsOf(workload, run.podsBefore)
    .filter(({ node, zone, isReady, isTerminating }) =>
      isReady && !isTerminating && (kind === "zone" ? zone : node) !== place
    ).length;
}

/** Whether another workload served in its place throughout. */
function hasStandby({ workload, own }: Evidence, all: readonly Evidence[]): boolean {
  const standbys = standbysOf(workload, own);
  return standbys.length > 0 && all.some((each) => standbys.includes(each.workload) && each.lowest > 0);
}

/** A running cluster's workload is judged by where its pods are. Where they could be is a warning. */
function severityOf({ subject, loss }: Evidence): Severity {
  return subject.isRunning && loss.isWorstPlacement ? "warning" : "error";
}

function noPodLeft(evidence: Evidence): Diagnosis[] {
  const { loss, run, workload, before } = evidence;
  const { replicas } = workload;
  // A DaemonSet's pods belong to their nodes, so only its rollout can take more of them than it must.
  if (replicas === null && (before === 1 || loss.kind !== "rollout")) return [];
  const standbys = standbysOf(workload, evidence.own).filter((each) => evidence.workloads.includes(each));
  const common = { severity: severityOf(evidence), needs: 1 };
  // The cast is safe, because the other kinds lack the field.
  const { strategy } = (workload.object as Deployment).spec ?? {};
  // A single pod that keeps data, or that nobody calls, is meant to stop before its successor starts.
  const couldOverlap = strategy !== undefined && !remedies.keepsData(workload) &&
    evidence.own.some(({ port }) => !isMetricsPort(port));
  if (loss.kind === "rollout" && (replicas !== 1 || couldOverlap)) {
    const setting = strategy?.type === "Recreate" ? "strategy Recreate" : "maxUnavailable";
    const explanation = `Its ${setting} lets a rollout stop every pod before a new one is ready.`;
    return [{ ...common, cause: "rollout stops all replicas", explanation, remedy: remedies.rollOneByOne(workload) }];
  }
  if (replicas === 1 && (standbys.length === 0 || loss.kind === "rollout")) {
    const explanation = "It has one pod, and none while that is replaced.";
    return [
      { ...common, cause: "single replica", explanation, remedy: remedies.addReplica(workload) },
      ...heldDisk(evidence),
    ];
  }
  if (loss.isInRollout) return [inRollout(evidence)];
  if (before === 1 && standbys.length === 0) {
    const explanation = `Only 1 of its ${replicas} replicas is ready now.`;
    return [{
      ...common,
      cause: "no replica left",
      explanation,
      remedy: remedies.advice("Find out why the others are not."),
    }];
  }
  const pods = [workload, ...standbys].flatMap((each) => podRowsOf(each, run.podsBefore)).filter((
    { isReady, isTerminating },
  ) => isReady && !isTerminating);
  const isOnOneNode = loss.kind !== "zone";
  const where = isOnOneNode ? `on ${pods[0]?.node}` : `in ${pods[0]?.zone}`;
  const explanation = loss.isWorstPlacement
    ? `Nothing keeps its replicas ${
      isOnOneNode ? "on different nodes" : "in different zones"
    }. While other nodes took ` +
      `no pods, the scheduler put them all ${where}.`
    : `Its ${pods.length} ready replicas are all ${where}.`;
  const cause = isOnOneNode ? "replicas on one node" : "replicas in one zone";
  if (standbys.length > 0) {
    const also = ` That includes ${standbys.map(({ name }) => name).join(" and ")}, behind the same Service.`;
    const remedy = remedies.advice("Give them topologySpreadConstraints whose selector matches the pods of all.");
    return [{ ...common, cause, explanation: explanation + also, remedy }];
  }
  return [withUnknownKey({ ...common, cause, explanation, remedy: remedies.spread(workload) }, evidence)];
}

/** Adds that a preference has no effect because no node has its key. A patch would leave that key in place. */
function withUnknownKey(diagnosis: Diagnosis, { subject, workload }: Evidence): Diagnosis {
  const [key] = unknownKeysOf(workload, surveyNodesOf(subject.cluster));
  if (key === undefined) return diagnosis;
  // Real nodes have labels that stand-ins lack, but Kubernetes defines only a few under its own domain.
  const mayExist = !subject.hasRealNodes && (!/kubernetes\.io\//.test(key) || wellKnownKeys.test(key));
  return {
    ...diagnosis,
    severity: mayExist ? "warning" : diagnosis.severity,
    explanation: `${diagnosis.explanation} No node has the label ${key}, so the scheduler ignores its preference.`,
    remedy: remedies.advice(`Correct that topologyKey${mayExist ? ", or give your own nodes with --cluster" : ""}.`),
  };
}

/** A node that fails just during a rollout is a coincidence, whereas a budget can make a drain wait. */
function inRollout({ loss, workload }: Evidence): Diagnosis {
  const lacksBudget = loss.kind === "drain" && workload.budgets.length === 0 && workload.replicas !== null;
  return {
    cause: "no replica left",
    severity: lacksBudget ? "error" : "warning",
    needs: 1,
    explanation: `A rollout takes some of its pods, and a ${
      loss.kind === "drain" ? "drain" : "loss"
    } at that time takes the rest.`,
    remedy: lacksBudget
      ? remedies.addBudget(workload)
      : workload.object.kind === "Deployment" && !remedies.keepsData(workload)
      ? { ...remedies.rollOneByOne(workload), advice: "Set maxUnavailable to 0, or add a replica." }
      : remedies.advice("Add a replica."),
  };
}

/** Explains why a single pod with a claim that only one node can mount was not replaced. */
function heldDisk({ subject, loss, run, workload, after, obstacle }: Evidence): Diagnosis[] {
  const [claim] = diskClaimsOf(workload, namedOfKind(subject.application.objects, "PersistentVolumeClaim"));
  const isTerminating = podRowsOf(workload, run.podsAfter).some((pod) => pod.isTerminating);
  if (claim === undefined || after > 0 || obstacle !== "" || !isTerminating || loss.isInRollout) return [];
  return [{
    cause: "volume blocks",
    // A cloud deletes the Node of a machine that is gone, which releases the pod.
    severity: "warning",
    needs: 1,
    explanation: `Its pod stays Terminating on the lost node, and holds the ReadWriteOnce claim ${claim}.`,
    remedy: remedies.advice("Have lost nodes deleted, or tainted node.kubernetes.io/out-of-service."),
  }];
}

function tooFewLeft(evidence: Evidence): Diagnosis[] {
  const { subject, loss, workload, lowest, before } = evidence;
  const replicas = workload.replicas ?? 0;
  const quorum = whyQuorum(workload);
  const left = `${loss.isWorstPlacement ? "In a placement that its constraints allow, one" : "One"} ${
    loss.kind === "rollout" || loss.kind === "drain" ? loss.kind : `lost ${loss.kind}`
  } leaves ${lowest} of its ${replicas} replicas`;
  const common = { severity: severityOf(evidence), needs: majorityOf(replicas) };
  if (quorum !== undefined) {
    if (lowest >= common.needs || before < common.needs) return [];
    const explanation = `${left}, which is no majority. It counts as a quorum because of ${quorum}.`;
    const remedy = loss.kind === "rollout"
      ? remedies.rollOneByOne(workload)
      : loss.kind === "zone" && zonesOf(surveyNodesOf(subject.cluster)).length === 2
      ? remedies.advice("Use a third zone. Of two zones, one always holds the majority.")
      : remedies.spreadQuorum(workload);
    return [withUnknownKey({ ...common, cause: "quorum lost", explanation, remedy }, evidence)];
  }
  // No placement over a few zones keeps more than about half, whatever the budget asks for.
  const neededBy = (budget: Budget) =>
    budget.object.spec?.minAvailable === undefined ? 0 : Math.min(keptBy(budget, replicas), Math.ceil(replicas / 2));
  const budget = workload.budgets.find((each) => lowest < neededBy(each) && before >= neededBy(each));
  if (budget === undefined || loss.kind !== "node" && loss.kind !== "zone" || isShared(budget, evidence)) return [];
  const explanation = `${left}, whereas ${budget.name} asks for ${keptBy(budget, replicas)}.`;
  return [{
    ...common,
    needs: neededBy(budget),
    cause: "below budget",
    explanation,
    remedy: remedies.spread(workload),
  }];
}

/** Explains a zone that did not get all replicas only because the stand-in cluster has too few nodes in it. */
function filledZone({ subject, loss, run, workload, before, lowest }: Evidence): Diagnosis[] {
  if (!loss.isWorstPlacement || loss.kind !== "zone" || subject.hasRealNodes || whyQuorum(workload) !== undefined) {
    return [];
  }
  const hosts = new Set(
    podRowsOf(workload, run.podsBefore).filter(({ zone }) => zone === loss.place).map(({ node }) => node),
  );
  const size = surveyNodesOf(subject.cluster).filter(({ zone }) => zone === loss.place).length;
  const hasZoneRule = JSON.stringify(workload.template.spec).includes(`"topologyKey":"${zoneLabel}"`);
  if (hasZoneRule || hosts.size < size || before - lowest < 2) return [];
  return [{
    cause: "replicas in one zone",
    severity: "warning",
    needs: lowest + 1,
    explanation:
      `Nothing keeps its replicas in different zones. The scheduler put ${before - lowest} of ${before} in ` +
      `${loss.place}, which has only ${size} nodes here.`,
    remedy: remedies.spread(workload),
  }];
}

function isShared({ name }: Budget, { subject }: Evidence): boolean {
  return subject.application.workloads.filter(({ budgets }) => budgets.some((each) => each.name === name)).length > 1;
}

/** Explains an upgrade that evicted several pods at once. */
function budgetOfUpgrade({ subject, workload, before, lowest }: Evidence): [Diagnosis, Budget | Workload][] {
  const replicas = workload.replicas ?? 0;
  if (before - lowest < 2) return [];
  const lostMajority = lowest < majorityOf(replicas);
  const isOutage = lowest === 0 || lostMajority && whyQuorum(workload) !== undefined;
  const seen = `Draining two nodes at a time leaves ${lowest} of ${
    counted(replicas, "replica")
  } of ${workload.name} ready.`;
  const common = { severity: isOutage ? "error" : "warning", needs: lowest + 1 } as const;
  const [budget] = workload.budgets;
  if (budget === undefined) {
    const doubt = subject.knowsBudgets ? "" : " The input has no budgets at all, so it may have left out this one.";
    const severity = subject.knowsBudgets ? common.severity : "warning";
    const remedy = subject.knowsBudgets
      ? remedies.addBudget(workload)
      : remedies.advice("Include the budgets in the input.");
    return [[{ ...common, severity, cause: "no budget", explanation: seen + doubt, remedy }, workload]];
  }
  const mayBeQuorum = workload.object.kind === "StatefulSet" && lostMajority &&
    declaredQuorumOf(workload) === undefined;
  if (!isOutage && !mayBeQuorum && keptBy(budget, replicas) > 0) return [];
  const { minAvailable, maxUnavailable } = budget.object.spec ?? {};
  const limit = minAvailable === undefined ? `maxUnavailable ${maxUnavailable}` : `minAvailable ${minAvailable}`;
  const majority = lowest > 0 && lostMajority ? ", which is no majority if it is a quorum" : "";
  const explanation = `${seen} Its ${limit} allows that${majority}.`;
  return [[
    { ...common, cause: "budget allows too much", explanation, remedy: remedies.allowOneEviction(budget) },
    budget,
  ]];
}
