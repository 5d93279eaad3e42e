/** Installs the application of `--add` into a cluster's contents, and says what that takes for granted. */
import type { Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { type ResourceInfo, resources } from "../../../api/resources.ts";
import { featuresOf, type VersionSettings } from "../../../api/versions/mod.ts";
import { ApiRules } from "../../input/api_rules.ts";
import { complete } from "../../input/completion/complete.ts";
import type { Input } from "../../input/types.ts";
import { nameOf, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import { Owners, ownerText } from "../../objects/owners.ts";
import { suspensionsOf } from "../../objects/workloads.ts";
import type { ClusterContents } from "../contents.ts";
import { deletedHookRemarks, deletionRemarks } from "../helm/deletions.ts";
import { isDeletedBeforeCreation, isDeletedOnSuccess, isHook, stepsOf } from "../helm/hooks.ts";
import { ownershipRemarks } from "../helm/ownership.ts";
import { namesInUse, namesUsedBy, prerequisiteRemarks } from "../helm/prerequisites.ts";
import { otherReleasesOf, type Release, releaseSecretOf } from "../helm/releases.ts";
import { reusedValuesRemarks } from "../helm/reused_values.ts";
import { sentFormsOf } from "../helm/sent_forms.ts";
import { stayingClaimRemarks } from "../helm/staying_claims.ts";
import { injectedFieldRemarks, injectionRemarks } from "../injection_doubts.ts";
import type { RolloutPlan } from "../placement/rollouts.ts";
import type { QuestionOptions } from "../question_options.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { standInClass } from "../volumes.ts";
import { ClusterApi } from "../writes/cluster_api.ts";
import { conflictsOf, objectUpdatesOf, updateRemarks } from "../writes/conflicts.ts";
import { customResourceRemarks } from "../writes/custom_resources.ts";
import { keptReplicasRemarks } from "../writes/kept_fields.ts";
import { manifestRefusalsOf } from "../writes/manifest_refusals.ts";
import { mergeRemarks } from "../writes/merge_refusals.ts";
import type { ObjectUpdate } from "../writes/updated_objects.ts";
import { unchangedWorkloadsOf, updatesOf } from "../writes/updates.ts";
import { adoptionRemarks, orphanRemarks } from "./adopted_pods.ts";
import { customResourcesInPolicies } from "./api_requests.ts";
import { newestKubeletOf } from "./cluster_version.ts";
import { failedRevisionRemarks } from "./failed_revisions.ts";
import { withSteps } from "./hook_stages.ts";
import { type ReadRelease, readRelease, requireApplication } from "./read_application.ts";
import { namesThatMayExist, refusalRemarks } from "./refusals.ts";
import { scaleDownRemarks } from "./stateful_members.ts";
import { admissionRemarks } from "./unmodelled_admission.ts";
import { unlistedClaimRemarks, unlocatedVolumeRemarks } from "./unlisted_claims.ts";
import { schedulerRemarks, storageRemarks } from "./unmodelled_programs.ts";
import { resourcesDecidingOn } from "./unread_kinds.ts";
import { disabledFieldRemarks, unservedRemarks } from "./unserved.ts";

export interface QuestionSetup {
  readonly version: VersionSettings;
  /** Whether the version is that of the newest kubelet, and not one that the user has named. */
  readonly isVersionInferred?: boolean;
  /** The profiles of the schedulers that are asked. */
  readonly schedulerNames: readonly string[];
  /** Whether an update keeps the fields that others have added. Otherwise those that matter make the verdict unknown. */
  readonly keepsEdits?: boolean;
}

export interface Installation {
  readonly contents: ClusterContents;
  /** The names of the application's objects. Their pods must have nodes, even those that were pending before. */
  readonly applied: ReadonlySet<string>;
  readonly rollouts: RolloutPlan;
  readonly remarks: readonly Remark[];
  readonly decidingResources: ReadonlySet<string>;
  /** Installs the application again as if Helm kept what the chart no longer has, if there is any such object. */
  readonly withoutDeletions?: (() => Promise<Installation>) | undefined;
}

const replicatedKinds: readonly string[] = ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"];

/** @param cluster the input from which the contents were made @throws CliError for bad input */
export async function install(
  cluster: Input,
  contents: ClusterContents,
  options: QuestionOptions,
  setup: QuestionSetup,
): Promise<Installation> {
  const { version, isVersionInferred } = setup;
  const hintIfInvalid = isVersionInferred
    ? `these are the rules of Kubernetes ${version.kubernetesVersion}, chosen by the newest kubelet; --kubernetes-version chooses others`
    : undefined;
  const present = cluster.objects.map(({ object }) => object);
  const read = await readRelease(present, contents, { ...options, hintIfInvalid }, version);
  requireApplication(read.application, options.add ?? []);
  return await installApplication(read, cluster, contents, options, setup);
}

/** Installs an application that has been read already. @throws CliError for bad input */
export async function installApplication(
  manifests: ReadRelease,
  cluster: Input,
  contents: ClusterContents,
  options: QuestionOptions,
  setup: QuestionSetup,
): Promise<Installation> {
  const { version, schedulerNames, keepsEdits = false } = setup;
  const objectUpdates = objectUpdatesOf(manifests.application, cluster, keepsEdits);
  const { application, release } = afterUpdates(manifests, objectUpdates);
  const present = cluster.objects.map(({ object }) => object);
  const secret = releaseSecretOf(release);
  // Helm's output may go to kubectl, so its Secret must not take the quota of another object.
  const last = application.fromHelm?.size ? [secret] : [];
  const read = {
    ...application,
    objects: release.isRendered ? [secret, ...application.objects] : [...application.objects, ...last],
  };
  const given = read.objects.map(({ object }) => object);
  const isDeletedAutoscaler = (object: KubeObject) =>
    object.kind === "HorizontalPodAutoscaler" && release.isRendered && release.deleted.has(nameOf(object));
  const existing = [...contents.objects, ...contents.nodes, ...unreadWorkloadsOf(contents)]
    .filter((each) => !isDeletedAutoscaler(each));
  const completed = complete(read, existing, {
    schedulerNames,
    listedKinds: contents.listedKinds,
    sharedClassName: standInClass.metadata?.name ?? "",
    keepsStorage: true,
  });
  const names = new Set(given.map(nameOf));
  const all = completed.objects.map(({ object }) => object);
  const standIns = all.filter((each) => !names.has(nameOf(each)));
  // These kinds decide whether a container starts, and a dump seldom has them. The summary names the missing ones.
  const assumptions = [...suspensionsOf(given), ...completed.assumptions].filter(({ object }) =>
    !/^(secret|configmap|serviceaccount|service|node)\//.test(object)
  );
  const rules = new ApiRules(featuresOf(version));
  const objects = all.filter((each) => each.kind !== "ServiceAccount" || names.has(nameOf(each)));
  const inRelease = new Set([...release.objects, ...release.isRendered ? [] : [secret.object]].map(nameOf));
  const unchanged = unchangedWorkloadsOf(given, cluster);
  const lacksDefinitions = cluster.gaps?.some(({ resource }) => resource === "customresourcedefinitions") ?? false;
  await using api = await ClusterApi.start(rules.features, contents.objects, given);
  const send = async () => {
    await api.setObjects([...contents.objects, ...objects.filter((each) => !names.has(nameOf(each)))]);
    return await manifestRefusalsOf(api, { given, cluster: present, ofHelm: release.objects });
  };
  // Only a policy reads what Helm adds to an object.
  const isMarkRead = api.bindings.size > 0 && release.objects.size > 0;
  const withKubectl = isMarkRead && !release.isRendered ? await send() : undefined;
  if (isMarkRead) api.server.sentFormOf = sentFormsOf(release);
  // The answer reports only the denials of the objects as they are sent from here on.
  api.server.deniers.clear();
  const { refused, immutable } = await send();
  const needingHelm = [...withKubectl?.refused.keys() ?? []]
    .filter((name) => !refused.has(name));
  const onMerges = await mergeRemarks(api.server, objectUpdates);
  const custom = await customResourceRemarks(given, release, present, api.server, lacksDefinitions);
  const whole = await withSteps(
    { ...contents, assumptions },
    stepsOf(objects, release.isUpgrade),
    (each) => !inRelease.has(nameOf(each)),
    {
      names,
      api,
      refused,
      unchanged,
      statedReplicas: new Map(
        given.map((each) => [nameOf(each), Number(getPath(each, "spec", "replicas") ?? Infinity)]),
      ),
      deleted: release.isRendered ? release.deleted.difference(heldByFinishedPods(present, release)) : new Set(),
    },
  );
  const conflicts = conflictsOf({ given, updates: [...objectUpdates.values()], immutable }, cluster, rules, release);
  const replaced = new Set(whole.contents.replaced);
  const added = whole.contents.pods.filter((each) => each.isNew && names.has(ownerText(each.owner)));
  const newPods = new Map<string, Pod[]>();
  for (const [{ owner }, pod] of whole.successors) newPods.getOrInsert(ownerText(owner), []).push(pod);
  for (const { owner, pod } of added) newPods.getOrInsert(ownerText(owner), []).push(pod);
  const lingering = whole.contents.pods.map(({ owner }) => ownerText(owner))
    .filter((name) => release.deleted.has(name) && !names.has(name));
  const deletedRules = ["ResourceQuota", "LimitRange"].flatMap((kind) => ofKind(present, kind)).map(nameOf)
    .filter((name) => release.deleted.has(name));
  const limited = new Set(ofKind(whole.contents.objects, "ResourceQuota").map(namespaceOf))
    .intersection(new Set(added.map(({ pod }) => namespaceOf(pod))));
  const terminating = whole.contents.pods.map(({ pod }) => pod).filter((pod) =>
    pod.metadata?.deletionTimestamp !== undefined && limited.has(namespaceOf(pod))
  );
  const applied = objects.filter((each) => names.has(nameOf(each)));
  const updates = updatesOf(applied, {
    cluster,
    before: contents,
    after: whole.contents,
    unchanged,
    playsRollouts: !options.fewestNodes,
  });
  // Helm can create the release's own namespace.
  const knowsNamespaces = release.isRendered && contents.listedKinds.has("Namespace");
  const lackedNamespaces = ofKind(knowsNamespaces ? standIns : [], "Namespace")
    .filter(({ metadata }) => metadata?.name !== release.namespace);
  const reusesValues = release.isInstalled && application.hasDefaultValues && !options.resetValues;
  const onUpdates = updateRemarks(application, release, present);
  const mayExist = namesThatMayExist(given, release, present, contents);
  const presentNames = new Set([...present.map(nameOf), ...contents.pods.map(({ owner }) => ownerText(owner))]);
  const isUpdate = release.isUpgrade ||
    given.some((each) => each.kind !== "CustomResourceDefinition" && presentNames.has(nameOf(each)));
  const presentKinds = new Set(present.map(({ kind }) => kind));
  // Helm deletes a hook before it creates it again.
  const isUpdated = (object: KubeObject) =>
    !isHook(object) && (presentNames.has(nameOf(object)) || isUpdate && !presentKinds.has(object.kind));
  const written = given.filter((each) =>
    !(release.isRendered && release.isUpgrade && release.skippedIfPresent.has(each))
  );
  const { pre, post } = stepsOf(given, release.isUpgrade);
  const mayBePresent = (hook: KubeObject) =>
    isUpdate || presentNames.has(nameOf(hook)) || pre.includes(hook) && post.includes(hook);
  const deletedHooks = [...pre, ...post].filter((hook) =>
    isDeletedOnSuccess(hook) || isDeletedBeforeCreation(hook) && mayBePresent(hook)
  );
  const isUnlisted = ({ kind, resource }: ResourceInfo) =>
    !contents.listedKinds.has(kind) || cluster.gaps?.some((gap) => gap.resource === resource);
  const lacksNamespace = (name: string) =>
    contents.listedKinds.has("Namespace") && !presentNames.has(objectText("namespace", { name }));
  const namespaceNames = written.map((each) =>
    each.kind === "Namespace" ? each.metadata?.name : each.metadata?.namespace
  );
  // A release without a workload may have left no trace in the input, unless its namespace is absent.
  const mayBeInstalled = release.isUpgrade || !lacksNamespace(release.namespace);
  const isRefused = added.some(({ refusal }) => refusal !== undefined);
  const keeping = { ...manifests, release: { ...manifests.release, deleted: new Set<string>() } };
  return {
    // The assumptions about the application come first, since the text shows only some.
    contents: { ...whole.contents, assumptions: [...whole.contents.assumptions, ...contents.assumptions] },
    applied: names,
    rollouts: {
      workloads: updates.rollouts,
      earlier: contents.objects,
      successors: whole.successors,
      finished: whole.finished,
    },
    decidingResources: resourcesDecidingOn(given, release, contents),
    withoutDeletions: release.isRendered && release.deleted.size > 0
      ? () => installApplication(keeping, cluster, contents, options, setup)
      : undefined,
    remarks: [
      ...reusesValues ? reusedValuesRemarks(release, present, contents) : [],
      ...keptReplicasRemarks(given, existing),
      ...ownershipRemarks(release, present, contents.listedKinds, lacksDefinitions),
      ...refusalRemarks({
        conflicts: conflicts.refusals,
        ofApi: refused,
        ofQuotas: whole.refusals,
        mayExist,
        optionalSecret: release.isRendered ? undefined : nameOf(secret.object),
      }),
      ...onMerges,
      ...injectionRemarks(given, contents.pods),
      ...injectedFieldRemarks(contents.pods, [
        ...added,
        // The successor of a replaced pod is among the added pods, which show whether the API refuses it.
        ...[...whole.successors].flatMap(([each, pod]) => replaced.has(each) ? [] : { ...each, pod }),
      ]),
      ...remarkOn("unknown", "quota-full-if-new", whole.unsure),
      ...[
        ...remarkOn("unknown", "volume-choice-uncertain", new Set(whole.uncertainClaims)),
        ...remarkOn("unknown", "neighbour-may-get-volume", new Set(whole.bindingClaims)),
        ...remarkOn("unknown", "volume-guessed", new Set(whole.guessedClaims)),
      ].map((each): Remark => ({ ...each, doubtsRefusal: "of pods" })),
      ...remarkOn("unknown", "quota-counts-finished", whole.outgrowing),
      ...remarkOn("unknown", "refused-without-helm", needingHelm),
      ...remarkOn("unknown", "no-answer-from-api", api.server.failures),
      ...prerequisiteRemarks(release, given, contents, present),
      ...remarkOn("fits", "deleted-keeps-room", lingering),
      ...deletionRemarks(release, contents, present),
      ...stayingClaimRemarks(release, present),
      ...deletedHookRemarks(deletedHooks, presentNames, present),
      ...scaleDownRemarks({
        applied,
        written: new Map(application.objects.map((each) => [nameOf(each.object), each.written ?? each.object])),
        deleted: release.isRendered ? release.deleted : new Set(),
      }, present),
      ...failedRevisionRemarks(release, present, [...objectUpdates.values()]),
      ...remarkOn("unknown", "rule-deleted", deletedRules).map((each) => ({
        ...each,
        doubtsRefusal: "of pods" as const,
      })),
      ...remarkOn("fits", "terminating-holds-quota", terminating.map(nameOf))
        .map((each) => ({ ...each, overcount: { workloads: terminating } })),
      ...remarkOn("unknown", "quota-delayed", whole.racingQuotas),
      ...conflicts.remarks,
      ...remarkOn(
        "unknown",
        "namespace-lacking",
        unseen(lackedNamespaces, contents),
      ),
      ...otherReleasesOf(given, contents.objects),
      ...isRefused ? [] : remarkOn("fits", "taken-to-exist", unseen(standIns, contents)),
      ...updates.remarks,
      ...admissionRemarks({
        all: [...whole.contents.objects, ...given],
        given: written,
        newPods,
        present: new Map(present.map((each) => [nameOf(each), each])),
        inUse: namesInUse(contents.pods),
        updated: new Set(written.filter(isUpdated)),
        unchanged,
        newNamespaces: [...new Set(namespaceNames)].filter((name) => name !== undefined).filter(lacksNamespace),
        deleted: [...deletedHooks, ...present.filter((each) => release.deleted.has(nameOf(each)))],
        unlisted: mayBeInstalled && release.objects.size > 0
          ? [...resources.filter(isUnlisted), ...customResourcesInPolicies(present)]
          : [],
        revision: secret.object,
        sentFormOf: sentFormsOf(release),
      }, api),
      ...adoptionRemarks(given, whole.contents.objects),
      ...orphanRemarks(applied, present),
      ...schedulerRemarks(given, contents, schedulerNames),
      ...storageRemarks(given, standIns, contents, whole.contents.objects),
      ...unlistedClaimRemarks(given, standIns, contents, whole.contents.objects),
      ...unlocatedVolumeRemarks(
        contents,
        whole.contents.pods.filter(({ from, owner }) => from === null && names.has(ownerText(owner))),
      ),
      ...unservedRemarks(application, newestKubeletOf(contents.nodes)),
      ...setup.isVersionInferred ? disabledFieldRemarks(given, rules) : [],
      ...custom,
      ...onUpdates,
      ...release.isRendered ? uncheckedOf(release, present) : [],
    ],
  };
}

/** Returns the manifests with the result of its update in place of each. */
function afterUpdates(
  { application, release }: ReadRelease,
  updates: ReadonlyMap<KubeObject, ObjectUpdate>,
): ReadRelease {
  const resultOf = (manifest: KubeObject) => updates.get(manifest)?.object ?? manifest;
  const objects = application.objects.map((each) => ({ ...each, object: resultOf(each.object) }));
  return {
    application: { ...application, objects },
    release: { ...release, objects: new Set(release.objects.values().map(resultOf)) },
  };
}

/** Names what Helm reads from the cluster or does to it besides applying the chart's objects. */
function uncheckedOf({ isUpgrade, namespace, objects }: Release, cluster: readonly KubeObject[]): Remark[] {
  const isOwnNamespace = ({ kind, metadata }: KubeObject) => kind === "Namespace" && metadata?.name === namespace;
  const isLate = objects.values().some(isOwnNamespace) && !cluster.some(isOwnNamespace);
  return [
    ...remarkOn(
      "fits",
      "namespace-too-late",
      isLate ? [{ object: objectText("namespace", { name: namespace }), item: namespace }] : [],
    ),
    { code: "helm-partly-checked", verdict: "fits", about: [], facts: { isUpgrade } },
  ];
}

/** A claim is not deleted while a finished pod with a node has it, unless that goes with its owner. */
function heldByFinishedPods(cluster: readonly KubeObject[], { deleted }: Release): Set<string> {
  const owners = new Owners(cluster);
  const finished = ofKind<Pod>(cluster, "Pod")
    .filter((pod) => isPodTerminal(pod) && pod.spec?.nodeName && !deleted.has(ownerText(owners.of(pod))));
  return new Set(finished.flatMap(namesUsedBy).filter((name) => name.startsWith("persistentvolumeclaim/")));
}

/** Returns each workload of which the input has only the pods, with their number as its replicas. */
function unreadWorkloadsOf({ pods }: ClusterContents): KubeObject[] {
  const unread = pods.filter(({ owner, pod }) =>
    owner.object === undefined && owner.managedBy === "controller" && replicatedKinds.includes(owner.kind) &&
    (owner.kind === "StatefulSet" || pod.metadata?.deletionTimestamp === undefined)
  );
  return [...Map.groupBy(unread, ({ owner }) => owner)].map(([{ kind, namespace, name }, { length }]) => (
    { apiVersion: "apps/v1", kind, metadata: { namespace, name }, spec: { replicas: length } }
  ));
}

/** Returns the names of the stand-ins, except those whose originals a running pod proves to exist. */
function unseen(standIns: readonly KubeObject[], { pods }: ClusterContents): string[] {
  const used = namesInUse(pods);
  return standIns.map(nameOf).filter((name) => !used.has(name));
}
