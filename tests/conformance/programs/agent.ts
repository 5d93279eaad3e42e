/**
 * A server for the pods of checks that need more than busybox has: UDP, TLS, gRPC and every HTTP method. It runs from a
 * ConfigMap, so it imports nothing of the project. Each argument is PROTOCOL:PORT, and every reply starts with $POD_NAME.
 */
import { Buffer } from "node:buffer";
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import * as tls from "node:tls";

const name = Deno.env.get("POD_NAME") ?? "";
const hostname = Deno.env.get("POD_IP") ?? "127.0.0.1";
const dialTimeoutMs = 2_000;

function askUdp({ hostname, port }: URL): Promise<string> {
  const socket = createSocket("udp4");
  return new Promise<string>((resolve, reject) => {
    socket.on("message", (data) => resolve(String(data))).on("error", reject);
    socket.send("hostname", Number(port), hostname);
    setTimeout(() => reject(new Error("timed out")), dialTimeoutMs);
  }).finally(() => socket.close());
}

function projectedCredentials(): tls.SecureContextOptions {
  return Object.fromEntries(["key", "cert", "ca"].map((it) => [it, Deno.readTextFileSync(`/certs/${it}.pem`)]));
}

function askMutualTls({ hostname, port }: URL): Promise<string> {
  const socket = tls.connect({
    host: hostname,
    port: Number(port),
    servername: "agent.test",
    ...projectedCredentials(),
  });
  return new Promise<string>((resolve, reject) => {
    socket.on("data", (data) => resolve(String(data))).on("error", reject);
    setTimeout(() => reject(new Error("timed out")), dialTimeoutMs);
  }).finally(() => socket.destroy());
}

/** Replies with the common name of the client's verified certificate. */
function serveMutualTls(port: number): void {
  tls.createServer({ requestCert: true, ...projectedCredentials() }, (socket) => {
    socket.on("error", console.error).end(`${name} ${port} ${socket.getPeerCertificate().subject.CN}`);
  }).listen(port, hostname);
}

async function askHttp(url: URL): Promise<string> {
  // Each request needs a new connection, because an open one would outlive a change of the Service.
  const init = { headers: { connection: "close" }, signal: AbortSignal.timeout(dialTimeoutMs) };
  return await (await fetch(url, init)).text();
}

async function respond({ url, method }: Request, port: number): Promise<Response> {
  const { pathname, searchParams } = new URL(url);
  if (pathname === "/dial") {
    const target = new URL(searchParams.get("url") ?? "");
    const ask = { "udp:": askUdp, "mtls:": askMutualTls }[target.protocol] ?? askHttp;
    return new Response(await ask(target).catch((error) => `unreachable: ${error}`));
  }
  if (pathname === "/page") return new Response('<a href="/link">a</a>', { headers: { "content-type": "text/html" } });
  return new Response(`${name} ${port} ${method} ${pathname}`);
}

const frameType = { data: 0, headers: 1, settings: 4 };
const frameFlag = { endStream: 1, ack: 1, endHeaders: 4 };

function frame(type: number, flags: number, stream: number, payload: readonly number[] = []): Uint8Array {
  return Uint8Array.of(0, 0, payload.length, type, flags, 0, 0, 0, stream, ...payload);
}

/** Encodes header fields as HPACK literals (RFC 7541, section 6.2.2). */
function headerBlock(...namesAndValues: string[]): number[] {
  return namesAndValues.flatMap((
    text,
    i,
  ) => [...i % 2 === 0 ? [0] : [], text.length, ...new TextEncoder().encode(text)]);
}

/**
 * Answers the first gRPC call of each connection with a HealthCheckResponse whose status is SERVING. It writes the frames
 * itself, because `node:http2` of Deno 2.9 aborts the process when a client's GOAWAY closely follows a response.
 */
function serveHealth(port: number): void {
  const prefaceBytes = 24;
  createServer((socket) => {
    let received = Buffer.alloc(0);
    let at = prefaceBytes;
    socket.write(frame(frameType.settings, 0, 0));
    socket.on("error", console.error).on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      for (; at + 9 <= received.length; at += 9 + received.readUIntBE(at, 3)) {
        const [type, flags = 0] = received.subarray(at + 3);
        if (type === frameType.settings && flags === 0) socket.write(frame(type, frameFlag.ack, 0));
        if (type !== frameType.data || (flags & frameFlag.endStream) === 0) continue;
        socket.write(Buffer.concat([
          frame(
            frameType.headers,
            frameFlag.endHeaders,
            1,
            headerBlock(":status", "200", "content-type", "application/grpc"),
          ),
          frame(frameType.data, 0, 1, [0, 0, 0, 0, 2, 0x08, 1]),
          frame(frameType.headers, frameFlag.endHeaders | frameFlag.endStream, 1, headerBlock("grpc-status", "0")),
        ]));
        console.log("health checked");
      }
    });
  }).listen(port, hostname);
}

function serveUdp(port: number): void {
  const socket = createSocket("udp4");
  socket.on("message", (_, from) => socket.send(`${name} ${port} UDP`, from.port, from.address)).bind(port, hostname);
}

for (const argument of Deno.args) {
  const [protocol, digits] = argument.split(":");
  const port = Number(digits);
  if (protocol === "udp") serveUdp(port);
  else if (protocol === "grpc") serveHealth(port);
  else if (protocol === "mtls") serveMutualTls(port);
  else {
    const pair = protocol === "https" ? { cert: Deno.env.get("CERT") ?? "", key: Deno.env.get("KEY") ?? "" } : {};
    Deno.serve({ hostname, port, ...pair }, (request) => respond(request, port));
  }
}
Deno.addSignalListener("SIGTERM", () => Deno.exit());
