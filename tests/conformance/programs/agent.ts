/**
 * A server for the pods of checks that need more than busybox has: UDP, TLS, gRPC and every HTTP method. It runs from a
 * ConfigMap, so it imports nothing of the project. Each argument is PROTOCOL:PORT, and every reply starts with $POD_NAME.
 */
import { createSocket } from "node:dgram";
import { createServer, type ServerHttp2Stream } from "node:http2";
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

/** Answers every gRPC call with a HealthCheckResponse whose status is SERVING. */
function serveHealth(port: number): void {
  createServer().on("stream", (stream: ServerHttp2Stream) => {
    stream.on("error", console.error).resume();
    stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end(Uint8Array.of(0, 0, 0, 0, 2, 0x08, 1));
    console.log("health checked");
  }).on("sessionError", console.error).listen(port, hostname);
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
