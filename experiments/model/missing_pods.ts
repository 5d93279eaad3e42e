/** Finds the pods that workloads lack under a quota. Their controllers create them when a rollout frees enough of it. */
import type { Deployment, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import type { Features } from "../../api/versions/mod.ts";
import { nameOf } from "../objects/objects.ts";
import { hasUnfinishedRollout, replicasOf } from "../objects/workloads.ts";
import type { ClusterContents } from "./contents.ts";
import { withLargerResources } from "./default_resources.ts";
import * as limits from "./limits.ts";
import { newPodsOf } from "./new_pods.ts";
import { Readmission } from "./writes/readmission.ts";

/**
 * Returns the missing pods of each workload that has any, by its name.
 * @param workloads Deployments and StatefulSets, with the pods that they have
 */
export function missingPodsIn(
  workloads: ReadonlyMap<KubeObject, readonly Pod[]>,
  contents: ClusterContents,
  features: Features,
): Map<string, Pod[]> {
  const admission = new Readmission(contents, features);
  return new Map(
    workloads.entries().map(([each, present]) => [nameOf(each), missingPodsOf(each, present, admission)] as const)
      .filter(([, missing]) => missing.length > 0),
  );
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
