/** TLS verifies a client certificate only in the handshake, and a connection can outlast the certificate. */
import type { PeerIdentity, RequestContext } from "./network.ts";

export function hasExpired(peer: PeerIdentity | null | undefined, nowMs: number): boolean {
  return nowMs > (peer?.expiresAtMs ?? Infinity);
}

/** Returns the context that a new connection would have at `nowMs`, in which an expired certificate identifies nobody. */
export function withoutExpiredPeer(context: RequestContext, nowMs: number): RequestContext {
  return hasExpired(context.peer ?? context.proxyPeer, nowMs) ? { ...context, peer: null, proxyPeer: null } : context;
}
