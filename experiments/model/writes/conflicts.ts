/** Finds the manifests that the API refuses because of an object that the cluster has. The casts follow a check of the kind. */
import type { Job, Pod } from "../../../api/gen/types.ts";
import { asRecord, getPath } from "../../../api/json_value.ts";
import { isBeingDeleted, type KubeObject } from "../../../api/meta.ts";
import { allContainers } from "../../../api/pods.ts";
import { tryParseQuantity } from "../../../api/quantity.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { isJobFinished } from "../../../controllers/core/job_observation.ts";
import type { ApiRules } from "../../input/api_rules.ts";
import type { Input, SourceObject } from "../../input/types.ts";
import { storageKinds } from "../../input/value_hashes.ts";
import { groupOf, isBuiltIn, nameOf, ofKind } from "../../objects/objects.ts";
import { isHook } from "../helm/hooks.ts";
import { managingReleaseOf, ownerOf, type Release } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { changedStorageRemarks, enteredQuotaRemarks, growingClaimsOf } from "./changed_storage.ts";
import { droppedFieldRemarks, editedFieldRemarks } from "./kept_fields.ts";
import { assumesExpansion } from "./manifest_refusals.ts";
import { pendingClaimRemarks } from "./pending_claims.ts";
import { serviceRemarks, takenAllocationsOf } from "./services.ts";
import {
  changedValueOf,
  changesClaimAnnotations,
  hasRedactableValues,
  keepsBarePod,
  keepsValues,
  mayChangeField,
} from "./template_changes.ts";
import { type ObjectUpdate, updateOf } from "./updated_objects.ts";

export interface Conflicts {
  /** Each has an object, and the API's reason. */
  readonly refusals: readonly Mention[];
  readonly remarks: readonly Remark[];
}

/** Returns what each manifest does to the cluster's object of its name, if there is one. */
export function objectUpdatesOf(manifests: Input, cluster: Input, keepsEdits: boolean): Map<KubeObject, ObjectUpdate> {
  const present = new Map(
    cluster.objects.map(({ object }) => object).filter(isBuiltIn).map((each) => [nameOf(each), each]),
  );
  const sources: readonly SourceObject[] = manifests.objects;
  return new Map(sources.flatMap(({ object, written }) => {
    const before = present.get(nameOf(object));
    // Helm deletes a hook before it creates it again.
    if (before === undefined || before.apiVersion !== object.apiVersion || isHook(object)) return [];
    // `custom_resources.ts` knows which CRDs are updated.
    if (object.kind === "CustomResourceDefinition") return [];
    const mayHideEdits = cluster.mayHideEdits?.has(nameOf(object));
    return [[object, updateOf(object, before, { keepsEdits, written, mayHideEdits })] as const];
  }));
}

export interface ComparedManifests {
  readonly given: readonly KubeObject[];
  readonly updates: readonly ObjectUpdate[];
  /** The API's explanation for each update that it finds invalid, by name. */
  readonly immutable: ReadonlyMap<string, string>;
}

