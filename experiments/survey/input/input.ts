/** Prepares what a survey judges, and the cluster on which it does so. */
import type { Service } from "../../../api/gen/types.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { ValueError } from "../../../base/values/mod.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { maxSimWorkers } from "../../../cluster/sim/limits.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import type { ClusterDescription } from "../../engine/experiment_file/types.ts";
import { prepareCluster } from "../../engine/plan/prepare.ts";
import { needsDefaultDisks, withDefaultDisks } from "../../input/completion/default_disks.ts";
import {
  type RestoredCluster,
  restoredCluster,
  standInDefinitionsIn,
} from "../../input/completion/restored_cluster.ts";
import { kubeconfigNameOf } from "../../input/kubeconfig_source.ts";
import { maxNodes } from "../../input/limits.ts";
import type { Assumption, ClusterSource, Gap, Input } from "../../input/mod.ts";
import { nameOf, placeOf, unreadPoliciesOf } from "../../input/portable.ts";
import type { ClusterContents } from "../../model/contents.ts";
import { assumption } from "../../objects/assumption.ts";
import { isBuiltIn, ofKind, ownerNameOf } from "../../objects/objects.ts";
import { type Application, named } from "./application.ts";
import { standInWorkloadsOf } from "./custom_workloads.ts";
import { withoutDeletedHooks } from "./deleted_hooks.ts";
import { type ExperimentInput, experimentInputOf, type ReadInput } from "./experiment_input.ts";
import { installedApplicationOf } from "./installed_application.ts";
import { runningApplicationOf, runningContentsOf } from "./running_application.ts";
import { recountedBudgetsOf, updatesOf, type WorkloadUpdate } from "./updates.ts";
import { declaredQuorumOf, hasRollout, quorumAnnotation } from "./workloads.ts";

/** The part of the input that the runs and the diagnosis need. */
export interface SurveySubject extends Pick<ReadInput, "deleted" | "remarks"> {
  /** The cluster with the completed manifests. A running one has its objects only for the full simulation. */
  readonly cluster: ClusterDescription;
  /** The same without the user's nodes and objects. */
  readonly plain: ClusterDescription;
  /** A running cluster as placement sees it. Manifests are first installed. */
  readonly contents: ClusterContents | undefined;
  readonly application: Application;
  /** The objects as they were read, with those that a simulation leaves out, such as webhooks and routes. */
  readonly given: readonly ManifestObject[];
  /** The given objects that are judged: the manifests, or else the cluster's. */
  readonly own: readonly ManifestObject[];
  /** Whether the nodes are the user's own, so that their room and their number mean something. */
  readonly hasRealNodes: boolean;
  /** Whether the workloads are those that a cluster runs now, with their pods. */
  readonly isRunning: boolean;
  /** Whether the input would have the budgets if there were any. A dump may have been made without them. */
  readonly knowsBudgets: boolean;
  /** The cluster's objects that the manifests update, by name. */
  readonly updates?: ReadonlyMap<string, WorkloadUpdate> | undefined;
}

export interface SurveyInput extends SurveySubject, ExperimentInput, Pick<ReadInput, "unchecked"> {
  /** The kinds of objects that need an operator or a running pod. */
  readonly skippedKinds: readonly string[];
  /** The gaps of the dump, if there is one. */
  readonly gaps: readonly Gap[];
  /** This sentence is present if the cluster may have admission policies that the dump lacks. */
  readonly unreadPolicies?: string | undefined;
  /** The workloads that were scaled to their autoscalers' minimum. */
  readonly rescaled: ReadonlySet<string>;
}

