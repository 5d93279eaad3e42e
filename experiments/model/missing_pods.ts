/** Finds the pods that workloads lack under a quota. Their controllers create them when an update frees enough of it. */
import type { Deployment, Pod } from "../../api/gen/types.ts";
import { equalJson, getPath } from "../../api/json_value.ts";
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
 * Returns the missing pods of each Deployment and StatefulSet that has any under a quota, by its name.
 * @param released the names of the workloads to leave out, because they get their pods from the manifests
 */
export function missingPodsIn(
  contents: ClusterContents,
  released: ReadonlySet<string>,
  features: Features,
): Map<string, Pod[]> {
  const limited = new Set(ofKind(contents.objects, "ResourceQuota").map(namespaceOf));
  const replaced = new Set(contents.replaced.map(({ owner }) => ownerText(owner)));
  const workloads = ["Deployment", "StatefulSet"].flatMap((kind) => ofKind(contents.objects, kind))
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
 * Returns the names of the workloads whose added pods may lose their quota or node to the missing pods of others. That
 * needs manifests that change a quota or a LimitRange, or end a pod, since the others' pods stay refused otherwise.
 * @param earlier the objects of the cluster before the update
 */
export function workloadsThatMayLoseFreedQuota(
  contents: ClusterContents,
  added: ReadonlySet<ClusterPod>,
  earlier: readonly KubeObject[],
  features: Features,
): string[] {
  const changed = new Set([
    ...differingFrom(ofKind(earlier, "ResourceQuota"), ofKind(contents.objects, "ResourceQuota")),
    ...differingFrom(ofKind(earlier, "LimitRange"), ofKind(contents.objects, "LimitRange")),
    // The defaults of a new LimitRange admit the pods that a quota has refused for stating no requests.
    ...differingFrom(ofKind(contents.objects, "LimitRange"), ofKind(earlier, "LimitRange")),
  ].map(namespaceOf));
  const ended = contents.replaced.map(({ pod }) => pod);
  const freed = changed.union(new Set(ended.map(namespaceOf)));
  // The first hooks have ended before anything is freed.
  const arriving = [...added].filter(({ owner, hook }) => (!hook || hook === "post") && freed.has(owner.namespace));
  if (arriving.length === 0) return [];
  const owners = arriving.map(({ owner }) => owner);
  const staying = contents.pods.filter((each) => !added.has(each) && each.refusal === undefined && !isEnding(each));
  const present = [...staying, ...contents.finished].map(({ pod }) => pod);
  const quotas = new Quotas(contents.objects, { present, reported: ofKind(earlier, "ResourceQuota"), ended });
  for (const { pod } of arriving) quotas.count(pod);
  const missing = [...missingPodsIn(contents, new Set(owners.map(ownerText)), features).values()].flat();
  // A changed rule may admit any number of them, which then need nodes and claims too.
  const competing = missing.filter((pod) => changed.has(namespaceOf(pod)) || quotas.charge(pods, pod) !== undefined);
  const contested = new Set(competing.map(namespaceOf));
  return [...new Set(owners.filter(({ namespace }) => contested.has(namespace)).map(ownerText))];
}

/** Returns the objects that the others lack, or have with another spec. */
function differingFrom(objects: readonly KubeObject[], others: readonly KubeObject[]): KubeObject[] {
  const specs = new Map(others.map((each) => [nameOf(each), getPath(each, "spec")]));
  return objects.filter((each) => !equalJson(getPath(each, "spec"), specs.get(nameOf(each))));
}

function missingPodsOf(workload: KubeObject, present: readonly Pod[], admission: Readmission): Pod[] {
  const { spec, status, metadata }: Deployment = workload;
  const isObserved = (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
  const updated = isObserved ? status?.updatedReplicas ?? 0 : 0;
  const wanted = replicasOf(workload) - (hasUnfinishedRollout(workload) ? updated : present.length);
  if (wanted <= 0) return [];
  const single = { ...workload, spec: { ...spec, replicas: 1 } };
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
