import type { Component } from "../../platform/mod.ts";
import { certificates } from "../../platform/deno/mod.ts";
import { createBatchingTransport, createRestClient, type Transport } from "../../client/mod.ts";
import { createLocalVolumes, startControllerManager } from "../../controllers/mod.ts";
import { dataDirectory, layout } from "../home.ts";
import { createKubeletLiveness } from "../components/kubelet_liveness.ts";
import { machineAnnotation } from "../machines/spec.ts";
import { bareNodesCidr, loadBalancerCidr } from "../model/addresses.ts";
import { hollowSlowness } from "../model/timers.ts";
import { apiTransport } from "./_api.ts";
import { csiConnector } from "./_csi.ts";
import { type Entry, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { withMetrics } from "./_serving.ts";

export async function controllerManager(entry: Entry): Promise<Component> {
  const { spec, instance, timers, platform, reportRole } = entry;
  const tls = readIdentity("controller-manager");
  const clientOver = (transport: Transport) =>
    createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod-controller-manager" });
  // A renewal that one apiserver leaves unanswered must reach the next before the deadline.
  const electionClient = clientOver(
    apiTransport(entry, { tls, requestTimeoutMs: timers.leaderElection.renewDeadlineMs / 3 }),
  );
  const transport = apiTransport(entry, { tls });
  // What is decided together leaves together, but waits for no earlier batch: a slow webhook would hold up everything.
  const client = clientOver(createBatchingTransport(transport, Infinity));
  const eventClient = clientOver(createBatchingTransport(transport));
  const manager = startControllerManager({
    identity: instance.name,
    timers: {
      ...timers.leaderElection,
      nodeMonitorPeriodMs: timers.node.monitorPeriodMs,
      nodeMonitorGraceMs: timers.node.monitorGraceMs,
      hollowSlowness: () => hollowSlowness(entry.currentSpec()),
      isKubeletRunning: createKubeletLiveness(entry.dataDirectory),
      podEvictionMs: timers.node.podEvictionMs,
      ...(spec.timers === "fast" ? { autoscalerPeriodMs: 5_000 } : {}),
    },
    nodeLifecycle: spec.nodeLifecycle ?? true,
    clusterCaPem: tls.ca,
    signing: { certificates, authority: { cert: tls.ca, key: readPkiFile("ca.key") } },
    localVolumes: createLocalVolumes(platform.disk, `${dataDirectory(spec.name)}/${layout.volumes}`, {
      ...platform,
      path: Deno.env.get("PATH") ?? "/usr/bin:/bin",
    }),
    connectCsi: csiConnector(entry),
    loadBalancerCidr: loadBalancerCidr(spec),
    ...(spec.allocateNodeCidrs && { nodeRanges: { cidr: bareNodesCidr, exceptAnnotation: machineAnnotation } }),
    featureGates: spec.featureGates,
    onRole: reportRole,
  }, { client, electionClient, eventClient, platform });
  return await withMetrics(entry, manager, { tls, client });
}

if (import.meta.main) await runEntry(controllerManager);
