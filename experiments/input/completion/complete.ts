/** Completes manifests for a cluster in which nothing else is installed, and lists what that assumes. */
import type { Deployment, HorizontalPodAutoscaler } from "../../../api/gen/types.ts";
import { clone } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import type { Input } from "../types.ts";
import { type CompletionTarget, Draft } from "./draft.ts";
import { omitWhatCannotRun } from "./omissions.ts";
import { addReferencedObjects } from "./stand_ins.ts";
import { completeStorage } from "./storage.ts";

/**
 * Returns the objects with stand-ins for what they need and lack, and without what cannot run. The input is unchanged.
 * @param cluster the objects that the cluster already has
 */
export function complete(
  input: Input,
  cluster: readonly KubeObject[] = [],
  target: Partial<CompletionTarget> = {},
): Input {
  const objects = input.objects.map((each) => ({ ...each, object: clone(each.object) }));
  const draft = new Draft({ ...input, objects }, cluster, target);
  omitWhatCannotRun(draft);
  keepPresentReplicas(draft);
  startAtAutoscalersMinimum(draft);
  addReferencedObjects(draft);
  completeStorage(draft);
  return draft.finish();
}

/** Returns the objects of a later step without what cannot run. What they lack may be the point of the step. */
export function withoutWhatCannotRun(
  input: Input,
  cluster: readonly KubeObject[],
  target: Partial<CompletionTarget>,
): Input {
  const objects = input.objects.map((each) => ({ ...each, object: clone(each.object) }));
  const draft = new Draft({ ...input, objects }, cluster, target);
  omitWhatCannotRun(draft);
  return draft.finish();
}

/** A manifest without `replicas` leaves the number that the cluster has, unless an autoscaler's maximum is lower. */
function keepPresentReplicas(draft: Draft): void {
  const maximums = new Map(
    autoscalersOf(draft).map(({ workload, autoscaler }) => [workload, autoscaler.spec?.maxReplicas]),
  );
  for (const { object } of draft.pods) {
    const { kind = "", metadata: { name = "" } = {}, spec }: Deployment = object;
    const present = draft.inCluster<Deployment>(kind, name, namespaceOf(object))?.spec?.replicas;
    if (spec !== undefined && present !== undefined) {
      spec.replicas ??= Math.min(present, maximums.get(object) ?? Infinity);
    }
  }
}

/** The autoscaler would scale the workload at its first period, in the middle of the run. */
function startAtAutoscalersMinimum(draft: Draft): void {
  for (const { workload, autoscaler } of autoscalersOf(draft)) {
    const { minReplicas = 1 } = autoscaler.spec ?? {};
    const { replicas = 1 } = workload.spec ?? {};
    if (workload.spec === undefined || replicas === 0 || replicas >= minReplicas) continue;
    workload.spec.replicas = minReplicas;
    const name = objectText("horizontalpodautoscaler", autoscaler.metadata);
    draft.assume(
      "input-as-read",
      workload,
      "spec.replicas",
      `It starts with ${minReplicas} replicas, the minimum of ${name}.`,
    );
  }
}

/** Returns the autoscalers of the given workloads. Those of the cluster stay, unless the manifests replace them. */
function autoscalersOf(draft: Draft): { workload: Deployment; autoscaler: HorizontalPodAutoscaler }[] {
  const all = ofKind<HorizontalPodAutoscaler>([...draft.cluster, ...draft.objects], "HorizontalPodAutoscaler");
  return [...new Map(all.map((each) => [nameOf(each), each])).values()].flatMap((autoscaler) => {
    const { kind, name = "" } = autoscaler.spec?.scaleTargetRef ?? {};
    const isScalable = kind === "Deployment" || kind === "StatefulSet";
    const workload = isScalable ? draft.own<Deployment>(kind, name, namespaceOf(autoscaler)) : undefined;
    return workload === undefined ? [] : { workload, autoscaler };
  });
}
