/** Adds the objects of manifests to a cluster's contents, as `kubectl apply` and the controllers would. */
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { keyOf } from "../../../client/cache.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { revisionOf } from "../../../controllers/core/stateful_pods.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { nameOf, namespaceOf, objectText, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerNamesOf, ownerText, type PodOwner, templateHashLabel } from "../../objects/owners.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { runsToCompletion } from "../helm/hooks.ts";
import * as limits from "../limits.ts";
import { withoutKnownDefaults } from "../default_resources.ts";
import { injectedBefore, withInjected } from "../injection.ts";
import { newPodsOf } from "../new_pods.ts";
import { Quotas } from "../placement/quotas.ts";
import { placesAlike } from "../same_place.ts";
import { byKey, createClaims } from "../volumes.ts";
import type { Admission } from "./admission.ts";
import type { ClusterApi } from "./cluster_api.ts";
import { daemonNodesOf } from "./namespace_selectors.ts";
import { Readmission } from "./readmission.ts";
import { withPresentMetadata } from "./server_fields.ts";
import { admissionOfTemplates } from "./template_admission.ts";
import { type WorkloadChange, Writes } from "./writes.ts";

/** Manifests that are applied to a cluster, whereas other objects only stand for what the cluster has. */
export interface Manifests {
  readonly names: ReadonlySet<string>;
  readonly api: ClusterApi;
  /** The API's message for each of them that it refuses whatever the quotas say, by name. */
  readonly refused: ReadonlyMap<string, string>;
  /** The names of the workloads whose pods stay as they are, because their templates do not change. */
  readonly unchanged: ReadonlySet<string>;
  /** The replicas that the manifests state, by name. A workload shrinks to them before its autoscaler enlarges it again. */
  readonly statedReplicas: ReadonlyMap<string, number>;
  /** The names of the objects that are deleted once the manifests are applied. The pods of such a workload end. */
  readonly deleted: ReadonlySet<string>;
}

export interface WithObjects {
  readonly contents: ClusterContents;
  /** The API's message for each manifest that it refuses, besides those of `Manifests.refused`, by name. */
  readonly refusals: ReadonlyMap<string, string>;
  /** The pods that a rollout would put in place of those that stay because they are alike. */
  readonly successors: ReadonlyMap<ClusterPod, Pod>;
}

/** A plan is what the controllers would make of some objects if the API accepted everything. */
interface Plan {
  /** The cluster's objects by name. */
  readonly present: ReadonlyMap<string, KubeObject>;
  /** The cluster's objects afterwards. */
  readonly objects: readonly KubeObject[];
  readonly podsByOwner: ReadonlyMap<string, readonly ClusterPod[]>;
  readonly changes: readonly WorkloadChange[];
  /** The pods that end. */
  readonly replaced: ReadonlySet<ClusterPod>;
  readonly assumptions: readonly Assumption[];
}

/**
 * Returns the contents with the given objects and the pods of their workloads, which have no nodes yet. An object
 * replaces one of the same name. @throws CliError if that makes too many pods
 */
export async function withManifests(
  contents: ClusterContents,
  given: readonly KubeObject[],
  manifests: Manifests,
): Promise<WithObjects> {
  const { api, refused } = manifests;
  const plan = planOf(contents, given, manifests);
  await api.setObjects(plan.objects);
  const admission = await admissionOfTemplates(api, plan.changes, contents.objects, refused);
  return carryOut(plan, contents, given, admission, manifests);
}

/** Like {@linkcode withManifests}, for the cluster's own objects, which it has accepted and a remedy may have patched. */
export function withObjects(contents: ClusterContents, given: readonly KubeObject[], features: Features): WithObjects {
  const plan = planOf(contents, given);
  return carryOut(plan, contents, given, new Readmission({ ...contents, objects: plan.objects }, features));
}

