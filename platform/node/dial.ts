/** Opens the connections of `http_client.ts`: directly or through a proxy, with or without TLS. */
import { Buffer } from "node:buffer";
import { createPublicKey, X509Certificate } from "node:crypto";
import { Agent, request } from "node:http";
import { isIP, type Socket } from "node:net";
import { connect as connectTls, type PeerCertificate } from "node:tls";
import type { TlsIdentity } from "../mod.ts";
import { connectTcp } from "./connect.ts";
import { isTrusted, pinnedCertificates } from "./pinned_certificates.ts";
import { placeOf, type Proxy } from "./proxy_rules.ts";
import { systemRoots } from "./system_roots.ts";

/** The time for connecting, the proxy's handshake and that of TLS. client-go allows 30 s for the first alone. */
const dialTimeoutMs = 40_000;

/** An agent needs this option, or else Deno rewrites its requests for the proxy that it finds in the environment. */
export const withoutRuntimeProxy = { proxyEnv: {} };

export interface TlsSettings extends Partial<TlsIdentity> {
  readonly serverName?: string | undefined;
  readonly skipVerify: boolean;
}

/** Whether requests go to the proxy with the server's URL in them, as Go sends plain HTTP, and not through a tunnel. */
export function isForwarded(target: URL, { url }: Proxy): boolean {
  return target.protocol === "http:" && !url.protocol.startsWith("socks");
}

export function proxyHeadersOf({ url }: Proxy): Record<string, string> {
  const authorization = basicAuthorizationOf(url);
  return authorization === undefined ? {} : { "proxy-authorization": authorization };
}

function basicAuthorizationOf({ username, password }: URL): string | undefined {
  if (username === "" && password === "") return undefined;
  return `Basic ${Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString("base64")}`;
}

/** Resolves when a request can be written. With TLS, the server has been verified by then. */
export async function dial(target: URL, proxy: Proxy | null, tls: TlsSettings, signal?: AbortSignal): Promise<Socket> {
  signal?.throwIfAborted();
  const own = new AbortController();
  const onAbort = () => own.abort(signal?.reason);
  signal?.addEventListener("abort", onAbort);
  const timer = setTimeout(() => own.abort(new Error(`no connection within ${dialTimeoutMs / 1000} s`)), dialTimeoutMs);
  try {
    const socket = proxy === null
      ? await connectTo(target, own.signal)
      : await dialProxy(target, proxy, tls, own.signal);
    if (target.protocol === "http:") return socket;
    return await secure(socket, tls.serverName ?? placeOf(target).host, tls, own.signal);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
  }
}

async function connectTo(url: URL, signal: AbortSignal): Promise<Socket> {
  const { host, port } = placeOf(url);
  return await connectTcp(host, port, signal);
}

async function dialProxy(target: URL, proxy: Proxy, tls: TlsSettings, signal: AbortSignal): Promise<Socket> {
  const { url } = proxy;
  let socket = await connectTo(url, signal);
  if (url.protocol === "https:") {
    // kubectl verifies a proxy by the cluster's CA, and other programs do so by the system's.
    socket = await secure(socket, placeOf(url).host, { ...tls, ca: `${tls.ca ?? ""}\n${systemRoots()}` }, signal);
  }
  if (isForwarded(target, proxy)) return socket;
  const openTunnel = url.protocol.startsWith("socks") ? openSocksTunnel : openHttpTunnel;
  return await handshake(socket, signal, () => openTunnel(socket, target, proxy));
}

/** Runs a handshake on `socket`, and destroys that if the handshake fails or `signal` aborts. */
function handshake(socket: Socket, signal: AbortSignal, run: () => Promise<Socket>): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const onAbort = () => fail(signal.reason);
    function fail(error: unknown): void {
      signal.removeEventListener("abort", onAbort);
      socket.destroy();
      reject(error);
    }
    if (signal.aborted) return onAbort();
    signal.addEventListener("abort", onAbort);
    run().then((opened) => {
      signal.removeEventListener("abort", onAbort);
      // An error that arrives before the request has attached its own listener must not end the process.
      resolve(opened.on("error", () => {}));
    }, fail);
  });
}

function openHttpTunnel(socket: Socket, target: URL, proxy: Proxy): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const authority = `${target.hostname}:${placeOf(target).port}`;
    const headers = { host: authority, connection: "keep-alive", ...proxyHeadersOf(proxy) };
    const agent = Object.assign(new Agent(withoutRuntimeProxy), { createConnection: () => socket });
    request({ method: "CONNECT", path: authority, headers, agent })
      .on("connect", ({ statusCode, statusMessage }) => {
        if (statusCode === 200) resolve(socket);
        else reject(new Error(`the proxy refused to connect, with ${statusCode} ${statusMessage}`));
      })
      .on("error", reject)
      .end();
  });
}

