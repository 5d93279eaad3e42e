/** A gRPC client and server on our own HTTP/2 (../http2). Messages are opaque bytes at this level. */
export * from "./client.ts";
export { grpcLimits } from "./limits.ts";
export {
  type GrpcContext,
  grpcHandler,
  type GrpcMethod,
  type GrpcMethods,
  type GrpcStream,
  type StreamHandler,
} from "./server.ts";
export { grpcCode, GrpcError } from "./status.ts";
