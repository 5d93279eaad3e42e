import type { Component } from "../../platform/mod.ts";
import { certificates } from "../../platform/deno/mod.ts";
import { createLocalVolumes } from "../../controllers/mod.ts";
import { dataDirectory, layout } from "../home.ts";
import { createKubeletLiveness } from "../components/kubelet_liveness.ts";
import { startControllerManagerInstance } from "../wiring/controller_manager.ts";
import { csiConnector } from "./_csi.ts";
import { type Entry, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

export async function controllerManager(entry: Entry): Promise<Component> {
  const { spec, platform } = entry;
  const tls = readIdentity("controller-manager");
  const manager = startControllerManagerInstance(entry, {
    isKubeletRunning: createKubeletLiveness(entry.dataDirectory),
    signing: { certificates, authority: { cert: tls.ca, key: readPkiFile("ca.key") } },
    localVolumes: createLocalVolumes(platform.disk, `${dataDirectory(spec.name)}/${layout.volumes}`, {
      ...platform,
      path: Deno.env.get("PATH") ?? "/usr/bin:/bin",
    }),
    connectCsi: csiConnector(entry),
  });
  return await withMetrics(entry, manager, { tls, client: manager.client });
}

if (import.meta.main) await runEntry(controllerManager);
