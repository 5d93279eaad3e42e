import { errorMessage } from "../../base/errors.ts";
import { grpcCode, GrpcError } from "../grpc/mod.ts";

export function hasGrpcCode(error: unknown, ...codes: (keyof typeof grpcCode)[]): boolean {
  return error instanceof GrpcError && codes.some((code) => grpcCode[code] === error.code);
}

/** Whether the operation has definitely failed. After any other error it may be in progress or have succeeded. */
export function isFinalError(error: unknown): boolean {
  return error instanceof GrpcError && !hasGrpcCode(error, "cancelled", "deadlineExceeded", "unavailable", "aborted");
}

/** Formats an error as grpc-go does, so that users can search for it: `rpc error: code = NotFound desc = ...`. */
export function describeFailure(error: unknown): string {
  if (!(error instanceof GrpcError)) return errorMessage(error);
  const [name] = Object.entries(grpcCode).find(([, code]) => code === error.code) ?? [`code(${error.code})`];
  return `rpc error: code = ${name.charAt(0).toUpperCase()}${name.slice(1)} desc = ${error.message}`;
}
