/**
 * The scheduler sets this finalizer when it allocates a ResourceClaim, and the controller removes it when it frees the
 * claim.
 */

export const allocatedFinalizer = "resource.kubernetes.io/delete-protection";
/** The largest number of entries in `status.reservedFor`. */
export const reservationsMax = 256;

export function deviceId({ driver, pool, device }: { driver: string; pool: string; device: string }): string {
  return `${driver}/${pool}/${device}`;
}
