import { createRegistry, localOnly } from "../../containers/mod.ts";
import { loadArchives } from "../../platform/deno/mod.ts";
import type { Component, HttpListener } from "../../platform/mod.ts";
import { tcpEndpoint } from "../model/topology.ts";
import { forwardPort } from "../host/rootless/port_forward.ts";
import { clusterPaths } from "../directory/paths.ts";
import { type EntryContext, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { isRootless } from "../model/spec.ts";

/** Serves a local registry. Every node can pull an image that is pushed to it, such as `localhost:PORT/app:1`. */
export async function registry(entry: EntryContext): Promise<Component> {
  const { spec, instance, platform, dataDirectory } = entry;
  const parts = { ...platform, archives: await loadArchives() };
  const directory = `${dataDirectory}/data/${instance.name}`;
  const { address } = tcpEndpoint(instance);
  const forward = isRootless(spec)
    ? forwardPort({ from: `unix:${clusterPaths.registrySocket}`, to: address }, platform.network)
    : null;
  const serving: Promise<HttpListener> = createRegistry(parts, { directory })
    .then((handler) => platform.network.http.serve({ address, handler: localOnly(handler) }));
  return await withMetrics(entry, {
    ready: Promise.all([serving, forward]).then(() => {}),
    async stop() {
      await (await forward)?.close();
      await (await serving).close();
    },
  });
}

if (import.meta.main) await runEntry(registry);
