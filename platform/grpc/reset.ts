import { errorCode } from "../http2/mod.ts";
import { grpcCode } from "./status.ts";

/** Maps an HTTP/2 RST_STREAM error code to a gRPC status code, as the gRPC protocol specifies. */
export function codeOfReset(code: number): number {
  switch (code) {
    case errorCode.refusedStream:
      return grpcCode.unavailable;
    case errorCode.cancel:
      return grpcCode.cancelled;
    case errorCode.enhanceYourCalm:
      return grpcCode.resourceExhausted;
    case errorCode.inadequateSecurity:
      return grpcCode.permissionDenied;
    default:
      return grpcCode.internal;
  }
}
