import { emptyBytes } from "../../../base/bytes.ts";
import { errorCode, type Http2Stream } from "../../../platform/http2/mod.ts";
import { checkRequest, type Field, HttpError, type RequestHead, valueOf } from "../core/message.ts";
import { clientIdleMs, streamsMax } from "../limits.ts";
import { type Body, Call, clientGone, type ProxyResponse, type ServerContext } from "./call.ts";
import { createHttp2Connection, fieldsOf, headOf, Http2Body, isEmpty, readLoop, sendData } from "./http2_body.ts";
import { responseOf } from "./reply.ts";
import type { BufferedConnection } from "./wire.ts";

/** Serves an HTTP/2 client until its connection closes. @param begun the bytes already read from the connection */
export async function serveHttp2(wire: BufferedConnection, begun: Uint8Array, serving: ServerContext): Promise<void> {
  let inFlight = 0;
  const connection = createHttp2Connection(wire, {
    role: "server",
    now: () => serving.watchdog.now,
    concurrentStreamsMax: streamsMax,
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
  fields: readonly Field[],
  ended: boolean,
  serving: ServerContext,
): Promise<void> {
  const call = new Call(serving.watchdog);
  stream.onReset = () => call.end(clientGone);
  try {
    const { head, body } = await responseTo(fields, ended ? emptyBytes : new Http2Body(stream, call), call, serving);
    if (!call.isOver) call.onEnd(() => call.failure && stream.reset(errorCode.internalError));
    stream.sendHeaders([[":status", String(head.status)], ...fieldsOf(head)], isEmpty(body));
    if (!isEmpty(body)) await sendData(stream, body, call);
  } catch {
    // The backend's body was truncated, so reset the client's stream.
    stream.reset(errorCode.internalError);
  } finally {
    call.end();
  }
}

function responseTo(
  all: readonly Field[],
  body: Body,
  call: Call,
  serving: ServerContext,
): ProxyResponse | Promise<ProxyResponse> {
  try {
    const { fields, length } = headOf(all);
    const head: RequestHead = {
      method: valueOf(all, ":method") ?? "",
      authority: valueOf(all, ":authority") ?? valueOf(all, "host") ?? "",
      target: valueOf(all, ":path") ?? "",
      fields,
      length,
      upgrade: "",
    };
    checkRequest(head);
    return serving.handle(head, body, call);
  } catch (error) {
    if (error instanceof HttpError) return responseOf(error);
    throw error;
  }
}
