import type { Deployment, PodTemplateSpec, ReplicaSet } from "../../api/gen/types.ts";
import { podTemplateHash } from "../../api/pods.ts";
import { deployments, replicaSets } from "../../api/resources.ts";
import { equalTemplates } from "../../api/pod_templates.ts";
import { maxRevisionHistoryChars } from "../limits.ts";
import { type Action, compareByCreation, type PendingEvent } from "./action.ts";
import { controllerReference } from "./claim.ts";
import { type ReplicaCounts, rolloutLimitsOf } from "./rolling.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";

export const hashLabel = "pod-template-hash";
export const revisionAnnotation = "deployment.kubernetes.io/revision";
const historyAnnotation = "deployment.kubernetes.io/revision-history";
const desiredAnnotation = "deployment.kubernetes.io/desired-replicas";
const maxAnnotation = "deployment.kubernetes.io/max-replicas";
const nameMax = 253;
const skippedAnnotations = new Set([
  "kubectl.kubernetes.io/last-applied-configuration",
  revisionAnnotation,
  historyAnnotation,
  desiredAnnotation,
  maxAnnotation,
  "deprecated.deployment.rollback.to",
]);

/** A ReplicaSet and its pending changes, which are sent as a single patch against one resourceVersion. */
export interface ReplicaSetDraft {
  readonly replicaSet: Readonly<ReplicaSet>;
  readonly share: ReplicaCounts;
  readonly annotations: Record<string, string>;
  minReadySeconds?: number;
}

export interface DeploymentReplicaSets {
  readonly current: ReplicaSetDraft | null;
  /** The other ReplicaSets, oldest first. */
  readonly olds: readonly ReplicaSetDraft[];
  /** Whether the ReplicaSets report `terminatingReplicas`, which depends on a feature gate. */
  readonly countTerminating: boolean;
}

export function splitReplicaSets(
  deployment: Readonly<Deployment>,
  owned: readonly Readonly<ReplicaSet>[],
  countTerminating: boolean,
): DeploymentReplicaSets {
  const ordered = [...owned].sort(compareByCreation);
  const template = deployment.spec?.template;
  // If several ReplicaSets have the template, the oldest is taken, so that the choice is stable.
  const current = ordered.find((each) => sameTemplate(each.spec?.template, template));
  const members = ordered.map((replicaSet, age): ReplicaSetDraft => ({
    replicaSet,
    annotations: {},
    share: {
      name: replicaSet.metadata?.name ?? "",
      age,
      replicas: replicaSet.spec?.replicas ?? 1,
      present: isObserved(replicaSet) ? replicaSet.status?.replicas ?? 0 : Infinity,
      available: replicaSet.status?.availableReplicas ?? 0,
      maxReplicasBefore: Number(replicaSet.metadata?.annotations?.[maxAnnotation] ?? "0") || 0,
    },
  }));
  return {
    countTerminating,
    current: members.find((each) => each.replicaSet === current) ?? null,
    olds: members.filter((each) => each.replicaSet !== current),
  };
}

function isObserved(replicaSet: Readonly<ReplicaSet>): boolean {
  return (replicaSet.metadata?.generation ?? 0) <= (replicaSet.status?.observedGeneration ?? 0);
}

/** Compares pod templates, ignoring the hash label that the Deployment's template lacks. */
export function sameTemplate(a: PodTemplateSpec | undefined, b: PodTemplateSpec | undefined): boolean {
  return equalTemplates(withoutHash(a), withoutHash(b));
}

function withoutHash(template: PodTemplateSpec | undefined): PodTemplateSpec {
  const { [hashLabel]: _, ...labels } = template?.metadata?.labels ?? {};
  // Ignore `creationTimestamp: null`, which older clients send.
  const { creationTimestamp: __, labels: ___, ...metadata } = template?.metadata ?? {};
  return { ...template, metadata: { ...metadata, labels } };
}

