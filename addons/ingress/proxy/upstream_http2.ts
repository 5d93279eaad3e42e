import { emptyBytes } from "../../../base/bytes.ts";
import { errorCode, type Http2Connection, http2Limits, type Http2Stream } from "../../../platform/http2/mod.ts";
import { hasNoBody, headerValue, type RequestHead } from "../core/message.ts";
import { backendIdleMs, backendSettingsMs } from "../limits.ts";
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
  #opening: Promise<void> | null = null;

  constructor(dial: () => Promise<BufferedConnection>, scheme: string, watchdog: Watchdog) {
    this.#dial = dial;
    this.#scheme = scheme;
    this.#watchdog = watchdog;
  }

  async send(head: RequestHead, body: Body, call: RequestLifetime): Promise<ProxyResponse> {
    let found = this.#usableConnection();
    while (found === undefined && !call.isOver) {
      const opening = this.#opening ??= this.#open().finally(() => this.#opening = null);
      await Promise.race([opening, new Promise<void>((resolve) => call.onEnd(resolve))]);
      found = this.#usableConnection();
    }
    if (found === undefined || call.isOver) throw new NoResponseError("unreached", "the request has ended");
    const link = found;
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

  #usableConnection(): PooledConnection | undefined {
    return this.#connections.values().find((it) => it.calls < callsMax && it.connection.canOpen && !it.wire.isClosed);
  }

  /** Adds a connection to the pool, once the backend's limit on streams is known. */
  async #open(): Promise<void> {
    const wire = await this.#dial();
    wire.closeIn(backendSettingsMs);
    const connection = createHttp2Connection(wire, { role: "client", now: () => this.#watchdog.now });
    const link = { wire, connection, calls: 0 };
    void readLoop(wire, connection).then(() => this.#connections.delete(link));
    // A server's first frame is SETTINGS, so they have been applied when a PING returns.
    if (!await connection.ping() || !connection.canOpen || wire.isClosed) {
      wire.close();
      throw new NoResponseError("unreached", "it takes no HTTP/2 streams");
    }
    wire.closeIn(backendIdleMs);
    this.#connections.add(link);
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
