import { errorMessage } from "../base/errors.ts";
import { type FieldError, joinFieldErrors } from "./field_errors.ts";
import { quote } from "./go_text.ts";

export const statusCodes = {
  BadRequest: 400,
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  MethodNotAllowed: 405,
  NotAcceptable: 406,
  AlreadyExists: 409,
  Conflict: 409,
  Expired: 410,
  Gone: 410,
  RequestEntityTooLarge: 413,
  UnsupportedMediaType: 415,
  Invalid: 422,
  TooManyRequests: 429,
  InternalError: 500,
  ServerTimeout: 500,
  StoreReadError: 500,
  ServiceUnavailable: 503,
  Timeout: 504,
} as const;

export type StatusReason = keyof typeof statusCodes;

export interface StatusCause {
  reason?: string;
  message?: string;
  field?: string;
}

export interface StatusDetails {
  name?: string;
  group?: string;
  kind?: string;
  uid?: string;
  causes?: StatusCause[];
  retryAfterSeconds?: number;
}

export interface Status {
  kind: "Status";
  apiVersion: "v1";
  metadata: Record<string, never>;
  status: "Success" | "Failure";
  message?: string;
  reason?: string;
  details?: StatusDetails;
  code?: number;
}

/** A group ("" for core) and a plural resource name, as in {@linkcode ResourceInfo}. */
export interface GroupResource {
  readonly group: string;
  readonly resource: string;
}

export interface GroupKind {
  readonly group: string;
  readonly kind: string;
}

/**
 * A failed request, with the Status that the client receives. Created by the functions below, or from a response.
 * @example
 * ```ts
 * declare const request: Promise<unknown>;
 * await request.catch((error) => {
 *   if (error instanceof ApiError) console.error(error.code, error.reason); // 403 Forbidden
 * });
 * ```
 */
export class ApiError extends Error {
  override readonly name = "ApiError";
  readonly status: Status;

  constructor(status: Status, options?: ErrorOptions) {
    super(status.message ?? status.reason ?? "unknown failure", options);
    this.status = status;
  }

  get code(): number {
    return this.status.code ?? 500;
  }

  get reason(): string {
    return this.status.reason ?? "Unknown";
  }

  get retryAfterSeconds(): number | undefined {
    return this.status.details?.retryAfterSeconds;
  }

  hasCause(reason: string): boolean {
    return this.status.details?.causes?.some((cause) => cause.reason === reason) ?? false;
  }
}

export function failure(reason: StatusReason, message: string, details?: StatusDetails): Status {
  const status: Status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, reason };
  if (details !== undefined) status.details = details;
  status.code = statusCodes[reason];
  return status;
}

export function deletedStatus(of: GroupResource, name: string, uid: string): Status {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: detailsOf(of.group, of.resource, name, { uid }),
  };
}

function detailsOf(group: string, kind: string, name: string, more: StatusDetails = {}): StatusDetails {
  const details: StatusDetails = {};
  if (name !== "") details.name = name;
  if (group !== "") details.group = group;
  if (kind !== "") details.kind = kind;
  return Object.assign(details, more);
}

/** Formats a resource as `pods` or `deployments.apps`. */
export function resourceText(of: GroupResource): string {
  return of.group === "" ? of.resource : `${of.resource}.${of.group}`;
}

function kindText(of: GroupKind): string {
  return of.group === "" ? of.kind : `${of.kind}.${of.group}`;
}

/** Builds a 404 error for a missing object. */
export function notFound(of: GroupResource, name: string): ApiError {
  const message = `${resourceText(of)} ${quote(name)} not found`;
  return new ApiError(failure("NotFound", message, detailsOf(of.group, of.resource, name)));
}

/** Builds a 404 error for an unknown path. */
export function pathNotFound(): ApiError {
  return new ApiError(failure("NotFound", "the server could not find the requested resource", {}));
}

/** Builds a 409 error for a name that is taken. */
export function alreadyExists(of: GroupResource, name: string): ApiError {
  const message = `${resourceText(of)} ${quote(name)} already exists`;
  return new ApiError(failure("AlreadyExists", message, detailsOf(of.group, of.resource, name)));
}

/** Builds a 409 error for when every generated name was already taken. */
export function generateNameConflict(of: GroupResource, name: string, retryAfterSeconds: number): ApiError {
  const message = `${resourceText(of)} ${quote(name)} already exists, ` +
    "the server was not able to generate a unique name for the object";
  return new ApiError(
    failure("AlreadyExists", message, detailsOf(of.group, of.resource, name, { retryAfterSeconds })),
  );
}

export const staleObjectText =
  "the object has been modified; please apply your changes to the latest version and try again";

/** Builds a 409 error. @param why the end of the message; by default, that the resourceVersion is stale */
export function conflict(of: GroupResource, name: string, why: string = staleObjectText): ApiError {
  const message = `Operation cannot be fulfilled on ${resourceText(of)} ${quote(name)}: ${why}`;
  return new ApiError(failure("Conflict", message, detailsOf(of.group, of.resource, name)));
}

/** Builds a 409 error for a server-side apply conflict. @param causes one per conflicting field */
export function applyConflict(message: string, causes: readonly StatusCause[]): ApiError {
  return new ApiError(failure("Conflict", message, { causes: [...causes] }));
}

/** Builds a 500 error without a reason, which upstream returns for errors that have no Status. */
export function errorWithoutReason(message: string): ApiError {
  return new ApiError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
}

