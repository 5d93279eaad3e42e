/** Installs the application of `--add` into a cluster's contents, and says what that takes for granted. */
import type { Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { type ResourceInfo, resources } from "../../../api/resources.ts";
import { featuresOf, type VersionSettings } from "../../../api/versions/mod.ts";
import { ApiRules } from "../../input/api_rules.ts";
import { complete } from "../../input/completion/complete.ts";
import type { Input } from "../../input/types.ts";
import { isBuiltIn, nameOf, objectText, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { suspensionsOf } from "../../objects/workloads.ts";
import { canChangeAnswer } from "../../report/doubts.ts";
import type { ClusterContents } from "../contents.ts";
import { isDeletedBeforeCreation, isDeletedOnSuccess, isHook, stepsOf } from "../helm/hooks.ts";
import { ownershipRemarks } from "../helm/ownership.ts";
import { namesInUse, prerequisiteRemarks } from "../helm/prerequisites.ts";
import { otherReleasesOf, releaseSecretOf } from "../helm/releases.ts";
import { reusedValuesRemarks } from "../helm/reused_values.ts";
import { sentFormsOf } from "../helm/sent_forms.ts";
import { injectedFieldRemarks, injectionRemarks } from "../injection_doubts.ts";
import type { RolloutPlan } from "../placement/rollouts.ts";
import type { QuestionOptions } from "../question_options.ts";
import { type Remark, remarkAbout, remarkOn } from "../remark.ts";
import { unlistedRemarks } from "../understood/mod.ts";
import { standInClass } from "../volumes.ts";
import { ClusterApi } from "../writes/cluster_api.ts";
import { customResourceRemarks } from "../writes/custom_resources.ts";
import { manifestRefusalsOf } from "../writes/manifest_refusals.ts";
import type { ObjectUpdate } from "../writes/updated_objects.ts";
import { takenAllocationsOf } from "../writes/services.ts";
import {
  invalidUpdatesOf,
  objectUpdatesOf,
  rolloutsOf,
  unchangedWorkloadsOf,
  uncomparedRemark,
} from "../writes/updates.ts";
import { newestKubeletOf } from "./cluster_version.ts";
import { withSteps } from "./hook_stages.ts";
import { type ReadRelease, readRelease, requireApplication } from "./read_application.ts";
import { refusalRemarks } from "./refusals.ts";
import { admissionRemarks } from "./unmodelled_admission.ts";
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
}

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
  const present = cluster.objects.map(({ object }) => object);
  const byName = new Map(present.filter(isBuiltIn).map((each) => [nameOf(each), each]));
  const objectUpdates = objectUpdatesOf(manifests.application.objects, byName, keepsEdits);
  const { application, release } = afterUpdates(manifests, objectUpdates);
  // An upgrade ignores the chart's directory of CRDs.
  const isSent = (object: KubeObject) =>
    !(release.isRendered && release.isUpgrade && release.skippedIfPresent.has(object));
  const updates = [...objectUpdates.values()].filter(({ object }) => isSent(object));
  const secret = releaseSecretOf(release);
  // Helm's output may go to kubectl, so its Secret must not take the quota of another object.
  const last = application.fromHelm?.size ? [secret] : [];
  const read = {
    ...application,
    objects: release.isRendered ? [secret, ...application.objects] : [...application.objects, ...last],
  };
  const given = read.objects.map(({ object }) => object);
  const written = given.filter(isSent);
  const completed = complete(read, [...contents.objects, ...contents.nodes], {
    schedulerNames,
    listedKinds: contents.listedKinds,
    sharedClassName: standInClass.metadata?.name ?? "",
    keepsStorage: true,
  });
  const names = new Set(given.map(nameOf));
  const all = completed.objects.map(({ object }) => object);
  const standIns = all.filter((each) => !names.has(nameOf(each)));
  // These kinds decide whether a container starts, and a dump seldom has them. The summary names the missing ones.
  // The remarks say which of the other assumptions touch the answer.
  const assumptions = [...suspensionsOf(given), ...completed.assumptions].filter(({ code, object }) =>
    !canChangeAnswer(code) && !/^(secret|configmap|serviceaccount|service|node)\//.test(object)
  );
  const rules = new ApiRules(featuresOf(version));
  const objects = all.filter((each) => each.kind !== "ServiceAccount" || names.has(nameOf(each)));
  const inRelease = new Set([...release.objects, ...release.isRendered ? [] : [secret.object]].map(nameOf));
  const unchanged = unchangedWorkloadsOf(updates, cluster);
  await using api = await ClusterApi.start(rules.features, contents.objects, given);
  const send = async () => {
    await api.setObjects([...contents.objects, ...objects.filter((each) => !names.has(nameOf(each)))]);
    return await manifestRefusalsOf(api, { given, cluster: present, ofHelm: release.objects });
  };
  // Only a policy reads what Helm adds to an object.
  const isMarkRead = api.bindings.size > 0 && release.objects.size > 0;
  const withKubectl = isMarkRead && !release.isRendered ? await send() : undefined;
  if (isMarkRead) api.server.sentFormOf = sentFormsOf(release);
  const { refused, immutable } = await send();
  const needingHelm = [...withKubectl?.refused.keys() ?? []].filter((name) => !refused.has(name));
  const custom = await customResourceRemarks(written, release, present, api.server);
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
      deleted: release.isRendered ? release.deleted : new Set(),
    },
  );
  const replaced = new Set(whole.contents.replaced);
  const added = whole.contents.pods.filter((each) => each.isNew && names.has(ownerText(each.owner)));
  const newPods = new Map<string, Pod[]>();
  for (const [{ owner }, pod] of whole.successors) newPods.getOrInsert(ownerText(owner), []).push(pod);
  for (const { owner, pod } of added) newPods.getOrInsert(ownerText(owner), []).push(pod);
  const { rollouts, remarks: onRollouts } = rolloutsOf(objects.filter((each) => names.has(nameOf(each))), {
    present: byName,
    before: contents,
    unchanged,
    playsRollouts: !options.fewestNodes,
  });
  const reusesValues = release.isInstalled && application.hasDefaultValues && !options.resetValues;
  const presentNames = new Set([...present.map(nameOf), ...contents.pods.map(({ owner }) => ownerText(owner))]);
  const isUpdate = release.isUpgrade ||
    given.some((each) => each.kind !== "CustomResourceDefinition" && presentNames.has(nameOf(each)));
  const presentKinds = new Set(present.map(({ kind }) => kind));
  // Helm deletes a hook before it creates it again.
  const isUpdated = (object: KubeObject) =>
    !isHook(object) && (presentNames.has(nameOf(object)) || isUpdate && !presentKinds.has(object.kind));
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
  return {
    // The assumptions about the application come first, since the text shows only some.
    contents: { ...whole.contents, assumptions: [...whole.contents.assumptions, ...contents.assumptions] },
    applied: names,
    rollouts: { workloads: rollouts, earlier: contents.objects, successors: whole.successors },
    decidingResources: resourcesDecidingOn(given, release, contents),
    remarks: [
      ...reusesValues ? reusedValuesRemarks(release, updates) : [],
      ...ownershipRemarks(release, byName, contents.listedKinds),
      ...refusalRemarks({
        conflicts: [
          ...takenAllocationsOf(ofKind(given, "Service"), ofKind(present, "Service")),
          ...invalidUpdatesOf(updates, immutable, cluster, rules),
        ],
        ofApi: refused,
        ofQuotas: whole.refusals,
        mayExist: new Set(given.filter((each) => isUpdated(each) && !presentKinds.has(each.kind)).map(nameOf)),
        optionalSecret: release.isRendered ? undefined : nameOf(secret.object),
      }),
      ...unlistedRemarks({
        given: written,
        updates,
        release,
        present: byName,
        valueHashes: cluster.valueHashes,
        before: contents,
        after: whole.contents,
        unchanged,
        schedulerNames,
        rules,
      }),
      ...injectionRemarks(given, contents.pods),
      ...injectedFieldRemarks(contents.pods, [
        ...added,
        // The successor of a replaced pod is among the added pods, which show whether the API refuses it.
        ...[...whole.successors].flatMap(([each, pod]) => replaced.has(each) ? [] : { ...each, pod }),
      ]),
      ...remarkOn("refused-without-helm", needingHelm),
      ...remarkOn("no-answer-from-api", api.server.failures),
      ...prerequisiteRemarks(release, given, contents),
      ...otherReleasesOf(given, contents.objects),
      ...isRefused ? [] : remarkOn("taken-to-exist", unseen(standIns, contents)),
      ...onRollouts,
      ...admissionRemarks({
        all: [...whole.contents.objects, ...given],
        given: written,
        newPods,
        present: new Map(present.map((each) => [nameOf(each), each])),
        inUse: namesInUse(contents.pods),
        updated: new Set(written.filter(isUpdated)),
        unchanged,
        newNamespaces: [...new Set(namespaceNames)].filter((name) => name !== undefined).filter(lacksNamespace),
        deleted: deletedHooks,
        unlisted: mayBeInstalled && release.objects.size > 0 ? resources.filter(isUnlisted) : [],
        revision: secret.object,
        sentFormOf: sentFormsOf(release),
      }, api),
      ...unservedRemarks(application, newestKubeletOf(contents.nodes)),
      ...setup.isVersionInferred ? disabledFieldRemarks(given, rules) : [],
      ...custom,
      ...isUpdate ? [uncomparedRemark(application.objects.map(({ object }) => object), present)] : [],
      ...release.isRendered ? [remarkAbout("helm-partly-checked", [], { isUpgrade: release.isUpgrade })] : [],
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

/** Returns the names of the stand-ins, except those whose originals a running pod proves to exist. */
function unseen(standIns: readonly KubeObject[], { pods }: ClusterContents): string[] {
  const used = namesInUse(pods);
  return standIns.map(nameOf).filter((name) => !used.has(name));
}
