import { ByteReader, ByteWriter } from "../../base/binary.ts";
import type { Address } from "../../platform/mod.ts";
import { entriesBytes, readEntries, writeEntries } from "../raft/entry_codec.ts";
import { decodeConfiguration } from "../raft/configuration.ts";
import type { MemberId, Message, SnapshotPoint, Term } from "../raft/messages.ts";

/** One frame between members. A message's `from` and `to` are implied by the connection and are not encoded. */
export type PeerFrame =
  /** The first frame on a connection, which identifies both ends. */
  | {
    readonly kind: "hello";
    /** The oldest protocol version that the sender supports. */
    readonly version: number;
    readonly clusterId: string;
    readonly from: string;
    readonly to: string;
    /** The sender's listen address, or "". The receiver may not know the sender yet. */
    readonly address: Address;
  }
  | { readonly kind: "message"; readonly message: Message }
  | {
    readonly kind: "chunk";
    readonly term: Term;
    readonly point: SnapshotPoint;
    readonly total: number;
    readonly offset: number;
    readonly data: Uint8Array;
  }
  /** The receiver has all bytes before `received`. */
  | { readonly kind: "chunkAck"; readonly point: SnapshotPoint; readonly received: number }
  /** A short, best-effort message that bypasses the log. */
  | { readonly kind: "note"; readonly data: Uint8Array }
  /** Follows the hello, with the newest protocol version that the sender supports. */
  | { readonly kind: "offer"; readonly version: number }
  /** The response to an offer, with the negotiated version. Without a welcome, the version is 4. */
  | { readonly kind: "welcome"; readonly version: number }
  /** Since version 5, in both directions of a connection between machines. */
  | { readonly kind: "keepalive" }
  /** Since version 6. The leader goes quiescent: its next heartbeat is `ticks` ticks away. */
  | { readonly kind: "quiesce"; readonly ticks: number }
  /** Since version 6. The sender has left quiescence, and the receiver must too. */
  | { readonly kind: "wake" }
  /** Refuses a hello: its sender was removed from the cluster. */
  | { readonly kind: "removed" }
  /** Refuses a hello: its sender's store was replaced by a recovery or a restore. */
  | { readonly kind: "superseded" }
  /** Refuses a hello for any other reason. A version 4 member closes the connection on any reply. */
  | { readonly kind: "refused"; readonly reason: string };

/** Two members use the newest version that both support. */
export const protocolVersions = { oldest: 4, newest: 6 } as const;
/** The first version with `quiesce` and `wake`. */
export const quiescenceMinVersion = 6;

const hello = 1;
const chunk = 2;
const chunkAck = 3;
const removed = 4;
const note = 5;
const welcome = 6;
const keepalive = 7;
const superseded = 8;
const refused = 9;
const quiesce = 10;
const wake = 11;
/** A message's wire code is `firstKind` plus its index in this list, so only append to it. */
const kinds = [
  "preVote",
  "vote",
  "preVoteAnswer",
  "voteAnswer",
  "append",
  "appendAccepted",
  "appendRefused",
  "heartbeat",
  "heartbeatAnswer",
  "readIndex",
  "readIndexAnswer",
  "timeoutNow",
  "commit",
] as const;
const firstKind = 16;

export function encodePeerFrame(frame: PeerFrame): Uint8Array<ArrayBuffer> {
  const writer = new ByteWriter(64 + payloadBytes(frame));
  switch (frame.kind) {
    case "hello":
      writer.u8(hello);
      writer.u32(frame.version);
      writer.text(frame.clusterId);
      writer.text(frame.from);
      writer.text(frame.to);
      writer.text(frame.address);
      break;
    case "message":
      writeMessage(writer, frame.message);
      break;
    case "chunk":
      writer.u8(chunk);
      writer.f64(frame.term);
      writer.f64(frame.point.index);
      writer.f64(frame.point.term);
      writer.f64(frame.total);
      writer.f64(frame.offset);
      writer.bytes(frame.data);
      break;
    case "chunkAck":
      writer.u8(chunkAck);
      writer.f64(frame.point.index);
      writer.f64(frame.point.term);
      writer.f64(frame.received);
      break;
    case "note":
      writer.u8(note);
      writer.bytes(frame.data);
      break;
    case "offer":
      // Encoded as a chunk acknowledgement for index 0. No such snapshot exists, so version 4 members ignore it.
      return encodePeerFrame({ kind: "chunkAck", point: { index: 0, term: 0 }, received: frame.version });
    case "welcome":
      writer.u8(welcome);
      writer.u32(frame.version);
      break;
    case "refused":
      writer.u8(refused);
      writer.text(frame.reason);
      break;
    case "quiesce":
      writer.u8(quiesce);
      writer.u8(frame.ticks);
      break;
    case "wake":
    case "keepalive":
    case "removed":
    case "superseded":
      writer.u8({ wake, keepalive, removed, superseded }[frame.kind]);
      break;
  }
  return writer.finish();
}

function payloadBytes(frame: PeerFrame): number {
  if (frame.kind === "chunk" || frame.kind === "note") return frame.data.length;
  return frame.kind === "message" && frame.message.kind === "append" ? entriesBytes(frame.message.entries) : 0;
}

