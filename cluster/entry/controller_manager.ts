import { otherDiskLabel } from "../../api/volume_binding.ts";
import type { Component, HttpClient } from "../../platform/mod.ts";
import { certificates } from "../../platform/deno/mod.ts";
import { connectLocalVolumes } from "../../controllers/mod.ts";
import { kubeletOrigin } from "../machines/images.ts";
import { machineAnnotation } from "../machines/spec.ts";
import { podPrefix } from "../model/addresses.ts";
import { createKubeletLiveness } from "../components/kubelet_liveness.ts";
import { startControllerManagerInstance } from "../wiring/controller_manager.ts";
import { csiConnector } from "./_csi.ts";
import { type Entry, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";
import { openLocalVolumes } from "./_volumes.ts";

export async function controllerManager(entry: Entry): Promise<Component> {
  const { spec, platform } = entry;
  const tls = readIdentity("controller-manager");
  let kubelets: HttpClient | undefined;
  const manager = startControllerManagerInstance(entry, {
    isKubeletRunning: createKubeletLiveness(entry.dataDirectory),
    signing: { certificates, authority: { cert: tls.ca, key: readPkiFile("ca.key") } },
    localVolumes: spec.joined === undefined ? openLocalVolumes(entry) : undefined,
    volumesOf({ metadata, spec: node }) {
      // A worker writes its own labels and status. Only its pod range leads to the machine that its annotation names.
      const origin = kubeletOrigin(node?.podCIDR, podPrefix(spec));
      const isJoined = metadata?.annotations?.[machineAnnotation] !== undefined;
      if (origin === null || isJoined !== (metadata?.labels?.[otherDiskLabel] !== undefined)) {
        throw new Error(`the pod range or the labels of node ${metadata?.name} do not fit its machine`);
      }
      // A connection of HTTP/1.1 is dropped with a request that times out, so none stays with a machine that lost power.
      kubelets ??= platform.network.http.client({ tls, direct: true, http2: false });
      return connectLocalVolumes(origin, kubelets, platform.timers);
    },
    connectCsi: csiConnector(entry),
  });
  return await withMetrics(entry, manager, { tls, client: manager.client });
}

if (import.meta.main) await runEntry(controllerManager);
