/** SPDY/3.1 without a socket: what kubectl's exec, attach and port-forward speak. */
export { bytesCarrier, type SpdyCarrier, SpdyConnection, type SpdyStream } from "./connection.ts";
export { SpdyError } from "./frames.ts";
export type { SpdyHeaders } from "./header_block.ts";
