/** A proxy in front of a registry and its token server, which delays responses and lets some requests fail. */
import { createServer, type IncomingMessage, request as send, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { TokenIssuer } from "./distribution.ts";

/** With `lost`, the request has had its effect. With `expiry`, all tokens expire just before it. */
export const faultKinds = ["408", "429", "500", "502", "503", "reset", "lost", "cut", "expiry"] as const;

export interface Conditions {
  readonly delayMs: () => number;
  /** The faults by the numbers of the requests that they hit, counted from 0. */
  readonly faults: ReadonlyMap<number, typeof faultKinds[number]>;
}

export const calm: Conditions = { delayMs: () => 0, faults: new Map() };

export interface Proxy extends AsyncDisposable {
  readonly host: string;
  /** The faults that have struck, each with the kind of its request. */
  readonly struck: string[];
  upstreamPort: number;
  set(conditions: Conditions): void;
}

interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: Uint8Array;
}

export async function startProxy(issuer: TokenIssuer): Promise<Proxy> {
  let conditions = calm;
  let count = 0;

  async function forward({ method, url = "/", headers }: IncomingMessage, body: Uint8Array): Promise<Answer> {
    const { authorization = "", "transfer-encoding": _, ...others } = headers;
    if (url.startsWith("/token")) {
      const response = issuer.answer(new URL(url, "http://127.0.0.1"), authorization);
      return { status: response.status, headers: {}, body: await response.bytes() };
    }
    const sent = {
      ...others,
      "content-length": body.length,
      ...authorization && { authorization: issuer.aged(authorization) },
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = { host: "127.0.0.1", port: proxy.upstreamPort, method, path: url, headers: sent, agent: false };
      send(options, resolve).on("error", reject).end(body);
    });
    return { status: response.statusCode ?? 0, headers: response.headers, body: await buffer(response) };
  }

  async function handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const fault = conditions.faults.get(count++);
    const delayMs = conditions.delayMs();
    const resource = /token|manifests|uploads|blobs(?=\/sha)/.exec(request.url ?? "")?.[0];
    if (fault !== undefined) proxy.struck.push(`${fault} at ${request.method} ${resource}`);
    const sent = await buffer(request);
    if (fault === "reset") return void request.socket.destroy();
    if (fault === "expiry") issuer.expire();
    if (Number(fault) > 0) return void response.writeHead(Number(fault), { "retry-after": "1" }).end();
    const { status, headers, body } = await forward(request, sent);
    await new Promise((resolve) => setTimeout(resolve, delayMs));
    if (fault === "lost" || fault === "cut" && body.length === 0) return void request.socket.destroy();
    response.writeHead(status, headers);
    if (fault === "cut") response.write(body.subarray(0, body.length >> 1), () => request.socket.destroy());
    else response.end(body);
  }

  const server = createServer((request, response) => handle(request, response).catch(() => request.socket.destroy()));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const proxy: Proxy = {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    struck: [],
    upstreamPort: 0,
    set(next) {
      conditions = next;
      count = 0;
    },
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
  return proxy;
}
