/** Reads the requests and the statuses of their responses from the bytes of a connection, without changing those. */
import { concatBytes, fromUtf8 } from "../../../base/bytes.ts";
import { flag, type Frame, FrameReader, frameType, unpadded } from "../../../platform/http2/frames.ts";
import { HpackDecoder } from "../../../platform/http2/hpack.ts";
import * as limits from "./limits.ts";

export interface AnsweredRequest {
  readonly method: string;
  /** The path with its query. */
  readonly path: string;
  readonly status: number;
  readonly sentAtMs: number;
}

/** Both methods throw if the bytes break the protocol. */
export interface ExchangeReader {
  fromClient(bytes: Uint8Array, atMs: number): void;
  fromServer(bytes: Uint8Array): void;
}

type Request = Omit<AnsweredRequest, "status">;

/** @param protocol the one that ALPN has chosen */
export function exchangeReader(protocol: string, onAnswered: (request: AnsweredRequest) => void): ExchangeReader {
  return protocol === "h2" ? http2Reader(onAnswered) : http1Reader(onAnswered);
}

/** The client's connection preface is no frame (RFC 9113 3.4). */
const prefaceBytes = 24;

function http2Reader(onAnswered: (request: AnsweredRequest) => void): ExchangeReader {
  const open = new Map<number, Request>();
  let prefaceLeft = prefaceBytes;
  let sentAtMs = 0;
  const onReset = (streamId: number) => void open.delete(streamId);
  const readClient = headerReader(onReset, (streamId, fields) => {
    const method = fields.get(":method");
    // Trailers have no method.
    if (method !== undefined) open.set(streamId, { method, path: fields.get(":path") ?? "", sentAtMs });
  });
  return {
    fromClient(bytes, atMs) {
      sentAtMs = atMs;
      readClient(bytes.subarray(prefaceLeft));
      prefaceLeft = Math.max(0, prefaceLeft - bytes.length);
    },
    fromServer: headerReader(onReset, (streamId, fields) => {
      const request = open.get(streamId);
      const status = Number(fields.get(":status"));
      if (request === undefined || !(status >= 200)) return;
      open.delete(streamId);
      onAnswered({ ...request, status });
    }),
  };
}

/** Returns a function that takes the bytes of one direction. */
function headerReader(
  onReset: (streamId: number) => void,
  onHeaders: (streamId: number, fields: ReadonlyMap<string, string>) => void,
): (bytes: Uint8Array) => void {
  const frames = new FrameReader(limits.frameBytesMax);
  // A table that is larger than the sender's has the same entries at the same indexes, so the settings need not be read.
  const decoder = new HpackDecoder(limits.headerBytesMax);
  let block: Uint8Array[] = [];
  function onFrame(frame: Frame): void {
    const { type, flags, streamId, payload } = frame;
    if (type === frameType.rstStream) return onReset(streamId);
    if (type === frameType.headers) block = [unpadded(frame, flags & flag.priority ? 5 : 0).slice()];
    else if (type === frameType.continuation) block.push(payload.slice());
    else return;
    if (flags & flag.endHeaders) {
      onHeaders(streamId, new Map(decoder.decode(concatBytes(block), limits.headerBytesMax)));
    }
  }
  return (bytes) => frames.push(bytes, onFrame);
}

/** Clients of Kubernetes do not pipeline, so a request begins where the client speaks after a response. */
function http1Reader(onAnswered: (request: AnsweredRequest) => void): ExchangeReader {
  const heads = { request: "", response: "" };
  let sentAtMs = 0;
  const extended = (head: string, bytes: Uint8Array) =>
    head + fromUtf8(bytes.subarray(0, Math.max(0, limits.requestLineBytesMax - head.length)));
  return {
    fromClient(bytes, atMs) {
      if (heads.request === "") sentAtMs = atMs;
      heads.request = extended(heads.request, bytes);
    },
    fromServer(bytes) {
      if (heads.request === "") return;
      heads.response = extended(heads.response, bytes);
      const [, status] = /^HTTP\/1\.[01] ([2-5]\d\d)/m.exec(heads.response) ?? [];
      if (status === undefined) return;
      const [, method, path] = /^([A-Z]+) (\S+)/.exec(heads.request) ?? [];
      heads.request = heads.response = "";
      if (method !== undefined && path !== undefined) onAnswered({ method, path, status: Number(status), sentAtMs });
    },
  };
}
