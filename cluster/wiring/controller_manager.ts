import {
  alignsPeriodicRequests,
  clientRateLimitOf,
  hollowSlowdownFactor,
  loadBalancerCidr,
  userNodesPodCidr,
} from "../model/mod.ts";
import { omitUndefined } from "../../base/objects.ts";
import { createBatchingTransport, type Transport } from "../../client/mod.ts";
import type { RestClient } from "../../client/types.ts";
import { type ControllerManagerConfig, startControllerManager } from "../../controllers/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { machineAddressAnnotation } from "../../api/volume_binding.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { apiTransport, electionTransport, instanceClient } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

type HostConfig =
  & Pick<ControllerManagerConfig, "signing" | "localVolumes" | "volumesOf" | "connectCsi" | "readMetrics">
  & Pick<ControllerManagerConfig["timers"], "isKubeletRunning">;

export function startControllerManagerInstance(
  context: InstanceContext,
  { isKubeletRunning, ...hostConfig }: HostConfig,
): Component & { readonly client: RestClient } {
  const { spec, currentSpec, instance, timers, platform, reportRole } = context;
  const tls = context.identity("controller-manager");
  const clientOver = (transport: Transport) => instanceClient(context, { name: "controller-manager", tls }, transport);
  const electionClient = clientOver(electionTransport(context, tls));
  const transport = apiTransport(context, { tls });
  // Concurrent writes are sent as one batch. Batches do not wait for each other, or a slow webhook would block them
  // all. In one process a batch saves no message, and would hold up the other components for all its writes.
  const client = clientOver(spec.allInOne === true ? transport : createBatchingTransport(transport, Infinity));
  const eventClient = clientOver(createBatchingTransport(transport));
  const manager = startControllerManager({
    identity: instance.name,
    timers: {
      ...timers.leaderElection,
      alignsRenewals: alignsPeriodicRequests(spec),
      nodeMonitorPeriodMs: timers.node.monitorPeriodMs,
      nodeMonitorGraceMs: timers.node.monitorGraceMs,
      nodeEvictionIntervalMs: timers.node.evictionIntervalMs,
      jobBatchMs: timers.controllers.jobBatchMs,
      podGc: timers.node.podGc,
      hollowSlowness: () => hollowSlowdownFactor(currentSpec()),
      podEvictionMs: timers.node.podEvictionMs,
      namespaceDelayMs: spec.timers === "upstream" ? 5_000 : 2_000,
      ...omitUndefined({ isKubeletRunning, autoscalerPeriodMs: spec.timers === "fast" ? 5_000 : undefined }),
    },
    clientRateLimit: clientRateLimitOf(spec, "controller"),
    controllers: spec.controllers,
    nodeLifecycle: spec.nodeLifecycle ?? true,
    clusterCaPem: tls.ca,
    loadBalancerCidr: loadBalancerCidr(spec),
    ...(spec.allocateNodeCidrs &&
      { nodeRanges: { cidr: userNodesPodCidr, exceptAnnotation: machineAddressAnnotation } }),
    features: featuresOf(spec),
    onRole: reportRole,
    ...hostConfig,
  }, { client, electionClient, eventClient, platform });
  return { ready: manager.ready, stop: () => manager.stop(), client };
}
