/** Lists the requests that an installation causes, as far as admission needs them to decide what it looks at. */
import type { Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  configMaps,
  controllerRevisions,
  defineResource,
  endpoints,
  endpointSlices,
  jobs,
  namespaces,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  replicaSets,
  type ResourceInfo,
  secrets,
  serviceAccounts,
} from "../../../api/resources.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { isAdmissionConfigResource } from "../../../apiserver/admission/webhooks/match.ts";
import { keyOf, splitKey } from "../../../client/cache.ts";
import {
  claimsOf,
  groupOf,
  infoOfObject,
  isBuiltIn,
  nameOf,
  namespaceOf,
  objectText,
  ofKind,
  podPartOf,
} from "../../objects/objects.ts";
import { minimumsIn } from "../../objects/workloads.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import { controllerObjectOf } from "../writes/controller_objects.ts";
import { infoOfVersion, servedVersionOf } from "../writes/custom_checks.ts";
import { definitionOf, definitionsIn } from "../writes/custom_resources.ts";

export interface ApiRequest {
  readonly operation: "CREATE" | "UPDATE" | "DELETE";
  readonly info: ResourceInfo;
  readonly subresource: string;
  readonly namespace: string;
  /** It is undefined if a controller chooses it. */
  readonly name: string | undefined;
  /** These objects have the labels that the request may show. There are none if those are unknown. */
  readonly forms: readonly KubeObject[];
  /** Says why no policy sees the request, unless the model sends it. */
  readonly unsent?:
    | "update"
    | "controller"
    | "definition"
    | "deletion"
    | "unlisted"
    | "namespace"
    | "account"
    | "unlisted account"
    | "revision"
    | "scale";
}

export interface InstalledObjects {
  /** The objects of the cluster and the application. */
  readonly all: readonly KubeObject[];
  readonly given: readonly KubeObject[];
  /** The new pods of each workload, by the workload's name. */
  readonly newPods: ReadonlyMap<string, readonly Pod[]>;
  /** The cluster's objects by name. */
  readonly present: ReadonlyMap<string, KubeObject>;
  /** The names of the objects that the cluster's pods show to exist. */
  readonly inUse: ReadonlySet<string>;
  /** The manifests that the cluster has or may have. */
  readonly updated: ReadonlySet<KubeObject>;
  /** The names of the workloads whose templates do not change. */
  readonly unchanged: ReadonlySet<string>;
  /** The application's namespaces that the cluster is known to lack. */
  readonly newNamespaces: readonly string[];
  /** The hooks that Helm deletes. */
  readonly deleted: readonly KubeObject[];
  /** An upgrade may drop further objects of these resources, which the input lacks, in the application's namespaces. */
  readonly unlisted: readonly ResourceInfo[];
  /** The Secret in which Helm stores a revision, and which it updates when that is deployed. Only a release has it in `given`. */
  readonly revision: KubeObject;
  /** Returns a manifest with what Helm adds to it. */
  readonly sentFormOf: (object: KubeObject) => KubeObject;
}

/** Returns the requests that must succeed for the manifests to be applied, and for their pods to get nodes and traffic. */
export function neededRequestsOf(installed: InstalledObjects): ApiRequest[] {
  const { all, given, newPods, present, updated, unchanged, deleted, unlisted, revision, sentFormOf } = installed;
  const definitions = definitionsIn(all);
  const minimums = minimumsIn(all);
  function creationsOf(object: KubeObject): ApiRequest[] {
    const definition = definitionOf(object, definitions);
    const version = definition && servedVersionOf(definition, object);
    const infos = definition && version ? [infoOfVersion(definition, version)] : possibleInfosOf(object);
    const sent = sentFormOf(object);
    return infos.map((info) => ({
      ...requestOf("CREATE", info, namespaceOf(object), [object, sent]),
      name: sent.metadata?.name,
      ...!isBuiltIn(object) && definition === undefined && { unsent: "definition" },
    }));
  }
  function* requestsFor(object: KubeObject): Generator<ApiRequest> {
    if (object === revision) return yield* revisionRequestsIn(namespaceOf(object));
    const before = present.get(nameOf(object));
    const replicas = Number(getPath(object, "spec", "replicas") ?? getPath(before, "spec", "replicas") ?? 1);
    // An autoscaler leaves a workload without replicas alone.
    const isRaised = replicas > 0 && replicas < (minimums.get(nameOf(object)) ?? 0);
    for (const creation of creationsOf(object)) {
      // A Scale does not have the labels of its workload.
      if (isRaised) yield { ...creation, operation: "UPDATE", subresource: "scale", forms: [], unsent: "scale" };
      if (updated.has(object)) {
        yield { ...creation, operation: "UPDATE", forms: [...creation.forms, before ?? object], unsent: "update" };
      }
      if (before === undefined || !updated.has(object)) yield creation;
    }
    if (isRaised && object.kind === "Deployment") {
      yield { ...requestOf("UPDATE", replicaSets, namespaceOf(object)), unsent: "controller" };
    }
    const ownPods = newPods.get(nameOf(object)) ?? [];
    const pod = ownPods.at(-1);
    // The input may lack a workload that the cluster has.
    const earlier = before ?? (updated.has(object) ? object : undefined);
    if (pod !== undefined) yield* controllerRequestsFor(object, pod, earlier, unchanged.has(nameOf(object)));
    if (before !== undefined && replicas < Number(getPath(before, "spec", "replicas") ?? 0)) {
      yield* scaleDownRequestsFor(before);
    }
    if (object.kind === "Service" && isBuiltIn(object)) yield* endpointSliceRequestsFor(object);
    const isNewClaim = object.kind === "PersistentVolumeClaim" && before === undefined;
    yield* isNewClaim ? bindingRequestsIn(namespaceOf(object)) : claimRequestsFor(object, ownPods, present);
  }
  const deletions = deleted.flatMap(creationsOf)
    .map((each): ApiRequest => ({ ...each, operation: "DELETE", unsent: "deletion" }));
  const unseen = [...new Set([revision, ...given].map(namespaceOf))].flatMap((namespace) =>
    unlisted.map((info): ApiRequest => ({ ...requestOf("DELETE", info, namespace), unsent: "unlisted" }))
  );
  const brought = new Set(ofKind(given, "Namespace").map(keyOf));
  const forNamespaces = installed.newNamespaces.flatMap((name) => namespaceRequestsFor(name, brought.has(name)));
  const forAccounts = defaultAccountRequestsOf(installed);
  return [...given.flatMap((each) => [...requestsFor(each)]), ...deletions, ...unseen, ...forNamespaces, ...forAccounts]
    .filter(({ info }) => !isAdmissionConfigResource(info));
}

