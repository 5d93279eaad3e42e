/** Returns the process that holds a Lease. Kubernetes's programs add a UUID to their host names, anew at each start. */
export function holderNameOf(holderIdentity: string): string {
  return holderIdentity.replace(/_[\da-f-]{36}$/, "");
}
