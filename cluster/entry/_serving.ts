import { must } from "../../base/assert.ts";
import type { RestClient } from "../../client/mod.ts";
import type { Component, TlsIdentity } from "../../platform/mod.ts";
import { serveComponent } from "../host/supervisor/component_server.ts";
import type { Entry } from "./_entry.ts";

/** A component that is scraped over TLS: who its certificate says it is, and how it asks who may. */
interface Secure {
  readonly tls: TlsIdentity;
  readonly client: RestClient;
}

/** The same component, which can be scraped at its metrics URL: before it is ready, and for as long as it runs. */
export async function withMetrics(
  { instance, platform }: Entry,
  component: Component,
  secure?: Secure,
): Promise<Component> {
  let ready = false;
  void component.ready.then(() => void (ready = true), () => {});
  const auth = secure === undefined ? {} : {
    secure: {
      tls: secure.tls,
      // Loaded here: members, gateways and the balancer know nothing of the API.
      auth: (await import("../../client/mod.ts")).createDelegatedAuth({ anonymous: true }, {
        ...platform,
        client: secure.client,
      }),
    },
  };
  const url = must(instance.metricsUrl, "its definition has a metricsOrigin");
  const server = await serveComponent({ url, isReady: () => ready, ...auth }, platform);
  return {
    ready: component.ready,
    async stop() {
      await component.stop();
      await server.close();
    },
  };
}
