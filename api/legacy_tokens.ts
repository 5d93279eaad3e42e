/** Labels on legacy ServiceAccount token Secrets (KEP-2799). Their values are dates. */
import { formatTime } from "./time.ts";

/** The date on which an apiserver last accepted the token. */
export const lastUsedLabel = "kubernetes.io/legacy-token-last-used";
/** Set by the controller manager. The token is rejected while this label is present. */
export const invalidSinceLabel = "kubernetes.io/legacy-token-invalid-since";

/** Formats a time as a UTC date, such as `2026-01-31`. */
export function formatUtcDate(unixMs: number): string {
  return formatTime(unixMs).slice(0, 10);
}