function writeMessage(writer: ByteWriter, message: Message): void {
  if (message.kind === "snapshot") throw new RangeError("snapshots travel as chunks");
  writer.u8(firstKind + kinds.indexOf(message.kind));
  writer.f64(message.term);
  switch (message.kind) {
    case "preVote":
    case "vote":
      writer.f64(message.lastIndex);
      writer.f64(message.lastTerm);
      writer.u8(message.transfer ? 1 : 0);
      return;
    case "preVoteAnswer":
    case "voteAnswer":
      writer.u8(message.granted ? 1 : 0);
      return;
    case "append":
      writer.f64(message.prevIndex);
      writer.f64(message.prevTerm);
      writer.f64(message.commit);
      writeEntries(writer, message.entries);
      return;
    case "commit":
      writer.f64(message.commit);
      return;
    case "appendAccepted":
      writer.f64(message.match);
      return;
    case "appendRefused":
      writer.f64(message.prevIndex);
      writer.f64(message.hintIndex);
      writer.f64(message.hintTerm);
      return;
    case "heartbeat":
      writer.f64(message.commit);
      writer.f64(message.readSequence);
      return;
    case "heartbeatAnswer":
      writer.f64(message.readSequence);
      writer.u8(message.wantsCommits ? 1 : 0);
      return;
    case "readIndex":
      writer.f64(message.context);
      return;
    case "readIndexAnswer":
      writer.f64(message.context);
      writer.f64(message.index);
      return;
    case "timeoutNow":
      return;
  }
}

/** Decodes a frame. Returns null if it is invalid, in which case the caller should close the connection. */
export function decodePeerFrame(bytes: Uint8Array, link: { from: MemberId; to: MemberId }): PeerFrame | null {
  try {
    const reader = new ByteReader(bytes);
    const frame = readFrame(reader, link);
    return reader.done ? frame : null;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function readFrame(reader: ByteReader, link: { from: MemberId; to: MemberId }): PeerFrame | null {
  const code = reader.u8();
  switch (code) {
    case hello:
      return {
        kind: "hello",
        version: reader.u32(),
        clusterId: reader.text(),
        from: reader.text(),
        to: reader.text(),
        address: reader.text(),
      };
    case chunk: {
      const term = reader.counter();
      const point = { index: reader.counter(), term: reader.counter() };
      const total = reader.counter();
      const offset = reader.counter();
      return { kind: "chunk", term, point, total, offset, data: reader.bytes() };
    }
    case chunkAck: {
      const point = { index: reader.counter(), term: reader.counter() };
      const received = reader.counter();
      return point.index === 0 ? { kind: "offer", version: received } : { kind: "chunkAck", point, received };
    }
    case note:
      return { kind: "note", data: reader.bytes() };
    case removed:
      return { kind: "removed" };
    case welcome:
      return { kind: "welcome", version: reader.u32() };
    case keepalive:
      return { kind: "keepalive" };
    case quiesce:
      return { kind: "quiesce", ticks: reader.u8() };
    case wake:
      return { kind: "wake" };
    case superseded:
      return { kind: "superseded" };
    case refused:
      return { kind: "refused", reason: reader.text() };
    default: {
      const message = readMessage(reader, kinds[code - firstKind], link);
      return message === null ? null : { kind: "message", message };
    }
  }
}

function readMessage(
  reader: ByteReader,
  kind: (typeof kinds)[number] | undefined,
  link: { from: MemberId; to: MemberId },
): Message | null {
  if (kind === undefined) return null;
  const head = { from: link.from, to: link.to, term: reader.counter() };
  switch (kind) {
    case "preVote":
    case "vote": {
      const lastIndex = reader.counter();
      return { kind, ...head, lastIndex, lastTerm: reader.counter(), transfer: reader.u8() === 1 };
    }
    case "preVoteAnswer":
    case "voteAnswer":
      return { kind, ...head, granted: reader.u8() === 1 };
    case "append": {
      const prevIndex = reader.counter();
      const prevTerm = reader.counter();
      const commit = reader.counter();
      const entries = readEntries(reader);
      const contiguous = entries.length === 0 || entries[0]?.index === prevIndex + 1;
      // Decode configurations only to validate them. An invalid one throws RangeError.
      for (const entry of entries) if (entry.kind === "config") decodeConfiguration(entry.data);
      return contiguous ? { kind, ...head, prevIndex, prevTerm, commit, entries } : null;
    }
    case "commit":
      return { kind, ...head, commit: reader.counter() };
    case "appendAccepted":
      return { kind, ...head, match: reader.counter() };
    case "appendRefused": {
      const prevIndex = reader.counter();
      const hintIndex = reader.counter();
      return { kind, ...head, prevIndex, hintIndex, hintTerm: reader.counter() };
    }
    case "heartbeat": {
      const commit = reader.counter();
      return { kind, ...head, commit, readSequence: reader.counter() };
    }
    case "heartbeatAnswer": {
      const readSequence = reader.counter();
      return { kind, ...head, readSequence, wantsCommits: reader.u8() === 1 };
    }
    case "readIndex":
      return { kind, ...head, context: reader.counter() };
    case "readIndexAnswer": {
      const context = reader.counter();
      return { kind, ...head, context, index: reader.counter() };
    }
    case "timeoutNow":
      return { kind, ...head };
  }
}
