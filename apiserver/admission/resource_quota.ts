import { type ClaimLookups, claimsUseExtendedQuota } from "../../api/extended_resources.ts";
import type { DeviceClass, Pod, ResourceQuota } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  subtractQuantities,
} from "../../api/quantity.ts";
import {
  type Amounts,
  countsTowardQuota,
  isTerminating,
  matchesQuotaScopes,
  missingResourcesText,
  usageOf,
} from "../../api/quota.ts";
import {
  deviceClasses,
  persistentVolumeClaims,
  pods,
  resourceClaims,
  type ResourceInfo,
  resourceQuotas,
  services,
} from "../../api/resources.ts";
import { ApiError, forbidden, notFound } from "../../api/status.ts";
import type { ModifyDeps, WriteContext } from "../registry/context.ts";
import type { AdmissionAttributes, AdmissionDeps, AdmissionPluginDefinition } from "./plugin.ts";
import { modifyWithRetry, type WriteIntent } from "../registry/write.ts";

/**
 * Charges a create or update to the namespace's quotas before the write. `status.used` is updated by compare-and-swap,
 * so concurrent servers cannot overspend. If the write then fails, the quota controller's recount releases the charge.
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugin/resourcequota
 */
export const resourceQuota: AdmissionPluginDefinition = {
  name: "ResourceQuota",
  takesPart: "by default",
  make: (needs) => ({
    validate(write, context) {
      const { info, namespace, object } = write;
      if (object === null || !info.namespaced || !mayAddUsage(write)) return;
      // The VolumeAttributesClass scope, which is the only one for claims, selects nothing without its gate.
      const ignoresScopes = info === persistentVolumeClaims && !needs.features.has("VolumeAttributesClass");
      const hasExtendedClaims = info === resourceClaims && claimsUseExtendedQuota(needs.features);
      const quotas = needs.strategy(resourceQuotas).cache.list(namespace).map(({ parsed }) => parsed as ResourceQuota)
        .filter((quota) => limitedNames(quota, info, object, hasExtendedClaims).length > 0)
        .filter(({ spec }) => !ignoresScopes || (spec?.scopes ?? spec?.scopeSelector?.matchExpressions) === undefined);
      if (quotas.length === 0) return;
      const lookups = hasExtendedClaims ? claimLookups(needs, namespace) : undefined;
      return chargeAll(needs, context, quotas, { ...write, object, lookups });
    },
  }),
};

type Deps = ModifyDeps & Pick<AdmissionDeps, "clock">;

type Write = AdmissionAttributes & { readonly object: KubeObject; readonly lookups: ClaimLookups | undefined };

function claimLookups(needs: Deps, namespace: string): ClaimLookups {
  return {
    deviceClass: (name) => needs.strategy(deviceClasses).cache.get("", name)?.parsed as DeviceClass | undefined,
    pod: (name) => needs.strategy(pods).cache.get(namespace, name)?.parsed as Pod | undefined,
    claims: () => needs.strategy(resourceClaims).cache.list(namespace).map(({ parsed }) => parsed),
  };
}

/** Returns whether quotas look at the write, as the `Handles` of upstream's evaluators does. */
function mayAddUsage({ info, subresource, object, old }: AdmissionAttributes): boolean {
  if (old === null) return subresource === "";
  switch (info) {
    case pods:
      // A deadline moves a pod into the scope Terminating.
      return subresource === "resize" ||
        (subresource === "" && isTerminating(object as Pod) !== isTerminating(old as Pod));
    case persistentVolumeClaims:
      return true;
    default:
      return subresource === "" && (info === services || info === resourceClaims);
  }
}