export function replicaSetName(deployment: Readonly<Deployment>, features = defaultFeatures): string {
  const suffix = `-${hashOf(deployment)}`;
  const prefixMax = features.has("replicaSetNamesAreTruncated") ? nameMax - suffix.length : nameMax;
  return (deployment.metadata?.name ?? "").slice(0, prefixMax) + suffix;
}

function hashOf(deployment: Readonly<Deployment>): string {
  return podTemplateHash(deployment.spec?.template ?? {}, deployment.status?.collisionCount ?? 0);
}

/** Builds a ReplicaSet for the Deployment's template. @param replicas its initial size */
export function newReplicaSet(
  deployment: Readonly<Deployment>,
  name: string,
  replicas: number,
  revision: bigint,
): ReplicaSet {
  const hash = hashOf(deployment);
  const { template, selector, minReadySeconds } = deployment.spec ?? { template: {}, selector: {} };
  const labels = { ...template.metadata?.labels, [hashLabel]: hash };
  return {
    metadata: {
      name,
      ...(deployment.metadata?.namespace === undefined ? {} : { namespace: deployment.metadata.namespace }),
      labels,
      annotations: {
        ...copiedAnnotations(deployment),
        ...sizeAnnotations(deployment),
        [revisionAnnotation]: String(revision),
      },
      ownerReferences: [controllerReference(deployments, deployment)],
    },
    spec: {
      replicas,
      ...(minReadySeconds === undefined ? {} : { minReadySeconds }),
      selector: { ...selector, matchLabels: { ...selector.matchLabels, [hashLabel]: hash } },
      template: { ...template, metadata: { ...template.metadata, labels } },
    },
  };
}

function copiedAnnotations(deployment: Readonly<Deployment>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(deployment.metadata?.annotations ?? {}).filter(([key]) => !skippedAnnotations.has(key)),
  );
}

/** Returns the annotations that record the Deployment's size on a ReplicaSet, to distinguish scaling from a rollout. */
function sizeAnnotations(deployment: Readonly<Deployment>): Record<string, string> {
  const desired = deployment.spec?.replicas ?? 1;
  return { [desiredAnnotation]: String(desired), [maxAnnotation]: String(desired + rolloutLimitsOf(deployment).surge) };
}

/** Parses the revision as a 64-bit integer, as upstream does, because users and tests set arbitrary values. */
export function revisionOf(object: { metadata?: { annotations?: Record<string, string> } }): bigint {
  const text = object.metadata?.annotations?.[revisionAnnotation] ?? "";
  return /^\d{1,19}$/.test(text) ? BigInt(text) : 0n;
}

export function nextRevision(olds: readonly ReplicaSetDraft[]): bigint {
  return 1n + olds.map((each) => revisionOf(each.replicaSet)).reduce(maxRevision, 0n);
}

