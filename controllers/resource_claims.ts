import type { Pod, ResourceV1ResourceClaim } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { pods as podsInfo } from "../api/resources.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { independent, makeDecision } from "./core/action.ts";
import {
  evictForTaints,
  isPodDone,
  podsReferencedBy,
  reconcilePodClaims,
  releaseClaim,
} from "./core/resource_claim.ts";
import { index, type Informers } from "./informers.ts";
import { getLiveObject } from "./look_up.ts";
import { onAnyChange } from "./owned.ts";
import type { Controller } from "./runner.ts";
import * as limits from "./limits.ts";

export function claimTemplateController({ pods, resourceClaims, resourceClaimTemplates }: Informers): Controller {
  return {
    name: "resourceclaim-template",
    objects: pods,
    keys: () => pods.list().filter(({ spec }) => spec?.resourceClaims !== undefined).map(keyOf),
    subscribe(enqueue) {
      const enqueueConsumers = (named: Readonly<KubeObject>) =>
        pods.byIndex(index.devices, keyOf(named)).forEach((pod) => enqueue(keyOf(pod)));
      onAnyChange(pods, (pod) => pod.spec?.resourceClaims !== undefined && enqueue(keyOf(pod)));
      onAnyChange(resourceClaimTemplates, enqueueConsumers);
      onAnyChange(resourceClaims, (claim) => {
        enqueueConsumers(claim);
        for (const { name } of podsReferencedBy(claim)) enqueue(`${claim.metadata?.namespace}/${name}`);
      });
    },
    async sync(key, context) {
      const pod = pods.get(key);
      if (pod === undefined) return;
      const { namespace, uid = "" } = pod.metadata ?? {};
      await context.execute(reconcilePodClaims({
        features: context.features,
        pod,
        owned: resourceClaims.byIndex(index.owner, uid).filter(({ metadata }) => metadata?.namespace === namespace),
        claimNamed: (name) => resourceClaims.get(`${namespace}/${name}`),
        templateNamed: (name) => resourceClaimTemplates.get(`${namespace}/${name}`),
      }));
    },
  };
}

export function resourceClaimController(
  { deviceTaintRules, pods, resourceClaims, resourceSlices }: Informers,
  client: RestClient,
): Controller {
  return {
    name: "resourceclaim",
    queueName: "resource_claim",
    objects: resourceClaims,
    keys: () => resourceClaims.list().map(keyOf),
    subscribe(enqueue) {
      const enqueueClaim = (claim: Readonly<ResourceV1ResourceClaim>) => enqueue(keyOf(claim));
      onAnyChange(resourceClaims, enqueueClaim);
      onAnyChange(deviceTaintRules, () => resourceClaims.list().forEach(enqueueClaim));
      onAnyChange(
        pods,
        ({ metadata }) => resourceClaims.byIndex(index.user, metadata?.uid ?? "").forEach(enqueueClaim),
      );
      onAnyChange(
        resourceSlices,
        ({ spec }) => resourceClaims.byIndex(index.pool, `${spec.driver}/${spec.pool?.name}`).forEach(enqueueClaim),
      );
    },
    async sync(key, context) {
      const claim = resourceClaims.get(key);
      if (claim === undefined) return;
      const namespace = claim.metadata?.namespace;
      const ended = new Set<string>();
      const users = new Map<string, Readonly<Pod>>();
      for (const { name, uid } of podsReferencedBy(claim)) {
        let pod = pods.get(`${namespace}/${name}`);
        if (pod?.metadata?.uid !== uid) {
          pod = await getLiveObject<Pod>(client, podsInfo, name, namespace);
          // Requeue, because the informer may never see this pod or its deletion.
          if (pod?.metadata?.uid === uid) await context.execute(makeDecision([], limits.orphanPodDelayMs));
        }
        if (pod?.metadata?.uid !== uid || isPodDone(pod)) ended.add(uid);
        else users.set(uid, pod);
      }
      const sources = {
        slicesOf: (pool: string) => resourceSlices.byIndex(index.pool, pool),
        rules: deviceTaintRules.list(),
      };
      const eviction = evictForTaints(claim, [...users.values()], sources, context.now, context.rebase);
      const actions = [...eviction.actions, ...independent("release", releaseClaim(claim, ended))];
      await context.execute({ ...eviction, actions });
    },
  };
}