/** @throws CliError */
export function surveyInputOf(input: ReadInput): SurveyInput {
  const { paths, plain, source, dump } = input;
  const read = withoutDeletedHooks(input.read);
  const given = [...dump?.objects ?? [], ...read.objects];
  const own = paths.length > 0 ? read.objects : given;
  const isRunning = paths.length === 0 && given.some(({ object }) => object.kind === "Pod" && !isPodTerminal(object));
  const standIns = standInWorkloadsOf(isRunning ? [] : read.objects);
  const replaced = new Set(standIns.objects.map((each) => named(each).name));
  const whole = {
    objects: [
      ...read.objects.filter(({ object }) => isBuiltIn(object) || !replaced.has(nameOf(object))),
      ...standIns.objects,
    ],
    assumptions: [...read.assumptions, ...standIns.assumptions],
  };
  const hasDefaultDisks = source === undefined && needsDefaultDisks(whole.objects.map(({ object }) => object));
  // The experiments get the Services as they were read, so their files are made first.
  const forExperiments = experimentInputOf(input, standIns.objects);
  const prepared = isRunning && source && dump
    ? runningSubjectOf(input, dump, source)
    : installedSubjectOf(input, hasDefaultDisks ? withDefaultDisks(whole) : whole, given);
  requireClearQuorums(prepared.application);
  const appliedKinds = new Set(prepared.cluster.objects.map(({ object }) => object.kind));
  const skipped = read.objects.filter(({ object }) => !isBuiltIn(object) || !appliedKinds.has(object.kind));
  const isListed = dump?.isListed === true && !dump.gaps?.some(({ resource }) => resource === "poddisruptionbudgets");
  return {
    ...prepared,
    ...forExperiments,
    plain,
    given,
    own,
    deleted: input.deleted,
    remarks: input.remarks,
    unchecked: input.unchecked,
    hasRealNodes: source !== undefined,
    isRunning,
    knowsBudgets: !isRunning || isListed || given.some(({ object }) => object.kind === "PodDisruptionBudget"),
    gaps: dump?.gaps ?? [],
    unreadPolicies: dump && unreadPoliciesOf(dump),
    skippedKinds: [...new Set(skipped.map(({ object }) => object.kind ?? ""))],
  };
}

type Prepared = Pick<SurveyInput, "cluster" | "contents" | "application" | "rescaled" | "updates">;

function runningSubjectOf({ plain, read, fullSimulation }: ReadInput, dump: Input, source: ClusterSource): Prepared {
  const headless = letClientsChoose(dump.objects);
  const contents = runningContentsOf(dump);
  const from = sourceNameOf(source);
  requireNodes(contents.nodes.length, from, maxNodes);
  const cluster = fullSimulation
    ? prepareCluster(onCluster(plain, dump, read, source), { isVirtual: true })
    : { ...plain, from };
  return {
    cluster: { ...cluster, assumptions: [...contents.assumptions, ...headless] },
    contents,
    application: runningApplicationOf(dump.objects, contents.pods),
    rescaled: new Set(),
  };
}

function installedSubjectOf(
  { plain, source, dump, deleted }: ReadInput,
  manifests: Input,
  given: readonly ManifestObject[],
): Prepared {
  const described = source && dump ? onCluster(plain, dump, manifests, source) : { ...plain, ...manifests };
  const cluster = prepareCluster(described, { isVirtual: true });
  const asWritten = installedApplicationOf(cluster, given, deleted);
  const scaled = scaleToMinimum(asWritten);
  const headless = letClientsChoose(asWritten.objects);
  const application = installedApplicationOf(cluster, given, deleted);
  const unrolled = application.workloads.filter((each) => !hasRollout(each)).map(({ object }) =>
    assumption(
      "input-as-read",
      object,
      "",
      "No rollout of it is tried, because it is paused, has a partition or is updated OnDelete.",
    )
  );
  return {
    cluster: {
      ...cluster,
      assumptions: [
        // The cluster's version of a workload and its manifest lead to many of the same assumptions.
        ...new Map(cluster.assumptions.map((each) => [JSON.stringify(each), each])).values(),
        ...scaled,
        ...headless,
        ...unrolled,
        ...dump ? recountedBudgetsOf(dump) : [],
      ],
    },
    updates: dump && updatesOf(manifests, dump, cluster),
    contents: undefined,
    application,
    rescaled: new Set(scaled.map(({ object }) => object)),
  };
}

function sourceNameOf(source: ClusterSource): string {
  return "file" in source ? source.file : kubeconfigNameOf(source);
}

