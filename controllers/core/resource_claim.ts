/** Manages the lifecycle of ResourceClaims, except for allocation, which the scheduler does (KEP-4381). */
import type {
  DeviceTaint,
  DeviceTaintRule,
  Pod,
  PodResourceClaimStatus,
  ResourceClaimTemplate,
  ResourceSlice,
  ResourceV1ResourceClaim,
} from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { controllerOf, isPodActive, isPodTerminal, tolerates } from "../../api/pods.ts";
import { allocatedFinalizer, reservationsMax, ruleSelects } from "../../api/resource_claims.ts";
import { pods, resourceClaims } from "../../api/resources.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import {
  type Action,
  type Decision,
  eventsFor,
  independent,
  makeDecision,
  sequenceOf,
  setFinalizer,
} from "./action.ts";
import { controllerReference } from "./claim.ts";
import { markAndDeletePod } from "./disruption_target.ts";

const entryAnnotation = "resource.kubernetes.io/pod-claim-name";
const prefixMax = 57;

export interface PodClaimsView {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly pod: Readonly<Pod>;
  readonly owned: readonly Readonly<ResourceV1ResourceClaim>[];
  claimNamed(name: string): Readonly<ResourceV1ResourceClaim> | undefined;
  templateNamed(name: string): Readonly<ResourceClaimTemplate> | undefined;
}

/** Returns the pods that a claim is reserved for, and the pod that owns it. */
export function podsReferencedBy(
  { metadata, status }: Readonly<ResourceV1ResourceClaim>,
): { name: string; uid: string }[] {
  const owner = controllerOf(metadata);
  const reserving = (status?.reservedFor ?? []).filter(({ apiGroup, resource }) => !apiGroup && resource === "pods");
  return owner?.kind === "Pod" && owner.apiVersion === "v1" ? [...reserving, owner] : reserving;
}

export function isPodDone(pod: Readonly<Pod>): boolean {
  return isPodTerminal(pod) || (pod.metadata?.deletionTimestamp !== undefined && !pod.spec?.nodeName);
}

/** Creates a pod's claims from templates and lists them in its status. Reserves them if the pod was bound directly. */
export function reconcilePodClaims(view: PodClaimsView): Decision {
  const { pod, owned } = view;
  if (!isPodActive(pod)) return makeDecision([]);
  const actions: Action[] = [];
  const resourceClaimStatuses: PodResourceClaimStatus[] = [];
  for (const { name, resourceClaimName = "", resourceClaimTemplateName: template } of pod.spec?.resourceClaims ?? []) {
    const claim = template === undefined
      ? view.claimNamed(resourceClaimName)
      : owned.find(({ metadata }) => metadata?.annotations?.[entryAnnotation] === name);
    if (claim !== undefined) actions.push(...reserve(claim, pod));
    if (template === undefined) continue;
    if (claim === undefined) actions.push(fromTemplate(view, name, template));
    else resourceClaimStatuses.push({ name, resourceClaimName: claim.metadata?.name ?? "" });
  }
  if (!equalJson(resourceClaimStatuses, pod.status?.resourceClaimStatuses ?? [])) {
    actions.push({
      kind: "patch",
      info: pods,
      object: pod,
      subresource: "status",
      patch: { status: { resourceClaimStatuses } },
    });
  }
  return makeDecision(actions);
}

function fromTemplate(
  { pod, templateNamed, features = defaultFeatures }: PodClaimsView,
  entry: string,
  templateName: string,
): Action {
  const failure = (why: string) =>
    eventsFor(pods, pod)("Warning", "FailedResourceClaimCreation", `PodResourceClaim ${entry}: ${why}`);
  const template = templateNamed(templateName)?.spec;
  if (template === undefined) {
    return {
      kind: "announce",
      event: failure(
        `resource claim template "${templateName}": resourceclaimtemplate.resource.k8s.io "${templateName}" not found`,
      ),
    };
  }
  const owner = { ...controllerReference(pods, pod) };
  if (features.has("claimsDoNotBlockPodDeletion")) delete owner.blockOwnerDeletion;
  const object: ResourceV1ResourceClaim = {
    metadata: {
      generateName: claimPrefix(pod.metadata?.name ?? "", entry),
      namespace: pod.metadata?.namespace ?? "",
      labels: template.metadata?.labels ?? {},
      annotations: { ...template.metadata?.annotations, [entryAnnotation]: entry },
      ownerReferences: [owner],
    },
    spec: template.spec,
  };
  return { kind: "create", info: resourceClaims, object, failed: failure("create ResourceClaim: {error}") };
}

/** Builds a claim's generateName, shortening both parts because the server would truncate only the end. */
function claimPrefix(pod: string, entry: string): string {
  const fullPrefix = `${pod}-${entry}-`;
  const cut = (part: string) => part.slice(0, Math.floor(part.length * prefixMax / fullPrefix.length));
  return fullPrefix.length <= prefixMax ? fullPrefix : `${cut(pod)}-${cut(entry)}`;
}

