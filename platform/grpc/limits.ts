/** Bounds of gRPC calls. Sizes in bytes. */
export const grpcLimits = {
  /** The largest request that the server accepts: etcd's 1.5 MiB plus its 512 KiB of overhead. */
  requestBytesMax: 2 * 1024 ** 2,
  responseBytesMax: 512 * 1024 ** 2,
  /** Longer status messages are truncated. */
  messageLengthMax: 4_096,
  /** A longer deadline is treated as no deadline. */
  timeoutMsMax: 2 ** 31 - 1,
} as const;
