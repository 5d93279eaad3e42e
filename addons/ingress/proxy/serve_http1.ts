import { fromLatin1 } from "../../../base/bytes.ts";
import { splice } from "../../../platform/mod.ts";
import { formatResponseHead, type Http1Request, readRequest } from "../core/http1.ts";
import { hasNoBody, HttpError } from "../core/message.ts";
import * as limits from "../limits.ts";
import { clientClosedError, type ProxyResponse, RequestLifetime, type ServerContext } from "./call.ts";
import { Http1Body, sendBody } from "./http1_body.ts";
import { buildDirectResponse } from "./reply.ts";
import { serveHttp2 } from "./serve_http2.ts";
import type { BufferedConnection } from "./wire.ts";

/** The start of the HTTP/2 client preface, with or without TLS. */
const http2Preface = "PRI * HTTP/2.0\r\n\r\n";
const continue100 = fromLatin1("HTTP/1.1 100 Continue\r\n\r\n");

/** Serves a client's requests sequentially. The caller closes the connection afterwards. @throws NetworkError */
export async function serveHttp1Client(wire: BufferedConnection, serving: ServerContext): Promise<void> {
  for (let isFirst = true;; isFirst = false) {
    wire.closeIn(limits.clientIdleMs);
    let head: Http1Request;
    try {
      let text: string | null;
      while ((text = wire.takeText("head", limits.headBytesMax)) === null) if (!await wire.fill()) return;
      if (isFirst && text === http2Preface) return await serveHttp2(wire, fromLatin1(text), serving);
      head = readRequest(text);
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      const refusal = buildDirectResponse(error);
      await wire.send(formatResponseHead(refusal.head, false, "close"), refusal.body);
      break;
    }
    wire.closeIn(Infinity);
    if (!await serveRequest(wire, head, serving)) break;
  }
  if (wire.isClosed) return;
  wire.closeIn(limits.lingerMs);
  await wire.connection.closeWrite();
  do wire.take(Infinity); while (await wire.fill());
}

/** Serves one request and returns whether the connection can be reused. */
async function serveRequest(wire: BufferedConnection, head: Http1Request, serving: ServerContext): Promise<boolean> {
  const call = new RequestLifetime(serving.watchdog);
  const length = head.isChunked ? "chunked" : head.length ?? 0;
  const body = length !== "chunked" && length <= wire.buffered ? wire.take(length) : new Http1Body(wire, length);
  let response: ProxyResponse | undefined;
  function watchClient(): void {
    if (wire.buffered === 0) {
      void wire.fill().then((isThere) => isThere || response?.tunnel || call.end(clientClosedError));
    }
  }
  if (body instanceof Http1Body) {
    body.onComplete = watchClient;
    if (head.expectsContinue) body.onStart = async () => void (response ?? await wire.connection.write(continue100));
  } else watchClient();

  try {
    response = await serving.handle(head, body, call);
    if (call.failure === clientClosedError) return false;
    // From here on, a failure can only be signalled by closing the connection.
    if (call.isOver) wire.closeIn(limits.lingerMs);
    else call.onEnd(() => call.failure && wire.close());
    if (response.tunnel !== undefined) {
      await wire.send(formatResponseHead(response.head, false, ""));
      call.silenceMs = Math.max(call.silenceMs, limits.tunnelIdleTimeoutMs);
      call.touch();
      await splice(wire.rest(() => call.touch()), response.tunnel, {
        bufferBytes: limits.bufferBytes * 4,
        until: "either",
      });
      return false;
    }
    const isOpenEnded = response.head.length === null && !hasNoBody(head.method, response.head.status);
    const isChunked = isOpenEnded && !head.isOld;
    const isUnread = body instanceof Http1Body && !body.isComplete;
    const keepsAlive = head.keepsAlive && isOpenEnded === isChunked && !isUnread && !serving.isEnding();
    const text = formatResponseHead(response.head, isChunked, !keepsAlive ? "close" : head.isOld ? "keep-alive" : "");
    // A buffered body without a Content-Length is an empty body from an HTTP/2 backend.
    if (response.body instanceof Uint8Array) await wire.send(text, response.body, isChunked ? "0\r\n\r\n" : "");
    else {
      await wire.send(text);
      await sendBody(wire, response.body, isChunked, call);
    }
    return keepsAlive;
  } finally {
    call.end();
  }
}