/** Builds a 422 error. `causes` keep their order, and the message joins them as upstream does. */
export function invalid(kind: GroupKind, name: string, causes: readonly FieldError[]): ApiError {
  // Upstream reports validation errors for all Events under the core group.
  const of = kind.group === "events.k8s.io" ? { ...kind, group: "" } : kind;
  const head = `${kindText(of)} ${quote(name)} is invalid`;
  const message = causes.length === 0 ? head : `${head}: ${joinFieldErrors(causes)}`;
  const list = causes.map((cause) => ({ reason: cause.reason, message: cause.message, field: cause.field }));
  return new ApiError(failure("Invalid", message, detailsOf(of.group, of.kind, name, { causes: list })));
}

export function badRequest(message: string): ApiError {
  return new ApiError(failure("BadRequest", message));
}

export function unauthorized(message = "Unauthorized"): ApiError {
  return new ApiError(failure("Unauthorized", message));
}

export function forbidden(of: GroupResource, name: string, why: string, causes?: StatusCause[]): ApiError {
  const more: StatusDetails = causes === undefined ? {} : { causes };
  let message: string;
  if (of.group === "" && of.resource === "") message = `forbidden: ${why}`;
  else if (name === "") message = `${resourceText(of)} is forbidden: ${why}`;
  else message = `${resourceText(of)} ${quote(name)} is forbidden: ${why}`;
  return new ApiError(failure("Forbidden", message, detailsOf(of.group, of.resource, name, more)));
}

/** Builds a 405 error. @param action e.g. `patch` */
export function methodNotAllowed(of: GroupResource, action: string): ApiError {
  const message = `${action} is not supported on resources of kind ${quote(resourceText(of))}`;
  return new ApiError(failure("MethodNotAllowed", message, detailsOf(of.group, of.resource, "")));
}

export function methodNotServed(): ApiError {
  return new ApiError(
    failure("MethodNotAllowed", "the server does not allow this method on the requested resource", {}),
  );
}

/** Builds a 406 error. @param accepted the supported response media types */
export function notAcceptable(accepted: readonly string[]): ApiError {
  const message = `only the following media types are accepted: ${accepted.join(", ")}`;
  return new ApiError(failure("NotAcceptable", message));
}

/** Builds a 415 error. @param accepted the supported request media types */
export function unsupportedMediaType(accepted: readonly string[]): ApiError {
  const message = "the body of the request was in an unknown format - accepted media types include: " +
    accepted.join(", ");
  return new ApiError(failure("UnsupportedMediaType", message));
}

export function requestEntityTooLarge(message: string): ApiError {
  return new ApiError(failure("RequestEntityTooLarge", `Request entity too large: ${message}`));
}

/** Builds a 410 error for a compacted resourceVersion. The client must list again. */
export function expired(message: string): ApiError {
  return new ApiError(failure("Expired", message));
}

/** Builds a 410 error that, unlike {@linkcode expired}, listing again may not fix. */
export function gone(message: string): ApiError {
  return new ApiError(failure("Gone", message));
}

export function tooManyRequests(message: string, retryAfterSeconds: number, causes?: StatusCause[]): ApiError {
  const details: StatusDetails = causes === undefined ? { retryAfterSeconds } : { causes, retryAfterSeconds };
  return new ApiError(failure("TooManyRequests", message, details));
}

/** Builds a 500 error. The client sees the message of `error`, so it must not contain secrets. */
export function internalServerError(error: unknown): ApiError {
  const text = errorMessage(error);
  const status = failure("InternalError", `Internal error occurred: ${text}`, { causes: [{ message: text }] });
  return new ApiError(status, { cause: error });
}

/** Builds a 500 error for an operation that had no effect and can be retried. @param operation e.g. `create` */
export function serverTimeout(of: GroupResource, operation: string, retryAfterSeconds: number): ApiError {
  const message = `The ${operation} operation against ${resourceText(of)} could not be completed at this time, ` +
    "please try again.";
  return new ApiError(
    failure("ServerTimeout", message, detailsOf(of.group, of.resource, operation, { retryAfterSeconds })),
  );
}

/** Builds a 504 error. The operation may still have taken effect. */
export function timeout(message: string, retryAfterSeconds = 0): ApiError {
  const details: StatusDetails = retryAfterSeconds > 0 ? { retryAfterSeconds } : {};
  return new ApiError(failure("Timeout", `Timeout: ${message}`, details));
}

/** Builds a 504 error for a read at a resourceVersion that this server did not reach in time. */
export function resourceVersionTooLarge(requested: string | number, current: string | number): ApiError {
  const text = `Too large resource version: ${requested}, current: ${current}`;
  return new ApiError(failure("Timeout", `Timeout: ${text}`, {
    causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version" }],
    retryAfterSeconds: 1,
  }));
}

export function serviceUnavailable(message: string, retryAfterSeconds = 0): ApiError {
  const details: StatusDetails | undefined = retryAfterSeconds > 0 ? { retryAfterSeconds } : undefined;
  return new ApiError(failure("ServiceUnavailable", message, details));
}

/** If the parsed `body` of an error response is not a Status, one is built from `code`. */
export function errorFromBody(code: number, body: unknown): ApiError {
  if (typeof body === "object" && body !== null && "kind" in body && body.kind === "Status") {
    // The fields are read one by one, since a proxy or an old server may send anything.
    const raw = body as Record<string, unknown>;
    const status: Status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code };
    if (typeof raw.message === "string") status.message = raw.message;
    if (typeof raw.reason === "string") status.reason = raw.reason;
    if (typeof raw.code === "number") status.code = raw.code;
    if (typeof raw.details === "object" && raw.details !== null) status.details = raw.details as StatusDetails;
    return new ApiError(status);
  }
  const message = typeof body === "string" && body !== "" ? body : `the server answered with code ${code}`;
  return new ApiError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code });
}