function planOf(contents: ClusterContents, given: readonly KubeObject[], manifests?: Manifests): Plan {
  const present = new Map(contents.objects.map((each) => [nameOf(each), each]));
  const byName = new Map(present);
  const podsByOwner = Map.groupBy(contents.pods, ({ owner }) => ownerText(owner));
  const assumptions: Assumption[] = [];
  const changes: WorkloadChange[] = [];
  let podCount = 0;
  const replaced = new Set(contents.pods.filter(({ owner }) => manifests?.deleted.has(ownerText(owner))));
  // A DaemonSet may stand before its namespace in the manifests.
  for (const object of [...ofKind(given, "Namespace"), ...given.filter(({ kind }) => kind !== "Namespace")]) {
    const before = byName.get(nameOf(object));
    if (podPartOf(object) === undefined) {
      const isKept = object.kind === "PersistentVolumeClaim" ||
        object.kind === "PersistentVolume" && before !== undefined;
      if (isKept) continue;
      const updated = before === undefined ? object : withPresentMetadata(object, before);
      byName.set(nameOf(object), object.kind === "PersistentVolume" ? available(object) : updated);
      continue;
    }
    const existing = podsByOwner.get(nameOf(object)) ?? [];
    if (object.kind !== "DaemonSet" && podCount + replicasOf(object) > limits.maxClusterPods) {
      throw usageError(`Too many pods with ${nameOf(object)}: the limit is ${limits.maxClusterPods}`);
    }
    const isBrief = manifests !== undefined && runsToCompletion(object);
    const candidates = before !== undefined && !isBrief && placesAlike(before, object)
      ? existing.filter(({ pod }) => !isOfEarlierRevision(pod, before))
      : [];
    const namespace = byName.get(objectText("namespace", { name: namespaceOf(object) }));
    const nodes = object.kind === "DaemonSet" ? daemonNodesOf(namespace, contents.nodes) : contents.nodes;
    const fresh = newPodsOf(object, nodes, candidates[0]?.pod.metadata?.labels?.[templateHashLabel]);
    const sample = injectedBefore(podsIn(existing), before);
    // LimitRanger runs again after the webhooks, so the injected containers get the present defaults.
    const injected = sample && withoutKnownDefaults(sample, contents.listedKinds);
    const wanted = injected === undefined ? fresh.pods : fresh.pods.map((each) => withInjected(each, injected));
    if (injected !== undefined) {
      assumptions.push(
        assumption(
          "dump-adapted",
          object,
          "",
          "Its new pods get the containers that were injected into the present ones.",
        ),
      );
    }
    const stated = manifests?.statedReplicas.get(nameOf(object)) ?? wanted.length;
    const { kept, missing: unmatched } = matchPods(object, candidates, wanted.slice(0, stated));
    const missing = [...unmatched, ...wanted.slice(stated)];
    for (const each of existing) if (!kept.has(each)) replaced.add(each);
    const owner = isBrief ? ownerFor(object) : existing[0]?.owner ?? ownerFor(object);
    podCount += missing.length;
    // The pods of a Job stay as they are.
    const staysAsItIs = object.kind?.endsWith("Job") || manifests?.unchanged.has(nameOf(object));
    const dependents = [
      ...staysAsItIs ? [] : fresh.owners,
      ...before === undefined && existing.length === 0 ? firstRevisionOf(object) : [],
      ...fresh.claims,
    ];
    changes.push({
      owner,
      changed: manifests?.unchanged.has(nameOf(object)) ? undefined : object,
      missing,
      renewed: staysAsItIs ? new Map() : kept,
      dependents,
      isBrief,
    });
    for (const each of fresh.owners) byName.getOrInsert(nameOf(each), each);
    if (object.kind !== "Pod") byName.set(nameOf(object), object);
  }
  return { present, objects: [...byName.values()], podsByOwner, changes, replaced, assumptions };
}

