/** This module validates updates of a pod's status, by a kubelet or anyone else. */
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from "../gen/types.ts";
import { clone } from "../json_value.ts";
import { rangeText } from "../names.ts";
import { mayLeaveTerminated } from "../pods.ts";
import {
  duplicateDetector,
  unset,
  validateDnsSubdomain,
  validateEach,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { hasDuplicateIpFamily, validateIpField } from "./ip_fields.ts";
import { validateImmutable, validateMetaUpdate } from "./meta.ts";
import { validatePodAnnotationUpdate } from "./pod_annotations.ts";
import { roundToMilli } from "./resource_lists.ts";
import type { Features } from "../versions/mod.ts";
import type { RuleContext } from "./types.ts";

/** Defaults a pod status, keeping `podIP` and `podIPs` in sync. If they disagree, `podIP` wins. */
export function setPodStatusDefaults(status: PodStatus | undefined): void {
  if (status === undefined) return;
  for (const { allocatedResources } of status.containerStatuses ?? []) roundToMilli(allocatedResources);
  const first = status.podIPs?.[0]?.ip;
  if (!unset(status.podIP) && status.podIP !== first) status.podIPs = [{ ip: status.podIP }];
  else if (!unset(first)) status.podIP = first;
}

/** Prepares a `/status` update: restores the spec and owners, and keeps an omitted QoS class or observed generation. */
export function preparePodStatusUpdate(next: Pod, before: Pod): void {
  if (before.spec === undefined) delete next.spec;
  else next.spec = clone(before.spec);
  const meta = { ...next.metadata };
  if (before.metadata?.ownerReferences === undefined) delete meta.ownerReferences;
  else meta.ownerReferences = clone(before.metadata.ownerReferences);
  next.metadata = meta;
  const { qosClass, observedGeneration, conditions = [] } = before.status ?? {};
  const status = next.status ??= {};
  if (qosClass !== undefined) status.qosClass ??= qosClass;
  if (observedGeneration !== undefined) status.observedGeneration ??= observedGeneration;
  const observed = new Map(conditions.map(({ type, observedGeneration }) => [type, observedGeneration]));
  for (const condition of status.conditions ?? []) {
    const generation = observed.get(condition.type);
    if (generation !== undefined) condition.observedGeneration ??= generation;
  }
}

const systemConditions = ["PodScheduled", "Ready", "Initialized"];

export function validatePodStatusUpdate(next: Pod, old: Pod, { features }: RuleContext): FieldError[] {
  const status = next.status ?? {};
  const spec = next.spec ?? { containers: [] };
  const errors = [
    ...validateMetaUpdate(next.metadata, old.metadata),
    ...validatePodAnnotationUpdate(next, old),
    ...validateEach(status.conditions, "status.conditions", ({ type, observedGeneration }, at) => [
      ...systemConditions.includes(type) ? [] : validateQualifiedName(type, `${at}.Type`),
      ...nonNegativeGeneration(observedGeneration, at),
    ]),
    ...nonNegativeGeneration(status.observedGeneration, "status"),
    ...validateImmutable(status.qosClass ?? "", old.status?.qosClass ?? "", "status.qosClass"),
    ...validateAddresses(status, features),
    ...validateClaimStatuses(status, spec),
  ];
  const nominated = status.nominatedNodeName;
  if (!unset(nominated) && nominated !== old.status?.nominatedNodeName) {
    errors.push(...validateDnsSubdomain(nominated, "status.nominatedNodeName"));
    if (!unset(spec.nodeName) && features.has("ClearingNominatedNodeNameAfterBinding")) {
      errors.push(forbidden("status.nominatedNodeName", "may not be set on pods that are already bound to a node"));
    }
  }
  for (const [list, specs] of statusLists) {
    const statuses = status[list];
    if (statuses === undefined) continue;
    const containers = new Map(spec[specs]?.map((container) => [container.name, container]));
    const mayRestart = (name: string, exitCode: number) =>
      specs !== "ephemeralContainers" && mayLeaveTerminated(spec, containers.get(name), exitCode);
    errors.push(...validateTransitions(statuses, old.status?.[list], mayRestart, `status.${list}`));
    errors.push(
      ...validateEach(
        statuses,
        `status.${list}`,
        (each, at) => validateStatus(each, containers.get(each.name), spec, at),
      ),
    );
  }
  return errors;
}

const statusLists = [
  ["containerStatuses", "containers"],
  ["initContainerStatuses", "initContainers"],
  ["ephemeralContainerStatuses", "ephemeralContainers"],
] as const;

function nonNegativeGeneration(generation: number | undefined, holder: string): FieldError[] {
  if (generation === undefined || generation >= 0) return [];
  return [invalid(`${holder}.observedGeneration`, generation, "must be a non-negative integer")];
}

function validateAddresses({ podIPs = [], hostIPs = [], hostIP = "" }: PodStatus, features: Features): FieldError[] {
  const errors: FieldError[] = [];
  if (hostIPs.length > 0 && hostIPs[0]?.ip !== hostIP) {
    errors.push(invalid("status.hostIPs[0].ip", hostIPs[0]?.ip, "must be equal to `hostIP`"));
  }
  for (const [path, list] of [["status.podIPs", podIPs], ["status.hostIPs", hostIPs]] as const) {
    errors.push(...validateEach(list, path, ({ ip }, at) => validateIpField(ip, at, features)));
    if (list.length > 1 && hasDuplicateIpFamily(list.map(({ ip }) => ip))) {
      errors.push(invalid(path, list, "may specify no more than one IP for each IP family"));
    }
  }
  return errors;
}

function validateClaimStatuses(status: PodStatus, spec: PodSpec): FieldError[] {
  const { resourceClaimStatuses: claims, extendedResourceClaimStatus: extended } = status;
  if (claims === undefined && extended === undefined) return [];
  const declared = new Set(spec.resourceClaims?.map(({ name }) => name));
  const isRepeat = duplicateDetector();
  const errors = validateEach(claims, "status.resourceClaimStatuses", ({ name, resourceClaimName }, at) => [
    ...declared.has(name)
      ? []
      : [invalid(`${at}.name`, name, "must match the name of an entry in `spec.resourceClaims`")],
    ...isRepeat(name) ? [duplicate(`${at}.name`, name)] : [],
    ...resourceClaimName === undefined ? [] : validateDnsSubdomain(resourceClaimName, `${at}.name`),
  ]);
  if (extended === undefined) return errors;
  const path = "status.extendedResourceClaimStatus";
  if (extended.requestMappings.length === 0) {
    errors.push(required(`${path}.requestMappings`, "at least one request mapping is required"));
  }
  return [
    ...errors,
    ...validateRequired(extended.resourceClaimName, `${path}.resourceClaimName`, validateDnsSubdomain),
  ];
}

function validateStatus(
  status: ContainerStatus,
  container: Container | undefined,
  spec: PodSpec,
  path: string,
): FieldError[] {
  const { user, allocatedResourcesStatus } = status;
  const errors = validateEach(
    allocatedResourcesStatus,
    `${path}.allocatedResourcesStatus`,
    ({ name, resources }, at) => {
      const { claims = [], requests = {} } = container?.resources ?? {};
      const isKnown = name in requests ||
        claims.some((claim) => name === `claim:${claim.name}${unset(claim.request) ? "" : `/${claim.request}`}`);
      const what = name.startsWith("claim:")
        ? "resource claims in a format 'claim:<claimName>/<request>' or 'claim:<claimName>' if request is empty"
        : "resource requests";
      const isRepeat = duplicateDetector();
      return [
        ...container === undefined || isKnown
          ? []
          : [invalid(`${at}.name`, name, `must match one of the container's ${what}`)],
        ...validateEach(resources, `${at}.resources`, ({ resourceID, health = "" }, at) => [
          ...healthStates.includes(health) ? [] : [notSupported(`${at}.health`, health, healthStates)],
          ...isRepeat(resourceID) ? [duplicate(`${at}.resourceID`, resourceID)] : [],
        ]),
      ];
    },
  );
  if (user?.linux === undefined) return errors;
  if (spec.os?.name === "windows") {
    return [...errors, forbidden(`${path}.user.linux`, "cannot be set for a windows pod")];
  }
  const idAt = (id: number, at: string) =>
    id < 0 || id > 2 ** 31 - 1 ? [invalid(at, id, rangeText(0, 2 ** 31 - 1))] : [];
  return [
    ...errors,
    ...idAt(user.linux.uid, `${path}.user.linux.uid`),
    ...idAt(user.linux.gid, `${path}.user.linux.gid`),
    ...validateEach(user.linux.supplementalGroups, `${path}.user.linux.supplementalGroups`, idAt),
  ];
}

const healthStates = ["Healthy", "Unhealthy", "Unknown"];

/** Forbids a terminated container from leaving that state unless its restart policy allows a restart. */
function validateTransitions(
  next: readonly ContainerStatus[],
  old: readonly ContainerStatus[] | undefined,
  mayRestart: (name: string, exitCode: number) => boolean,
  path: string,
): FieldError[] {
  const notTerminated = new Set(next.filter(({ state }) => state?.terminated === undefined).map(({ name }) => name));
  return validateEach(old, path, ({ name, state }, at) => {
    if (state?.terminated === undefined || !notTerminated.has(name)) return [];
    if (mayRestart(name, state.terminated.exitCode)) return [];
    return [forbidden(`${at}.state`, "may not be transitioned to non-terminated state")];
  });
}
