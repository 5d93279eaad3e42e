import { readResponse, requestText } from "../core/http1.ts";
import { hasNoBody, type RequestHead } from "../core/message.ts";
import { backendIdleMs, headBytesMax } from "../limits.ts";
import { type Body, type Call, NoResponseError, type ProxyResponse } from "./call.ts";
import { Http1Body, sendBody } from "./http1_body.ts";
import type { Wire } from "./wire.ts";

/** The HTTP/1.1 connections to one endpoint. */
export class Http1Pool {
  /** The last used last: it is the least likely to have been closed, and the others run out. */
  readonly #idle: Wire[] = [];
  readonly #dial: () => Promise<Wire>;

  constructor(dial: () => Promise<Wire>) {
    this.#dial = dial;
  }

  /**
   * Resolves at the answer's head, which may come while the body is still being sent.
   * @param isRetry it gets a new connection: where one was stale, the next is too
   */
  async send(request: RequestHead, body: Body, call: Call, isRetry: boolean): Promise<ProxyResponse> {
    const wire = (isRetry ? undefined : this.#takeIdle()) ?? await this.#dial();
    let [isSent, isReleased, isHeard] = [false, false, false];
    call.onEnd(() => isReleased || wire.close());
    // A write that fails is not the end: the backend may have answered and closed.
    send(wire, request, body, call).then(() => isSent = true, () => {});
    for (;;) {
      const text = wire.takeText("head", headBytesMax);
      if (text === null) {
        if (await wire.fill()) isHeard = true;
        else if (isHeard) throw new Error("its response is truncated");
        else throw new NoResponseError("lost", "it closed the connection");
        continue;
      }
      const read = readResponse(text);
      if (read.status === 101) {
        if (request.upgrade === "" || read.upgrade === "") {
          throw new Error("it switched protocols without an upgrade request");
        }
        return { head: read, body: wire.take(0), tunnel: wire.rest(() => call.touch()) };
      }
      if (read.status < 200) continue;
      // In any other answer an Upgrade is only an offer, as Apache makes it.
      const head = read.upgrade === "" ? read : { ...read, upgrade: "" };
      const release = () => {
        isReleased = head.keepsAlive && isSent && wire.buffered === 0;
        if (isReleased) this.#keep(wire);
      };
      const length = hasNoBody(request.method, head.status) ? 0 : head.isChunked ? "chunked" : head.length ?? Infinity;
      if (length !== "chunked" && length <= wire.buffered) {
        const body = wire.take(length);
        release();
        return { head, body };
      }
      const rest = new Http1Body(wire, length);
      rest.onComplete = release;
      return { head, body: rest };
    }
  }

  #takeIdle(): Wire | undefined {
    for (;;) {
      const wire = this.#idle.pop();
      wire?.closeIn(Infinity);
      if (!wire?.isClosed) return wire;
    }
  }

  /**
   * Keeps a connection for reuse. Any activity of the backend on it closes it, so that unsolicited bytes reach no
   * client.
   */
  #keep(wire: Wire): void {
    while (this.#idle[0]?.isClosed) this.#idle.shift();
    this.#idle.push(wire);
    wire.closeIn(backendIdleMs);
    void wire.fill().then(() => wire.deadline !== Infinity && wire.close());
  }
}

function send(wire: Wire, head: RequestHead, body: Body, call: Call): Promise<void> {
  if (body instanceof Uint8Array) return wire.send(requestText(head, false), body);
  const isChunked = head.length === null;
  return wire.send(requestText(head, isChunked)).then(() => sendBody(wire, body, isChunked, call));
}
