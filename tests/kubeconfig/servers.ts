/** A mock apiserver with faults, and proxies that lead only to it. Everything listens on the loopback. */
import { Buffer } from "node:buffer";
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import { gzipSync } from "node:zlib";
import type { Pair } from "./certificates.ts";

const listPath = "/api/v1/pods";
export const podNames = Array.from({ length: 50 }, (_, i) => `pod-${i}`);
const list = JSON.stringify({
  apiVersion: "v1",
  kind: "PodList",
  metadata: {},
  items: podNames.map((name) => ({ metadata: { name } })),
});

/** kubectl asks for these first. */
const discovery: Readonly<Record<string, unknown>> = {
  "/api": { kind: "APIVersions", versions: ["v1"] },
  "/apis": { kind: "APIGroupList", groups: [] },
  "/api/v1": {
    kind: "APIResourceList",
    groupVersion: "v1",
    resources: [{ name: "pods", kind: "Pod", namespaced: true, verbs: ["list"] }],
  },
};

/** One request for the list. */
export interface Exchange {
  readonly request: http.IncomingMessage;
  readonly response: http.ServerResponse;
  /** The number of earlier requests. */
  readonly earlier: number;
  /** Sets the headers of the list, and returns its bytes. */
  begin(): Uint8Array;
}

export interface ServerPlan {
  /** Null for plain HTTP. */
  readonly pair: Pair | null;
  readonly clientCa: string;
  readonly requiresCertificate: boolean;
  readonly prefix: string;
  /** The number of connections that are closed before their first byte. */
  readonly droppedConnections: number;
  readonly respond: (exchange: Exchange) => void;
}

/** The servers of one run, and what they saw of the client. */
export class Servers implements Disposable {
  readonly #open: (Server | Duplex)[] = [];
  /** The last request for the list, as far as the two clients must agree on it. */
  request: Record<string, unknown> | null = null;
  usedProxy = false;
  port = 0;

  async startApiServer(plan: ServerPlan): Promise<void> {
    let requests = 0;
    const handle = (request: http.IncomingMessage, response: http.ServerResponse) => {
      const [whole = ""] = request.url?.split("?") ?? [];
      const path = whole.startsWith(plan.prefix) ? whole.slice(plan.prefix.length) : "";
      if (path !== listPath) {
        const body = JSON.stringify(discovery[path]);
        return void response.writeHead(body ? 200 : 404, { "content-type": "application/json" }).end(body);
      }
      const compresses = /gzip/.test(String(request.headers["accept-encoding"]));
      const identity = Object.entries(request.headersDistinct).filter(([name]) => /^(authoriz|imperson)/.test(name));
      const certificate = plan.pair && (request.socket as TLSSocket).getPeerCertificate()?.subject?.CN;
      this.request = { ...Object.fromEntries(identity), ...certificate && { certificate }, compresses };
      function begin(): Uint8Array {
        response.writeHead(200, {
          "content-type": "application/json",
          ...compresses && { "content-encoding": "gzip" },
        });
        return compresses ? gzipSync(list) : Buffer.from(list);
      }
      plan.respond({ request, response, earlier: requests++, begin });
    };
    const tls = { ca: plan.clientCa, requestCert: true, rejectUnauthorized: plan.requiresCertificate };
    const inner = await this.#listen(
      plan.pair === null
        ? http.createServer(handle)
        : https.createServer({ cert: plan.pair.cert, key: plan.pair.key, ...tls }, handle),
    );
    let connections = 0;
    this.port = await this.#listen(createServer((socket) => {
      if (connections++ < plan.droppedConnections) socket.once("data", () => socket.destroy());
      else this.#join(socket, inner);
    }));
  }

  /** @param login `user:password`, or "" if the proxy is open to all @return its port */
  startHttpProxy(pair: Pair | null, login: string): Promise<number> {
    const isAllowed = ({ headers }: http.IncomingMessage) =>
      login === "" || headers["proxy-authorization"] === `Basic ${btoa(login)}`;
    const forward = (request: http.IncomingMessage, response: http.ServerResponse) => {
      if (!isAllowed(request)) return void response.writeHead(407).end("Proxy Authentication Required");
      this.usedProxy = true;
      const { pathname, search } = new URL(request.url ?? "");
      const target = { host: "127.0.0.1", port: this.port, path: pathname + search, agent: false };
      http.get({ ...target, headers: request.headers }, (answer) => {
        answer.on("error", () => response.destroy()).pipe(
          response.writeHead(answer.statusCode ?? 0, answer.rawHeaders),
        );
      }).on("error", () => response.destroy());
    };
    const server = pair === null
      ? http.createServer(forward)
      : https.createServer({ cert: pair.cert, key: pair.key }, forward);
    return this.#listen(server.on("connect", (request: http.IncomingMessage, socket: Duplex) => {
      if (!/^[\w.]+:\d+$/.test(request.url ?? "")) return void socket.end("HTTP/1.1 400 Bad Request\r\n\r\n");
      if (!isAllowed(request)) return void socket.end("HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
      this.usedProxy = true;
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      this.#join(socket, this.port);
    }));
  }

  startSocksProxy(login: string): Promise<number> {
    const serve = async (socket: Socket) => {
      const next = async (): Promise<Buffer> => (await once(socket, "data"))[0];
      const methods = (await next()).subarray(2);
      if (login !== "" && !methods.includes(2)) return void socket.end(Uint8Array.of(5, 0xff));
      socket.write(Uint8Array.of(5, login === "" ? 0 : 2));
      if (login !== "") {
        const given = await next();
        const userEnd = 2 + (given[1] ?? 0);
        const isRight = `${given.subarray(2, userEnd)}:${given.subarray(userEnd + 1)}` === login;
        if (!isRight) return void socket.end(Uint8Array.of(1, 1));
        socket.write(Uint8Array.of(1, 0));
      }
      await next();
      this.usedProxy = true;
      socket.write(Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
      this.#join(socket, this.port);
    };
    return this.#listen(createServer((socket) => void serve(socket).catch(() => socket.destroy())));
  }

  #join(socket: Duplex, port: number): void {
    const onward = connect(port, "127.0.0.1").setNoDelay(true);
    this.#open.push(onward);
    onward.on("error", () => socket.destroy());
    socket.on("error", () => onward.destroy()).pipe(onward).pipe(socket);
  }

  async #listen(server: Server): Promise<number> {
    this.#open.push(server);
    server.on("connection", (socket) => this.#open.push(socket.on("error", () => {})));
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }

  [Symbol.dispose](): void {
    for (const each of this.#open) "destroy" in each ? each.destroy() : each.close();
  }
}
