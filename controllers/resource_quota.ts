import { type ClaimLookups, claimsUseExtendedQuota } from "../api/extended_resources.ts";
import type { DeviceClass } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import type { KubeObject } from "../api/meta.ts";
import { countsTowardQuota, matchesQuotaScopes, usageOf } from "../api/quota.ts";
import {
  deviceClasses,
  persistentVolumeClaims,
  pods,
  resourceClaims,
  type ResourceInfo,
  services,
} from "../api/resources.ts";
import { storedResources } from "../api/versions/apis.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { reconcileQuota } from "./core/resource_quota.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { waitForInformers, type WatchedResource } from "./look_up.ts";
import type { Controller } from "./runner.ts";

/**
 * Maintains ResourceQuota status, recounting when the limits change or a counted object is deleted. Admission may
 * charge an object before the informers see it, so the recount after a charge is delayed. That recount also releases
 * charges for writes that failed. As upstream, every quota is also recounted periodically, because a pod that stays
 * Terminating on a lost node stops counting without any event.
 */
export function resourceQuotaController(
  informers: Informers,
  client: RestClient,
  resyncMs = limits.quotaResyncMs,
): Controller {
  const { resourceQuotas } = informers;
  const builtIn = storedResources(informers.features);
  const informerOf = (info: ResourceInfo) => informers.all.find((each) => each.info === info)?.informer;
  const hasExtendedClaims = claimsUseExtendedQuota(informers.features);

  function limitsKind(hard: Readonly<Record<string, string>> | undefined, info: ResourceInfo): boolean {
    return Object.keys(hard ?? {}).some((name) => countsTowardQuota(info, name, hasExtendedClaims));
  }

  function claimLookups(namespace: string): ClaimLookups {
    const classes = informerOf(deviceClasses);
    return {
      deviceClass: (name) => classes?.get(name) as DeviceClass | undefined,
      pod: (name) => informers.pods.get(`${namespace}/${name}`),
      claims: (ownerUid) => informers.resourceClaims.byIndex(index.owner, ownerUid),
    };
  }

  async function objectsOf(info: ResourceInfo, namespace: string): Promise<readonly Readonly<KubeObject>[]> {
    const informer = informerOf(info);
    if (informer !== undefined) return informer.byIndex(index.namespace, namespace);
    return (await client.list<KubeObject>(info, { namespace })).items;
  }

  return {
    name: "resourcequota",
    queueName: "resourcequota_primary",
    objects: resourceQuotas,
    keys: () => resourceQuotas.list().map(keyOf),
    subscribe(enqueue) {
      resourceQuotas.subscribe({
        added: (quota) => enqueue(keyOf(quota)),
        updated: (old, quota) =>
          enqueue(keyOf(quota), equalJson(old.spec, quota.spec) ? limits.quotaRecountDelayMs : 0),
      });
      const kindChanged = ({ info }: WatchedResource) => {
        for (const quota of resourceQuotas.list()) if (limitsKind(quota.spec?.hard, info)) enqueue(keyOf(quota));
      };
      informers.onUndefined(kindChanged);
      informers.onWatched(({ info, informer }) => {
        if (!info.namespaced) return;
        void informer.synced.then(() => kindChanged({ info, informer }));
        const quotasOf = ({ metadata }: Readonly<KubeObject>) =>
          resourceQuotas.byIndex(index.namespace, metadata?.namespace ?? "");
        const recount = (object: Readonly<KubeObject>) => {
          for (const quota of quotasOf(object)) {
            if (limitsKind(quota.spec?.hard, info)) enqueue(keyOf(quota), limits.batchDelayMs);
          }
        };
        informer.subscribe({
          deleted: recount,
          updated(old, object) {
            const quotas = kindsWithMutableUsage.has(info) ? quotasOf(object) : [];
            if (quotas.length === 0) return;
            const changesScope = quotas.some((quota) =>
              matchesQuotaScopes(quota, info, old) !== matchesQuotaScopes(quota, info, object)
            );
            if (changesScope || hasUsageChanged(info, old, object)) recount(object);
          },
        });
      });
    },
    async sync(key, context) {
      const quota = resourceQuotas.get(key);
      if (quota === undefined) return;
      const namespace = quota.metadata?.namespace ?? "";
      // Include custom resources once their informers have synced.
      const listed = informers.all.filter(({ informer }) => informer.hasSynced).map(({ info }) => info);
      const kinds = [...new Set([...builtIn, ...listed])]
        .filter((info) => info.namespaced && limitsKind(quota.spec?.hard, info));
      const lookups = hasExtendedClaims && kinds.includes(resourceClaims) ? claimLookups(namespace) : undefined;
      const recount = async () => {
        const counted = await Promise.all(
          kinds.map(async (info) => ({ info, objects: await objectsOf(info, namespace) })),
        );
        return reconcileQuota(quota, counted, context.now, lookups);
      };
      let decision = await recount();
      if (decision.actions.length > 0) {
        // Catch up first, because a stale informer would release quota that admission has just charged.
        const read = lookups === undefined ? kinds : [...kinds, deviceClasses];
        await waitForInformers(client, read.flatMap((info) => informerOf(info) ?? []));
        decision = await recount();
      }
      await context.execute({ ...decision, requeueAfterMs: resyncMs - context.now % resyncMs });
    },
  };
}

/** The kinds whose quota usage can change on update. */
const kindsWithMutableUsage: ReadonlySet<ResourceInfo> = new Set([persistentVolumeClaims, pods, services]);

function hasUsageChanged(info: ResourceInfo, old: Readonly<KubeObject>, object: Readonly<KubeObject>): boolean {
  // Pass time 0, so that no pod counts as past its deletion deadline.
  const before = usageOf(info, old, 0);
  const after = usageOf(info, object, 0);
  return before.size !== after.size || [...after].some(([name, amount]) => before.get(name)?.nanos !== amount.nanos);
}
