/** Completes manifests for a cluster in which nothing else is installed, and lists what that assumes. */
import type { Deployment, HorizontalPodAutoscaler } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { Draft, type Target } from "./draft.ts";
import { namespaceOf, objectText } from "./objects.ts";
import { omitWhatCannotRun } from "./omissions.ts";
import { addReferencedObjects } from "./stand_ins.ts";
import { completeStorage } from "./storage.ts";
import type { Input } from "./types.ts";

/**
 * Returns the objects with stand-ins for what they need and lack, and without what cannot run. The input is unchanged.
 * @param cluster the objects that the cluster already has
 */
export function complete(input: Input, cluster: readonly KubeObject[] = [], target: Partial<Target> = {}): Input {
  const objects = input.objects.map((each) => ({ ...each, object: clone(each.object) }));
  const draft = new Draft({ ...input, objects }, cluster, target);
  omitWhatCannotRun(draft);
  startAtAutoscalersMinimum(draft);
  addReferencedObjects(draft);
  completeStorage(draft);
  return draft.finish();
}

/** Returns the objects of a later step without what cannot run. What they lack may be the point of the step. */
export function withoutWhatCannotRun(input: Input, cluster: readonly KubeObject[], target: Partial<Target>): Input {
  const objects = input.objects.map((each) => ({ ...each, object: clone(each.object) }));
  const draft = new Draft({ ...input, objects }, cluster, target);
  omitWhatCannotRun(draft);
  return draft.finish();
}

/** The autoscaler would scale the workload at its first period, in the middle of the run. */
function startAtAutoscalersMinimum(draft: Draft): void {
  for (const autoscaler of draft.ownOfKind<HorizontalPodAutoscaler>("HorizontalPodAutoscaler")) {
    const { scaleTargetRef: target, minReplicas = 1, maxReplicas = Infinity } = autoscaler.spec ?? {};
    if (target?.kind !== "Deployment" && target?.kind !== "StatefulSet") continue;
    const workload = draft.own<Deployment>(target.kind, target.name, namespaceOf(autoscaler));
    const present = draft.inCluster<Deployment>(target.kind, target.name, namespaceOf(autoscaler))?.spec?.replicas;
    // A manifest without replicas leaves the number to which the autoscaler has scaled.
    if (workload?.spec !== undefined && present !== undefined && present >= minReplicas) {
      workload.spec.replicas ??= Math.min(present, maxReplicas);
    }
    const { replicas = 1 } = workload?.spec ?? {};
    if (workload?.spec === undefined || replicas === 0 || replicas >= minReplicas) continue;
    workload.spec.replicas = minReplicas;
    const name = objectText("horizontalpodautoscaler", autoscaler.metadata);
    draft.assume(workload, "spec.replicas", `It starts with ${minReplicas} replicas, the minimum of ${name}.`);
  }
}
