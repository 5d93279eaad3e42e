import { emptyBytes } from "../../../base/bytes.ts";
import { errorCode, type Http2Stream } from "../../../platform/http2/mod.ts";
import { checkRequestLine, type HeaderField, headerValue, HttpError, type RequestHead } from "../core/message.ts";
import { clientIdleMs, clientStreamWindowBytes, streamsMax } from "../limits.ts";
import { type Body, clientClosedError, type ProxyResponse, RequestLifetime, type ServerContext } from "./call.ts";
import {
  createHttp2Connection,
  fieldsFromHead,
  headFromFields,
  Http2Body,
  isEmpty,
  readLoop,
  sendData,
} from "./http2_body.ts";
import { buildDirectResponse } from "./reply.ts";
import type { BufferedConnection } from "./wire.ts";

/** Serves a client that chose HTTP/2 by ALPN. */
export function serveHttp2Client(wire: BufferedConnection, serving: ServerContext): Promise<void> {
  wire.closeIn(clientIdleMs);
  return serveHttp2(wire, emptyBytes, serving);
}

/** Serves an HTTP/2 client until its connection closes. @param begun the bytes already read from the connection */
export async function serveHttp2(wire: BufferedConnection, begun: Uint8Array, serving: ServerContext): Promise<void> {
  let inFlight = 0;
  const connection = createHttp2Connection(wire, {
    role: "server",
    now: () => serving.watchdog.now,
    concurrentStreamsMax: streamsMax,
    streamWindowBytes: clientStreamWindowBytes,
    heldBytesMax: streamsMax * clientStreamWindowBytes,
    async onStream(stream, fields, ended) {
      inFlight++;
      wire.closeIn(Infinity);
      if (serving.isEnding()) connection.drain();
      await serveStream(stream, fields, ended, serving);
      if (--inFlight === 0) wire.closeIn(clientIdleMs);
    },
  });
  connection.receive(begun);
  await readLoop(wire, connection);
}

async function serveStream(
  stream: Http2Stream,
  fields: readonly HeaderField[],
  ended: boolean,
  serving: ServerContext,
): Promise<void> {
  const call = new RequestLifetime(serving.watchdog);
  stream.onReset = () => call.end(clientClosedError);
  try {
    const { head, body } = await responseTo(fields, ended ? emptyBytes : new Http2Body(stream, call), call, serving);
    if (!call.isOver) call.onEnd(() => call.failure && stream.reset(errorCode.internalError));
    stream.sendHeaders([[":status", String(head.status)], ...fieldsFromHead(head)], isEmpty(body));
    if (!isEmpty(body)) await sendData(stream, body, call);
  } catch {
    // The backend's body was truncated, so reset the client's stream.
    stream.reset(errorCode.internalError);
  } finally {
    call.end();
  }
}

function responseTo(
  all: readonly HeaderField[],
  body: Body,
  call: RequestLifetime,
  serving: ServerContext,
): ProxyResponse | Promise<ProxyResponse> {
  try {
    const { fields, length } = headFromFields(all);
    const head: RequestHead = {
      method: headerValue(all, ":method") ?? "",
      authority: headerValue(all, ":authority") ?? headerValue(all, "host") ?? "",
      target: headerValue(all, ":path") ?? "",
      fields,
      length,
      upgrade: "",
    };
    checkRequestLine(head);
    return serving.handle(head, body, call);
  } catch (error) {
    if (error instanceof HttpError) return buildDirectResponse(error);
    throw error;
  }
}
