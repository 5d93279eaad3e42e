import { featuresOf } from "../../api/versions/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { createBatchingTransport, createHedgingTransport, createYieldingLanes } from "../../client/mod.ts";
import { startHollowNodes } from "../../kubelet/mod.ts";
import { hollowPodCidr } from "../model/addresses.ts";
import { heartbeatHedgeMs } from "../model/derived_timers.ts";
import { effectiveHollowShapes } from "../model/hollow_shapes.ts";
import { overriddenCapacity } from "../model/worker_options.ts";
import { hollowSlowdownFactor } from "../model/timers.ts";
import { tcpEndpoint } from "../model/topology.ts";
import { apiTransport, componentClient } from "../wiring/clients.ts";
import { zoneLabelsAt } from "../model/zones.ts";
import { shutdownRequestsOf, simulatedFaultsOf } from "../wiring/faults.ts";
import { type EntryContext, readIdentity, runEntry } from "./_entry.ts";

const eventsPath = /^\/api\/v1\/namespaces\/[^/]+\/events\b/;

export function hollowNodes(entry: EntryContext): Component {
  const { spec, timers, platform } = entry;
  const tls = readIdentity("hollow-nodes");
  const transport = apiTransport(entry, { tls });
  const slowdownFactor = hollowSlowdownFactor(spec);
  const node = {
    ...timers.node,
    heartbeatMs: timers.node.heartbeatMs * slowdownFactor,
    monitorGraceMs: timers.node.monitorGraceMs * slowdownFactor,
  };
  // Writes are batched. Heartbeats get their own batches, or a burst of pods would make nodes look unreachable.
  const heartbeats = createBatchingTransport(createHedgingTransport(transport, heartbeatHedgeMs({ node })));
  // Events get a low-priority lane. They are three of a starting pod's four writes, and nothing waits for them.
  const { urgent, yielding } = createYieldingLanes(createBatchingTransport(transport));
  const laneOf = (path: string) =>
    path.startsWith("/apis/coordination.k8s.io/") ? heartbeats : eventsPath.test(path) ? yielding : urgent;
  // Use JSON, because at this scale converting objects to msgpack costs a fifth of an apiserver's CPU.
  const client = componentClient(entry, "hollow-nodes", (path, init) => laneOf(path)(path, init));
  const { host, port } = tcpEndpoint(entry.instance);
  const shapes = effectiveHollowShapes(spec);
  return startHollowNodes({
    features: featuresOf(spec),
    count: spec.hollowNodes,
    prefix: "hollow",
    address: host,
    port,
    tls,
    podCidrOf: hollowPodCidr,
    labelsOf: (index) => zoneLabelsAt(spec, index, shapes[index]?.zone),
    resourcesOf(index) {
      const shape = shapes[index] ?? {};
      const reserved = { cpuMillis: shape.reservedCpuMillis, memoryBytes: shape.reservedMemoryBytes };
      return { size: shape, reserved, capacity: overriddenCapacity(shape) };
    },
    timers: node,
  }, {
    client,
    ...platform,
    simulatedFaults: simulatedFaultsOf(entry.faults),
    shutdownRequests: shutdownRequestsOf(entry.faults),
  });
}

if (import.meta.main) await runEntry(hollowNodes);
