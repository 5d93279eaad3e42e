import { must } from "../../base/assert.ts";
import type { RestClient } from "../../client/mod.ts";
import type { Component, TlsIdentity } from "../../platform/mod.ts";
import { serveComponent } from "../host/supervisor/component_server.ts";
import type { EntryContext } from "./_entry.ts";

/** The TLS identity of a metrics endpoint, and the API client used to authorize scrapers. */
interface SecureServing {
  readonly tls: TlsIdentity;
  readonly client: RestClient;
}

/** Wraps a component so that its metrics are served from before it is ready until it stops. */
export async function withMetrics(
  { instance, platform }: EntryContext,
  component: Component,
  secure?: SecureServing,
): Promise<Component> {
  let ready = false;
  void component.ready.then(() => void (ready = true), () => {});
  const auth = secure === undefined ? {} : {
    secure: {
      tls: secure.tls,
      // Imported lazily, because store members, gateways and the balancer do not need the API client.
      auth: (await import("../../client/mod.ts")).createDelegatedAuth({ anonymous: true }, {
        ...platform,
        client: secure.client,
      }),
    },
  };
  const url = must(instance.metricsUrl, "its definition has a metricsOrigin");
  const server = await serveComponent({ url, isReady: () => ready, ...auth }, platform).catch(async (error) => {
    // In a shared process, no exit would release what the component holds.
    await component.stop();
    throw error;
  });
  return {
    ready: component.ready,
    async stop() {
      await component.stop();
      await server.close();
    },
  };
}
