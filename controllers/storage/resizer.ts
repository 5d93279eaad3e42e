import { volumeCapability } from "../../api/csi.ts";
import type { CSIPersistentVolumeSource } from "../../api/gen/types.ts";
import { keyOf } from "../../client/mod.ts";
import { readSecret } from "../../client/secrets.ts";
import { hasGrpcCode, isFinalError, toPairs } from "../../platform/csi/mod.ts";
import { makeDecision } from "../core/action.ts";
import { areBound, claimKeyOf, csiSourceOf } from "../core/storage/objects.ts";
import { secretAnnotationPrefixes, secretFromAnnotations } from "../core/storage/parameters.ts";
import {
  type BoundClaimView,
  type DriverCallFailure,
  modifyFailedActions,
  modifySucceededActions,
  nextModifyStep,
  nextResizeStep,
  resizeFailedActions,
  resizeSucceededActions,
} from "../core/storage/resize.ts";
import type { Controller, ReconcileContext } from "../runner.ts";
import { createChangeEnqueuer, runDriverOperation, type StorageContext } from "./context.ts";

export function volumeResizer(storage: StorageContext): Controller {
  return forBoundClaims("volume-resizer", storage, async (view, source, context) => {
    const next = nextResizeStep(view);
    if (Array.isArray(next)) return await context.execute(makeDecision(next));
    await runDriverOperation(context, async () => {
      const driver = await storage.drivers.open(source.driver);
      // Some drivers expand volumes only on the node.
      if (!driver.can("expand")) return resizeSucceededActions(view, next, true);
      const response = await driver.call("ControllerExpandVolume", {
        volume_id: source.volumeHandle,
        capacity_range: { required_bytes: next },
        secrets: await readSecret(storage.client, source.controllerExpandSecretRef),
        volume_capability: volumeCapability(view.volume.spec ?? {}, { countsWriters: driver.can("countsWriters") }),
      });
      const bytes = response.capacity_bytes || next;
      if (bytes < next) throw new Error(`the driver gave ${bytes} bytes, not ${next}`);
      return resizeSucceededActions(view, bytes, response.node_expansion_required);
    }, (message, error) => resizeFailedActions(view, { message, kind: kindOf(error) }));
  });
}

export function volumeAttributesModifier(storage: StorageContext): Controller {
  return forBoundClaims("volume-modifier", storage, async (view, source, context) => {
    const name = view.claim.spec?.volumeAttributesClassName ?? "";
    const next = nextModifyStep(view, storage.informers.volumeAttributesClasses.get(name));
    if (Array.isArray(next)) return await context.execute(makeDecision(next));
    await runDriverOperation(context, async () => {
      const refuse = (message: string) => modifyFailedActions(view, { message, kind: "infeasible" });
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
      return modifySucceededActions(view);
    }, (message, error) => modifyFailedActions(view, { message, kind: kindOf(error) }));
  });
}

function kindOf(error: unknown): DriverCallFailure["kind"] {
  if (hasGrpcCode(error, "invalidArgument", "outOfRange", "notFound")) return "infeasible";
  return isFinalError(error) ? "failed" : "unknown";
}

function forBoundClaims(
  name: string,
  { informers, drivers }: StorageContext,
  work: (view: BoundClaimView, source: CSIPersistentVolumeSource, context: ReconcileContext) => Promise<void>,
): Controller {
  const { persistentVolumeClaims: claims, persistentVolumes: volumes } = informers;
  const keys = () => claims.list().map(keyOf);
  return {
    name,
    keys,
    subscribe(enqueue) {
      const enqueueOn = createChangeEnqueuer(enqueue);
      enqueueOn(claims, (claim) => claim.status?.phase === "Bound" ? [keyOf(claim)] : []);
      enqueueOn(volumes, claimKeyOf);
      enqueueOn(informers.csiDrivers, keys);
      enqueueOn(informers.volumeAttributesClasses, keys);
    },
    async sync(key, context) {
      const claim = claims.get(key);
      const volume = volumes.get(claim?.spec?.volumeName ?? "");
      const source = csiSourceOf(volume);
      if (claim === undefined || volume === undefined || source === undefined) return;
      if (areBound(claim, volume) && drivers.serves(source.driver)) {
        await work({ claim, volume, now: context.now }, source, context);
      }
    },
  };
}
