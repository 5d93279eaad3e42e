import { goJsonTypeName } from "../codec/typed.ts";
import { ApiError, badRequest, errorWithoutReason, requestEntityTooLarge, statusCodes } from "../status.ts";

/**
 * Why a patch failed: `malformed` (400), `too-large` (413), `inapplicable` to this object (422), or `unmergeable`, a
 * strategic merge that fails partway (500, as upstream).
 */
export type PatchFault = "malformed" | "too-large" | "inapplicable" | "unmergeable";

export class PatchError extends Error {
  override readonly name = "PatchError";
  readonly fault: PatchFault;

  constructor(fault: PatchFault, message: string) {
    super(message);
    this.fault = fault;
  }
}

/** Returns the error that Go's decoder gives when `value` is not of the expected type. */
export function patchDecodeError(value: unknown, type: string, prefix = "error decoding patch: "): PatchError {
  return new PatchError("malformed", `${prefix}json: cannot unmarshal ${goJsonTypeName(value)} into Go ${type}`);
}

export function patchErrorToApiError(error: PatchError): ApiError {
  switch (error.fault) {
    case "malformed":
      return badRequest(error.message);
    case "too-large":
      return requestEntityTooLarge(error.message);
    case "unmergeable":
      return errorWithoutReason(error.message);
    case "inapplicable":
      // This is upstream's generic message. It has no `details.causes`, because kubectl would print a cause in place of
      // the message, without its field.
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