/** Sends the objects and their pods through admission and the quotas. */
function carryOut(
  plan: Plan,
  contents: ClusterContents,
  given: readonly KubeObject[],
  admission: Admission,
  manifests?: Manifests,
): WithObjects {
  const { present, objects, podsByOwner, changes } = plan;
  const replaced = new Set(plan.replaced);
  const assumptions = [...plan.assumptions];
  const { listedKinds } = contents;
  const renewed = changes.flatMap((change) => [...change.renewed.keys()]);
  const ended = new Set<KubeObject>([...replaced, ...renewed].map(({ pod }) => pod));
  const quotas = new Quotas(objects, {
    present: [...present.values(), ...podsIn(contents.pods), ...podsIn(contents.finished)].filter((each) =>
      !ended.has(each)
    ),
    reported: manifests === undefined ? [] : ofKind(contents.objects, "ResourceQuota"),
    ended: [...ended],
  });
  const writes = new Writes(admission, quotas, present, objects);
  const refusals = new Map<string, string>();
  for (const object of given.filter(({ kind }) => kind !== "Pod")) {
    const name = nameOf(object);
    const refusal = writes.write(object, !manifests?.names.has(name) || podsByOwner.has(name));
    if (refusal !== undefined && !manifests?.refused.has(name)) refusals.set(name, refusal);
  }
  const nodesByName = byKey(contents.nodes);
  const outdated = changes.map((change) => ({ change, pods: writes.outdatedPodsOf(change, nodesByName) }));
  const added = outdated.flatMap(({ change, pods }) =>
    writes.createPods(change, [...pods.values(), ...change.missing])
      .map((each): ClusterPod => change.isBrief ? { ...each, hook: "post" } : each)
  );
  for (const { change: { owner }, pods } of outdated) {
    for (const each of pods.keys()) replaced.add(each);
    const existing = podsByOwner.get(ownerText(owner)) ?? [];
    assumptions.push(...assumptionsOn(owner, existing.length, existing.filter((each) => !replaced.has(each)).length));
  }
  const staying = contents.pods.filter((each) => !replaced.has(each));
  // The volume controller looks at a new claim at once, and at a waiting one only in its next periodic sync.
  const storage = createClaims([...writes.claims, ...waitingClaimsOf(contents.objects)], { objects, listedKinds });
  return {
    refusals,
    successors: writes.successors,
    contents: {
      ...contents,
      pods: [...staying, ...added],
      replaced: [...contents.replaced, ...replaced],
      objects: [...objects, ...storage.objects],
      assumptions: [...contents.assumptions, ...assumptions, ...storage.assumptions],
    },
  };
}

export function podsIn(sources: readonly ClusterPod[] = []): Pod[] {
  return sources.map(({ pod }) => pod);
}

/** Returns the contents with the pods of the workloads of which the input has only the templates. */
export function withPodsOfTemplates(contents: ClusterContents, features: Features): ClusterContents {
  const hasPods = contents.pods.length + contents.finished.length > 0;
  const withPods = new Set(contents.pods.map(({ owner }) => ownerText(owner)));
  const names = new Set(contents.objects.map(nameOf));
  const isOwned = (object: KubeObject) => ownerNamesOf(object).some((name) => names.has(name));
  const podless = contents.objects.filter((each) =>
    podPartOf(each) !== undefined && each.kind !== "CronJob" && !withPods.has(nameOf(each)) && !isOwned(each) &&
    replicasOf(each) > 0
  );
  // A controller that has seen a workload and made no pod has a reason, which holds here too.
  const wasSeen = (workload: KubeObject) => hasPods && Object.keys(getPath(workload, "status") ?? {}).length > 0;
  const workloads = podless.filter((each) => !wasSeen(each));
  const assumptions = [
    ...workloads.map((each) =>
      assumption("dump-adapted", each, "", "The input has none of its pods, so they are made and scheduled.")
    ),
    ...podless.filter((each) => wasSeen(each) && each.kind !== "DaemonSet" && each.kind !== "Job")
      .map((each) => assumption("dump-adapted", each, "", "The input has none of its pods, so it takes no room.")),
  ];
  const listed = { ...contents, assumptions: [...contents.assumptions, ...assumptions] };
  return workloads.length === 0 ? listed : withObjects(listed, workloads, features).contents;
}

