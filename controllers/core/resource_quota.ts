import type { ClaimLookups } from "../../api/extended_resources.ts";
import { equalJson } from "../../api/json_value.ts";
import type { ResourceQuota } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { canonicalQuantity, formatQuantity, type Quantity, quantityFromInteger } from "../../api/quantity.ts";
import { addAmounts, countsTowardQuota, matchesQuotaScopes, usageOf } from "../../api/quota.ts";
import { type ResourceInfo, resourceQuotas } from "../../api/resources.ts";
import { type Decision, makeDecision } from "./action.ts";

export interface ObjectsOfKind {
  readonly info: ResourceInfo;
  readonly objects: readonly Readonly<KubeObject>[];
}

/**
 * Recomputes a quota's `status.hard` and `status.used`. Admission only adds usage, so this is what releases it.
 * @param now ms since the epoch, to exclude pods past their deletion deadline
 * @param lookups is given if ResourceClaims count toward extended resources
 * @see kubernetes pkg/controller/resourcequota
 */
export function reconcileQuota(
  quota: Readonly<ResourceQuota>,
  counted: readonly ObjectsOfKind[],
  now: number,
  lookups?: ClaimLookups,
): Decision {
  const names = Object.keys(quota.spec?.hard ?? {});
  const total = new Map<string, Quantity>();
  for (const { info, objects } of counted) {
    if (!names.some((name) => countsTowardQuota(info, name, lookups !== undefined))) continue;
    for (const object of objects) {
      if (matchesQuotaScopes(quota, info, object)) addAmounts(total, usageOf(info, object, now, lookups));
    }
  }
  const hard: Record<string, string> = {};
  const used: Record<string, string> = {};
  for (const [name, limit] of Object.entries(quota.spec?.hard ?? {})) {
    hard[name] = canonicalQuantity(limit);
    // Omit the usage of a quota name that no known resource counts towards.
    if (!counted.some(({ info }) => countsTowardQuota(info, name, lookups !== undefined))) continue;
    used[name] = formatQuantity(total.get(name) ?? quantityFromInteger(0));
  }
  const status = { hard, used };
  if (equalJson(status, { hard: {}, used: {}, ...quota.status })) return makeDecision([]);
  return makeDecision([{ kind: "updateStatus", info: resourceQuotas, object: { ...quota, status } as KubeObject }]);
}
