import type { Component, Platform } from "../platform/mod.ts";
import type { Store } from "../store/types.ts";
import { issuerClient } from "./authn/issuer_client.ts";
import type { ApiServerConfig, ServerDeps } from "./config.ts";
import { createApiServer } from "./server.ts";

/** Starts an apiserver on its HTTPS port. It serves immediately; `ready` resolves when /readyz passes. */
export async function startApiServer(
  config: ApiServerConfig,
  platform: Platform,
  store: Store,
  more: Pick<
    ServerDeps,
    "callHttps" | "certificates" | "ciphers" | "objectRandom" | "postHttps" | "preciseNow" | "tracer" | "upgradeHttps"
  > = {},
): Promise<Component & { url: string }> {
  const kubeletClient = platform.network.http.client({ tls: config.kubeletClient, http2: false, direct: true });
  const backendClient = platform.network.http.client({ http2: false, direct: true });
  const server = createApiServer(config, {
    ...platform,
    store,
    kubelets: kubeletClient,
    backends: backendClient,
    ...more,
    dialHttps: (ca) => issuerClient(platform.network.http, ca),
  });
  const listener = await platform.network.http.serve({
    address: config.address,
    tls: {
      ...config.tls,
      clientCertificates: true,
      ...(config.frontProxy === undefined ? {} : { proxyCa: config.frontProxy.ca }),
    },
    handler: (request, context) => server.handle(request, context),
  });
  let stopped = false;
  return {
    url: listener.url,
    ready: server.ready,
    stop: async () => {
      if (stopped) return;
      stopped = true;
      await server.stop();
      await listener.close();
      kubeletClient.close();
      backendClient.close();
    },
  };
}
