import { ApiError, internalServerError } from "../../api/status.ts";
import { type HttpClient, splice, type UpgradeResponse } from "../../platform/mod.ts";
import { acceptHeaders, ServerWebSocket } from "../../platform/websocket/mod.ts";
import { dropWebSocketToken } from "../authn/websocket_token.ts";
import type { Exchange } from "../exchange.ts";
import { limits } from "../limits.ts";
import { reserveLongRunningSlot } from "../long_running.ts";
import type { LongRunningDeps } from "../long_running.ts";
import { kubeletDeadline, kubeletFailure } from "./kubelet.ts";
import { bridgeWebSocketToSpdy, type StreamType } from "./translate.ts";

/** Returns whether both the incoming connection and the backend client support raw upgrades. */
export function canProxyUpgrade(exchange: Exchange, client: Pick<HttpClient, "upgrade">): boolean {
  return exchange.context.upgradeBytes !== undefined && client.upgrade !== undefined;
}

const handshake = ["upgrade", "sec-websocket-key", "sec-websocket-version", "sec-websocket-protocol"];
const forwardedHeaders = [...handshake, "x-stream-protocol-version"];
const handshakeResponse = ["upgrade", "connection", "sec-websocket-accept", "sec-websocket-protocol"];
const returnedHeaders = [...handshakeResponse, "x-stream-protocol-version"];

const spdyHandshake = { upgrade: "SPDY/3.1", "x-stream-protocol-version": "v4.channel.k8s.io" };

function pickHeaders(headers: Headers, names: readonly string[]): Headers {
  const picked = new Headers();
  for (const name of names) {
    const value = headers.get(name);
    if (value !== null) picked.set(name, value);
  }
  return picked;
}

interface UpgradeOptions {
  /** Extra headers for the backend. */
  readonly more?: Headers;
  /** The streams to open over SPDY if the backend rejects the WebSocket subprotocol. */
  readonly translate?: readonly StreamType[];
  /** Selects further headers of the backend for the client. With it, a rejection is relayed rather than made a Status. */
  readonly relay?: (headers: Headers) => Headers;
}

/**
 * Forwards an upgrade request (SPDY or WebSocket) to a backend and splices the two connections. The backend is
 * contacted first, so that its rejection can be returned as an HTTP error.
 * @throws ApiError
 */
export async function proxyUpgrade(
  registry: LongRunningDeps,
  exchange: Exchange,
  client: Pick<HttpClient, "upgrade">,
  url: string,
  { more = new Headers(), translate, relay }: UpgradeOptions = {},
): Promise<Response> {
  const { upgradeBytes } = exchange.context;
  if (upgradeBytes === undefined || client.upgrade === undefined) {
    throw internalServerError("this connection cannot be upgraded");
  }
  const headers = pickHeaders(exchange.request.headers, forwardedHeaders);
  for (const [name, value] of more) headers.set(name, value);
  dropWebSocketToken(headers);
  const slot = reserveLongRunningSlot(registry);
  try {
    let upgraded = await requestUpgrade(registry, client, url, exchange.request.method, headers);
    // Go's WebSocket server responds with 403 to unsupported subprotocols.
    const streams = upgraded.status === 403 ? translate : undefined;
    if (streams !== undefined) {
      upgraded = await requestUpgrade(registry, client, url, "POST", new Headers(spdyHandshake));
    }
    const relayed = relay?.(upgraded.headers) ??
      pickHeaders(upgraded.headers, upgraded.status === 403 ? ["content-type"] : []);
    if (upgraded.connection === null) {
      const status = Math.max(200, upgraded.status);
      const rejection = new Response([204, 205, 304].includes(status) ? null : upgraded.text, {
        status,
        headers: relayed,
      });
      // A kubelet's 403 is relayed too, since it is about the client's subprotocols.
      if (relay === undefined && status !== 403) throw await kubeletFailure(rejection);
      slot.release();
      return rejection;
    }
    if (streams !== undefined) {
      const { response, connection } = upgradeBytes(acceptHeaders(exchange.request.headers, "v5.channel.k8s.io"));
      void bridgeWebSocketToSpdy(new ServerWebSocket(connection), upgraded.connection, streams).finally(slot.release);
      return response;
    }
    for (const [name, value] of pickHeaders(upgraded.headers, returnedHeaders)) relayed.set(name, value);
    const { response, connection } = upgradeBytes(relayed);
    const options = { bufferBytes: limits.spliceBytes, until: "either" } as const;
    void splice(connection, upgraded.connection, options).finally(slot.release);
    return response;
  } catch (error) {
    slot.release();
    throw error instanceof ApiError ? error : internalServerError(error);
  }
}

async function requestUpgrade(
  registry: LongRunningDeps,
  client: Pick<HttpClient, "upgrade">,
  url: string,
  method: string,
  headers: Headers,
): Promise<UpgradeResponse> {
  using deadline = kubeletDeadline(registry.timers);
  if (client.upgrade === undefined) throw internalServerError("this connection cannot be upgraded");
  return await client.upgrade(url, { method, headers, signal: deadline.signal });
}
