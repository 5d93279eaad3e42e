import type { TLSSocket } from "node:tls";
import { errorMessage } from "../../base/errors.ts";
import { type HttpsUpgrade, NetworkError, type UpgradeResponse } from "../mod.ts";
import { encodeHead } from "./http_head.ts";
import { isTrusted, pinnedCertificates } from "../node/pinned_certificates.ts";
import { connectTls } from "./tls_client.ts";
import type { FlowControl } from "./tls_server.ts";
import { sendUpgradeRequest } from "./upgrade_client.ts";
import { socketByteConnection } from "./upgraded.ts";

/** Uses node:tls, because Deno's TLS can neither trust only one root nor dial a host other than the one it verifies. */
export async function upgradeHttps(call: HttpsUpgrade): Promise<UpgradeResponse> {
  const { signal } = call;
  signal.throwIfAborted();
  const url = new URL(call.url);
  const { socket, flow } = await openTls(url, call, "http/1.1");
  const onAbort = (): void => void socket.destroy();
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    const lines = [["host", url.host], ...call.headers, ["connection", "Upgrade"]] as const;
    const connection = socketByteConnection(socket, flow);
    return await sendUpgradeRequest(
      connection,
      encodeHead(`${call.method} ${url.pathname}${url.search} HTTP/1.1`, lines),
    );
  } catch (error) {
    socket.destroy();
    signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}

/** Connects to the URL's host, or to `via`, and verifies the server with the call's TLS options. */
export async function openTls(
  url: URL,
  call: Omit<HttpsUpgrade, "url" | "method" | "headers">,
  alpn: string,
): Promise<{ socket: TLSSocket; flow: FlowControl }> {
  const { signal, ca, identity } = call;
  const hostname = url.hostname.replace(/^\[|\]$/g, "");
  const port = url.port === "" ? 443 : Number(url.port);
  const pinned = call.insecure === true ? [] : pinnedCertificates(ca, hostname);
  try {
    const opened = await connectTls({
      host: call.via?.hostname ?? hostname,
      port: call.via?.port ?? port,
      signal,
      tls: {
        host: hostname,
        ALPNProtocols: [alpn],
        rejectUnauthorized: call.insecure !== true && pinned.length === 0,
        ...(ca === undefined ? {} : { ca }),
        ...(identity === undefined ? {} : { cert: identity.cert, key: identity.key }),
      },
    });
    if (pinned.length === 0 || isTrusted(opened.socket, pinned)) return opened;
    opened.socket.destroy();
    throw opened.socket.authorizationError;
  } catch (error) {
    signal.throwIfAborted();
    throw new NetworkError(`Cannot reach ${url.host}: ${errorMessage(error)}`, { cause: error });
  }
}
