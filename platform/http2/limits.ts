import { invariant } from "../../base/assert.ts";

/** Every bound of one HTTP/2 connection. Sizes in bytes. */
export const http2Limits = {
  /** SETTINGS_MAX_FRAME_SIZE that we announce; the protocol's default. */
  frameBytesMax: 16_384,
  /** SETTINGS_HEADER_TABLE_SIZE of both directions; the protocol's default. */
  headerTableBytes: 4_096,
  /** The encoded size of one header block, including its CONTINUATION frames. */
  headerBlockBytesMax: 64 * 1024,
  /** The most CONTINUATION frames per header block, to prevent floods (CVE-2024-27316). */
  continuationsMax: 16,
  /** SETTINGS_MAX_HEADER_LIST_SIZE: decoded names and values plus 32 a field (RFC 9113 6.5.2). */
  headerListBytesMax: 64 * 1024,
  /** SETTINGS_MAX_CONCURRENT_STREAMS. */
  concurrentStreamsMax: 2_048,
  /** SETTINGS_INITIAL_WINDOW_SIZE: the unconsumed bytes that the peer may send on one stream. */
  streamWindowBytes: 4 * 1024 ** 2,
  connectionWindowBytes: 16 * 1024 ** 2,
  /** The limit on received but unconsumed data across all streams. The stream that exceeds it is reset. */
  heldBytesMax: 64 * 1024 ** 2,
  /** While more than this is waiting for the transport, DATA stays queued in its streams. */
  transportHighWaterBytes: 256 * 1024,
  /** The largest coalesced write. Above it, page faults in a new buffer cost more than a second write. */
  transportWriteBytes: 64 * 1024,
  /** Writes up to this size skip the reusable buffer, so a connection with only small writes never allocates it. */
  transportSmallWriteBytes: 8 * 1024,
  /** Disconnects a peer that keeps triggering replies (PING, SETTINGS, resets) while this much output is unread. */
  transportBytesMax: 8 * 1024 ** 2,
  /** The burst size and sustained rate allowed for stream resets, empty DATA frames and the like (CVE-2023-44487). */
  nuisanceBurst: 1_000,
  nuisancePerSecond: 200,
  /** A reset of an unanswered stream counts as such a frame only if the stream is younger than this. */
  rapidResetMs: 1_000,
  /** How many locally reset stream IDs are remembered, so that their late frames can be ignored. */
  resetMemory: 1_024,
  /** The largest window and frame sizes that RFC 9113 allows. */
  windowMax: 2 ** 31 - 1,
  frameBytesCeiling: 2 ** 24 - 1,
} as const;

invariant(
  http2Limits.streamWindowBytes <= http2Limits.connectionWindowBytes,
  "one stream must be able to fill its window",
);
invariant(http2Limits.connectionWindowBytes <= http2Limits.heldBytesMax, "a full window must be holdable");