/** Returns the cluster's claims that wait because their class or named volume is absent. A new class or volume may serve them. */
function waitingClaimsOf(objects: readonly KubeObject[]): PersistentVolumeClaim[] {
  const classes = new Set<string | undefined>(ofKind(objects, "StorageClass").map(keyOf));
  const claims = byKey(ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim"));
  return [...claims.values()].filter((each) =>
    each.metadata?.deletionTimestamp === undefined &&
    (each.spec?.volumeName ? each.status?.phase === "Pending" : !classes.has(storageClassNameOf(each)))
  );
}

/** Returns the first revision of a new workload, as far as a quota looks at it. */
function firstRevisionOf({ kind = "", metadata }: KubeObject): KubeObject[] {
  const own = { ...metadata, name: `${metadata?.name}-new-${kind.toLowerCase()}` };
  const hasRevisions = kind === "StatefulSet" || kind === "DaemonSet";
  return hasRevisions ? [{ apiVersion: "apps/v1", kind: "ControllerRevision", metadata: own }] : [];
}

/** Returns whether a StatefulSet's unfinished update has yet to replace a pod. */
function isOfEarlierRevision(pod: Readonly<Pod>, workload: KubeObject): boolean {
  const revision = getPath(workload, "status", "updateRevision");
  return revision !== undefined && revisionOf(pod) !== "" && revisionOf(pod) !== revision;
}

function available(volume: KubeObject): PersistentVolume {
  return { ...volume, status: { phase: "Available" } };
}

function ownerFor(workload: KubeObject): PodOwner {
  const { kind = "", metadata: { name = "" } = {} } = workload;
  const managedBy = kind === "Pod" ? "nobody" : "controller";
  return { kind, namespace: namespaceOf(workload), name, managedBy, object: workload };
}

/** Pairs the pods that exist with those that are wanted: by name, by node, or else by their number. */
function matchPods(
  { kind }: KubeObject,
  existing: readonly ClusterPod[],
  wanted: readonly Pod[],
): { readonly kept: ReadonlyMap<ClusterPod, Pod>; readonly missing: readonly Pod[] } {
  const identify = kind === "DaemonSet" ? targetNode : kind === "StatefulSet" ? keyOf : undefined;
  if (identify === undefined) {
    // A controller that scales down removes pending pods first.
    const ranked = existing.filter(({ pod }) => pod.metadata?.deletionTimestamp === undefined)
      .sort((a, b) => Number(a.from === null) - Number(b.from === null));
    const pairs = ranked.slice(0, wanted.length).map((each, i) => [each, must(wanted[i], "it is wanted")] as const);
    return { kept: new Map(pairs), missing: wanted.slice(ranked.length) };
  }
  const have = new Set(existing.map(({ pod }) => identify(pod)));
  const want = new Map(wanted.map((pod) => [identify(pod), pod]));
  return {
    kept: new Map(existing.flatMap((each) => {
      const successor = want.get(identify(each.pod));
      return successor === undefined ? [] : [[each, successor] as const];
    })),
    missing: wanted.filter((pod) => !have.has(identify(pod))),
  };
}

function assumptionsOn(workload: PodOwner, existing: number, kept: number): Assumption[] {
  const texts = [
    existing > 0 &&
    `The cluster has it already. Pods that keep their places: ${kept} of ${existing}.`,
    workload.kind === "CronJob" && "One of its Jobs is taken to run.",
  ];
  return texts.filter((text) => text !== false).map((assumed): Assumption => ({
    code: "dump-adapted",
    object: ownerText(workload),
    field: "",
    assumed,
  }));
}
