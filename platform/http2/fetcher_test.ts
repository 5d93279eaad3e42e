import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { maxStreamsPerConnection } from "../limits.ts";
import type { Http2Connection } from "./connection.ts";
import { Http2Fetcher } from "./fetcher.ts";
import { errorCode } from "./frames.ts";
import { http2Limits } from "./limits.ts";
import type { Http2Stream } from "./stream.ts";
import { connectedPair, settle } from "./testing.ts";

const fields = [[":method", "POST"], [":scheme", "https"], [":authority", "a"], [":path", "/"]] as const;

function served(onStream: (stream: Http2Stream) => void) {
  const servers: Http2Connection[] = [];
  const streams: Http2Stream[] = [];
  const fetcher = new Http2Fetcher(async () => {
    const { server, client } = connectedPair({ onStream: (stream) => streams.push(stream) && onStream(stream) });
    servers.push(server);
    return client;
  });
  const post = (signal: AbortSignal | null = null) => fetcher.fetch({ fields, body: utf8("x"), signal });
  return { servers, streams, fetcher, post };
}

function answer(stream: Http2Stream, text = "ok"): void {
  stream.sendHeaders([[":status", "201"], ["content-length", "2"]]);
  stream.sendData(utf8(text), text.length === 2);
}

const endless = (stream: Http2Stream) => stream.sendHeaders([[":status", "200"]]);

Deno.test("the HTTP/2 client retries a write only when the server has not processed it", async () => {
  const { servers, streams, post } = served(answer);
  assert.equal(await (await post()).text(), "ok");
  servers[0]?.announceEnd();
  assert.equal((await post()).status, 201);
  assert.deepEqual([servers.length, streams.length], [2, 2]);

  const broken = served((stream) => stream.reset(errorCode.internalError));
  await assert.rejects(broken.post(), { name: "NetworkError", notSent: false });
  assert.equal(broken.streams.length, 1);
  await assert.rejects(served((stream) => stream.reset(errorCode.refusedStream)).post(), { notSent: true });
});

Deno.test("the HTTP/2 client fails on a truncated response, with or without Content-Length", async () => {
  for (const half of [(stream: Http2Stream) => answer(stream, "o"), endless]) {
    const { servers, post } = served(half);
    const failed = assert.rejects(post().then((it) => it.text()), { name: "NetworkError" });
    await settle();
    servers[0]?.close();
    await failed;
  }
});

Deno.test("aborting an HTTP/2 request ends it while dialling, waiting or reading, and the server is notified", async () => {
  const abort = new AbortController();
  const silent = served(() => {});
  const streaming = served(endless);
  const calls = [
    new Http2Fetcher(() => new Promise(() => {})).fetch({ fields, body: null, signal: abort.signal }),
    silent.post(abort.signal),
    streaming.post(abort.signal).then((it) => it.text()),
  ].map((call) => assert.rejects(call, /enough/));
  await settle();
  abort.abort(new Error("enough"));
  await Promise.all([...calls, settle()]);
  assert.deepEqual([...silent.streams, ...streaming.streams].map(({ closed }) => closed), [true, true]);
});

Deno.test("an unread HTTP/2 response body applies backpressure to the server", async () => {
  const { streams, post } = served(endless);
  const response = await post();
  await settle();
  streams[0]?.sendData(new Uint8Array(2 * http2Limits.streamWindowBytes), true);
  await settle(5_000);
  assert.equal(streams[0]?.bufferedBytes, http2Limits.streamWindowBytes);
  assert.equal((await response.bytes()).length, 2 * http2Limits.streamWindowBytes);
});

Deno.test("the HTTP/2 client opens more connections beyond one connection's stream limit, and close() ends them all", async () => {
  const { servers, fetcher, post } = served(endless);
  await Promise.all(Array.from({ length: 2 * maxStreamsPerConnection + 1 }, () => post()));
  fetcher.close();
  await settle();
  assert.deepEqual(servers.map(({ closed }) => closed), [true, true, true]);
  await assert.rejects(post(), { notSent: true });
});

Deno.test("the HTTP/2 client's ping is true only when an open connection acknowledges it, and makes no request", async () => {
  const { servers, streams, fetcher, post } = served(answer);
  const { signal } = new AbortController();
  assert.equal(await fetcher.ping(signal), false);
  await post();
  assert.equal(await fetcher.ping(signal), true);
  servers[0]?.close();
  assert.equal(await fetcher.ping(signal), false);
  assert.deepEqual([servers.length, streams.length], [1, 1]);
});