export function conflictsOf(
  { given, updates, immutable }: ComparedManifests,
  input: Input,
  rules: ApiRules,
  release: Release,
): Conflicts {
  const cluster = input.objects.map(({ object }) => object);
  const refusals = takenAllocationsOf(ofKind(given, "Service"), ofKind(cluster, "Service"));
  const mayMutatePods = cluster.some(({ kind }) => /^Mutating(WebhookConfiguration|AdmissionPolicy)$/.test(kind ?? ""));
  const recreated: KubeObject[] = [];
  const finishedJobs: KubeObject[] = [];
  const staying: string[] = [];
  const hidden: string[] = [];
  const hiddenStorage: string[] = [];
  const differing: string[] = [];
  const unproven: string[] = [];
  const sketched: string[] = [];
  const taken: Mention[] = [];
  const switched: KubeObject[] = [];
  for (const { object, before, written } of updates) {
    const holder = ownerOf(before) === undefined ? managingReleaseOf(before) : undefined;
    if (holder !== undefined && holder !== (managingReleaseOf(object) ?? holder)) {
      taken.push({ object: nameOf(object), reason: holder });
    }
    const hashes = input.valueHashes?.get(nameOf(object));
    if (keepsRollingUpdate(object, before)) switched.push(object);
    const isFixed = object.kind === "Pod" || object.kind === "Job";
    const isStorage = storageKinds.includes(object.kind ?? "");
    const changed = isFixed || isStorage ? changedValueOf(object, before, hashes) : undefined;
    // The client sends no field that both manifests have alike or leave out, whatever value the pod has got since.
    const reason = object.kind === "Pod" && (mayMutatePods || omitsCommand(object as Pod, before as Pod))
      ? undefined
      : changed !== undefined
      ? `an update cannot change ${changed}`
      : object.kind === "Pod"
      ? changedRequestsOf(object as Pod, before as Pod, written as Pod | undefined)
      : immutable.get(nameOf(object));
    if (reason !== undefined && isSketch(before, rules)) sketched.push(nameOf(object));
    else if (reason !== undefined) {
      refusals.push({ object: nameOf(object), reason: `${nameOf(object)} is invalid: ${reason}` });
    } else if (isStorage && hashes === undefined) hiddenStorage.push(nameOf(object));
    else if (object.kind === "Job" && !keepsValues(object, before, hashes)) unproven.push(nameOf(object));
    else if (object.kind === "Pod" && keepsBarePod(object, before, hashes)) {
      if (hashes === undefined && hasRedactableValues(object)) hidden.push(nameOf(object));
      else (mayChangeField(object, before, written) ? differing : staying).push(nameOf(object));
    } else if (isFixed && !getPath(before, "status", "active")) recreated.push(object);
    if (object.kind === "Job" && isJobFinished(before as Job)) finishedJobs.push(object);
  }

  // Client-side apply removes those settings from a Deployment, but not from a StatefulSet.
  const isDoubtful = (object: KubeObject) => object.kind === "StatefulSet" || release.objects.has(object);
  const jobs = ofKind(recreated, "Job");
  const pods = ofKind(recreated, "Pod");
  const remarks = [
    ...remarkOn("unknown", "strategy-keeps-settings", switched.filter(isDoubtful).map(nameOf)),
    ...remarkOn("fits", "strategy-keeps-settings", switched.filter((each) => !isDoubtful(each)).map(nameOf)),
    ...remarkOn("unknown", "labelled-as-other-release", taken),
    ...remarkOn(
      release.objects.size > 0 ? "unknown" : "fits",
      "unappliable-list",
      given.flatMap((each) => rules.unappliablePaths(each).map((item) => ({ object: nameOf(each), item }))),
    ),
    ...remarkOn(
      "unknown",
      "claim-annotations-change",
      updates.filter(({ object, before }) => changesClaimAnnotations(object, before))
        .map(({ object }) => nameOf(object)),
    ),
    ...droppedFieldRemarks(updates),
    ...changedStorageRemarks(updates, given, cluster),
    ...enteredQuotaRemarks(updates, [...cluster, ...given]),
    ...remarkOn("unknown", "being-deleted", deletedObjectsOf(given, cluster)),
    ...pendingClaimRemarks(given, cluster),
    ...editedFieldRemarks(updates, input, release),
    ...serviceRemarks(given, cluster),
    ...remarkOn(
      "unknown",
      "job-may-change",
      unproven,
    ),
    ...remarkOn("unknown", "pod-may-change", hidden),
    ...remarkOn("unknown", "storage-may-change", hiddenStorage),
    ...remarkOn("unknown", "pod-has-other-fields", differing),
    // Neither Helm nor kubectl creates such an object again, so its pods may need no room.
    ...remarkOn("fits", "recreated", jobs.map(nameOf)).map((each) => ({
      ...each,
      overcount: { workloads: finishedJobs },
    })),
    ...remarkOn("unknown", "pod-differs", pods.map(nameOf)).map((each) => ({
      ...each,
      overcount: { workloads: pods },
    })),
    ...remarkOn("fits", "pod-stays", staying),
    ...remarkOn("fits", "incomplete-in-input", sketched),
  ];
  return { refusals, remarks };
}