/** The model lacks the name, labels and data of Helm's Secret. */
function revisionRequestsIn(namespace: string): ApiRequest[] {
  return (["CREATE", "UPDATE"] as const).map((each) => ({
    ...requestOf(each, secrets, namespace),
    unsent: "revision",
  }));
}

/** A controller gives each new namespace this account, and a policy may have kept an older one from ever getting it. */
function defaultAccountRequestsOf({ newNamespaces, newPods, present, inUse }: InstalledObjects): ApiRequest[] {
  const users = [...newPods.values()].flat().filter(({ spec }) =>
    (spec?.serviceAccountName || "default") === "default"
  );
  // A pod may have outlived its account, so a list of the accounts is better evidence.
  const isListed = ofKind([...present.values()], "ServiceAccount").length > 0;
  const known = isListed ? present : inUse;
  const lacking = [...new Set(users.map(namespaceOf))]
    .filter((namespace) => !known.has(objectText("serviceaccount", { namespace, name: "default" })));
  const created = new Set(newNamespaces);
  return [...new Set([...created, ...lacking])].map((namespace) => ({
    ...requestOf("CREATE", serviceAccounts, namespace),
    name: "default",
    unsent: created.has(namespace) ? "namespace" : isListed ? "account" : "unlisted account",
  }));
}

/** Pods need the certificates that a controller publishes. @param isBrought whether a manifest creates the namespace */
function namespaceRequestsFor(name: string, isBrought: boolean): ApiRequest[] {
  return [
    ...isBrought ? [] : [{ ...requestOf("CREATE", namespaces, ""), name }],
    { ...requestOf("CREATE", configMaps, name), name: "kube-root-ca.crt" },
  ].map((request) => ({ ...request, unsent: "namespace" }));
}

/** A Service reaches the pods that it selects only through the EndpointSlices that a controller writes. */
function endpointSliceRequestsFor(service: KubeObject): ApiRequest[] {
  if (!getPath(service, "spec", "selector") || getPath(service, "spec", "type") === "ExternalName") return [];
  return (["CREATE", "UPDATE"] as const).map((each) => ({
    ...requestOf(each, endpointSlices, namespaceOf(service)),
    unsent: "controller",
  }));
}

function scaleDownRequestsFor(workload: KubeObject): ApiRequest[] {
  const namespace = namespaceOf(workload);
  const template = podPartOf(workload)?.pod;
  if (template === undefined) return [];
  return [
    ...workload.kind === "Deployment" ? [requestOf("UPDATE", replicaSets, namespace, [template])] : [],
    requestOf("DELETE", pods, namespace, [template]),
  ].map((request) => ({ ...request, unsent: "controller" }));
}

