/** Helpers for the controllers that create pods from a template. */
import type { Pod, PodTemplateSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isPodAvailable, isPodReady, podCondition } from "../../api/pods.ts";
import { pods as podsInfo, type ResourceInfo } from "../../api/resources.ts";
import { parseTime } from "../../api/time.ts";
import { type Action, eventsFor, minDelay } from "./action.ts";
import { controllerReference } from "./claim.ts";

export function podFromTemplate(
  info: ResourceInfo,
  owner: Readonly<KubeObject>,
  { metadata, spec }: Readonly<PodTemplateSpec>,
): Pod {
  return {
    metadata: {
      generateName: `${owner.metadata?.name ?? ""}-`,
      ...(owner.metadata?.namespace === undefined ? {} : { namespace: owner.metadata.namespace }),
      ...(metadata?.labels === undefined ? {} : { labels: metadata.labels }),
      ...(metadata?.annotations === undefined ? {} : { annotations: metadata.annotations }),
      ...(metadata?.finalizers === undefined ? {} : { finalizers: metadata.finalizers }),
      ownerReferences: [controllerReference(info, owner)],
    },
    ...(spec === undefined ? {} : { spec }),
  };
}

export function createPodsAction(info: ResourceInfo, owner: Readonly<KubeObject>, objects: readonly Pod[]): Action {
  const makeEvent = eventsFor(info, owner);
  return {
    kind: "createMany",
    info: podsInfo,
    objects,
    done: makeEvent("Normal", "SuccessfulCreate", "Created pod: {name}"),
    failed: makeEvent("Warning", "FailedCreate", "Error creating: {error}"),
  };
}

export function deletePodsAction(
  info: ResourceInfo,
  owner: Readonly<KubeObject>,
  objects: readonly Readonly<Pod>[],
): Action & { kind: "delete" } {
  const announce = eventsFor(info, owner);
  return {
    kind: "delete",
    info: podsInfo,
    objects,
    done: announce("Normal", "SuccessfulDelete", "Deleted pod: {name}"),
    failed: announce("Warning", "FailedDelete", "Error deleting: {error}"),
  };
}

/** Milliseconds until the next ready pod has been ready for `minReadySeconds`. */
export function msUntilNextAvailable(
  pods: readonly Readonly<Pod>[],
  minReadySeconds: number,
  now: number,
): number | undefined {
  if (minReadySeconds === 0) return undefined;
  let wait: number | undefined;
  for (const pod of pods) {
    if (!isPodReady(pod) || isPodAvailable(pod, minReadySeconds, now)) continue;
    const since = parseTime(podCondition(pod, "Ready")?.lastTransitionTime ?? "");
    if (since !== undefined) wait = minDelay(wait, since + minReadySeconds * 1000 - now);
  }
  return wait;
}
