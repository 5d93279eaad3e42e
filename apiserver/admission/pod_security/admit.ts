import { stringifyWithBigints } from "../../../api/codec/json.ts";
import type { ObjectMeta, Pod, PodSpec, PodTemplateSpec } from "../../../api/gen/types.ts";
import { compareStrings } from "../../../api/go_text.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  cronJobs,
  daemonSets,
  deployments,
  jobs,
  namespaces,
  pods,
  podTemplates,
  replicaSets,
  replicationControllers,
  type ResourceInfo,
  statefulSets,
} from "../../../api/resources.ts";
import { forbidden, invalid } from "../../../api/status.ts";
import { asRecord, getPath, isRecord } from "../../../api/json_value.ts";
import { limits } from "../../limits.ts";
import type { ObjectDeps, WriteContext } from "../../registry/context.ts";
import { findObject } from "../../registry/write.ts";
import { parseCached } from "../../watchcache/cached.ts";
import type { AdmissionDeps, AdmissionPluginDefinition } from "../plugin.ts";
import type { Subject, Violation } from "./check.ts";
import { detailText, reasonText, violations } from "./evaluate.ts";
import { isStricter, levelText, type LevelVersion, type Policy, policyOf, sameLevel } from "./policy.ts";

type Deps = ObjectDeps & Pick<AdmissionDeps, "features">;

/**
 * Rejects pods that violate their namespace's `enforce` level. Violations of the `warn` level, also in the pod
 * templates of workloads, produce a Warning header, and those of the `audit` level an audit annotation.
 * @see KEP-2579; kubernetes staging/src/k8s.io/pod-security-admission/admission
 */
export const podSecurity: AdmissionPluginDefinition = {
  name: "PodSecurity",
  takesPart: "by default",
  make: (objects) => ({
    validate({ info, subresource, object, old }, context) {
      const mayAddContainers = subresource === "" || subresource === "ephemeralcontainers";
      if (mayAddContainers && object !== null) return admitPodSecurity(objects, context, info, object, old);
    },
  }),
};

/** @param old null for a new object */
function admitPodSecurity(
  objects: Deps,
  context: WriteContext,
  info: ResourceInfo,
  object: KubeObject,
  old: KubeObject | null,
): Promise<void> | void {
  if (info === namespaces) return admitNamespace(objects, context, object, old);
  const subject = subjectOf(info, object);
  if (subject === null || (info === pods && old !== null && !isSignificant(object as Pod, old as Pod))) return;
  const { namespace = "", name = "" } = object.metadata ?? {};
  const check = (found: Readonly<KubeObject> | null) => {
    const { policy } = policyOf(labelsOf(found ?? {}));
    if (context.annotate !== undefined) {
      if (info === pods) context.annotate(`${annotationPrefix}enforce-policy`, levelText(policy.enforce));
      const text = wouldViolate(objects, policy.audit, subject);
      if (text !== null) context.annotate(`${annotationPrefix}audit-violations`, text);
    }
    if (info === pods) enforce(objects, policy, subject, name);
    const warning = info === pods && sameLevel(policy.warn, policy.enforce)
      ? null
      : wouldViolate(objects, policy.warn, subject);
    if (warning !== null) context.warnings.push(warning);
  };
  const cached = objects.strategy(namespaces).cache.get("", namespace);
  // A namespace that the cache lacks may be new, and must not be taken for one without labels.
  return cached === undefined ? findObject(objects, namespaces, "", namespace).then(check) : check(cached.parsed);
}

const annotationPrefix = "pod-security.kubernetes.io/";

function wouldViolate({ features }: Deps, level: LevelVersion, subject: Subject): string | null {
  const found = violations(level, subject, features);
  return found.length === 0 ? null : `would violate PodSecurity "${levelText(level)}": ${detailText(found)}`;
}

/** @throws ApiError 403 if the pod violates the policy's `enforce` level */
export function enforce({ features }: Pick<Deps, "features">, policy: Policy, subject: Subject, name: string): void {
  const found = violations(policy.enforce, subject, features);
  if (found.length === 0) return;
  throw forbidden(pods, name, `violates PodSecurity "${levelText(policy.enforce)}": ${detailText(found)}`);
}

