import { createPrivateKey, type X509Certificate } from "node:crypto";
import type { Http, HttpClient, HttpServeOptions, PeerIdentity, TlsIdentity } from "../../mod.ts";
import { parseCertificates } from "../../node/pinned_certificates.ts";
import { isIssuedBy } from "../authorities.ts";
import { identityOf } from "../tls_server.ts";
import { inProcessClient } from "./http_client.ts";
import type { NextTurn } from "./turns.ts";

/**
 * Wraps `http` so that components, which are the clients with `http2: "only"`, call servers of this process directly.
 * A client whose certificate cannot be verified here uses the network, where it gets the usual result.
 */
export function withInProcessHttp(http: Http, nextTurn: NextTurn): Http {
  const servers = new Map<string, HttpServeOptions>();
  return {
    async serve(options) {
      const listener = await http.serve(options);
      const { address, url } = listener;
      servers.set(url, options);
      function close(): Promise<void> {
        if (servers.get(url) === options) servers.delete(url);
        return listener.close();
      }
      return { address, url, close };
    },
    client(options) {
      const remote = http.client(options);
      if (options.http2 !== "only") return remote;
      const clients = new WeakMap<HttpServeOptions, HttpClient>();
      let isClosed = false;
      function connect(server: HttpServeOptions): HttpClient {
        const peer = verifyMutually(options.tls ?? {}, server.tls);
        return peer === null ? remote : inProcessClient(server.handler, peer, nextTurn);
      }
      // There is no `openFrames`, because a call costs less than a frame.
      return {
        fetch(url, init) {
          const server = isClosed ? undefined : servers.get(url.slice(0, url.indexOf("/", "https://".length)));
          return (server === undefined ? remote : clients.getOrInsertComputed(server, connect)).fetch(url, init);
        },
        async ping(url) {
          const server = isClosed ? undefined : servers.get(new URL(url).origin);
          // A server that this client has already called shares its event loop, and so is alive.
          return server !== undefined && (clients.get(server) ?? remote) !== remote;
        },
        webSocket: (url, webSocketOptions) => remote.webSocket(url, webSocketOptions),
        close() {
          isClosed = true;
          remote.close();
        },
      };
    },
  };
}

/** Returns the client's identity if each side trusts the other's certificate and the client has its key. */
function verifyMutually(
  { ca = "", cert = "", key = "" }: Partial<TlsIdentity>,
  server: HttpServeOptions["tls"],
): PeerIdentity | null {
  try {
    if (server?.clientCertificates !== true || trustedLeaf(server.cert, ca) === null) return null;
    const leaf = trustedLeaf(cert, server.ca);
    return leaf?.checkPrivateKey(createPrivateKey(key)) ? identityOf(leaf.toLegacyObject()) : null;
  } catch {
    // The TLS handshake reports a malformed certificate or key.
    return null;
  }
}

function trustedLeaf(chain: string, ca: string): X509Certificate | null {
  const [leaf] = parseCertificates(chain);
  if (leaf === undefined || !isIssuedBy(leaf, parseCertificates(ca))) return null;
  return Date.parse(leaf.validFrom) <= Date.now() && Date.now() <= Date.parse(leaf.validTo) ? leaf : null;
}