/** @throws ApiError 403 if a quota would be exceeded or its usage has not been computed yet */
async function chargeAll(needs: Deps, context: WriteContext, quotas: ResourceQuota[], write: Write): Promise<void> {
  if (quotas.length > 1 || context.dryRun) {
    // All quotas are asked before any is charged, so that a refused object uses none of them.
    const trials = quotas.map((quota) => charge(needs, { ...context, dryRun: true }, quota, write));
    const refusal = (await Promise.allSettled(trials)).find((trial) => trial.status === "rejected");
    if (refusal !== undefined) {
      // As upstream, a missing request or an unknown usage, which even an empty charge finds, goes before any excess.
      const options = { hasExtendedClaims: write.lookups !== undefined };
      for (const quota of quotas) charged(quota, write.info, write.object, new Map(), options);
      throw refusal.reason;
    }
  }
  for (const quota of context.dryRun ? [] : quotas) await charge(needs, context, quota, write);
}

/** Returns the usage that an update adds. The quota controller accounts for any decrease. */
export function usageIncrease(now: Amounts, before: Amounts): Amounts {
  return new Map([...now].flatMap(([name, amount]) => {
    const oldAmount = before.get(name);
    const increase = oldAmount === undefined ? amount : subtractQuantities(amount, oldAmount);
    return increase.nanos > 0n ? [[name, increase] as const] : [];
  }));
}

async function charge(needs: Deps, context: WriteContext, quota: ResourceQuota, write: Write): Promise<void> {
  const { info, subresource, object, old, lookups } = write;
  const now = needs.clock.now();
  const used = usageOf(info, object, now, lookups);
  // An object that an update moves into a quota's scope is new to that quota.
  const isCounted = old !== null && matchesQuotaScopes(quota, info, old);
  const delta = isCounted ? usageIncrease(used, usageOf(info, old, now, lookups)) : used;
  const { name = "", namespace = "" } = quota.metadata ?? {};
  try {
    await modifyWithRetry(needs, context, {
      strategy: needs.strategy(resourceQuotas),
      namespace,
      name,
      next: ({ object: current }): WriteIntent => {
        if (current === null) throw notFound(resourceQuotas, name);
        const options = { mayExceed: subresource === "status", hasExtendedClaims: lookups !== undefined };
        const next = charged(current as ResourceQuota, info, object, delta, options);
        return next === null ? { kind: "keep" } : { kind: "put", object: next };
      },
    });
  } catch (error) {
    // A quota that was deleted concurrently no longer applies.
    if (!(error instanceof ApiError) || error.reason !== "NotFound") throw error;
  }
}

/** Returns the quota's resource names that apply to the object. A quota limits only what its status names. */
function limitedNames(
  quota: ResourceQuota,
  info: ResourceInfo,
  object: KubeObject,
  hasExtendedClaims: boolean,
): string[] {
  const names = Object.keys(quota.status?.hard ?? {}).filter((name) =>
    countsTowardQuota(info, name, hasExtendedClaims)
  );
  return names.length > 0 && matchesQuotaScopes(quota, info, object) ? names.sort() : [];
}

/**
 * Returns the quota with `delta` added to its usage, or null if it does not apply.
 * @param mayExceed is set for a status, which reports what has already happened
 * @throws ApiError 403
 */
export function charged(
  quota: ResourceQuota,
  info: ResourceInfo,
  object: KubeObject,
  delta: Amounts,
  { mayExceed = false, hasExtendedClaims = false } = {},
): KubeObject | null {
  const limited = limitedNames(quota, info, object, hasExtendedClaims);
  if (limited.length === 0) return null;
  const { hard = {}, used = {} } = quota.status ?? {};
  const refuse = (why: string) => forbidden(info, object.metadata?.name ?? "", why);
  const quotaName = quota.metadata?.name ?? "";
  if (info === pods) {
    const missingResources = missingResourcesText(object as Pod, limited);
    if (missingResources !== "") throw refuse(`failed quota: ${quotaName}: ${missingResources}`);
  }
  if (limited.some((name) => used[name] === undefined)) {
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
  if (exceeded.length > 0 && !mayExceed) throw refuse(exceededText(quotaName, exceeded, delta, used, hard));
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