/** @throws CliError */
function requireNodes(count: number, from: string, max: number): void {
  if (count === 0) throw usageError(`${from} has no Node`, { hint: "kubectl get nodes,... prints them" });
  if (count > max) throw usageError(`This survey takes ${max} nodes, and ${from} has more`);
}

/** The objects of a dump without pods, or of a file of `up`, are installed like manifests. @throws CliError */
function onCluster(
  plain: ClusterDescription,
  dump: Input,
  manifests: Input,
  source: ClusterSource,
): ClusterDescription {
  const from = sourceNameOf(source);
  let restored: RestoredCluster;
  try {
    restored = restoredCluster(dump, standInDefinitionsIn(manifests.objects));
  } catch (cause) {
    throw cause instanceof ValueError ? usageError(`Cannot use ${from}: ${cause.message}`, { cause }) : cause;
  }
  const { nodes, workerNames } = restored;
  requireNodes(nodes.length, from, maxSimWorkers);
  // A ReplicaSet that is reconstructed from its pods has the place of one of them.
  const pods = dump.objects.filter(({ object }) => object.kind === "Pod");
  const origins = new Map([
    ...pods.map((each) => [ownerNameOf(each.object), each] as const),
    ...dump.objects.map((each) => [nameOf(each.object), each] as const),
  ]);
  const objects = restored.objects.map((each) => ({
    ...each,
    ...origins.get(nameOf(each.object)),
    object: each.object,
  }));
  const isInstalled = manifests.objects.length === 0 && !objects.some(({ object }) => object.kind === "Pod");
  const isRestored = ({ object }: ManifestObject) => !isInstalled || object.kind === "Node";
  return {
    ...plain,
    request: { ...plain.request, workers: nodes.length, workerNames, nodes },
    from,
    restored: objects.filter(isRestored),
    objects: [...objects.filter((each) => !isRestored(each)), ...manifests.objects],
    assumptions: [...restored.assumptions, ...manifests.assumptions],
  };
}

/** An autoscaler goes down to its minimum whenever the load allows. This changes the workloads in place. */
function scaleToMinimum({ workloads }: Application): Assumption[] {
  return workloads.flatMap(({ object, replicas, autoscaler, scaledObject }) => {
    const own = autoscaler && { name: autoscaler.name, minimum: autoscaler.object.spec?.minReplicas || 1 };
    const scaler = own ?? scaledObject;
    if (scaler === undefined || !replicas || replicas === scaler.minimum) return [];
    Object.assign(object.spec ?? {}, { replicas: scaler.minimum });
    return [
      assumption(
        "input-as-read",
        object,
        "spec.replicas",
        `It is judged with ${scaler.minimum}, the minimum of ${scaler.name}.`,
      ),
    ];
  });
}

/** @throws CliError if an annotation says neither that a workload is a quorum nor that it is none */
function requireClearQuorums({ workloads }: Application): void {
  const unclear = workloads.find((each) => !/^(true|false)$/.test(declaredQuorumOf(each) ?? "true"));
  if (unclear === undefined) return;
  const place = placeOf({ file: unclear.file, ...unclear.line !== null && { line: unclear.line } });
  throw usageError(
    `Cannot use ${place}: ${unclear.name}: the annotation ${quorumAnnotation} must be "true" or "false"`,
  );
}

/**
 * A headless Service that publishes unready pods lets peers find each other, so this clears the field in place. A Service
 * with a cluster IP keeps it, since its clients cannot choose.
 */
function letClientsChoose(objects: readonly ManifestObject[]): Assumption[] {
  const assumed = "The clients of this headless Service are taken to choose a ready pod, although it lists all.";
  return ofKind<Service>(objects.map(({ object }) => object), "Service").flatMap((service) => {
    if (!service.spec?.publishNotReadyAddresses || service.spec.clusterIP !== "None") return [];
    service.spec.publishNotReadyAddresses = false;
    return [assumption("stand-in", service, "spec.publishNotReadyAddresses", assumed)];
  });
}
