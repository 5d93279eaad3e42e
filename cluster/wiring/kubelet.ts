import {
  alignsPeriodicRequests,
  dnsServiceAddress,
  hasDns,
  hasOtherMachines,
  heartbeatHedgeMs,
  isRootless,
  joinedAtAnnotation,
  optionsOfWorker,
  overriddenCapacity,
  tcpEndpoint,
  zoneLabelsAt,
} from "../model/mod.ts";
import { uninitializedTaint } from "../../api/cloud.ts";
import { diskLabel, machineAddressAnnotation, otherMachineLabel } from "../../api/volume_binding.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { must } from "../../base/assert.ts";
import { createHedgingTransport, type RestClient, type Transport } from "../../client/mod.ts";
import type { KubeletConfig, KubeletDeps } from "../../kubelet/mod.ts";
import { clusterPaths } from "../directory/portable.ts";
import { apiTransport } from "./clients.ts";
import type { InstanceContext } from "./context.ts";

export function kubeletConfig({ spec, instance, timers, dataDirectory, identity }: InstanceContext): KubeletConfig {
  const worker = must(instance.worker, "a kubelet runs on a worker");
  const machine = spec.joined && (spec.listen ?? spec.joined.address);
  const options = optionsOfWorker(spec, worker.number);
  return {
    features: featuresOf(spec),
    nodeName: worker.node,
    nodeAddress: worker.address,
    podCidr: worker.podCidr,
    port: tcpEndpoint(instance).port,
    runtime: spec.runtime,
    containerObstacle: spec.containerObstacle,
    labels: {
      ...zoneLabelsAt(spec, worker.number - 1, options.zone),
      ...spec.joined && { [otherMachineLabel]: "true" },
      ...hasOtherMachines(spec) && { [diskLabel]: spec.joined?.node ?? "" },
    },
    // This restores the annotations that say whose Node it is, in case the Node was deleted while its machine was off.
    annotations: machine === undefined ? undefined : {
      [machineAddressAnnotation]: machine,
      ...spec.joined?.joinedAtMs && { [joinedAtAnnotation]: `${spec.joined.joinedAtMs}` },
    },
    ...(spec.cloud === undefined ? {} : { taints: [uninitializedTaint] }),
    isRootless: isRootless(spec),
    hasOwnRoot: spec.isolateNodes === true,
    mounts: options.mounts,
    size: { cpuMillis: options.cpuMillis, memoryBytes: options.memoryBytes },
    reserved: { cpuMillis: options.reservedCpuMillis, memoryBytes: options.reservedMemoryBytes },
    capacity: overriddenCapacity(options),
    podPidsLimit: options.podPidsLimit,
    seccompDefault: options.seccompDefault,
    dataDirectory: `${dataDirectory}/data/${instance.name}`,
    localVolumesDirectory: `${dataDirectory}/${clusterPaths.volumes}`,
    clusterDns: hasDns(spec) ? [dnsServiceAddress(spec)] : [],
    tls: identity(worker.node),
    timers: { ...timers.node, alignsHeartbeats: !timers.node.hasRandomPhase && alignsPeriodicRequests(spec) },
  };
}

/** Returns a kubelet's two clients. They share their connections, so the watches follow a heartbeat to another apiserver. */
export function kubeletClients(
  context: InstanceContext,
  { tls }: KubeletConfig,
  clientOver: (transport: Transport) => RestClient,
): Pick<KubeletDeps, "client" | "heartbeatClient"> {
  const transport = apiTransport(context, { tls });
  const hedging = createHedgingTransport(transport, heartbeatHedgeMs(context.timers));
  return { client: clientOver(transport), heartbeatClient: clientOver(hedging) };
}