export function maxRevision(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

/** Updates the current ReplicaSet's annotations. A rollback gives it a new revision and records the old one. */
export function annotateCurrentSet(deployment: Readonly<Deployment>, current: ReplicaSetDraft, revision: bigint): void {
  const currentAnnotations = current.replicaSet.metadata?.annotations ?? {};
  const old = revisionOf(current.replicaSet);
  for (const [key, value] of Object.entries(copiedAnnotations(deployment))) {
    if (currentAnnotations[key] !== value) current.annotations[key] = value;
  }
  if (old < revision) {
    current.annotations[revisionAnnotation] = String(revision);
    if (old > 0) {
      const history = (currentAnnotations[historyAnnotation] ?? "").split(",").filter((each) => each !== "");
      history.push(String(old));
      while (history.join(",").length > maxRevisionHistoryChars) history.shift();
      current.annotations[historyAnnotation] = history.join(",");
    }
  }
  const minReadySeconds = deployment.spec?.minReadySeconds ?? 0;
  if ((current.replicaSet.spec?.minReadySeconds ?? 0) !== minReadySeconds) current.minReadySeconds = minReadySeconds;
}

/** Returns whether an active ReplicaSet was last scaled for a different `spec.replicas` of the Deployment. */
export function isScalingEvent(deployment: Readonly<Deployment>, { current, olds }: DeploymentReplicaSets): boolean {
  const members = current === null ? olds : [...olds, current];
  return members.some(({ replicaSet }) => isSizedForOther(deployment, replicaSet));
}

function isSizedForOther(deployment: Readonly<Deployment>, { metadata, spec }: Readonly<ReplicaSet>): boolean {
  const recorded = metadata?.annotations?.[desiredAnnotation];
  return (spec?.replicas ?? 1) > 0 && recorded !== undefined && recorded !== String(deployment.spec?.replicas ?? 1);
}

/** Returns whether the current ReplicaSet has all desired replicas available, so that old ones can be scaled to 0. */
export function isSaturated(deployment: Readonly<Deployment>, current: ReplicaSetDraft | null): boolean {
  const desired = deployment.spec?.replicas ?? 1;
  if (current === null) return false;
  const { replicaSet } = current;
  return replicaSet.metadata?.annotations?.[desiredAnnotation] === String(desired) &&
    (replicaSet.spec?.replicas ?? 1) === desired && (replicaSet.status?.availableReplicas ?? 0) === desired;
}

export function replicaSetPatches(deployment: Readonly<Deployment>, sets: DeploymentReplicaSets): Action[] {
  const actions: Action[] = [];
  for (const member of [...(sets.current === null ? [] : [sets.current]), ...sets.olds]) {
    const { replicaSet, share } = member;
    const before = replicaSet.spec?.replicas ?? 1;
    const resized = share.replicas !== before;
    // Also update stale size annotations without a resize, or every sync would detect a scaling event.
    const sizes = resized || isSizedForOther(deployment, replicaSet) ? sizeAnnotations(deployment) : {};
    const annotations = { ...member.annotations, ...sizes };
    const spec = {
      ...(resized ? { replicas: share.replicas } : {}),
      ...(member.minReadySeconds === undefined ? {} : { minReadySeconds: member.minReadySeconds }),
    };
    const patch = {
      ...(Object.keys(annotations).length === 0 ? {} : { metadata: { annotations } }),
      ...(Object.keys(spec).length === 0 ? {} : { spec }),
    };
    if (Object.keys(patch).length === 0) continue;
    const done = resized ? { done: scalingEvent(deployment, share.name, before, share.replicas) } : {};
    actions.push({ kind: "patch", info: replicaSets, object: replicaSet, patch, ...done });
  }
  return actions;
}

export function scalingEvent(
  deployment: Readonly<Deployment>,
  name: string,
  from: number,
  to: number,
): PendingEvent {
  return {
    info: deployments,
    about: deployment,
    type: "Normal",
    reason: "ScalingReplicaSet",
    message: `Scaled ${to > from ? "up" : "down"} replica set ${name} from ${from} to ${to}`,
  };
}

/** Deletes the oldest revisions beyond `revisionHistoryLimit` that are empty and settled. */
export function cleanUp(deployment: Readonly<Deployment>, olds: readonly ReplicaSetDraft[]): Action[] {
  const limit = deployment.spec?.revisionHistoryLimit ?? 10;
  const nonTerminating = olds.map((each) => each.replicaSet).filter((each) =>
    each.metadata?.deletionTimestamp === undefined
  );
  const surplus = nonTerminating.length - limit;
  if (surplus <= 0) return [];
  const objects = nonTerminating.sort((a, b) => Number(revisionOf(a) - revisionOf(b))).slice(0, surplus).filter((
    each,
  ) =>
    (each.status?.replicas ?? 0) === 0 && (each.spec?.replicas ?? 1) === 0 &&
    isObserved(each)
  );
  return objects.length === 0
    ? []
    : [{ kind: "delete", info: replicaSets, objects, sameVersion: true, propagationPolicy: "Background" }];
}
