import type { Component, HttpClient } from "../../platform/mod.ts";
import { certificates } from "../../platform/deno/mod.ts";
import { connectLocalVolumes } from "../../controllers/mod.ts";
import { volumeServerOrigin } from "../operations/machines/node_origins.ts";
import { podPrefix } from "../model/addresses.ts";
import { createKubeletLiveness } from "../host/supervisor/kubelet_liveness.ts";
import { startControllerManagerInstance } from "../wiring/controller_manager.ts";
import { csiConnector } from "./_csi.ts";
import { type EntryContext, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { openLocalVolumes } from "./_volumes.ts";

export async function controllerManager(entry: EntryContext): Promise<Component> {
  const { spec, platform } = entry;
  const tls = readIdentity("controller-manager");
  let kubelets: HttpClient | undefined;
  const manager = startControllerManagerInstance(entry, {
    isKubeletRunning: createKubeletLiveness(entry.dataDirectory),
    signing: { certificates, authority: { cert: tls.ca, key: readPkiFile("ca.key") } },
    localVolumes: spec.joined === undefined ? openLocalVolumes(entry) : undefined,
    volumesOf(node, nodes) {
      const origin = volumeServerOrigin(node, nodes, podPrefix(spec));
      // HTTP/1.1 drops the connection when a request times out, so none lingers to a machine that lost power.
      kubelets ??= platform.network.http.client({ tls, direct: true, http2: false });
      return connectLocalVolumes(origin, kubelets, platform.timers);
    },
    connectCsi: csiConnector(entry),
  });
  return await withMetrics(entry, manager, { tls, client: manager.client });
}

if (import.meta.main) await runEntry(controllerManager);
