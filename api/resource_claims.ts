/** What the scheduler, which allocates ResourceClaims, and the controller, which frees them, have to agree on. */

export const allocatedFinalizer = "resource.kubernetes.io/delete-protection";
/** Of `status.reservedFor`. */
export const reservationsMax = 256;

export function deviceId({ driver, pool, device }: { driver: string; pool: string; device: string }): string {
  return `${driver}/${pool}/${device}`;
}