function reserve(claim: Readonly<ResourceV1ResourceClaim>, { metadata, spec }: Readonly<Pod>): Action[] {
  const { allocation, reservedFor = [] } = claim.status ?? {};
  if (!spec?.nodeName || allocation === undefined || reservedFor.length >= reservationsMax) return [];
  const { name, uid } = metadata ?? {};
  return reservedFor.some((each) => each.uid === uid)
    ? []
    : [setStatus(claim, { reservedFor: [...reservedFor, { resource: "pods", name, uid }] })];
}

/** Deallocates a claim after its last pod, and deletes a pod-owned one. @param ended UIDs of finished or gone pods */
export function releaseClaim(claim: Readonly<ResourceV1ResourceClaim>, ended: ReadonlySet<string>): Action[] {
  const { allocation, reservedFor = [] } = claim.status ?? {};
  const { finalizers = [], deletionTimestamp } = claim.metadata ?? {};
  const remainingConsumers = reservedFor.filter(({ uid }) => !ended.has(uid));
  const shouldDeallocate = remainingConsumers.length === 0 && finalizers.includes(allocatedFinalizer) &&
    allocation !== undefined;
  if (remainingConsumers.length < reservedFor.length || (shouldDeallocate && deletionTimestamp !== undefined)) {
    if (!shouldDeallocate) return [setStatus(claim, { reservedFor: remainingConsumers })];
    // Remove the finalizer only if nothing changed after the status write, since a scheduler may be reallocating.
    const patch = { metadata: { finalizers: finalizers.filter((each) => each !== allocatedFinalizer) } };
    return [
      setStatus(claim, { reservedFor: remainingConsumers, allocation: null, devices: null }),
      { kind: "patch", info: resourceClaims, object: claim, patch, followsLast: true },
    ];
  }
  if (remainingConsumers.length > 0) return [];
  if (deletionTimestamp !== undefined) return setFinalizer(resourceClaims, claim, allocatedFinalizer, false);
  return ended.has(controllerOf(claim.metadata)?.uid ?? "")
    ? [{ kind: "delete", info: resourceClaims, objects: [claim], sameVersion: true }]
    : [];
}

function setStatus(object: Readonly<ResourceV1ResourceClaim>, status: Readonly<Record<string, unknown>>): Action {
  return { kind: "patch", info: resourceClaims, object, subresource: "status", patch: { status } };
}

/** The sources of device taints. */
export interface TaintSources {
  /** Returns a pool's ResourceSlices by `driver/pool`. */
  readonly slicesOf: (pool: string) => readonly Readonly<ResourceSlice>[];
  readonly rules: readonly Readonly<DeviceTaintRule>[];
}

/** Returns when a claim stops tolerating the NoExecute taints of its devices, in ms since the epoch, or Infinity. */
export function evictionTime(
  claim: Readonly<ResourceV1ResourceClaim>,
  { slicesOf, rules }: TaintSources,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): number {
  let dueAt = Infinity;
  for (const result of claim.status?.allocation?.devices?.results ?? []) {
    const { driver, pool, device, tolerations = [] } = result;
    const slices = slicesOf(`${driver}/${pool}`);
    const newest = slices.reduce((most, { spec }) => Math.max(most, spec.pool.generation ?? 0), 0);
    const devices = slices.flatMap(({ spec }) => (spec.pool.generation ?? 0) === newest ? spec.devices ?? [] : []);
    const taints: DeviceTaint[] = [
      ...devices.find(({ name }) => name === device)?.taints ?? [],
      ...rules.filter((rule) => ruleSelects(rule, result)).map(({ spec }) => spec.taint),
    ];
    for (const taint of taints) {
      if (taint.effect !== "NoExecute") continue;
      const stays = tolerations.filter((each) => each.effect === taint.effect && tolerates(each, taint)).map((each) =>
        each.tolerationSeconds ?? Infinity
      );
      if (stays.includes(Infinity)) continue;
      const addedAt = parseTime(taint.timeAdded ?? "");
      const tolerationMs = 1000 * (stays.length === 0 ? 0 : Math.min(...stays));
      dueAt = Math.min(dueAt, (addedAt === undefined ? 0 : rebase(addedAt)) + tolerationMs);
    }
  }
  return dueAt;
}

/** Evicts the pods that use a device with a NoExecute taint, once the claim no longer tolerates it (KEP-5055). */
export function evictForTaints(
  claim: Readonly<ResourceV1ResourceClaim>,
  users: readonly Readonly<Pod>[],
  sources: TaintSources,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): Decision {
  const dueAt = evictionTime(claim, sources, rebase);
  if (dueAt > now) return makeDecision([], dueAt === Infinity ? undefined : dueAt - now);
  const cause = {
    reason: "DeletionByDeviceTaintManager",
    message: "Device Taint manager: deleting due to NoExecute taint",
  };
  const event = (pod: Readonly<Pod>) => ({
    ...eventsFor(pods, pod)("Normal", "DeviceTaintManagerEviction", "Marking for deletion"),
    source: "device-taint-eviction-controller",
  });
  return makeDecision(
    users.filter((pod) => isPodActive(pod) && pod.spec?.nodeName).flatMap((pod) =>
      independent(sequenceOf(pod), markAndDeletePod(pod, cause, event(pod), now))
    ),
  );
}
