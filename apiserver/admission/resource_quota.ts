import type { Pod, ResourceQuota } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  subtractQuantities,
} from "../../api/quantity.ts";
import { type Amounts, countsTowardQuota, matchesQuotaScopes, missingResourcesText, usageOf } from "../../api/quota.ts";
import { persistentVolumeClaims, pods, type ResourceInfo, resourceQuotas, services } from "../../api/resources.ts";
import { ApiError, forbidden, notFound } from "../../api/status.ts";
import type { ModifyDeps, WriteContext } from "../registry/context.ts";
import type { AdmissionDeps, AdmissionPluginDefinition } from "./plugin.ts";
import { modifyWithRetry, type WriteIntent } from "../registry/write.ts";
import { parseCached } from "../watchcache/cached.ts";

/**
 * Charges a create or update to the namespace's quotas before the write. `status.used` is updated by compare-and-swap,
 * so concurrent servers cannot overspend. If the write then fails, the quota controller's recount releases the charge.
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugin/resourcequota
 */
export const resourceQuota: AdmissionPluginDefinition = {
  name: "ResourceQuota",
  takesPart: "by default",
  make: (needs) => ({
    validate({ info, subresource, namespace, object, old }, context) {
      // A pod's requests may grow after its creation, through the resize subresource.
      if (object === null || (subresource !== "" && subresource !== "resize")) return;
      return chargeQuotas(needs, context, info, namespace, object, old);
    },
  }),
};

type Deps = ModifyDeps & Pick<AdmissionDeps, "clock">;

/** @throws ApiError 403 if a quota would be exceeded or its usage has not been computed yet */
async function chargeQuotas(
  needs: Deps,
  context: WriteContext,
  info: ResourceInfo,
  namespace: string,
  object: KubeObject,
  old: KubeObject | null,
): Promise<void> {
  if (!info.namespaced) return;
  if (old !== null && info !== pods && info !== services && info !== persistentVolumeClaims) return;
  const quotas = needs.strategy(resourceQuotas).cache.list(namespace);
  if (quotas.length === 0) return;
  const now = needs.clock.now();
  const used = usageOf(info, object, now);
  const delta = old === null ? used : usageIncrease(used, usageOf(info, old, now));
  if ([...delta.values()].every((amount) => amount.nanos === 0n)) return;
  for (const cached of quotas) {
    const quota = parseCached(cached) as ResourceQuota;
    if (limitedNames(quota, info, object).length > 0) await charge(needs, context, quota, info, object, delta);
  }
}

/** Returns the usage that an update adds. The quota controller accounts for any decrease. */
export function usageIncrease(now: Amounts, before: Amounts): Amounts {
  return new Map([...now].flatMap(([name, amount]) => {
    const oldAmount = before.get(name);
    const increase = oldAmount === undefined ? amount : subtractQuantities(amount, oldAmount);
    return increase.nanos > 0n ? [[name, increase] as const] : [];
  }));
}

async function charge(
  needs: Deps,
  context: WriteContext,
  quota: ResourceQuota,
  info: ResourceInfo,
  object: KubeObject,
  delta: Amounts,
): Promise<void> {
  const { name = "", namespace = "" } = quota.metadata ?? {};
  try {
    await modifyWithRetry(needs, context, {
      strategy: needs.strategy(resourceQuotas),
      namespace,
      name,
      next: ({ object: current }): WriteIntent => {
        if (current === null) throw notFound(resourceQuotas, name);
        const next = charged(current as ResourceQuota, info, object, delta);
        return next === null ? { kind: "keep" } : { kind: "put", object: next };
      },
    });
  } catch (error) {
    // A quota that was deleted concurrently no longer applies.
    if (!(error instanceof ApiError) || error.reason !== "NotFound") throw error;
  }
}

/**
 * Returns the quota's resource names that apply to the object. Names that are only in the spec are included, so that
 * `charged` rejects the write until the quota's status is computed.
 */
function limitedNames(quota: ResourceQuota, info: ResourceInfo, object: KubeObject): string[] {
  const names = Object.keys({ ...quota.spec?.hard, ...quota.status?.hard }).filter((name) =>
    countsTowardQuota(info, name)
  );
  return names.length > 0 && matchesQuotaScopes(quota, info, object) ? names.sort() : [];
}

/** Returns the quota with `delta` added to its usage, or null if it does not apply. @throws ApiError 403 */
export function charged(
  quota: ResourceQuota,
  info: ResourceInfo,
  object: KubeObject,
  delta: Amounts,
): KubeObject | null {
  const limited = limitedNames(quota, info, object);
  if (limited.length === 0) return null;
  const { hard = {}, used = {} } = quota.status ?? {};
  const refuse = (why: string) => forbidden(info, object.metadata?.name ?? "", why);
  const quotaName = quota.metadata?.name ?? "";
  if (info === pods) {
    const missingResources = missingResourcesText(object as Pod, limited);
    if (missingResources !== "") throw refuse(`failed quota: ${quotaName}: ${missingResources}`);
  }
  if (limited.some((name) => used[name] === undefined || hard[name] === undefined)) {
    throw refuse(`status unknown for quota: ${quotaName}, resources: ${limited.join(",")}`);
  }
  const next: Record<string, string> = { ...used };
  const exceeded: string[] = [];
  for (const name of limited) {
    const more = delta.get(name);
    if (more === undefined || more.nanos === 0n) continue;
    const total = addQuantities(parseQuantity(used[name] ?? "0"), more);
    if (compareQuantities(total, parseQuantity(hard[name] ?? "0")) > 0) exceeded.push(name);
    next[name] = formatQuantity(total);
  }
  if (exceeded.length > 0) throw refuse(exceededText(quotaName, exceeded, delta, used, hard));
  return { ...quota, status: { ...quota.status, used: next } } as KubeObject;
}

function exceededText(
  quota: string,
  names: readonly string[],
  delta: Amounts,
  used: Readonly<Record<string, string>>,
  hard: Readonly<Record<string, string>>,
): string {
  const list = (text: (name: string) => string) => names.map((name) => `${name}=${text(name)}`).join(",");
  const requestedText = (name: string) => formatQuantity(delta.get(name) as Quantity);
  return `exceeded quota: ${quota}, requested: ${list(requestedText)}, used: ${
    list((name) => used[name] ?? "")
  }, limited: ` +
    list((name) => hard[name] ?? "");
}
