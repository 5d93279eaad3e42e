/** A server that stands for a pod and for a kubelet. It answers with a description of the request. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { acceptKey } from "../../../platform/websocket/mod.ts";
import { backendAddress } from "./mod.ts";

/** The network namespace has no other servers. Nothing listens at `closed`. */
export const ports = { http: 8080, https: 8443, kubelet: 10250, closed: 8081 } as const;

/** The subprotocols that a kubelet accepts, and one for pods. */
const protocols = ["v4.channel.k8s.io", "v4.base64.channel.k8s.io", "channel.k8s.io", "base64.channel.k8s.io", "chat"];

const links = `<a href="/a">a</a><a href="b">b</a><img src="http://other.example/c"><form action="/d?e=f#g"></form>`;

/** The responses by the last segment of the path. */
const fixedResponses: Readonly<Record<string, [code: number, headers: Record<string, string>, body?: string]>> = {
  page: [200, { "content-type": "text/html" }, links],
  text: [200, { "content-type": "text/plain" }, links],
  redirect: [302, { location: "/elsewhere?a=b" }],
  "redirect-relative": [302, { location: "elsewhere" }],
  "redirect-away": [302, { location: "http://other.example/a" }],
  empty: [204, {}],
  missing: [404, { "content-type": "text/plain" }, "no such page"],
  refused: [403, { "content-type": "text/plain", "x-own": "why" }, "not for you"],
  broken: [500, { "content-type": "text/plain" }, "broken"],
  headers: [200, {
    "set-cookie": "a=b",
    "cache-control": "max-age=5",
    "access-control-allow-origin": "*",
    "x-own": "a",
  }],
};

function describe({ method, url, headers }: IncomingMessage, body = ""): string {
  return JSON.stringify({ method, url, headers, body });
}

function lastSegment({ url = "" }: IncomingMessage): string {
  return url.split("?")[0]?.split("/").at(-1) ?? "";
}

async function respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const description = describe(request, await text(request));
  if (request.url?.startsWith("/containerLogs/")) {
    // The log stays open, as with `follow`: kube-apiserver drops the bytes that it reads together with the end.
    return void response.write("a line\n");
  }
  if (/^\/(exec|attach|portForward)\//.test(request.url ?? "")) return void response.writeHead(400).end("no upgrade");
  if (lastSegment(request) === "compressed") {
    return void response.writeHead(200, { "content-type": "text/plain", "content-encoding": "gzip" })
      .end(gzipSync("compressed"));
  }
  const [code, headers, body] = fixedResponses[lastSegment(request)] ??
    [200, { "content-type": "application/json" }, description];
  response.writeHead(code, headers).end(body);
}

/** Accepts an upgrade and sends one text message, or refuses it. */
function upgrade(request: IncomingMessage, socket: Duplex): void {
  const { headers } = request;
  const head = (status: string, fields: Record<string, string>) =>
    `HTTP/1.1 ${status}\r\n${Object.entries(fields).map(([name, value]) => `${name}: ${value}\r\n`).join("")}\r\n`;
  socket.on("error", () => socket.destroy());
  const offered = headers["sec-websocket-protocol"]?.split(/, */);
  const protocol = offered?.find((each) => protocols.includes(each));
  const isUnsupported = offered !== undefined && protocol === undefined;
  const refusal = isUnsupported
    ? [403, { "content-type": "text/plain" }] as const
    : fixedResponses[lastSegment(request)];
  if (refusal !== undefined) {
    const [code, fields, body = ""] = refusal;
    return void socket.end(head(`${code} Refused`, { ...fields, "content-length": `${body.length}` }) + body);
  }
  const key = headers["sec-websocket-key"];
  socket.write(head("101 Switching Protocols", {
    connection: "Upgrade",
    upgrade: headers.upgrade ?? "",
    ...key === undefined
      ? { "x-stream-protocol-version": "v4.channel.k8s.io" }
      : { "sec-websocket-accept": acceptKey(key) },
    ...protocol && { "sec-websocket-protocol": protocol },
    ...lastSegment(request) === "echo" && { "x-own": "a" },
  }));
  const message = new TextEncoder().encode(describe(request));
  if (key !== undefined) socket.write(Uint8Array.of(0x81, 126, message.length >> 8, message.length, ...message));
  socket.on("end", () => socket.destroy()).resume();
}

/** Serves until the process ends. */
export async function startBackend(identity: { readonly cert: string; readonly key: string }): Promise<void> {
  for (const port of [ports.http, ports.https, ports.kubelet]) {
    const server = port === ports.http ? createServer(respond) : createTlsServer(identity, respond);
    await once(server.on("upgrade", upgrade).listen(port, backendAddress), "listening");
  }
}
