/** SPDY/3.1 over any transport, as used by kubectl exec, attach and port-forward. */
export { byteTransport, SpdyConnection, type SpdyStream, type SpdyTransport } from "./connection.ts";
export { SpdyError } from "./frames.ts";
export type { SpdyHeaders } from "./header_block.ts";
