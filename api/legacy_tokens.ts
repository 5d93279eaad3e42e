/** Labels of Secrets that hold a ServiceAccount's token (KEP-2799). Their values are days. */
import { formatTime } from "./time.ts";

/** Set by the apiservers. */
export const lastUsedLabel = "kubernetes.io/legacy-token-last-used";
/** Set by the controllers. While it is there the token is refused. */
export const invalidSinceLabel = "kubernetes.io/legacy-token-invalid-since";

/** `2026-01-31`, in UTC. */
export function dayOf(unixMs: number): string {
  return formatTime(unixMs).slice(0, 10);
}