/** The API refuses updates for more reasons than are modelled, so the summary of one says how to ask the API. */
export function updateRemarks({ objects }: Input, { isUpgrade }: Release, cluster: readonly KubeObject[]): Remark[] {
  const given = objects.map(({ object }) => object).filter((each) => !isHook(each));
  // CRDs outlive a release and are shared between releases, so a first installation often meets them.
  const names = new Set(cluster.filter(({ kind }) => kind !== "CustomResourceDefinition").map(nameOf));
  if (!isUpgrade && !given.some((each) => names.has(nameOf(each)))) return [];
  // The reader removes the contents of these kinds, and of custom resources.
  const kinds = new Set(cluster.filter(isBuiltIn).map(({ kind }) => kind)).difference(new Set(["Secret", "ConfigMap"]));
  const others = given.filter((each) => !isBuiltIn(each) || !kinds.has(each.kind)).map(nameOf);
  const growing = assumesExpansion([...cluster, ...given]) ? growingClaimsOf(given, cluster) : [];
  return [
    { code: "omitted-fields-removed", verdict: "fits", about: [] },
    { code: "update-partly-checked", verdict: "fits", about: others.map((object) => ({ object })) },
    ...remarkOn("fits", "expansion-assumed", growing),
  ];
}

/** Returns whether a manifest turns rolling updates off, while the API's defaults for them stay since nobody owns them. */
function keepsRollingUpdate(object: KubeObject, before: KubeObject): boolean {
  const field = object.kind === "Deployment" ? "strategy" : "updateStrategy";
  const { maxSurge, maxUnavailable, partition } = asRecord(getPath(before, "spec", field, "rollingUpdate"));
  const type = getPath(object, "spec", field, "type");
  if (object.kind === "StatefulSet") return type === "OnDelete" && partition === 0;
  return type === "Recreate" && (maxSurge === "25%" || maxUnavailable === "25%");
}

/** Returns whether an object was written by hand, and so briefly that no cluster can hold it as it is. */
function isSketch(object: KubeObject, rules: ApiRules): boolean {
  if (object.metadata?.uid !== undefined) return false;
  try {
    rules.validate(object);
    return false;
  } catch (error) {
    if (error instanceof ValueError) return true;
    throw error;
  }
}

function omitsCommand(pod: Pod, before: Pod): boolean {
  const present = new Map(allContainers(before.spec).map((each) => [each.name, each]));
  return allContainers(pod.spec).some((each) =>
    (["command", "args"] as const).some((field) => !each[field]?.length && present.get(each.name)?.[field]?.length)
  );
}

/** Admission and the API's defaults add to a pod, so only the requests that the manifest states are compared. */
function changedRequestsOf(pod: Pod, before: Pod, written: Pod = pod): string | undefined {
  const requestsIn = ({ spec }: Pod) =>
    new Map(allContainers(spec).map(({ name, resources }) => [name, resources?.requests ?? {}]));
  const wanted = requestsIn(pod);
  const present = requestsIn(before);
  const amountOf = (text = "0") => tryParseQuantity(text)?.nanos;
  const isChanged = [...requestsIn(written)].some(([container, stated]) =>
    Object.keys(stated).some((name) => {
      const amount = amountOf(wanted.get(container)?.[name]);
      return amount !== 0n && amount !== amountOf(present.get(container)?.[name]);
    })
  );
  return isChanged ? "an update cannot change a pod's requests" : undefined;
}

/** The API accepts an update of such an object, and removes it all the same. Claims and pods have remarks of their own. */
function deletedObjectsOf(given: readonly KubeObject[], cluster: readonly KubeObject[]): string[] {
  const keyOf = (object: KubeObject) => `${groupOf(object)} ${nameOf(object)}`;
  const deleted = new Set(
    cluster.filter((each) => isBeingDeleted(each) && each.kind !== "PersistentVolumeClaim" && each.kind !== "Pod").map(
      keyOf,
    ),
  );
  return given.filter((each) => !isHook(each) && deleted.has(keyOf(each))).map(nameOf);
}
