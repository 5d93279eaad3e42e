/** Prepares what a survey judges, and the cluster on which it does so. */
import type { Service, StorageClass } from "../../api/gen/types.ts";
import { localProvisioner, storageClassNameOf, zonalParameter } from "../../api/volume_binding.ts";
import { ValueError } from "../../base/values/mod.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { maxSimWorkers } from "../../cluster/sim/limits.ts";
import { usageError } from "../../cluster/system/portable.ts";
import type { ClusterDescription } from "../engine/file/types.ts";
import { kubeconfigNameOf } from "../engine/input/kubeconfig_source.ts";
import type { Assumption, ClusterSource, Gap, Input, ManifestOptions } from "../engine/input/mod.ts";
import { dumpText, nameOf, placeOf, standardInput } from "../engine/input/portable.ts";
import { assumption, claimsOf, isBuiltIn, ofKind, ownerNameOf } from "../engine/input/objects.ts";
import { redactedAssignments } from "../engine/input/option_values.ts";
import { type RestoredCluster, restoredCluster } from "../engine/input/restored_cluster.ts";
import { prepareCluster } from "../engine/plan/prepare.ts";
import {
  type Application,
  applicationOf,
  declaredQuorumOf,
  type Fields,
  hasRollout,
  quorumAnnotation,
} from "./application.ts";

/** The part of the input that the runs and the diagnosis need. */
export interface Subject {
  /** The cluster with the completed manifests. */
  readonly cluster: ClusterDescription;
  readonly application: Application;
  /** The objects as they were read, with those that a simulation leaves out, such as webhooks and routes. */
  readonly given: readonly ManifestObject[];
  /** Whether the nodes are the user's own, so that their room and their number mean something. */
  readonly hasRealNodes: boolean;
  /** Whether the workloads are those that a cluster runs now, with their pods. */
  readonly isRunning: boolean;
  /** Whether the input would have the budgets if there were any. A dump may have been made without them. */
  readonly knowsBudgets: boolean;
}

export interface SurveyInput extends Subject {
  /** The kinds of objects that need an operator or a running pod. */
  readonly skippedKinds: readonly string[];
  /** The gaps of the dump, if there is one. */
  readonly gaps: readonly Gap[];
  /** The `cluster` of a finding's experiment, and the files by name that it needs beside it. */
  readonly clusterFields: Fields;
  readonly files: Readonly<Record<string, string>>;
  /** The workloads that were scaled to their autoscalers' minimum. */
  readonly rescaled: ReadonlySet<string>;
}

/** The findings' experiments read copies under these names. */
const pipedCopy = "piped-manifests.yaml";
const renderedCopy = "rendered-manifests.yaml";
const clusterCopy = "input/cluster.yaml";
const defaultClassFile = "input/default-class.yaml";

/** The default class of nearly every real cluster makes disks, whereas this cluster's own makes shared directories. */
const defaultDisks: StorageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "default-disks", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: localProvisioner,
  volumeBindingMode: "WaitForFirstConsumer",
  parameters: { [zonalParameter]: "true" },
};

/** The files of a survey as they were read. */
export interface ReadInput {
  readonly paths: readonly string[];
  /** The paths of the input that an experiment could not read again, such as pipes. */
  readonly streams?: ReadonlySet<string>;
  /** The objects of `paths`. */
  readonly read: Input;
  /** The settings with which they were read. */
  readonly options?: ManifestOptions;
  /** The cluster without objects, and the fields of an experiment that describe it. */
  readonly plain: ClusterDescription;
  readonly fields: Fields;
  readonly source?: ClusterSource | undefined;
  /** The objects of `source`. */
  readonly dump?: Input | undefined;
  /** Returns a path as the findings' experiments must name it. */
  readonly pathOf: (path: string) => string;
}

