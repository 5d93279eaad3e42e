import type { PodCondition, PodStatus } from "../../api/gen/types.ts";

/** The status fields that the kubelet owns. A patch clears those that the new status omits. */
const ownedFields = [
  "phase",
  "reason",
  "message",
  "observedGeneration",
  "hostIP",
  "podIP",
  "startTime",
  "qosClass",
  "initContainerStatuses",
  "containerStatuses",
  "ephemeralContainerStatuses",
] as const satisfies readonly (keyof PodStatus)[];

/** The kubelet's conditions that are removed, not set to False, when they no longer apply. */
const transientConditions: ReadonlySet<string> = new Set(["PodResizePending", "PodResizeInProgress"]);

const conditionFields = ["status", "reason", "message", "observedGeneration", "lastTransitionTime"] as const;

/** Compares values as JSON, treating absent, `undefined` and empty objects as equal. */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return isEmpty(a) && isEmpty(b);
  if (Array.isArray(a) || Array.isArray(b)) {
    return Array.isArray(a) && Array.isArray(b) && (a.length > b.length ? a : b).every((_, i) => sameJson(a[i], b[i]));
  }
  const left = a as Readonly<Record<string, unknown>>; // both are objects, checked above
  const right = b as Readonly<Record<string, unknown>>;
  for (const key of Object.keys(left)) if (!sameJson(left[key], right[key])) return false;
  for (const key of Object.keys(right)) if (!Object.hasOwn(left, key) && !isEmpty(right[key])) return false;
  return true;
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null ||
    (typeof value === "object" && Object.keys(value).length === 0);
}

/**
 * Returns the strategic merge patch for the kubelet's fields, or null if nothing changed. Conditions merge by type,
 * which preserves those of other owners. Addresses merge by IP, so old ones are deleted explicitly.
 */
export function statusPatch(before: Readonly<PodStatus>, after: Readonly<PodStatus>): Record<string, unknown> | null {
  const patch: Record<string, unknown> = {};
  for (const field of ownedFields) {
    if (!sameJson(before[field], after[field])) patch[field] = after[field] ?? null;
  }
  for (const field of ["podIPs", "hostIPs"] as const) {
    const old = (before[field] ?? []).map((each) => each.ip);
    const now = (after[field] ?? []).map((each) => each.ip);
    if (old.join() === now.join()) continue;
    patch[field] = [
      ...now.map((ip) => ({ ip })),
      ...old.filter((ip) => !now.includes(ip)).map((ip) => ({ $patch: "delete", ip })),
    ];
  }
  const conditions = (after.conditions ?? []).flatMap((condition) => {
    const old = before.conditions?.find((each) => each.type === condition.type);
    return old !== undefined && conditionFields.every((field) => sameJson(old[field], condition[field]))
      ? []
      : [conditionPatch(old, condition)];
  });
  const removedConditions = (before.conditions ?? [])
    .filter(({ type }) => transientConditions.has(type) && !after.conditions?.some((each) => each.type === type))
    .map(({ type }) => ({ $patch: "delete", type }));
  if (conditions.length + removedConditions.length > 0) patch.conditions = [...conditions, ...removedConditions];
  return Object.keys(patch).length === 0 ? null : patch;
}

function conditionPatch(old: PodCondition | undefined, condition: PodCondition): Record<string, unknown> {
  const patch: Record<string, unknown> = { type: condition.type };
  for (const field of conditionFields) {
    if (condition[field] !== undefined) patch[field] = condition[field];
    else if (old?.[field] !== undefined) patch[field] = null;
  }
  return patch;
}