/** Returns the requests that give a workload's new pods their claims and volumes. A bound claim that stays needs none. */
function claimRequestsFor(
  workload: KubeObject,
  newPods: readonly Pod[],
  present: ReadonlyMap<string, KubeObject>,
): ApiRequest[] {
  const namespace = namespaceOf(workload);
  const claims = newPods.flatMap(claimKeysOf).map((key) =>
    present.get(objectText("persistentvolumeclaim", splitKey(key)))
  );
  const createsClaims = newPods.some((pod) => ephemeralClaimsOf(pod).length > 0) ||
    claimsOf(workload).length > 0 && claims.includes(undefined);
  if (createsClaims) return [requestOf("CREATE", persistentVolumeClaims, namespace), ...bindingRequestsIn(namespace)];
  return claims.some((each) => each && !getPath(each, "spec", "volumeName")) ? bindingRequestsIn(namespace) : [];
}

/** Returns the requests by which a claim gets its volume. */
function bindingRequestsIn(namespace: string): ApiRequest[] {
  return [requestOf("CREATE", persistentVolumes, ""), requestOf("UPDATE", persistentVolumeClaims, namespace)]
    .map((request) => ({ ...request, unsent: "controller" }));
}

/** @param before the workload that the cluster has */
function* controllerRequestsFor(
  workload: KubeObject,
  pod: Pod,
  before: KubeObject | undefined,
  keepsTemplate: boolean,
): Generator<ApiRequest> {
  const { kind } = workload;
  const namespace = namespaceOf(pod);
  const unsent = (request: ApiRequest): ApiRequest => ({ ...request, unsent: "controller" });
  if (kind !== "Pod") yield podCreationOf(pod);
  if (!pod.spec?.nodeName) yield unsent({ ...requestOf("CREATE", pods, namespace), subresource: "binding" });
  if (kind === "Deployment" && !keepsTemplate) yield requestOf("CREATE", replicaSets, namespace, [pod]);
  // Rollouts, Jobs and ordered StatefulSets wait for the status of their pods.
  const statusOf = (info: ResourceInfo) => unsent({ ...requestOf("UPDATE", info, namespace), subresource: "status" });
  yield statusOf(pods);
  // A Job ends only when its controller has removed its finalizer from each pod.
  if (kind === "Job" || kind === "CronJob") {
    yield* [unsent(requestOf("UPDATE", pods, namespace, [pod])), statusOf(jobs)];
  }
  // A Job without labels gets those of its pods.
  if (kind === "CronJob") yield requestOf("CREATE", jobs, namespace, [controllerObjectOf(workload) ?? pod, pod]);
  if (kind === "StatefulSet" || kind === "DaemonSet") {
    yield unsent(requestOf("CREATE", controllerRevisions, namespace, [pod]));
  }
  if (before === undefined || getPath(before, "spec", "selector") === undefined || kind === "Job") return;
  // A rollout scales the ReplicaSets and deletes the old pods.
  const forms = [pod, getPath(before, "spec", "template") ?? pod];
  if (kind === "Deployment") yield* [unsent(requestOf("UPDATE", replicaSets, namespace, forms)), statusOf(replicaSets)];
  if (!keepsTemplate) yield unsent(requestOf("DELETE", pods, namespace, forms));
}

export function podCreationOf(pod: Readonly<Pod>): ApiRequest {
  return requestOf("CREATE", pods, namespaceOf(pod), [pod]);
}

/** Returns the requests that controllers, the scheduler and kubelets may send for workloads at any time. */
export function laterRequestsIn(namespace: string): ApiRequest[] {
  const owned = [pods, replicaSets, jobs, persistentVolumeClaims];
  const neverCreated = [controllerRevisions, endpoints, endpointSlices];
  const of = (operation: ApiRequest["operation"], info: ResourceInfo, subresource = ""): ApiRequest => (
    { ...requestOf(operation, info, namespace), subresource, unsent: "controller" }
  );
  return [
    ...neverCreated.map((info) => of("CREATE", info)),
    ...[...owned, ...neverCreated].flatMap((info) => [of("UPDATE", info), of("DELETE", info)]),
    ...owned.map((info) => of("UPDATE", info, "status")),
    ...["binding", "eviction"].map((subresource) => of("CREATE", pods, subresource)),
  ];
}

function requestOf(
  operation: ApiRequest["operation"],
  info: ResourceInfo,
  namespace: string,
  forms: readonly KubeObject[] = [],
): ApiRequest {
  return { operation, info, subresource: "", namespace: info.namespaced ? namespace : "", name: undefined, forms };
}

/** A custom resource without a CRD may have either scope, and is taken to have the regular plural. */
function possibleInfosOf(object: KubeObject): ResourceInfo[] {
  const { apiVersion = "", kind = "" } = object;
  const version = apiVersion.split("/").at(-1) ?? "";
  const builtIn = infoOfObject(object);
  if (builtIn !== undefined) return [builtIn.version === version ? builtIn : { ...builtIn, version }];
  const plural = `${kind.toLowerCase().replace(/(?<![aeiou])y$/, "ie").replace(/(s|x|ch|sh)$/, "$1e")}s`;
  const guess = defineResource(groupOf(object), version, kind, plural);
  return [guess, { ...guess, namespaced: false }];
}
