import { volumeCapability } from "../../api/csi.ts";
import type { CSIPersistentVolumeSource } from "../../api/gen/types.ts";
import { keyOf } from "../../client/mod.ts";
import { readSecret } from "../../client/secrets.ts";
import { hasCode, isFinal, toPairs } from "../../platform/csi/mod.ts";
import { decide } from "../core/action.ts";
import { areBound, claimKeyOf, driverVolume } from "../core/storage/objects.ts";
import { secretAnnotationPrefixes, secretFromAnnotations } from "../core/storage/parameters.ts";
import {
  type BoundView,
  type CallFailure,
  modified,
  modifyFailed,
  nextModification,
  nextResize,
  resized,
  resizeFailed,
} from "../core/storage/resize.ts";
import type { Controller, ReconcileContext } from "../runner.ts";
import { attempt, enqueuer, type Storage } from "./context.ts";

/** Expands a volume when its claim requests more storage. */
export function resizer(storage: Storage): Controller {
  return forBoundClaims("volume-resizer", storage, async (view, source, context) => {
    const next = nextResize(view);
    if (Array.isArray(next)) return await context.execute(decide(next));
    await attempt(context, async () => {
      const driver = await storage.drivers.open(source.driver);
      // Some drivers expand volumes only on the node.
      if (!driver.can("expand")) return resized(view, next, true);
      const response = await driver.call("ControllerExpandVolume", {
        volume_id: source.volumeHandle,
        capacity_range: { required_bytes: next },
        secrets: await readSecret(storage.client, source.controllerExpandSecretRef),
        volume_capability: volumeCapability(view.volume.spec ?? {}, { countsWriters: driver.can("countsWriters") }),
      });
      const bytes = response.capacity_bytes || next;
      if (bytes < next) throw new Error(`the driver gave ${bytes} bytes, not ${next}`);
      return resized(view, bytes, response.node_expansion_required);
    }, (message, error) => resizeFailed(view, { message, kind: kindOf(error) }));
  });
}

/** Applies the parameters of a claim's VolumeAttributesClass to its volume. */
export function modifier(storage: Storage): Controller {
  return forBoundClaims("volume-modifier", storage, async (view, source, context) => {
    const name = view.claim.spec?.volumeAttributesClassName ?? "";
    const next = nextModification(view, storage.informers.volumeAttributesClasses.get(name));
    if (Array.isArray(next)) return await context.execute(decide(next));
    await attempt(context, async () => {
      const refuse = (message: string) => modifyFailed(view, { message, kind: "infeasible" });
      if (next.driverName !== source.driver) return refuse(`VolumeAttributesClass "${name}" is for another driver`);
      const driver = await storage.drivers.open(source.driver);
      if (!driver.can("modify")) return refuse(`${source.driver} does not support VolumeAttributesClasses`);
      const secret = secretFromAnnotations(secretAnnotationPrefixes.modify, view.volume) ??
        source.controllerExpandSecretRef;
      await driver.call("ControllerModifyVolume", {
        volume_id: source.volumeHandle,
        secrets: await readSecret(storage.client, secret),
        mutable_parameters: toPairs(next.parameters),
      });
      return modified(view);
    }, (message, error) => modifyFailed(view, { message, kind: kindOf(error) }));
  });
}

function kindOf(error: unknown): CallFailure["kind"] {
  if (hasCode(error, "invalidArgument", "outOfRange", "notFound")) return "infeasible";
  return isFinal(error) ? "failed" : "unknown";
}

function forBoundClaims(
  name: string,
  { informers, drivers }: Storage,
  work: (view: BoundView, source: CSIPersistentVolumeSource, context: ReconcileContext) => Promise<void>,
): Controller {
  const { persistentVolumeClaims: claims, persistentVolumes: volumes } = informers;
  const keys = () => claims.list().map(keyOf);
  return {
    name,
    keys,
    subscribe(enqueue) {
      const enqueueOn = enqueuer(enqueue);
      enqueueOn(claims, (claim) => claim.status?.phase === "Bound" ? [keyOf(claim)] : []);
      enqueueOn(volumes, claimKeyOf);
      enqueueOn(informers.csiDrivers, keys);
      enqueueOn(informers.volumeAttributesClasses, keys);
    },
    async sync(key, context) {
      const claim = claims.get(key);
      const volume = volumes.get(claim?.spec?.volumeName ?? "");
      const source = driverVolume(volume);
      if (claim === undefined || volume === undefined || source === undefined) return;
      if (areBound(claim, volume) && drivers.serves(source.driver)) {
        await work({ claim, volume, now: context.now }, source, context);
      }
    },
  };
}
