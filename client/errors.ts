import { ApiError } from "../api/status.ts";
import { NetworkError } from "../platform/mod.ts";

/** ApiError carries the Status of a failed API response. */
export { ApiError, errorFromBody } from "../api/status.ts";

/**
 * No apiserver responded. `outcome` is `notSent` if no connection could be opened, and `unknown` if a write may have
 * been applied, in which case the caller should reread before retrying.
 * @example
 * ```ts
 * declare const write: Promise<unknown>;
 * await write.catch((error) => {
 *   if (error instanceof TransportError && error.outcome === "unknown") console.error("It may have been applied");
 * });
 * ```
 */
export class TransportError extends Error {
  override readonly name = "TransportError";
  readonly outcome: "notSent" | "unknown";
  constructor(outcome: "notSent" | "unknown", message: string, options?: ErrorOptions) {
    super(message, options);
    this.outcome = outcome;
  }
}

/**
 * Returns whether the error means that the object does not exist.
 * @example
 * ```ts
 * declare const deletion: Promise<unknown>;
 * await deletion.catch((error) => {
 *   if (!isNotFound(error)) throw error;
 * });
 * ```
 */
export function isNotFound(error: unknown): boolean {
  return failureCode(error) === 404;
}

/**
 * A `catch` handler that returns null for a 404 and rethrows any other error.
 * @example
 * ```ts
 * import type { RestClient } from "sauropod/client";
 * import { pods } from "sauropod/resources";
 * declare const client: RestClient;
 * const podOrNull = await client.get(pods, "web", "default").catch(nullIfNotFound);
 * ```
 */
export function nullIfNotFound(error: unknown): null {
  if (isNotFound(error)) return null;
  throw error;
}

/**
 * Returns whether a resourceVersion or UID precondition failed. The caller should reread and retry.
 * @example
 * ```ts
 * declare const readAndUpdate: () => Promise<void>;
 * await readAndUpdate().catch((error) => isConflict(error) ? readAndUpdate() : Promise.reject(error));
 * ```
 */
export function isConflict(error: unknown): boolean {
  return failureCode(error) === 409 && failureReason(error) !== "AlreadyExists";
}

/**
 * Returns whether a creation failed because an object of that name exists.
 * @example
 * ```ts
 * declare const creation: Promise<unknown>;
 * await creation.catch((error) => {
 *   if (!isAlreadyExists(error)) throw error;
 * });
 * ```
 */
export function isAlreadyExists(error: unknown): boolean {
  return failureCode(error) === 409 && failureReason(error) === "AlreadyExists";
}

/**
 * Returns whether the requested revision was compacted. The caller should relist and watch from there.
 * @example
 * ```ts
 * declare const nextPage: () => Promise<void>, listAgain: () => Promise<void>;
 * await nextPage().catch((error) => isExpired(error) ? listAgain() : Promise.reject(error));
 * ```
 */
export function isExpired(error: unknown): boolean {
  return failureCode(error) === 410 || failureReason(error) === "Expired" || failureReason(error) === "Gone";
}

/**
 * Returns whether the failed request certainly never reached a server.
 * @example
 * ```ts
 * declare const write: () => Promise<void>;
 * await write().catch((error) => wasNotSent(error) ? write() : Promise.reject(error));
 * ```
 */
export function wasNotSent(error: unknown): boolean {
  if (error instanceof TransportError) return error.outcome === "notSent";
  if (error instanceof NetworkError) return error.notSent;
  return false;
}

function failureCode(error: unknown): number {
  return error instanceof Error && "code" in error && typeof error.code === "number" ? error.code : 0;
}

function failureReason(error: unknown): string {
  return error instanceof Error && "reason" in error && typeof error.reason === "string" ? error.reason : "";
}

/**
 * Returns whether a call failed because no apiserver could serve it, and not because of what it asked for.
 * @example
 * ```ts
 * import { TransportError } from "sauropod/client";
 * isOutage(new TransportError("notSent", "no apiserver answers")); // true
 * ```
 */
export function isOutage(error: unknown): boolean {
  if (error instanceof ApiError) return error.code === 503 || error.code === 504;
  return error instanceof TransportError || error instanceof NetworkError;
}