/** @throws CliError */
export function surveyInputOf(
  { paths, streams, read, options = {}, plain, fields, source, dump, pathOf }: ReadInput,
): SurveyInput {
  const isPiped = (path: string) => path === standardInput.path || streams?.has(path) === true;
  const hasDefaultDisks = source === undefined && needsDefaultDisks(read);
  const manifests = hasDefaultDisks ? withDefaultDisks(read) : read;
  const described = source && dump ? onCluster(plain, dump, manifests, source) : { ...plain, ...manifests };
  const cluster = prepareCluster(described, { isVirtual: true });
  const isRunning = paths.length === 0 && cluster.objects.length === 0;
  const given = [...dump?.objects ?? [], ...read.objects];
  const autoscalers = given.filter(({ object }) => /^(HorizontalPodAutoscaler|ScaledObject)$/.test(object.kind ?? ""));
  const judged = isRunning ? cluster.restored : cluster.objects;
  const context = [...cluster.restored, ...autoscalers];
  const scaled = isRunning ? [] : scaleToMinimum(applicationOf(judged, context));
  const headless = letClientsChoose(judged);
  const application = applicationOf(judged, context);
  requireClearQuorums(application);
  const unrolled = application.workloads.filter((each) => !isRunning && !hasRollout(each)).map(({ object }) =>
    assumption(object, "", "No rollout of it is tried, because it is paused, has a partition or is updated OnDelete.")
  );
  const appliedKinds = new Set(cluster.objects.map(({ object }) => object.kind));
  const skipped = read.objects.filter(({ object }) => !isBuiltIn(object) || !appliedKinds.has(object.kind));
  const from = source && ("kubeconfig" in source || isPiped(source.file) ? clusterCopy : pathOf(source.file));
  // The experiments are published, so they get a redacted copy of the objects in the place of a --set with a password.
  const isCopied = options.set?.some((each) => redactedAssignments(each) !== each) || options.values?.some(isPiped);
  // The copy has only the definitions that have won, so one in the place of the last pipe serves for all.
  const lastPiped = paths.findLast(isPiped);
  const repeated = paths.flatMap((path) => path === lastPiped ? [pipedCopy] : isPiped(path) ? [] : [pathOf(path)]);
  // `chaos run` completes the manifests as the survey did, so an experiment needs no copy of them.
  const listed = [
    ...hasDefaultDisks ? [defaultClassFile] : [],
    ...isCopied ? [renderedCopy] : repeated,
  ];
  const isListed = dump?.isListed === true && !dump.gaps?.some(({ resource }) => resource === "poddisruptionbudgets");
  const piped = read.objects.filter(({ file }) => file === standardInput.name || isPiped(file));
  return {
    cluster: { ...cluster, assumptions: [...cluster.assumptions, ...scaled, ...headless, ...unrolled] },
    application,
    given,
    hasRealNodes: source !== undefined,
    isRunning,
    knowsBudgets: !isRunning || isListed || given.some(({ object }) => object.kind === "PodDisruptionBudget"),
    gaps: dump?.gaps ?? [],
    skippedKinds: [...new Set(skipped.map(({ object }) => object.kind ?? ""))],
    clusterFields: {
      ...fields,
      ...from !== undefined && { from },
      ...listed.length > 0 && { manifests: listed },
      ...fieldsOfOptions(isCopied ? { ...options, values: [], set: [] } : options, pathOf),
    },
    files: {
      ...isCopied && { [renderedCopy]: dumpText(read.objects.map(({ object }) => object)) },
      ...!isCopied && lastPiped !== undefined &&
        { [pipedCopy]: dumpText(piped.map(({ object }) => object)) },
      ...from === clusterCopy && { [clusterCopy]: dumpText(dump?.objects.map(({ object }) => object) ?? [], dump) },
      ...hasDefaultDisks && { [defaultClassFile]: dumpText([defaultDisks]) },
    },
    rescaled: new Set(scaled.map(({ object }) => object)),
  };
}

/** Returns the fields of an experiment's `cluster` with which `chaos run` reads the manifests as the survey did. */
function fieldsOfOptions(
  { namespace, values = [], set = [], recursive }: ManifestOptions,
  pathOf: ReadInput["pathOf"],
): Fields {
  return {
    ...namespace !== undefined && { namespace },
    ...values.length > 0 && { values: values.map(pathOf) },
    ...set.length > 0 && { set },
    ...recursive && { recursive },
  };
}

/** The objects of a dump without pods, or of a file of `up`, are installed like manifests. @throws CliError */
function onCluster(
  plain: ClusterDescription,
  dump: Input,
  manifests: Input,
  source: ClusterSource,
): ClusterDescription {
  const from = "file" in source ? source.file : kubeconfigNameOf(source);
  let restored: RestoredCluster;
  try {
    restored = restoredCluster(dump);
  } catch (cause) {
    throw cause instanceof ValueError ? usageError(`Cannot use ${from}: ${cause.message}`, { cause }) : cause;
  }
  const { nodes, workerNames } = restored;
  if (nodes.length === 0) throw usageError(`${from} has no Node`, { hint: "kubectl get nodes,... prints them" });
  if (nodes.length > maxSimWorkers) throw usageError(`A survey takes ${maxSimWorkers} nodes, and ${from} has more`);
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

/** A claim that many nodes use needs the shared directories of the cluster's own class. */
function needsDefaultDisks({ objects }: Input): boolean {
  const all = objects.map(({ object }) => object);
  const claims = all.flatMap(claimsOf).filter((claim) => storageClassNameOf(claim) === undefined);
  return claims.length > 0 && ofKind(all, "StorageClass").length === 0 &&
    claims.every(({ spec }) => !spec?.accessModes?.some((mode) => mode.endsWith("Many")));
}

function withDefaultDisks({ objects, assumptions }: Input): Input {
  const assumed = "Claims without a class get a stand-in for a cloud's disk, which stays in its zone and is used on " +
    "one node at a time.";
  return {
    objects: [{ object: defaultDisks, file: defaultClassFile }, ...objects],
    assumptions: [...assumptions, assumption(defaultDisks, "", assumed)],
  };
}

/** An autoscaler goes down to its minimum whenever the load allows. This changes the workloads in place. */
function scaleToMinimum({ workloads }: Application): Assumption[] {
  return workloads.flatMap(({ object, replicas, autoscaler, scaledObject }) => {
    const own = autoscaler && { name: autoscaler.name, minimum: autoscaler.object.spec?.minReplicas || 1 };
    const scaler = own ?? scaledObject;
    if (scaler === undefined || !replicas || replicas === scaler.minimum) return [];
    Object.assign(object.spec ?? {}, { replicas: scaler.minimum });
    return [assumption(object, "spec.replicas", `It is judged with ${scaler.minimum}, the minimum of ${scaler.name}.`)];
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
    return [assumption(service, "spec.publishNotReadyAddresses", assumed)];
  });
}
