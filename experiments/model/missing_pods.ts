/** Finds the pods that workloads lack under a quota. Their controllers create them when an update frees enough of it. */
import type { Job, Pod } from "../../api/gen/types.ts";
import { asRecord, equalJson, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import { nameOf, namespaceOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { hasUnfinishedRollout, replicasOf } from "../objects/workloads.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "./contents.ts";
import { withLargerResources } from "./default_resources.ts";
import * as limits from "./limits.ts";
import { newPodsOf } from "./new_pods.ts";
import { Quotas } from "./placement/quotas.ts";
import { Readmission } from "./writes/readmission.ts";

/**
 * Returns the missing pods of each workload that has any under a quota, by its name.
 * @param released the names of the workloads to leave out, because they get their pods from the manifests
 */
export function missingPodsIn(
  contents: ClusterContents,
  released: ReadonlySet<string>,
  features: Features,
): Map<string, Pod[]> {
  const limited = new Set(ofKind(contents.objects, "ResourceQuota").map(namespaceOf));
  const replaced = new Set(contents.replaced.map(({ owner }) => ownerText(owner)));
  const workloads = contents.objects.filter(keepsCreatingPods)
    .filter((each) => limited.has(namespaceOf(each)) && !released.has(nameOf(each)) && !replaced.has(nameOf(each)));
  if (workloads.length === 0) return new Map();
  const present = Map.groupBy(contents.pods, ({ owner }) => ownerText(owner));
  const admission = new Readmission(contents, features);
  return new Map(workloads.flatMap((each) => {
    const missing = missingPodsOf(each, present.get(nameOf(each))?.map(({ pod }) => pod) ?? [], admission);
    return missing.length > 0 ? [[nameOf(each), missing]] : [];
  }));
}

/**
 * Returns whether the manifests change a quota or a LimitRange of a missing pod's namespace. That may admit any number
 * of those pods, which then need nodes and claims too.
 * @param earlier the objects of the cluster before the update
 */
export function changesRulesOf(
  missing: readonly Pod[],
  { objects }: ClusterContents,
  earlier: readonly KubeObject[],
): boolean {
  const changed = new Set([
    ...differingFrom(ofKind(earlier, "ResourceQuota"), ofKind(objects, "ResourceQuota")),
    ...differingFrom(ofKind(earlier, "LimitRange"), ofKind(objects, "LimitRange")),
    // The defaults of a new LimitRange admit the pods that a quota has refused for stating no requests.
    ...differingFrom(ofKind(objects, "LimitRange"), ofKind(earlier, "LimitRange")),
  ].map(namespaceOf));
  return missing.some((pod) => changed.has(namespaceOf(pod)));
}

/**
 * Returns whether the manifests end a pod under a quota that missing pods and added ones compete for.
 * @param arriving the pods that the manifests add
 */
export function freesQuotaFor(
  missing: readonly Pod[],
  contents: ClusterContents,
  earlier: readonly KubeObject[],
  arriving: ReadonlySet<ClusterPod>,
): boolean {
  // The pods that end still count here, so a quota that holds all pods has not been refusing the missing ones.
  const staying = contents.pods.filter((each) => !arriving.has(each) && each.refusal === undefined && !isEnding(each));
  const present = [...staying, ...contents.replaced, ...contents.finished].map(({ pod }) => pod);
  const quotas = new Quotas(contents.objects, { present, reported: ofKind(earlier, "ResourceQuota"), ended: [] });
  for (const { pod } of arriving) quotas.count(pod);
  const freed = new Set(contents.replaced.map(({ pod }) => namespaceOf(pod)));
  return missing.some((pod) => freed.has(namespaceOf(pod)) && quotas.charge(pods, pod) !== undefined);
}

/** Returns the objects that the others lack, or have with another spec. */
function differingFrom(objects: readonly KubeObject[], others: readonly KubeObject[]): KubeObject[] {
  const specs = new Map(others.map((each) => [nameOf(each), getPath(each, "spec")]));
  return objects.filter((each) => !equalJson(getPath(each, "spec"), specs.get(nameOf(each))));
}

/** Returns whether an object's controller retries a refused pod. A Deployment stands for its ReplicaSets. */
function keepsCreatingPods({ kind = "", metadata }: KubeObject): boolean {
  if (kind === "ReplicaSet") return !metadata?.ownerReferences?.some((owner) => owner.kind === "Deployment");
  return /^(Deployment|StatefulSet|DaemonSet|Job|ReplicationController)$/.test(kind);
}

function missingCountOf(workload: KubeObject, present: number): number {
  const counted = (field: string) => Number(getPath(workload, "status", field) ?? 0);
  if (workload.kind === "Deployment" || workload.kind === "StatefulSet") {
    const isObserved = counted("observedGeneration") >= (workload.metadata?.generation ?? 0);
    const updated = isObserved ? counted("updatedReplicas") : 0;
    return replicasOf(workload) - (hasUnfinishedRollout(workload) ? updated : present);
  }
  if (workload.kind === "DaemonSet") return counted("desiredNumberScheduled") - present;
  // The pods of a Job or a ReplicaSet may be listed under its owner, so its status counts too.
  if (workload.kind !== "Job") return replicasOf(workload) - Math.max(present, counted("replicas"));
  const { spec, status } = workload as Job;
  const isDecided = status?.conditions?.some((each) =>
    /^(FailureTarget|SuccessCriteriaMet)$/.test(each.type) && each.status === "True"
  );
  // A Job without a number of completions creates no pod after the first success.
  const completions = spec?.completions ?? (counted("succeeded") > 0 ? 0 : Infinity);
  const left = isDecided ? 0 : completions - counted("succeeded");
  return Math.min(replicasOf(workload), left) - Math.max(present, counted("active"));
}

function missingPodsOf(workload: KubeObject, present: readonly Pod[], admission: Readmission): Pod[] {
  const wanted = missingCountOf(workload, present.length);
  if (wanted <= 0) return [];
  // Only the size of the pod matters, and a DaemonSet would make none without a node.
  const kind = workload.kind === "DaemonSet" ? "ReplicaSet" : workload.kind ?? "";
  const single = { ...workload, kind, spec: { ...asRecord(getPath(workload, "spec")), replicas: 1 } };
  const { pod: admitted } = admission.prepare(newPodsOf(single, []).pods[0] ?? {});
  const pod = present[0] === undefined ? admitted : withContainersOf(present[0], admitted);
  return Array.from({ length: Math.min(wanted, limits.maxRolloutReplicas) }, () => pod);
}

/** Only a running pod shows the containers that webhooks inject, and only the template shows those that it has gained. */
function withContainersOf(running: Readonly<Pod>, admitted: Readonly<Pod>): Pod {
  const pod = withLargerResources(admitted, running);
  const names = new Set(allContainers(admitted.spec).map(({ name }) => name));
  const unionOf = (field: "containers" | "initContainers") => [
    ...pod.spec?.[field] ?? [],
    ...running.spec?.[field]?.filter(({ name }) => !names.has(name)) ?? [],
  ];
  return {
    ...pod,
    spec: { ...pod.spec, containers: unionOf("containers"), initContainers: unionOf("initContainers") },
  };
}
