import { emptyBytes } from "../../../base/bytes.ts";
import { errorCode, type Http2Connection, http2Limits, type Http2Stream } from "../../../platform/http2/mod.ts";
import { hasNoBody, headerValue, type RequestHead } from "../core/message.ts";
import { backendIdleMs } from "../limits.ts";
import { type Body, NoResponseError, type ProxyResponse, type RequestLifetime } from "./call.ts";
import {
  createHttp2Connection,
  fieldsFromHead,
  headFromFields,
  Http2Body,
  isEmpty,
  readLoop,
  sendData,
} from "./http2_body.ts";
import type { Watchdog } from "./watchdog.ts";
import type { BufferedConnection } from "./wire.ts";

/** Limits streams so that all their windows fit in the connection's buffer, or a slow client could reset others. */
const callsMax = Math.floor(http2Limits.heldBytesMax / http2Limits.streamWindowBytes);

interface PooledConnection {
  readonly wire: BufferedConnection;
  readonly connection: Http2Connection;
  calls: number;
}

export class Http2Pool {
  readonly #connections = new Set<PooledConnection>();
  readonly #dial: () => Promise<BufferedConnection>;
  readonly #scheme: string;
  readonly #watchdog: Watchdog;
  #opening: Promise<PooledConnection> | null = null;

  constructor(dial: () => Promise<BufferedConnection>, scheme: string, watchdog: Watchdog) {
    this.#dial = dial;
    this.#scheme = scheme;
    this.#watchdog = watchdog;
  }

  async send(head: RequestHead, body: Body, call: RequestLifetime): Promise<ProxyResponse> {
    let found = this.#connections.values().find((it) =>
      it.calls < callsMax && it.connection.canOpen && !it.wire.isClosed
    );
    while (found === undefined || found.calls >= callsMax) {
      found = await (this.#opening ??= this.#open().finally(() => this.#opening = null));
    }
    const link = found;
    if (call.isOver || !link.connection.canOpen) throw new NoResponseError("unreached", "it takes no streams");
    link.calls++;
    link.wire.closeIn(Infinity);
    const stream = link.connection.open([
      [":method", head.method],
      [":scheme", this.#scheme],
      [":authority", head.authority],
      [":path", head.target],
      ["te", "trailers"],
      ...fieldsFromHead(head),
    ], isEmpty(body));
    const response = receiveResponse(stream, head.method, call);
    call.onEnd(() => {
      stream.reset();
      if (--link.calls === 0) link.wire.closeIn(backendIdleMs);
    });
    if (!isEmpty(body)) sendData(stream, body, call).catch(() => stream.reset());
    return await response;
  }

  async #open(): Promise<PooledConnection> {
    const wire = await this.#dial();
    wire.closeIn(backendIdleMs);
    const link = {
      wire,
      connection: createHttp2Connection(wire, { role: "client", now: () => this.#watchdog.now }),
      calls: 0,
    };
    this.#connections.add(link);
    void readLoop(wire, link.connection).then(() => this.#connections.delete(link));
    return link;
  }
}

function receiveResponse(stream: Http2Stream, method: string, call: RequestLifetime): Promise<ProxyResponse> {
  return new Promise((resolve, reject) => {
    stream.onReset = (code, why) =>
      reject(new NoResponseError(code === errorCode.refusedStream ? "refused" : "lost", why));
    stream.onHeaders = (fields, ended) => {
      try {
        const status = Number(/^[2-9]\d\d$/.exec(headerValue(fields, ":status") ?? "")?.[0]);
        if (Number.isNaN(status)) throw new Error("its status is not a number");
        const head = { status, ...headFromFields(fields) };
        if (ended || hasNoBody(method, status)) return resolve({ head, body: emptyBytes });
        const body = new Http2Body(stream, call);
        stream.onReset = () => body.breakOff();
        resolve({ head, body });
      } catch (error) {
        reject(error);
      }
    };
  });
}
