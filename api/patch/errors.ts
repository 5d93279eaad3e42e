import { kindOf } from "../codec/typed.ts";
import { ApiError, badRequest, plainFailure, requestEntityTooLarge, statusCodes } from "../status.ts";

/**
 * `malformed`: no patch of its kind (400). `too-large`: over a limit (413). `inapplicable`: to this object (422).
 * `unmergeable`: a strategic merge that fails half-way, for which upstream has no better code than 500.
 */
export type PatchFault = "malformed" | "too-large" | "inapplicable" | "unmergeable";

/** A patch that cannot be applied. */
export class PatchError extends Error {
  override readonly name = "PatchError";
  readonly fault: PatchFault;

  constructor(fault: PatchFault, message: string) {
    super(message);
    this.fault = fault;
  }
}

/** As Go's decoder says that `value` is not of a type. */
export function undecodable(value: unknown, type: string, prefix = "error decoding patch: "): PatchError {
  return new PatchError("malformed", `${prefix}json: cannot unmarshal ${kindOf(value)} into Go ${type}`);
}

/** The answer for a patch that failed. */
export function patchFailure(error: PatchError): ApiError {
  switch (error.fault) {
    case "malformed":
      return badRequest(error.message);
    case "too-large":
      return requestEntityTooLarge(error.message);
    case "unmergeable":
      return plainFailure(error.message);
    case "inapplicable":
      // Upstream's sentence, which keeps to itself what it was: kubectl prints a cause instead of it, and without its field.
      return new ApiError({
        kind: "Status",
        apiVersion: "v1",
        metadata: {},
        status: "Failure",
        message: "the server rejected our request due to an error in our request",
        reason: "Invalid",
        details: {},
        code: statusCodes.Invalid,
      });
  }
}
