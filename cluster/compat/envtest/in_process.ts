import { type HttpClient, type HttpHandler, NetworkError, type PeerIdentity } from "../../../platform/mod.ts";

/** Returns a client that calls `handler` directly as `peer`, since envtest's CA key is unavailable for signing. */
export function inProcessClient(handler: HttpHandler, peer: PeerIdentity): HttpClient {
  function refuseUpgrade(): never {
    throw new NetworkError("Connections inside the test server cannot be upgraded");
  }
  const context = { peer, remoteAddress: "127.0.0.1", upgradeWebSocket: refuseUpgrade };
  return {
    fetch: async (url, init) => await handler(new Request(url, init), context),
    webSocket: async () => refuseUpgrade(),
    close() {},
  };
}
