import type { ObjectReference, PersistentVolume, PersistentVolumeClaim, Pod } from "../api/gen/types.ts";
import { compareStrings } from "../api/go_text.ts";
import { isBeingDeleted, type KubeObject } from "../api/meta.ts";
import { persistentVolumeClaims, pods as podsInfo } from "../api/resources.ts";
import { bindingAnnotations, claimKeysOf, isDefaultClass, storageClassNameOf } from "../api/volume_binding.ts";
import { isPodTerminal } from "../api/pods.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { reconcileEphemeralVolumes } from "./core/ephemeral_volume.ts";
import { reconcileVolume } from "./core/volume.ts";
import { reconcileClaim } from "./core/volume_claim.ts";
import {
  attributesClassesOf,
  holdsClaim,
  protectAttributesClass,
  protectClaim,
  protectVolume,
  reportClaimUse,
} from "./core/volume_protection.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { getLiveObject, waitForInformers } from "./look_up.ts";
import { controllerFor } from "./object_controller.ts";
import { onAnyChange, onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";
import type { Drivers } from "./storage/drivers.ts";

export function claimController(informers: Informers, drivers: Pick<Drivers, "serves">): Controller {
  const { persistentVolumeClaims: claims, persistentVolumes: volumes, storageClasses, nodes, pods } = informers;

  /** Returns the unbound claims with this storageClassName, or with none for "". */
  const pendingOf = (className: string) => claims.byIndex(index.pendingClass, className);

  return controllerFor(claims, {
    name: "persistentvolume-binder",
    queueName: "claims",
    subscribe(enqueue) {
      const enqueuePending = (className: string) => pendingOf(className).forEach((claim) => enqueue(keyOf(claim)));
      const enqueueForVolume = (volume: Readonly<PersistentVolume>) => {
        const { claimRef } = volume.spec ?? {};
        claims.byIndex(index.namedVolume, keyOf(volume)).forEach((claim) => enqueue(keyOf(claim)));
        if (claimRef === undefined) enqueuePending(storageClassNameOf(volume) ?? "");
        else enqueue(`${claimRef.namespace}/${claimRef.name}`);
      };
      onLatestState(volumes, enqueueForVolume, enqueueForVolume);
      const classChanged = ({ metadata }: { metadata?: { name?: string } }) => {
        enqueuePending(metadata?.name ?? "");
        enqueuePending("");
      };
      // A claim stops waiting for its first consumer when its class is deleted.
      onLatestState(storageClasses, classChanged, classChanged);
      // Requeue after the pod has had time to be scheduled, to record which pod the claim is waiting for.
      pods.subscribe({
        added: (pod) => !pod.spec?.nodeName && claimKeysOf(pod).forEach((key) => enqueue(key, limits.consumerWaitMs)),
      });
    },
    async reconcile(claim, context, key) {
      const className = storageClassNameOf(claim);
      const nodeName = claim.metadata?.annotations?.[bindingAnnotations.selectedNode];
      const defaults = storageClasses.list()
        .filter(isDefaultClass)
        .sort((a, b) => compareStrings(b.metadata?.creationTimestamp ?? "", a.metadata?.creationTimestamp ?? ""));
      const decision = reconcileClaim({
        claim,
        named: volumes.get(claim.spec?.volumeName ?? ""),
        candidates: [...volumes.byIndex(index.claimed, key), ...volumes.byIndex(index.freeClass, className ?? "")],
        storageClass: storageClasses.get(className ?? ""),
        defaultClass: defaults[0]?.metadata?.name,
        selectedNode: nodeName === undefined ? undefined : nodes.get(nodeName),
        waitingPods: pods.byIndex(index.claim, key).filter((pod) => (pod.spec?.nodeName ?? "") === "")
          .map((pod) => pod.metadata?.name ?? ""),
        canProvision: drivers.serves(storageClasses.get(className ?? "")?.provisioner),
      });
      await context.execute(decision);
    },
  });
}

/** Maintains the phase of each volume: Available, Bound, Released or Failed. */
export function volumeController(
  { persistentVolumeClaims: claims, persistentVolumes: volumes }: Informers,
  client: RestClient,
): Controller {
  /** Gets a claim, falling back to a live read, because a stale cache miss could get the volume's data deleted. */
  async function getClaim({ namespace, name = "", uid }: ObjectReference): Promise<PersistentVolumeClaim | null> {
    const cached = claims.get(`${namespace}/${name}`);
    if (cached !== undefined && cached.metadata?.uid === uid) return cached;
    return await getLiveObject<PersistentVolumeClaim>(client, persistentVolumeClaims, name, namespace) ?? null;
  }

  return controllerFor(volumes, {
    name: "persistentvolume-reclaimer",
    queueName: "volumes",
    subscribe(enqueue) {
      const wakeFor = (claim: Readonly<PersistentVolumeClaim>) => {
        for (const volume of volumes.byIndex(index.claimed, keyOf(claim))) enqueue(keyOf(volume));
      };
      onLatestState(claims, wakeFor, wakeFor);
    },
    async reconcile(volume, context) {
      const { claimRef } = volume.spec ?? {};
      const claim = claimRef?.uid === undefined ? null : await getClaim(claimRef);
      await context.execute(reconcileVolume(volume, claim));
    },
  });
}

export function claimProtection(
  { persistentVolumeClaims: claims, pods, features }: Informers,
  client: RestClient,
): Controller {
  const reportsUse = features.has("PersistentVolumeClaimUnusedSinceTime");
  /** Falls back to a live list, because missing a newly started pod could get its data deleted. */
  async function isUsed(claim: Readonly<PersistentVolumeClaim>): Promise<boolean> {
    const holds = (pod: Readonly<Pod>) => holdsClaim(pod, claim);
    if (pods.byIndex(index.claim, keyOf(claim)).some(holds)) return true;
    const { items } = await client.list<Pod>(podsInfo, { namespace: claim.metadata?.namespace ?? "" });
    return items.some(holds);
  }

  return controllerFor(claims, {
    name: "persistentvolumeclaim-protection",
    queueName: "pvcprotection",
    subscribe(enqueue) {
      const wakeFor = (pod: Readonly<Pod>) => claimKeysOf(pod).forEach((key) => enqueue(key));
      if (reportsUse) onAnyChange(pods, wakeFor);
      else onLatestState(pods, (pod) => isBeingDeleted(pod) && wakeFor(pod), wakeFor);
    },
    async reconcile(claim, context, key) {
      const protection = protectClaim(claim, isBeingDeleted(claim) && await isUsed(claim));
      if (protection.actions.length > 0 || !reportsUse) return await context.execute(protection);
      const isNamed = pods.byIndex(index.claim, key).some((pod) => !isPodTerminal(pod));
      await context.execute(reportClaimUse(claim, isNamed, context.now));
    },
  });
}

export function volumeProtection({ persistentVolumes: volumes }: Informers): Controller {
  return controllerFor(volumes, {
    name: "persistentvolume-protection",
    queueName: "pvprotection",
    reconcile: (volume, context) => context.execute(protectVolume(volume)),
  });
}

export function attributesClassProtection(informers: Informers, client: RestClient): Controller {
  const { volumeAttributesClasses: classes, persistentVolumeClaims: claims, persistentVolumes: volumes } = informers;
  async function isUsed(name: string): Promise<boolean> {
    await waitForInformers(client, [claims, volumes]);
    return [...claims.list(), ...volumes.list()].some((each) => attributesClassesOf(each).includes(name));
  }
  return {
    name: "volumeattributesclass-protection",
    queueName: "vacprotection",
    objects: classes,
    keys: () => classes.list().map(keyOf),
    subscribe(enqueue) {
      const wakeFor = (user: Readonly<KubeObject>) => attributesClassesOf(user).forEach((name) => enqueue(name));
      onAnyChange(classes, (each) => enqueue(keyOf(each)));
      onAnyChange(claims, wakeFor);
      onAnyChange(volumes, wakeFor);
    },
    async sync(key, context) {
      const object = classes.get(key);
      if (object === undefined) return;
      await context.execute(protectAttributesClass(object, isBeingDeleted(object) && await isUsed(key)));
    },
  };
}

export function ephemeralVolumeController({ persistentVolumeClaims: claims, pods }: Informers): Controller {
  const hasEphemeralVolume = (pod: Readonly<Pod>) =>
    (pod.spec?.volumes ?? []).some((each) => each.ephemeral !== undefined);
  return {
    name: "ephemeral-volume",
    queueName: "ephemeral_volume",
    objects: pods,
    keys: () => pods.list().filter(hasEphemeralVolume).map(keyOf),
    subscribe(enqueue) {
      pods.subscribe({ added: (pod) => hasEphemeralVolume(pod) && enqueue(keyOf(pod)) });
      claims.subscribe({
        // Recreate a claim that was deleted while its pod still needs it.
        deleted: (claim) =>
          pods.byIndex(index.claim, keyOf(claim)).filter(hasEphemeralVolume).map(keyOf).forEach((key) => enqueue(key)),
      });
    },
    async sync(key, context) {
      const pod = pods.get(key);
      if (pod === undefined) return;
      const namespace = pod.metadata?.namespace;
      await context.execute(reconcileEphemeralVolumes(pod, (name) => claims.get(`${namespace}/${name}`)));
    },
  };
}
