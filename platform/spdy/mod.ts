/** SPDY/3.1 over any transport, as used by kubectl exec, attach and port-forward. */
export { bytesCarrier, type SpdyCarrier, SpdyConnection, type SpdyStream } from "./connection.ts";
export { SpdyError } from "./frames.ts";
export type { SpdyHeaders } from "./header_block.ts";
