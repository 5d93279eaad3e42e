/** A patch of a template starts a rollout, which no loss of a running cluster tries. */
import type { DaemonSet, Deployment } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { getPath } from "../../../api/json_value.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { rolloutLimitsOf } from "../../../controllers/core/rolling.ts";
import { maxRolloutReplicas } from "../../model/limits.ts";
import { ephemeralClaimsOf } from "../../model/new_pods.ts";
import { Rollouts } from "../../model/placement/rollouts.ts";
import type { PodState } from "../../model/placement/simulation.ts";
import { hasEditedImage } from "../../model/unedited_pods.ts";
import { nameOf } from "../../objects/objects.ts";
import { hasUnfinishedRollout } from "../../objects/workloads.ts";
import { selectorOfService, type Workload } from "../input/application.ts";
import { hasRollout, podNameLabels } from "../input/workloads.ts";
import type { ClusterAtRest } from "../placement/model.ts";
import { patchedContents } from "./patched_subject.ts";

/** Returns why such a rollout would not finish or would do harm, by the names of the patched workloads. */
export async function unsafeRolloutsOf(
  model: ClusterAtRest,
  patches: readonly KubeObject[],
): Promise<Map<string, string>> {
  const names = new Set(patches.filter((each) => getPath(each, "spec", "template") !== undefined).map(nameOf));
  const reasons = new Map<string, string>();
  const played = new Set<string>();
  for (const workload of model.workloads.filter(({ name }) => names.has(name))) {
    const reason = whyUnsafe(workload, model);
    if (reason === undefined) played.add(workload.name);
    else reasons.set(workload.name, reason);
  }
  if (played.size === 0) return reasons;
  const { simulation, contents: earlier } = model;
  const { contents, successors } = patchedContents(earlier, patches.filter((each) => played.has(nameOf(each))));
  const workloads = new Map(
    contents.objects.filter((each) => played.has(nameOf(each))).map((each) => [nameOf(each), each]),
  );
  const rollouts = new Rollouts(
    simulation,
    contents,
    { workloads, earlier: earlier.objects, successors, areSeparate: true },
    defaultFeatures,
  );
  for (const name of await simulation.trial(() => rollouts.run(new Set()))) {
    reasons.set(name, "a step of its rollout finds no free node or quota");
  }
  return reasons;
}

function whyUnsafe(workload: Workload, model: ClusterAtRest): string | undefined {
  const ready = model.readyCountOf(workload);
  if (!hasRollout(workload)) return "the workload is paused, partitioned or updated by hand";
  if (hasUnfinishedRollout(workload.object)) return "the workload's last rollout has not finished";
  if (ready < (workload.replicas ?? 0)) return "its rollout would begin while some pods are not ready";
  if (model.podsOf(workload).some(({ pod }) => hasEditedImage(pod, workload.template))) {
    return "its rollout would undo the change of a pod's image";
  }
  if (stopsAll(workload, ready)) return "its rollout stops all pods at once";
  if (workload.object.kind === "Deployment" && workload.disks.length > 0) {
    return "a new pod may wait for a disk that an old pod holds on another node";
  }
  if ((workload.replicas ?? 0) > maxRolloutReplicas || ephemeralClaimsOf(workload.template).length > 0) {
    return `no rollout with ephemeral claims or over ${maxRolloutReplicas} replicas is tried`;
  }
  const [selector] = model.podsOf(workload).flatMap((pod) => selectorsMissingSuccessorOf(pod, workload, model));
  return selector && `its new pods may lack a label by which ${selector} selects the present ones`;
}

/** Any change of its template restarts the only pod of a StatefulSet, so that is no fault of a patch. */
function stopsAll({ object }: Workload, ready: number): boolean {
  if (object.kind !== "Deployment") {
    // The cast is safe, because a StatefulSet has the same field.
    const { maxUnavailable = 1 } = (object as DaemonSet).spec?.updateStrategy?.rollingUpdate ?? {};
    return ready > 1 && (scaledValue(maxUnavailable, ready, "up") ?? 1) >= ready;
  }
  const deployment: Deployment = object;
  return deployment.spec?.strategy?.type === "Recreate" ||
    rolloutLimitsOf(deployment).unavailable >= ready;
}

/** A pod of the next revision has only the labels of the template, and those of its name in a StatefulSet. */
function selectorsMissingSuccessorOf(pod: PodState, workload: Workload, model: ClusterAtRest): string[] {
  const ofName = Object.entries(pod.pod.metadata?.labels ?? {}).filter(([key]) => podNameLabels.includes(key));
  const labels = { ...workload.template.metadata?.labels, ...Object.fromEntries(ofName) };
  const services = [...workload.services, ...model.partialServices.get(pod)?.map(({ service }) => service) ?? []];
  return [
    ...services.filter(({ object }) => !matchesLabelSelector(selectorOfService(object), labels)),
    ...model.budgets.get(pod)?.filter(({ object }) => !matchesLabelSelector(object.spec?.selector, labels)) ?? [],
  ].map(({ object }) => nameOf(object));
}
