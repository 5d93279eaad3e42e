import type { DeviceTaintRule } from "./gen/types.ts";

/** The scheduler adds this finalizer when it allocates a ResourceClaim. The controller removes it on deallocation. */
export const allocatedFinalizer = "resource.kubernetes.io/delete-protection";
/** The largest number of entries in `status.reservedFor`. */
export const reservationsMax = 256;

export function deviceId({ driver, pool, device }: { driver: string; pool: string; device: string }): string {
  return `${driver}/${pool}/${device}`;
}

/** Returns whether a rule taints a device. An empty selector matches every device, and an absent one none. */
export function ruleSelects(
  { spec: { deviceSelector: selector } }: Readonly<DeviceTaintRule>,
  id: { readonly driver: string; readonly pool: string; readonly device: string },
): boolean {
  return selector !== undefined &&
    (["driver", "pool", "device"] as const).every((field) => (selector[field] ?? id[field]) === id[field]);
}
