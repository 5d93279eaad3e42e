import { utf8 } from "../base/bytes.ts";
import { errorMessage } from "../base/errors.ts";
import { type DialHttp2, GrpcClient, grpcCode, GrpcError } from "../platform/grpc/mod.ts";
import type { Timers } from "../platform/mod.ts";

const path = "/grpc.health.v1.Health/Check";
/** The names of the values of HealthCheckResponse.status. */
const statuses = ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"];

/**
 * Runs a gRPC health check (github.com/grpc/grpc, doc/health-checking.md).
 * @return null if the server is serving, or else upstream's failure message
 */
export async function checkHealth(
  address: string,
  service: string,
  timeoutMs: number,
  deps: { readonly dial: DialHttp2; readonly timers: Timers; readonly userAgent: string },
): Promise<string | null> {
  const client = new GrpcClient({ address: `tcp:${address}`, metadata: [["user-agent", deps.userAgent]] }, deps);
  try {
    const status = statusIn(await client.unary(path, requestFor(service), timeoutMs));
    return status === 1
      ? null
      : `service unhealthy (responded with ${JSON.stringify(statuses[status] ?? String(status))})`;
  } catch (error) {
    if (!(error instanceof GrpcError)) return errorMessage(error);
    switch (error.code) {
      case grpcCode.unimplemented:
        return "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): " +
          error.message;
      case grpcCode.deadlineExceeded:
        return `timeout: health rpc did not complete within ${timeoutMs / 1000}s`;
      case grpcCode.unavailable:
        return `timeout: failed to connect service ${JSON.stringify(address)} within ${
          timeoutMs / 1000
        }s: ${error.message}`;
      default:
        return `error: health rpc probe failed: ${error.message}`;
    }
  } finally {
    client.close();
  }
}

/** Encodes a HealthCheckRequest, whose field 1 is the service name. */
function requestFor(service: string): Uint8Array {
  if (service === "") return new Uint8Array(0);
  const name = utf8(service).subarray(0, 16_383);
  const length = name.length < 128 ? [name.length] : [name.length & 0x7f | 0x80, name.length >> 7];
  return Uint8Array.from([0x0a, ...length, ...name]);
}

/** Decodes the status in field 1 of a HealthCheckResponse, which defaults to 0. */
function statusIn(message: Uint8Array): number {
  const [tag, value = 0] = message;
  return tag === 0x08 ? value : 0;
}
