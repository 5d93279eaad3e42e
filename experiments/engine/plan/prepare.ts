/** Completes a variant's manifests and nodes for the system that will run it. */
import type { KubeObject } from "../../../api/meta.ts";
import { complete, withoutWhatCannotRun } from "../../input/completion/complete.ts";
import type { CompletionTarget } from "../../input/completion/draft.ts";
import { ignoredFieldsOf } from "../../input/completion/field_classes.ts";
import { replaceNamesOfStep, withNodePools } from "../../input/completion/node_pools.ts";
import { withNodeSizes } from "../../input/completion/node_sizes.ts";
import { suspendedJobsOf } from "../../input/completion/omissions.ts";
import { containerAssumptionsOf } from "../../input/completion/simulated_containers.ts";
import { withKeptFields } from "../../model/writes/updated_objects.ts";
import type { Assumption } from "../../objects/assumption.ts";
import { namespaceOf, ofKind } from "../../objects/objects.ts";
import { chaosMeshAdvice, isChaosMesh } from "../experiment_file/chaos_mesh.ts";
import { allStepsOf } from "../experiment_file/steps.ts";
import type { ClusterDescription, Step, Variant } from "../experiment_file/types.ts";

/** The result's `cluster.assumptions` lists every change. A variant without a cluster of its own stays as it is. */
export function prepareVariant(variant: Variant, { isVirtual }: { readonly isVirtual: boolean }): Variant {
  if (variant.cluster === null || variant.cluster.subject !== "cluster") return variant;
  const cluster = prepareCluster(variant.cluster, { isVirtual });
  const target = targetOf(cluster, isVirtual);
  let present = objectsOf([...cluster.restored, ...cluster.objects]);
  const assumptions = [...cluster.assumptions];
  // With `rounds`, one step stands in several places.
  const prepared = new Map<Step, Step>();
  for (const step of new Set(allStepsOf(variant))) {
    if (step.kind !== "apply") continue;
    const input = withoutWhatCannotRun(step, present, target);
    assumptions.push(...input.assumptions);
    if (cluster.from === undefined) {
      const { request, objects } = variant.cluster;
      assumptions.push(...replaceNamesOfStep(request, objectsOf(objects), objectsOf(input.objects)));
    }
    // One step may bring the CRD of the next one's objects.
    present = [...present, ...objectsOf(input.objects)];
    if (simulatesPods(cluster, target)) assumptions.push(...containerAssumptionsOf(objectsOf(input.objects), present));
    prepared.set(step, {
      ...step,
      objects: input.objects,
      ...whyMissed(objectsOf(step.objects), objectsOf(input.objects)),
    });
  }
  const setup = variant.setup?.map((step) => prepared.get(step) ?? step);
  const installed = [cluster, ...setup ?? []].flatMap((each) => "objects" in each ? objectsOf(each.objects) : []);
  const barePods = ofKind(installed, "Pod").map((pod) =>
    ({ resource: "pods", namespace: namespaceOf(pod), name: pod.metadata?.name ?? "" }) as const
  );
  return {
    ...variant,
    cluster: { ...cluster, assumptions, barePods },
    ...setup && { setup },
    steps: variant.steps.map((step) => prepared.get(step) ?? step),
  };
}

function whyMissed(given: readonly KubeObject[], kept: readonly KubeObject[]): { missed?: string } {
  const fault = given.find(isChaosMesh);
  if (fault !== undefined && !kept.some(isChaosMesh)) return { missed: chaosMeshAdvice(fault) };
  return given.length > 0 && kept.length === 0
    ? { missed: "All its objects were left out, so it changed nothing" }
    : {};
}

export function prepareCluster(
  cluster: ClusterDescription,
  { isVirtual }: { readonly isVirtual: boolean },
): ClusterDescription {
  const target = targetOf(cluster, isVirtual);
  const restored = objectsOf(cluster.restored);
  const { objects, assumptions } = complete(withKeptFields(cluster, restored), restored, target);
  const own = objectsOf(objects);
  // The nodes of a dump are the real ones, so a workload that does not fit them is a result.
  const unchanged = { request: cluster.request, assumptions: [] };
  const pools = cluster.from === undefined ? withNodePools(cluster.request, own) : unchanged;
  const sizes = cluster.from === undefined && isVirtual
    ? withNodeSizes(pools.request, own, cluster.request.workers)
    : undefined;
  // The pods of a dump repeat what their workloads say.
  const described = [...own, ...restored.filter(({ kind }) => kind !== "Pod" && kind !== "ReplicaSet")];
  return {
    ...cluster,
    request: sizes?.request ?? pools.request,
    objects,
    assumptions: [
      ...assumptions,
      ...suspendedJobsOf(own),
      ...pools.assumptions,
      ...sizes?.assumptions ?? [],
      ...target.runsContainers ? [] : described.flatMap(ignoredFieldsOf),
      ...simulatesPods(cluster, target) ? containerAssumptionsOf(described) : [],
    ],
  };
}

/** Returns the assumptions of all variants, each once. */
export function assumptionsOf(variants: readonly Variant[]): Assumption[] {
  const all = variants.flatMap(({ cluster }) => cluster?.assumptions ?? []);
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()];
}

function targetOf({ request }: ClusterDescription, isVirtual: boolean): Partial<CompletionTarget> {
  return {
    runsContainers: !isVirtual && request.runtime !== "hollow" && request.workers > 0,
    schedulerNames: request.schedulerProfiles?.flatMap(({ schedulerName }) => schedulerName ?? []) ?? [],
  };
}

function simulatesPods({ request }: ClusterDescription, { runsContainers }: Partial<CompletionTarget>): boolean {
  return !runsContainers || request.hollowNodes > 0;
}

function objectsOf(list: ClusterDescription["objects"]): KubeObject[] {
  return list.map(({ object }) => object);
}