/** As in Go, the proxy resolves the server's name. */
async function openSocksTunnel(socket: Socket, target: URL, { url }: Proxy): Promise<Socket> {
  const { SocksClient } = await import("socks");
  const login = { userId: decodeURIComponent(url.username), password: decodeURIComponent(url.password) };
  try {
    const tunnel = await SocksClient.createConnection({
      command: "connect",
      existing_socket: socket,
      proxy: { ...placeOf(url), type: 5, ...login },
      destination: placeOf(target),
    });
    return tunnel.socket;
  } catch (error) {
    // The library's error holds the proxy's password, so it is not kept as the cause.
    const message = error instanceof Error ? error.message : "the SOCKS handshake failed";
    throw /closed|ECONNRESET/.test(message) ? closedEarly("SOCKS") : new Error(message);
  }
}

export function closedEarly(protocol: string): Error {
  return Object.assign(new Error(`the connection closed during the ${protocol} handshake`), { code: "ECONNRESET" });
}

/** Puts TLS on a socket, and verifies that the peer's certificate is for `name`. Only `ca` is trusted if it is given. */
function secure(socket: Socket, name: string, tls: TlsSettings, signal: AbortSignal): Promise<Socket> {
  const { ca = systemRoots(), cert, key, skipVerify } = tls;
  const pinned = skipVerify ? [] : pinnedCertificates(ca, name);
  const options = {
    socket,
    host: name,
    ...isIP(name) === 0 && { servername: name },
    ca,
    ...cert !== undefined && key !== undefined && { cert, key },
    // Go takes any certificate of the bundle as a root, also an intermediate one.
    allowPartialTrustChain: true,
    // The runtimes refuse some certificates that are in the bundle themselves. Those are verified below.
    rejectUnauthorized: !skipVerify && pinned.length === 0,
  };
  return handshake(socket, signal, () =>
    new Promise((resolve, reject) => {
      if (!skipVerify && !ca.includes("CERTIFICATE-----")) {
        throw new Error("the certificate authority holds no PEM certificate");
      }
      if (cert !== undefined && key !== undefined && isMismatch(cert, key)) {
        throw new Error("the client certificate does not belong to the client key");
      }
      const secured = connectTls(options);
      // A socket that has refused the certificate no longer returns it.
      let presented: PeerCertificate | undefined;
      secured.prependOnceListener("secure", () => presented = secured.getPeerCertificate());
      function fail(error: NodeJS.ErrnoException): void {
        const problem = certificateProblem(String(secured.authorizationError || error.code), presented);
        secured.destroy();
        reject(problem === null ? error : new Error(`the certificate of ${name} ${problem}`));
      }
      secured.on("error", fail).once("close", () => reject(closedEarly("TLS"))).once("secureConnect", () => {
        if (skipVerify || isTrusted(secured, pinned)) resolve(secured);
        else fail(new Error(`the certificate of ${name} cannot be verified (${secured.authorizationError})`));
      });
    }));
}

/** Node would go on without a certificate if the key is of another type. */
function isMismatch(cert: string, key: string): boolean {
  try {
    const format = { type: "spki", format: "der" } as const;
    return !new X509Certificate(cert).publicKey.export(format).equals(createPublicKey(key).export(format));
  } catch {
    return false; // The handshake reports what cannot be parsed.
  }
}

/** Returns null if `code`, the runtime's name for a failure, is not about the peer's certificate. */
function certificateProblem(code: string, presented: PeerCertificate | undefined): string | null {
  if (!/CERT_(HAS|NOT|SIGNATURE|UNTRUSTED)|ALTNAME|ISSUER|SELF_SIGNED|LEAF_SIGNATURE/.test(code)) return null;
  // Deno gives some expired certificates this code, and ends the handshake before it can be asked for them.
  if (presented === undefined && code.includes("LEAF_SIGNATURE")) {
    return "has expired, or is not signed by a trusted CA";
  }
  const { valid_from: from = "", valid_to: to = "" } = presented ?? {};
  if (Date.parse(to) < Date.now()) return `expired on ${to}`;
  if (Date.parse(from) > Date.now()) return `is not valid before ${from}`;
  if (/CERT_(HAS|NOT)/.test(code)) return `has an issuer that has expired or is not yet valid (${code})`;
  if (code.includes("ALTNAME")) return `is for another name: ${presented?.subjectaltname ?? "it lists none"}`;
  return `is not signed by a trusted CA (${code})`;
}
