/** The scheduler adds this finalizer when it allocates a ResourceClaim. The controller removes it on deallocation. */
export const allocatedFinalizer = "resource.kubernetes.io/delete-protection";
/** The largest number of entries in `status.reservedFor`. */
export const reservationsMax = 256;

export function deviceId({ driver, pool, device }: { driver: string; pool: string; device: string }): string {
  return `${driver}/${pool}/${device}`;
}
