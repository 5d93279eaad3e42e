import { deepStrictEqual as equal } from "node:assert/strict";
import { concatBytes, utf8 } from "../../../base/bytes.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { encodeFrameHeader, flag, frameType } from "../../../platform/http2/frames.ts";
import { HpackEncoder } from "../../../platform/http2/hpack.ts";
import { type AnsweredRequest, exchangeReader } from "./exchange_reader.ts";
import { effectOf } from "./request_effects.ts";

function requestsOf(random: Prng): AnsweredRequest[] {
  return Array.from({ length: 20 }, (_, sentAtMs) => ({
    method: ["GET", "PUT", "PATCH"][random.int(3)] ?? "",
    path: `/api/v1/pods/p${random.int(5)}?timeout=5s`,
    status: [200, 201, 409][random.int(3)] ?? 0,
    sentAtMs,
  }));
}

function sendInPieces(bytes: Uint8Array, random: Prng, send: (piece: Uint8Array) => void): void {
  for (let at = 0; at < bytes.length;) send(bytes.subarray(at, at += 1 + random.int(random.int(2) ? 9 : 30_000)));
}

function frame(type: number, flags: number, streamId: number, payload: Uint8Array): Uint8Array {
  return concatBytes([encodeFrameHeader(type, flags, streamId, payload.length), payload]);
}

Deno.test("exchangeReader() pairs the streams of HTTP/2, however their frames are cut and ordered", () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = prng(seed);
    const found: AnsweredRequest[] = [];
    const reader = exchangeReader("h2", (each) => found.push(each));
    const encoders = { client: new HpackEncoder(4_096), server: new HpackEncoder(4_096) };
    const message = (block: Uint8Array, streamId: number) => {
      const cut = random.int(block.length);
      return concatBytes([
        frame(frameType.headers, flag.padded, streamId, Uint8Array.of(2, ...block.subarray(0, cut), 0, 0)),
        frame(frameType.continuation, flag.endHeaders, streamId, block.subarray(cut)),
        frame(frameType.data, 0, streamId, new Uint8Array(random.int(40_000))),
      ]);
    };
    const requests = requestsOf(random);
    sendInPieces(utf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), random, (piece) => reader.fromClient(piece, 0));
    for (const { method, path, sentAtMs } of requests) {
      const bytes = message(encoders.client.encode([[":method", method], [":path", path]]), 2 * sentAtMs + 1);
      sendInPieces(bytes, random, (piece) => reader.fromClient(piece, sentAtMs));
    }
    for (const { status, sentAtMs } of requests.reverse()) {
      sendInPieces(
        message(encoders.server.encode([[":status", `${status}`]]), 2 * sentAtMs + 1),
        random,
        reader.fromServer,
      );
    }
    equal(found, requests, `seed ${seed}`);
  }
});

Deno.test("exchangeReader() pairs the requests of HTTP/1.1, and takes no body for one", () => {
  for (let seed = 1; seed <= 30; seed++) {
    const random = prng(seed);
    const found: AnsweredRequest[] = [];
    const reader = exchangeReader("http/1.1", (each) => found.push(each));
    const requests = requestsOf(random);
    for (const { method, path, status, sentAtMs } of requests) {
      const body = `\nPUT /body HTTP/1.1\nHTTP/1.1 500 ${"x".repeat(random.int(9_000))}`;
      sendInPieces(
        utf8(`${method} ${path} HTTP/1.1\r\n\r\n${body}`),
        random,
        (piece) => reader.fromClient(piece, sentAtMs),
      );
      const interim = random.int(4) === 0 ? "HTTP/1.1 100 Continue\r\n\r\n" : "";
      sendInPieces(utf8(`${interim}HTTP/1.1 ${status} OK\r\n\r\n${body}`), random, reader.fromServer);
    }
    equal(found, requests, `seed ${seed}`);
  }
});

Deno.test("effectOf() counts accepted writes, but no reads, refusals, dry runs, Events, reviews or Leases", () => {
  const cases = {
    "PUT /apis/a.dev/v1/namespaces/n/sites/blog/status 200": { kind: "write" },
    "POST /api/v1/namespaces 201": { kind: "write" },
    "DELETE /api/v1/namespaces/events 200": { kind: "write" },
    "PATCH /api/v1/namespaces/leases/configmaps/events 200": { kind: "write" },
    "PUT /apis/coordination.k8s.io/v1/namespaces/n/leases/l?timeout=5s 200": { kind: "renewal", lease: "n/l" },
    "GET /api/v1/pods 200": { kind: "none" },
    "PUT /api/v1/nodes/a 409": { kind: "none" },
    "PUT /api/v1/nodes/a?dryRun=All 200": { kind: "none" },
    "POST /api/v1/namespaces/n/events 201": { kind: "none" },
    "POST /apis/authorization.k8s.io/v1/subjectaccessreviews 201": { kind: "none" },
  };
  for (const [line, expected] of Object.entries(cases)) {
    const [method = "", path = "", status] = line.split(" ");
    equal(effectOf({ method, path, status: Number(status) }), expected, line);
  }
});
