import { formatRequestHead, parseResponseHead } from "../core/http1.ts";
import { hasNoBody, type RequestHead } from "../core/message.ts";
import { backendIdleMs, headBytesMax } from "../limits.ts";
import { type Body, NoResponseError, type ProxyResponse, type RequestLifetime } from "./call.ts";
import { Http1Body, sendBody } from "./http1_body.ts";
import type { BufferedConnection } from "./wire.ts";

export class Http1Pool {
  /** Idle connections, used LIFO: the newest is the least likely to be stale, and surplus ones time out. */
  readonly #idle: BufferedConnection[] = [];
  readonly #dial: () => Promise<BufferedConnection>;

  constructor(dial: () => Promise<BufferedConnection>) {
    this.#dial = dial;
  }

  /**
   * Resolves when the response head arrives, which may be before the request body has been sent.
   * @param isRetry forces a new connection, because the other idle ones are probably stale too
   */
  async send(request: RequestHead, body: Body, call: RequestLifetime, isRetry: boolean): Promise<ProxyResponse> {
    const wire = (isRetry ? undefined : this.#takeIdle()) ?? await this.#dial();
    let isSent = false;
    let isReleased = false;
    let hasReceivedData = false;
    call.onEnd(() => isReleased || wire.close());
    // Ignore write errors, because the backend may have responded early and closed.
    send(wire, request, body, call).then(() => isSent = true, () => {});
    for (;;) {
      const text = wire.takeText("head", headBytesMax);
      if (text === null) {
        if (await wire.fill()) hasReceivedData = true;
        else if (hasReceivedData) throw new Error("its response is truncated");
        else throw new NoResponseError("lost", "it closed the connection");
        continue;
      }
      const parsedHead = parseResponseHead(text);
      if (parsedHead.status === 101) {
        if (request.upgrade === "" || parsedHead.upgrade === "") {
          throw new Error("it switched protocols without an upgrade request");
        }
        return { head: parsedHead, body: wire.take(0), tunnel: wire.rest(() => call.touch()) };
      }
      if (parsedHead.status < 200) continue;
      // Outside a 101 response, an Upgrade header is only an offer (Apache sends one).
      const head = parsedHead.upgrade === "" ? parsedHead : { ...parsedHead, upgrade: "" };
      const release = () => {
        isReleased = head.keepsAlive && isSent && wire.buffered === 0;
        if (isReleased) this.#returnToPool(wire);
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

  #takeIdle(): BufferedConnection | undefined {
    for (;;) {
      const wire = this.#idle.pop();
      wire?.closeIn(Infinity);
      if (!wire?.isClosed) return wire;
    }
  }

  /** Pools an idle connection. It is closed if the backend sends anything, so that stray bytes reach no client. */
  #returnToPool(wire: BufferedConnection): void {
    while (this.#idle[0]?.isClosed) this.#idle.shift();
    this.#idle.push(wire);
    wire.closeIn(backendIdleMs);
    void wire.fill().then(() => wire.deadline !== Infinity && wire.close());
  }
}

function send(wire: BufferedConnection, head: RequestHead, body: Body, call: RequestLifetime): Promise<void> {
  if (body instanceof Uint8Array) return wire.send(formatRequestHead(head, false), body);
  const isChunked = head.length === null;
  return wire.send(formatRequestHead(head, isChunked)).then(() => sendBody(wire, body, isChunked, call));
}
