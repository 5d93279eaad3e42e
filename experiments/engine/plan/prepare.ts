/** Completes a variant's manifests and nodes for the system that will run it. */
import type { KubeObject } from "../../../api/meta.ts";
import { complete, withoutWhatCannotRun } from "../../input/completion/complete.ts";
import {
  hasDefaultClass,
  needsDefaultDisks,
  withDefaultDisks,
  withSharedClass,
} from "../../input/completion/default_disks.ts";
import type { CompletionTarget } from "../../input/completion/draft.ts";
import { ignoredFieldsOf } from "../../input/completion/field_classes.ts";
import { replaceNamesOfStep, withNodePools } from "../../input/completion/node_pools.ts";
import { withNodeSizes } from "../../input/completion/node_sizes.ts";
import { suspendedJobsOf } from "../../input/completion/omissions.ts";
import { containerAssumptionsOf } from "../../input/completion/simulated_containers.ts";
import { withKeptFields } from "../../model/writes/updated_objects.ts";
import type { Assumption } from "../../objects/assumption.ts";
import { isBuiltIn, namespaceOf, ofKind } from "../../objects/objects.ts";
import { chaosMeshAdvice, isChaosMesh } from "../experiment_file/chaos_mesh.ts";
import { allStepsOf } from "../experiment_file/steps.ts";
import type { ClusterDescription, Step, Variant } from "../experiment_file/types.ts";
import { assumedDoubtsOf } from "./input_doubts.ts";

export interface Preparation {
  readonly isVirtual: boolean;
  /** Whether the disks that stand in for a cloud's forget the writes that were not synced. */
  readonly losesPower?: boolean;
}

/** The result's `cluster.assumptions` lists every change. A variant without a cluster of its own stays as it is. */
export function prepareVariant(given: Variant, preparation: Preparation): Variant {
  const variant = withDisks(given, preparation);
  if (variant.cluster === null || variant.cluster.subject !== "cluster") return variant;
  const { isVirtual } = preparation;
  const cluster = prepareCluster(variant.cluster, preparation);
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
    doubts: assumedDoubtsOf(variant, assumptions),
    ...setup && { setup },
    steps: variant.steps.map((step) => prepared.get(step) ?? step),
  };
}

/** Whether a variant counts lost writes or stale reads after a step that may cut a node's power. */
export function testsPowerLoss({ traffic, steps }: Variant): boolean {
  return traffic.some(({ kind }) => kind === "pod") &&
    steps.some((step) => step.kind === "nemesis" || step.kind === "fault" && step.request.verb === "kill");
}

/** Gives the cluster a default class of disks, if a claim of the file or of an operator may need one. */
function withDisks(variant: Variant, { isVirtual, losesPower = false }: Preparation): Variant {
  const { cluster, setup, steps } = variant;
  if (cluster?.subject !== "cluster") return variant;
  const existing = objectsOf(cluster.restored);
  const all = [cluster, ...new Set(allStepsOf(variant))].flatMap((each) =>
    "objects" in each ? objectsOf(each.objects) : []
  );
  const mayMakeClaims = targetOf(cluster, isVirtual).runsContainers && !hasDefaultClass(all) &&
    (!all.every(isBuiltIn) || setup?.some(({ kind }) => kind === "run"));
  if (hasDefaultClass(existing) || !needsDefaultDisks(all) && !mayMakeClaims) return variant;
  const changed = new Map<Step, Step>();
  const stepOf = (step: Step) =>
    step.kind === "apply"
      ? changed.getOrInsertComputed(step, () => ({ ...step, objects: withSharedClass(step.objects, existing) }))
      : step;
  return {
    ...variant,
    cluster: { ...cluster, ...withDefaultDisks(cluster, { losesPower, existing }) },
    ...setup && { setup: setup.map(stepOf) },
    steps: steps.map(stepOf),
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
  { isVirtual, losesPower = false }: Preparation,
): ClusterDescription {
  const target = { ...targetOf(cluster, isVirtual), losesPower };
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
