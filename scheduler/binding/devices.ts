import type { AllocationResult, Pod } from "../../api/gen/types.ts";
import { allocatedFinalizer, deviceId } from "../../api/resource_claims.ts";
import { pods, resourceClaims } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import { isConflict, keyOf, type RestClient } from "../../client/mod.ts";
import type { Clock } from "../../platform/mod.ts";
import type { Claim } from "../core/devices/inventory.ts";
import { claimsOf, type DeviceSources } from "../core/devices/requests.ts";
import * as limits from "../limits.ts";
import type { Binding, BindPlugin } from "./plugin.ts";

export interface DeviceBinderDeps {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly devices: DeviceSources;
  /** Resolves when the `devices` caches reflect all earlier writes. */
  readonly caughtUp: () => Promise<void>;
}

/** Returns a plugin that writes the allocation and reservation to a pod's claims, then waits for the devices. */
export function deviceBinder(deps: DeviceBinderDeps): BindPlugin {
  async function bind(binding: Binding): Promise<void> {
    const claims = claimsOf(binding.pod.pod, deps.devices);
    if (typeof claims === "string") throw new Error(claims);
    const isSeenReady = (claim: Claim) => {
      const seen = deps.devices.claims.get(keyOf(claim));
      return seen !== undefined && isReserved(seen, binding) && isReady(seen);
    };
    try {
      for (const claim of claims) await reserve(claim, binding, deps);
      await binding.until(() => claims.every(isSeenReady), limits.deviceBindMs);
    } catch (error) {
      await Promise.allSettled(claims.map((claim) => unreserveClaim(claim, binding.pod.uid, deps.client)));
      // Keep the devices reserved until the caches show which writes succeeded.
      await deps.caughtUp();
      throw error;
    }
  }
  return {
    name: "DynamicResources",
    preBind: (binding) => binding.pod.pod.spec?.resourceClaims?.length ? bind(binding) : undefined,
  };
}

function reserve(known: Claim, binding: Binding, { client, clock, devices }: DeviceBinderDeps): Promise<void> {
  const decided = devices.inventory.allocationOf(known);
  return updateClaim(known, client, async (claim) => {
    const { finalizers = [], name } = claim.metadata ?? {};
    const { allocation = { ...decided, allocationTimestamp: formatTime(clock.now()) }, reservedFor = [] } =
      claim.status ?? {};
    if (decided === undefined || devicesOf(allocation) !== devicesOf(decided)) {
      throw new Error(`claim ${name} got allocated elsewhere in the meantime`);
    }
    if (isReserved(claim, binding)) return;
    const guarded = finalizers.includes(allocatedFinalizer) ? claim : await client.update(resourceClaims, {
      ...claim,
      metadata: { ...claim.metadata, finalizers: [...finalizers, allocatedFinalizer] },
    });
    const pod = { resource: "pods", name: binding.pod.name, uid: binding.pod.uid };
    await client.update(resourceClaims, {
      ...guarded,
      status: { ...claim.status, allocation, reservedFor: [...reservedFor, pod] },
    }, "status");
  });
}

/** Removes an unbound pod from a claim's `reservedFor`, and deallocates the claim if no other pod uses it. */
export function unreserveClaim(known: Claim, podUid: string, client: RestClient): Promise<void> {
  return updateClaim(known, client, async (claim) => {
    const { reservedFor: all = [] } = claim.status ?? {};
    const ownReservation = all.find(({ uid }) => uid === podUid);
    if (
      ownReservation !== undefined &&
      (await client.get<Pod>(pods, ownReservation.name, claim.metadata?.namespace)).spec?.nodeName
    ) return;
    const reservedFor = all.filter((each) => each !== ownReservation);
    const status = reservedFor.length === 0 ? {} : { ...claim.status, reservedFor };
    await client.update(resourceClaims, { ...claim, status }, "status");
  });
}

async function updateClaim(known: Claim, client: RestClient, write: (claim: Claim) => Promise<void>): Promise<void> {
  const { name = "", namespace, uid } = known.metadata ?? {};
  for (let tries = 1;; tries++) {
    const claim = await client.get<Claim>(resourceClaims, name, namespace);
    if (claim.metadata?.uid !== uid) throw new Error(`claim ${name} got replaced in the meantime`);
    try {
      return await write(claim);
    } catch (error) {
      if (!isConflict(error) || tries === limits.maxClaimTries) throw error;
    }
  }
}

function devicesOf({ devices }: AllocationResult): string {
  return devices?.results?.map(deviceId).join() ?? "";
}

function isReserved({ status }: Claim, { pod }: Binding): boolean {
  return status?.reservedFor?.some(({ uid }) => uid === pod.uid) ?? false;
}

/** Returns whether all binding conditions are met. @throws if a failure condition is set @see KEP-5007 */
function isReady({ metadata, status }: Claim): boolean {
  return (status?.allocation?.devices?.results ?? []).map((result) => {
    const conditions = status?.devices?.find((each) => deviceId(each) === deviceId(result))?.conditions ?? [];
    const isConditionTrue = (type: string) => conditions.some((each) => each.type === type && each.status === "True");
    const failure = result.bindingFailureConditions?.find(isConditionTrue);
    if (failure !== undefined) throw new Error(`claim ${metadata?.name} binding failed: ${failure}`);
    return result.bindingConditions?.every(isConditionTrue) ?? true;
  }).every(Boolean);
}
