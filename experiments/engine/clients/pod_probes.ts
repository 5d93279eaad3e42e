/** The probes of the scheduler and the controller manager. No container is started for either. */
import type { Node, Pod, PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { namespaces, nodes, pods, replicaSets } from "../../../api/resources.ts";
import { formatTime } from "../../../api/time.ts";
import type { RestClient } from "../../../client/types.ts";
import { isReady } from "../../../cluster/model/mod.ts";
import type { Clock, Timers } from "../../../platform/mod.ts";
import { errorTextOf } from "./api_registers.ts";
import type { Connections } from "./connections.ts";
import { followObjects } from "./follow_objects.ts";
import * as limits from "./limits.ts";
import type { ProbeDefinition } from "./probe_definition.ts";
import { podPace } from "./probe_paces.ts";
import { endOperation, type Probe, type ProbeRecord, startProbe } from "./probe_series.ts";

export const scheduleProbe = {
  name: "schedule",
  component: "scheduler",
  pace: podPace,
  start: startOf("bind"),
} as const satisfies ProbeDefinition;

export const reconcileProbe = {
  name: "reconcile",
  component: "controller-manager",
  pace: podPace,
  start: startOf("reconcile"),
} as const satisfies ProbeDefinition;

function startOf(kind: PodProbeKind): ProbeDefinition["start"] {
  return ({ namespace, idlePod, connections, time }, { intervalMs }) =>
    startPodProbe({ kind, namespace, intervalMs, idlePod }, connections, time);
}

export type PodProbeKind = "bind" | "reconcile";

export interface PodProbeConfig {
  readonly kind: PodProbeKind;
  /** The namespace of the pods. The Node that they are bound to has the same name. */
  readonly namespace: string;
  readonly intervalMs: number;
  /** If this is given, no Node is created, and such pods go to the cluster's own nodes. */
  readonly idlePod?: PodSpec | undefined;
}

interface Time {
  readonly clock: Clock;
  readonly timers: Timers;
}

const heartbeatMs = 500;
/** The probes' Node and pods have this label. */
const probeLabel = "sauropod.dev/chaos";

/** Whether a Node or a pod exists only for a probe, so that its fate says nothing about the cluster. */
export function isProbeObject({ metadata }: Readonly<KubeObject>): boolean {
  return metadata?.labels?.[probeLabel] !== undefined;
}

/**
 * Creates a pod or a ReplicaSet at each interval, and records when the pod is bound or the ReplicaSet has its pod. The
 * first connection whose watch shows that ends the operation. Pods are bound to a temporary Node without a kubelet.
 */
export async function startPodProbe(
  { kind, namespace, intervalMs, idlePod }: PodProbeConfig,
  connections: Connections,
  time: Time,
): Promise<Probe> {
  const { clock, timers } = time;
  const stopped = new AbortController();
  const awaited = new Map<string, ProbeRecord>();
  const finished: string[] = [];
  const inBackground = new Set<Promise<unknown>>();
  const hasOwnNode = kind === "bind" && idlePod === undefined;
  // A pod that stayed on a real node would run there.
  const keptCount = kind === "bind" && !hasOwnNode ? 0 : limits.keptProbeObjects;
  if (hasOwnNode) await connections.use(0, (client) => createNode(namespace, client, clock));

  function runInBackground(work: Promise<unknown>): void {
    const quiet = work.catch(() => {}).finally(() => inBackground.delete(quiet));
    inBackground.add(quiet);
  }

  function onPodChange({ metadata, spec }: Pod, client: RestClient): void {
    const name = (kind === "bind" ? metadata?.name : metadata?.ownerReferences?.[0]?.name) ?? "";
    const record = awaited.get(name);
    if (record === undefined || kind === "bind" && !spec?.nodeName) return;
    awaited.delete(name);
    endOperation(record, null, clock);
    const oldest = finished.push(name) > keptCount ? finished.shift() : undefined;
    if (oldest === undefined) return;
    runInBackground(
      kind === "bind"
        ? client.delete(pods, oldest, namespace, { gracePeriodSeconds: 0 })
        : client.delete(replicaSets, oldest, namespace, { propagationPolicy: "Background" }),
    );
  }

  function watch(client: RestClient): Promise<void> {
    const followed = { info: pods, selection: { namespace, labelSelector: `${probeLabel}=${kind}` } };
    return followObjects<Pod>(client, followed, (pod) => onPodChange(pod, client), { timers, signal: stopped.signal });
  }

  function create(client: RestClient, name: string): Promise<unknown> {
    const labels = { [probeLabel]: kind, probe: name };
    const spec = idlePod ?? {
      // The Node may be tainted as unreachable during a fault, which must not look like an outage of the scheduler.
      tolerations: [{ operator: "Exists" }],
      containers: [{ name: "none", image: "none" }],
      terminationGracePeriodSeconds: 0,
    };
    if (kind === "bind") {
      const placement = hasOwnNode ? { nodeSelector: { [probeLabel]: namespace } } : {};
      return client.create<Pod>(pods, { metadata: { name, namespace, labels }, spec: { ...spec, ...placement } });
    }
    // No scheduler has this name, so the ReplicaSet's pod costs none of them any work.
    const template = { metadata: { labels }, spec: { ...spec, schedulerName: "sauropod-chaos-none" } };
    return client.create<KubeObject & { spec: unknown }>(replicaSets, {
      metadata: { name, namespace },
      spec: { replicas: 1, selector: { matchLabels: labels }, template },
    });
  }

  const watching = connections.kept.map(watch);
  const turnsPerHeartbeat = Math.ceil(heartbeatMs / intervalMs);
  const probe = startProbe(intervalMs, (record, turn) => {
    const name = `${kind}-${turn}`;
    awaited.set(name, record);
    return connections.use(turn, async (client) => {
      await create(client, name).catch((error) => endOperation(record, errorTextOf(error), clock));
      if (!hasOwnNode || turn % turnsPerHeartbeat !== 0) return;
      await sendHeartbeat(namespace, client, clock).catch(() => {});
    });
  }, time);
  return {
    records: probe.records,
    async stop() {
      await probe.stop().finally(() => stopped.abort());
      await Promise.all(watching);
      await Promise.all(inBackground);
    },
  };
}

function readyCondition(clock: Clock): unknown {
  const now = formatTime(clock.now());
  return { type: "Ready", status: "True", reason: "Chaos", lastHeartbeatTime: now, lastTransitionTime: now };
}

async function createNode(name: string, client: RestClient, clock: Clock): Promise<void> {
  const amounts = { cpu: "1000", memory: "1000Gi", pods: "100000" };
  // The node controller stops evicting when all nodes are lost, and this one must not make it think otherwise.
  const labels = { [probeLabel]: name, "kubernetes.io/hostname": name, "node.kubernetes.io/exclude-disruption": "" };
  // If the run is killed, deleting its namespace removes the Node too.
  const { uid = "" } = (await client.get(namespaces, name)).metadata ?? {};
  await client.create<KubeObject & { spec: unknown }>(nodes, {
    metadata: { name, labels, ownerReferences: [{ apiVersion: "v1", kind: "Namespace", name, uid }] },
    spec: { taints: [{ key: probeLabel, effect: "NoSchedule" }] },
  });
  await client.patch(nodes, { name, subresource: "status" }, "merge", {
    status: { capacity: amounts, allocatable: amounts, conditions: [readyCondition(clock)] },
  });
}

/** Sends a heartbeat, so that the node controller keeps the Node Ready. */
async function sendHeartbeat(name: string, client: RestClient, clock: Clock): Promise<void> {
  const status = { conditions: [readyCondition(clock)] };
  await client.patch(nodes, { name, subresource: "status" }, "merge", { status });
}

/** Whether a pod without tolerations can be scheduled there. */
export function takesPods(node: Readonly<Node>): boolean {
  return isReady(node) && !node.spec?.unschedulable &&
    !node.spec?.taints?.some(({ effect }) => effect !== "PreferNoSchedule");
}
