/** Starts workloads on chosen nodes, as happens when the other nodes are full or cordoned. The scheduler still decides. */
import { isPodReady, podCondition } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import { namespaceOf } from "../../objects/objects.ts";
import type { ObjectName, Place } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { nodeNamesOf, StepTargets } from "../steps/step_targets.ts";
import type { Subject } from "../subjects/subject.ts";

const pollMs = 500;

export interface PlaceContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly signal: AbortSignal;
  readonly apply: (objects: readonly ManifestObject[]) => Promise<void>;
}

/** Applies the manifests, and last those of the workloads that have a place. @throws CliError */
export async function applyWithPlaces(
  objects: readonly ManifestObject[],
  places: readonly Place[],
  context: PlaceContext,
): Promise<void> {
  const { subject: { client, cluster, platform }, view, apply } = context;
  const manifestsOf = (some: readonly Place[]) => objects.filter((each) => some.some(({ object }) => is(each, object)));
  const placed = new Set(manifestsOf(places));
  await apply(objects.filter((each) => !placed.has(each)));
  for (const [target, some] of Map.groupBy(places, (each) => each.target)) {
    const open = new Set(nodeNamesOf(await new StepTargets(view, cluster).resolve(target)));
    if (open.size === 0) throw notReadyError(`cluster.place: ${target} is not a node or a zone`);
    const others = view.nodes.list().filter(({ metadata, spec }) =>
      !open.has(metadata?.name ?? "") && !spec?.unschedulable
    );
    const cordon = async (unschedulable: true | null) => {
      for (const { metadata: { name = "" } = {} } of others) {
        await client.patch(resources.nodes, { name }, "merge", { spec: { unschedulable } });
      }
      await platform.timers.sleep(pollMs, context.signal);
    };
    await cordon(true);
    // The pods of a dump are running already, so they are replaced.
    for (const { metadata: { name = "", namespace } = {}, spec } of some.flatMap(({ object }) => view.podsOf(object))) {
      if (!open.has(spec?.nodeName ?? "")) await client.delete(resources.pods, name, namespace);
    }
    await apply(manifestsOf(some));
    await platform.timers.sleep(pollMs, context.signal);
    const waiting = { timeoutMs: limits.startTimeoutMs, intervalMs: pollMs, signal: context.signal };
    await poll(platform, waiting, () => some.every(({ object }) => hasSettled(object, view)));
    await cordon(null);
  }
}

function is({ object }: ManifestObject, { resource, namespace, name }: ObjectName): boolean {
  return `${object.kind}s`.toLowerCase() === resource && namespaceOf(object) === namespace &&
    object.metadata?.name === name;
}

/** Whether every pod is ready, or those that are not ready need another node. */
function hasSettled(workload: ObjectName, view: ClusterView): boolean {
  const pods = view.podsOf(workload);
  const unready = pods.filter((pod) => !isPodReady(pod));
  return unready.length === 0
    ? pods.length >= view.replicasOf(workload)
    : unready.every((pod) => podCondition(pod, "PodScheduled")?.status === "False");
}
