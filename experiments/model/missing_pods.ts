/** Finds the pods that workloads lack. Their controllers create them as soon as an update removes what refuses them. */
import type { Job, Pod } from "../../api/gen/types.ts";
import { asRecord, equalJson, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import type { Features } from "../../api/versions/mod.ts";
import { nameOf, namespaceOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { hasUnfinishedRollout, replicasOf } from "../objects/workloads.ts";
import type { ClusterContents } from "./contents.ts";
import { withLargerResources } from "./default_resources.ts";
import { namesInUse, namesUsedBy } from "./helm/prerequisites.ts";
import * as limits from "./limits.ts";
import { newPodsOf } from "./new_pods.ts";
import { Readmission } from "./writes/readmission.ts";

/**
 * Returns the missing pods of each workload that has any, by its name.
 * @param released the names of the workloads to leave out, because they get their pods from the manifests
 */
export function missingPodsIn(
  contents: ClusterContents,
  released: ReadonlySet<string>,
  features: Features,
): Map<string, Pod[]> {
  const byOwner = Map.groupBy(contents.pods, ({ owner }) => ownerText(owner));
  const lacking = contents.objects.filter(keepsCreatingPods).flatMap((workload) => {
    const name = nameOf(workload);
    const present = byOwner.get(name) ?? [];
    const lasting = present.filter(({ pod }) => pod.metadata?.deletionTimestamp === undefined);
    const count = released.has(name) ? 0 : missingCountOf(workload, lasting.length);
    return count > 0 ? { name, workload, count, running: present[0]?.pod } : [];
  });
  if (lacking.length === 0) return new Map();
  const admission = new Readmission(contents, features);
  return new Map(lacking.map(({ name, workload, count, running }) => {
    const pod = nextPodOf(workload, running, admission);
    return [name, Array.from({ length: Math.min(count, limits.maxRolloutReplicas) }, () => pod)];
  }));
}

/**
 * Returns a test of whether the manifests may admit a missing pod, because they change the rules of its namespace or
 * bring an object that it names, such as its ServiceAccount.
 * @param earlier the objects of the cluster before the update
 * @param applied the names of the manifests' objects
 */
export function admissionTestOf(
  contents: ClusterContents,
  earlier: readonly KubeObject[],
  applied: ReadonlySet<string>,
): (pod: Pod) => boolean {
  const rulesIn = (objects: readonly KubeObject[]) =>
    ["ResourceQuota", "LimitRange"].flatMap((kind) => ofKind(objects, kind));
  const before = rulesIn(earlier);
  const after = rulesIn(contents.objects);
  const changed = new Set([...differingFrom(before, after), ...differingFrom(after, before)].map(namespaceOf));
  const inUse = namesInUse(contents.pods);
  // A namespace that exists may still get another Pod Security level or node selector.
  const isBrought = (name: string) => applied.has(name) && (name.startsWith("namespace/") || !inUse.has(name));
  return (pod) => changed.has(namespaceOf(pod)) || namesUsedBy(pod).some(isBrought);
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
  const isManual = getPath(workload, "spec", "updateStrategy", "type") === "OnDelete";
  const isObserved = counted("observedGeneration") >= (workload.metadata?.generation ?? 0);
  if (workload.kind === "Deployment" || workload.kind === "StatefulSet") {
    // A pause, or a partition below the number of replicas, holds back only some pods, and no status says which.
    const partition = Number(getPath(workload, "spec", "updateStrategy", "rollingUpdate", "partition") ?? 0);
    const done = isObserved ? counted("updatedReplicas") : 0;
    const isRolling = hasUnfinishedRollout(workload) && !isManual && partition < replicasOf(workload);
    return replicasOf(workload) - (isRolling ? Math.min(done, present) : present);
  }
  if (workload.kind === "DaemonSet") {
    // A status without a generation was written by hand, and may just lack the count of updated pods.
    const isRolling = !isManual && counted("observedGeneration") > 0;
    const done = isObserved ? counted("updatedNumberScheduled") : 0;
    return counted("desiredNumberScheduled") - (isRolling ? Math.min(done, present) : present);
  }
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

function nextPodOf(workload: KubeObject, running: Readonly<Pod> | undefined, admission: Readmission): Pod {
  // A DaemonSet would make none without a node.
  const kind = workload.kind === "DaemonSet" ? "ReplicaSet" : workload.kind ?? "";
  const single = { ...workload, kind, spec: { ...asRecord(getPath(workload, "spec")), replicas: 1 } };
  const { pod: admitted } = admission.prepare(newPodsOf(single, []).pods[0] ?? {});
  return running === undefined ? admitted : withContainersOf(running, admitted);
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