function admitNamespace(objects: Deps, context: WriteContext, object: KubeObject, old: KubeObject | null): void {
  const newPolicy = policyOf(labelsOf(object));
  const before = old === null ? null : policyOf(labelsOf(old));
  const isNew = JSON.stringify(newPolicy.problems) !== JSON.stringify(before?.problems ?? []);
  if (newPolicy.problems.length > 0 && isNew) {
    throw invalid({ group: "", kind: "Namespace" }, object.metadata?.name ?? "", newPolicy.problems);
  }
  if (before === null) return;
  const { enforce: now } = newPolicy.policy;
  const { enforce: then } = before.policy;
  const isNoStricter = now.minor === then.minor && !isStricter(now.level, then.level);
  if (now.level === "privileged" || sameLevel(now, then) || isNoStricter) return;
  context.warnings.push(...warningsForPods(objects, object.metadata?.name ?? "", now));
}

/** Returns warnings for existing pods that violate the new level. The pods keep running. */
function warningsForPods(objects: Deps, namespace: string, level: LevelVersion): string[] {
  const all = objects.strategy(pods).cache.list(namespace);
  const checkedPods = all.slice(0, limits.podSecurityPods);
  const byReason = new Map<string, string[]>();
  for (const cached of checkedPods) {
    const subject = subjectOf(pods, parseCached(cached));
    const found: Violation[] = subject === null ? [] : violations(level, subject, objects.features);
    if (found.length === 0) continue;
    const reason = reasonText(found);
    byReason.set(reason, [...byReason.get(reason) ?? [], cached.name]);
  }
  const warnings: string[] = [];
  if (checkedPods.length < all.length) {
    warnings.push(
      `new PodSecurity enforce level only checked against the first ${checkedPods.length} of ${all.length} existing pods`,
    );
  }
  if (byReason.size === 0) return warnings;
  const head = `existing pods in namespace "${namespace}" violate the new PodSecurity enforce level "${
    levelText(level)
  }"`;
  return [...warnings, head, ...[...byReason].map(([reason, names]) => podsText(names, reason)).sort(compareStrings)];
}

function podsText(names: readonly string[], reason: string): string {
  const [first = "", ...others] = [...names].sort(compareStrings);
  if (others.length === 0) return `${first}: ${reason}`;
  return `${first} (and ${others.length} other ${others.length === 1 ? "pod" : "pods"}): ${reason}`;
}

/** Returns the metadata and spec of a pod or of a workload's pod template, or null for other objects. */
function subjectOf(info: ResourceInfo, object: KubeObject): Subject | null {
  if (info === pods) return subject(object.metadata, getPath(object, "spec"));
  const template = templateOf(info, object) as PodTemplateSpec | undefined;
  return template === undefined ? null : subject(template.metadata, template.spec);
}

/** The cast is safe because decoding has already rejected malformed templates. */
function subject(metadata: ObjectMeta | undefined, spec: unknown): Subject | null {
  return isRecord(spec) ? { metadata: metadata ?? {}, spec: spec as unknown as PodSpec } : null;
}

function templateOf(info: ResourceInfo, object: KubeObject): unknown {
  switch (info) {
    case podTemplates:
      return getPath(object, "template");
    case cronJobs:
      return getPath(object, "spec", "jobTemplate", "spec", "template");
    case daemonSets:
    case deployments:
    case jobs:
    case replicaSets:
    case replicationControllers:
    case statefulSets:
      return getPath(object, "spec", "template");
  }
  return undefined;
}

/** Returns whether a pod update needs a new check because it changes images or ephemeral containers. */
function isSignificant(pod: Pod, old: Pod): boolean {
  const parts = (of: Pod) => {
    const { containers = [], initContainers = [], ephemeralContainers = [] } = of.spec ?? {} as PodSpec;
    return [containers, initContainers, ephemeralContainers].map((list) =>
      list.map(({ name, image }) => [name, image])
    );
  };
  return stringifyWithBigints(parts(pod)) !== stringifyWithBigints(parts(old));
}

function labelsOf(object: KubeObject): Labels {
  return asRecord(object.metadata?.labels) as Labels;
}
