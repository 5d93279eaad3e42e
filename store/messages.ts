import { concatBytes } from "../base/bytes.ts";
import type { FrameConnection } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import { StoreError, type StoreErrorCode, type WatchRequest } from "./types.ts";
import { asBytes, asInteger, asText, WireError } from "./wire.ts";

/**
 * The codes of a client's watch messages, `[code, watchId, ...]`. The codes of its other requests are in `protocol.ts`.
 * An ID identifies a call until its response, and a watch until it ends.
 */
export const watchCode = { begin: 3, cancel: 4, progress: 5 } as const;

/** The code of `[code, 0]`, which tells a quiescent member that a call is overdue. It has no response. */
export const overdueCode = 17;

/**
 * The code of `[code, 0, isMuted]`, which stops or resumes a connection's `leader` messages. It has no response. Only a
 * member that has announced `canMute` may be sent it, because members up to commit 6a6b0cdc would close the connection.
 */
export const muteCode = 18;

/** The kinds of a server's messages, which have the form `[kind, id, ...]`. */
export const responseKind = {
  ok: 0,
  error: 1,
  watchCreated: 2,
  watchEvents: 3,
  watchProgress: 4,
  watchClosed: 5,
  /**
   * `[leader, 0, memberId, leaderId, term, clusterId?, isQuiescent?, canMute?]`, sent on connect, on change and as a
   * heartbeat.
   */
  leader: 6,
} as const;

const codes: readonly StoreErrorCode[] = [
  "Compacted",
  "FutureRevision",
  "NotLeader",
  "NoLeader",
  "LeaseNotFound",
  "LeaseExists",
  "TooLarge",
  "TooManyOperations",
  "DuplicateKey",
  "KeyNotFound",
  "NoSpace",
  "Corrupt",
  "Unavailable",
  "Overloaded",
  "InvalidArgument",
  "MemberNotFound",
  "MemberExists",
  "PeerAddressExists",
  "NotEnoughStarted",
  "NotLearner",
  "LearnerNotReady",
  "TooManyLearners",
  "BadTransferee",
  "NotSupportedForLearner",
];

export function errorFields(error: StoreError): unknown[] {
  return [error.code, error.message, error.compactRevision ?? null];
}

export function asStoreError(fields: readonly unknown[]): StoreError {
  const code = codes.find((known) => known === fields[0]);
  if (code === undefined) throw new WireError(`Unknown error code ${String(fields[0])}`);
  return new StoreError(
    code,
    asText(fields[1]),
    fields[2] === null ? {} : { compactRevision: asInteger(fields[2]) },
  );
}

export function watchRequestFields(request: WatchRequest): unknown[] {
  const flags = (request.prevKv === true ? 1 : 0) | (request.progressNotify === true ? 2 : 0) |
    (request.noPut === true ? 4 : 0) | (request.noDelete === true ? 8 : 0);
  return [request.key, request.rangeEnd ?? null, request.startRevision ?? 0, flags];
}

export function asWatchRequest(fields: readonly unknown[]): WatchRequest {
  const flags = asInteger(fields[3]);
  return {
    key: asBytes(fields[0]),
    ...(fields[1] === null ? {} : { rangeEnd: asBytes(fields[1]) }),
    startRevision: asInteger(fields[2]),
    prevKv: (flags & 1) !== 0,
    progressNotify: (flags & 2) !== 0,
    noPut: (flags & 4) !== 0,
    noDelete: (flags & 8) !== 0,
  };
}

/** Marks a frame as a fragment; no msgpack value starts with this byte. The next byte is 1 in the last fragment. */
const fragmentMark = 0xc1;

/** Sends a message, split into fragments if it exceeds the frame limit. */
export function sendMessage(connection: Pick<FrameConnection, "send">, message: Uint8Array, mayWait = false): void {
  if (message.length <= storeLimits.fragmentBytesMax) return connection.send(message, mayWait);
  for (let at = 0; at < message.length; at += storeLimits.fragmentBytesMax) {
    const part = message.subarray(at, at + storeLimits.fragmentBytesMax);
    const last = at + part.length === message.length ? 1 : 0;
    connection.send(concatBytes([new Uint8Array([fragmentMark, last]), part]));
  }
}

/** Reassembles fragmented messages. The fragments of different messages are never interleaved. */
export class MessageReader {
  #parts: Uint8Array[] = [];
  #length = 0;

  /** Returns the message that `frame` completes, or null. Throws WireError if it exceeds the size limit. */
  push(frame: Uint8Array): Uint8Array | null {
    if (frame[0] !== fragmentMark) return frame;
    this.#parts.push(frame.subarray(2));
    this.#length += frame.length - 2;
    if (this.#length > storeLimits.messageBytesMax) throw new WireError(`A message is over ${this.#length} bytes`);
    if (frame[1] !== 1) return null;
    const message = concatBytes(this.#parts);
    this.#parts = [];
    this.#length = 0;
    return message;
  }
}
