import { fromUtf8 } from "../../base/bytes.ts";

const name = "sec-websocket-protocol";
const prefix = "base64url.bearer.authorization.k8s.io.";

/**
 * Reads a bearer token from the subprotocol `base64url.bearer.authorization.k8s.io.TOKEN`, which browsers use because
 * they cannot set WebSocket headers (kubernetes/kubernetes #47740).
 * @return null if there is no token; "" if it is malformed, repeated, or the only subprotocol offered
 */
export function webSocketToken(headers: Headers): string | null {
  if (headers.get("upgrade")?.toLowerCase() !== "websocket") return null;
  const protocols = protocolsOf(headers);
  const tokens = protocols.filter((it) => it.startsWith(prefix));
  const [token] = tokens;
  if (token === undefined) return null;
  if (tokens.length > 1 || protocols.length === 1) return "";
  const encoded = token.slice(prefix.length);
  if (!/^[A-Za-z0-9_-]+$/.test(encoded)) return "";
  try {
    return fromUtf8(Uint8Array.fromBase64(encoded, { alphabet: "base64url" }));
  } catch {
    return "";
  }
}

/** Returns the offered subprotocols without the token, so that they are safe to put in error messages. */
export function offeredProtocols(headers: Headers): string[] {
  return protocolsOf(headers).filter((it) => !it.startsWith(prefix));
}

/** Removes the token from the headers so that it does not reach a kubelet, container or log. */
export function dropWebSocketToken(headers: Headers): void {
  if (headers.get(name)?.includes(prefix) === true) headers.set(name, offeredProtocols(headers).join(", "));
}

function protocolsOf(headers: Headers): string[] {
  return (headers.get(name) ?? "").split(",").map((it) => it.trim());
}
