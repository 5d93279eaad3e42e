import { abortAfter } from "../../platform/async/mod.ts";
import { splice, type UpgradeResponse } from "../../platform/mod.ts";
import { dropWebSocketToken } from "../authn/websocket_token.ts";
import type { Exchange } from "../exchange.ts";
import { limits } from "../limits.ts";
import { reserveLongRunningSlot } from "../long_running.ts";
import type { LongRunningDeps } from "../long_running.ts";
import type { RemoteCallDeps } from "./call.ts";
import { type HeaderLines, upgradeRemote } from "./call.ts";
import type { RemoteSpec } from "./remote.ts";

/**
 * Forwards an upgrade request to an extension apiserver and splices the two connections. If the server does not switch
 * protocols, returns its response.
 * @param forwarded the headers to send besides those of the handshake
 * @throws NoEndpointError, or a network error
 */
export async function proxyUpgradeToRemote(
  registry: RemoteCallDeps & LongRunningDeps,
  { request, url, context }: Exchange,
  spec: RemoteSpec,
  forwarded: HeaderLines,
): Promise<{ readonly switched: Response } | { readonly refusal: UpgradeResponse }> {
  const { upgradeBytes } = context;
  if (upgradeBytes === undefined) throw new Error("this connection cannot be upgraded");
  const upgradeHeaders = new Headers([["upgrade", request.headers.get("upgrade") ?? ""]]);
  const protocols = request.headers.get("sec-websocket-protocol");
  if (protocols !== null) upgradeHeaders.set("sec-websocket-protocol", protocols);
  dropWebSocketToken(upgradeHeaders);
  const slot = reserveLongRunningSlot(registry);
  using deadline = abortAfter(
    registry.timers,
    limits.upgradeDialMs,
    () => new DOMException("the server did not answer in time", "TimeoutError"),
  );
  try {
    const answer = await upgradeRemote(registry, spec, {
      method: request.method,
      path: `${url.pathname}${url.search}`,
      // Drop Accept-Encoding: an error body is truncated, so it could not be decompressed.
      headers: [
        ...forwarded.filter(([name]) => name !== "accept-encoding" && !upgradeHeaders.has(name)),
        ...upgradeHeaders,
      ],
      signal: deadline.signal,
    });
    if (answer.connection === null) {
      slot.release();
      return { refusal: answer };
    }
    const { response, connection } = upgradeBytes(answer.headers);
    const options = { bufferBytes: limits.spliceBytes, until: "either" } as const;
    void splice(connection, answer.connection, options).finally(slot.release);
    return { switched: response };
  } catch (error) {
    slot.release();
    throw error;
  }
}
