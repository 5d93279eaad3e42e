import type { Lease, Node, Taint } from "../api/gen/types.ts";
import { leases as leasesInfo } from "../api/resources.ts";
import { hollowNodeLabel } from "../api/simulated.ts";
import type { Platform } from "../platform/mod.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { type Action, makeDecision, minDelay } from "./core/action.ts";
import {
  addsNoExecuteTaint,
  evictionCancelledEvents,
  isNodeReady as isReady,
  nodeRegistrationEvent,
  type NodeTimers,
  reconcileNode,
  taintText,
} from "./core/node_lifecycle.ts";
import { computeZoneHealth, evictionIntervalMs, type ZoneHealth, zoneOf } from "./core/node_zones.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { getLiveObject } from "./look_up.ts";
import { nodeMetrics } from "./node_metrics.ts";
import { onLatestState } from "./owned.ts";
import type { Controller, Enqueue } from "./runner.ts";

export const leaseNamespace = "kube-node-lease";
/** A special key whose one timer checks all healthy nodes. A timer per node would keep an idle process busy. */
const checkAllKey = "";

/** This process's observations of one node, in its own monotonic time. */
interface NodeRecord {
  /** The Lease's renewTime and the latest status heartbeat. It changes on every kubelet heartbeat. */
  sign: string;
  /** When `sign` last changed. */
  signAt: number;
  /** The start of the grace period: `signAt`, or later if the node was not to blame for missed heartbeats. */
  seenAt: number;
  /** The Lease's renewTime when it was last read from the API. */
  liveRenewTime?: string | undefined;
  /** The multiplier for this node's grace period. */
  slowness: number;
  /** The node is unhealthy or tainted, and so is checked in every period. */
  isTroubled: boolean;
  taintedAt: Map<string, number>;
}

/** @param timers `periodMs` is how often an unhealthy or tainted node is rechecked */
export function nodeLifecycleController(
  informers: Informers,
  client: RestClient,
  timers: NodeTimers & {
    readonly periodMs: number;
    readonly evictionIntervalMs?: number | undefined;
    readonly hollowSlowness?: (() => number) | undefined;
    readonly isKubeletRunning?: ((node: string, silentMs: number) => boolean) | undefined;
  },
  { clock, metrics }: Pick<Platform, "clock" | "metrics">,
): Controller {
  const { leases, nodes, pods } = informers;
  const nodeRecords = new Map<string, NodeRecord>();
  const zoneMetrics = nodeMetrics(metrics, { list: () => nodes.list(), isReady });
  /** When each zone last tainted a node for eviction. */
  const lastEvictionAt = new Map<string, number>();
  let lastHeartbeatAt = clock.monotonic();
  let zoneCache: { readonly at: number; readonly zones: ReadonlyMap<string, ZoneHealth> } | undefined;
  let enqueueNode: Enqueue = () => {};
  /** The events to record in each node's next sync. */
  const pendingEvents = new Map<string, Action[]>();

  function queueEvents(node: Readonly<Node>, events: readonly Action[]): void {
    if (events.length > 0) pendingEvents.set(keyOf(node), [...pendingEvents.get(keyOf(node)) ?? [], ...events]);
    enqueueNode(keyOf(node));
  }

  function observeNode(name: string): void {
    const node = nodes.get(name);
    if (node === undefined) return;
    const now = clock.monotonic();
    const heartbeat = heartbeatOf(node, leases.get(`${leaseNamespace}/${name}`));
    const record = nodeRecords.getOrInsertComputed(
      name,
      () => ({
        sign: "",
        signAt: now,
        seenAt: now,
        slowness: 1,
        isTroubled: false,
        taintedAt: new Map<string, number>(),
      }),
    );
    if (record.sign !== heartbeat) {
      // A gap in all heartbeats was probably a control plane fault, so restart every node's grace period.
      if (now - lastHeartbeatAt > timers.graceMs / 2) restartGrace();
      lastHeartbeatAt = now;
      record.slowness = node.metadata?.labels?.[hollowNodeLabel] === "true" ? timers.hollowSlowness?.() ?? 1 : 1;
      record.sign = heartbeat;
      record.signAt = record.seenAt = now;
    }
    const taints = new Set(evictingTaints(node).map(taintText));
    for (const taint of taints) if (!record.taintedAt.has(taint)) record.taintedAt.set(taint, now);
    for (const taint of [...record.taintedAt.keys()]) if (!taints.has(taint)) record.taintedAt.delete(taint);
  }

  function restartGrace(): void {
    const now = clock.monotonic();
    for (const each of nodeRecords.values()) each.seenAt = now;
  }

  /** Reads the Lease live before marking a node unhealthy, because the watch may be stalled (kubernetes#138698). */
  async function confirmHeartbeatMissed(name: string, memory: NodeRecord, now: number): Promise<void> {
    const node = nodes.get(name);
    if (node === undefined || !isReady(node) || !isLost(node, now)) return;
    // If the API does not serve this process, it probably did not take the kubelets' heartbeats either.
    const lease = await getLiveObject<Lease>(client, leasesInfo, name, leaseNamespace).catch((error) => {
      restartGrace();
      throw error;
    });
    if (clock.monotonic() - now > timers.graceMs * limits.slowLeaseReadFraction) restartGrace();
    const renewTime = lease?.spec?.renewTime;
    const known = [undefined, memory.liveRenewTime, leases.get(`${leaseNamespace}/${name}`)?.spec?.renewTime];
    if (!known.includes(renewTime)) memory.seenAt = clock.monotonic();
    memory.liveRenewTime = renewTime;
  }

  /** Gives a slow but running kubelet more time, up to upstream's grace period. */
  function extendGraceIfRunning(name: string, memory: NodeRecord, now: number): void {
    const heartbeatAgeMs = now - memory.signAt;
    if (now - memory.seenAt < timers.graceMs * memory.slowness || heartbeatAgeMs >= limits.runningKubeletGraceMs) {
      return;
    }
    // A node that is already not ready gets no extension and must send a heartbeat.
    const node = nodes.get(name);
    if (node !== undefined && isReady(node) && timers.isKubeletRunning?.(name, heartbeatAgeMs)) memory.seenAt = now;
  }

  /** Returns zone health, cached briefly because recounting for each failed node would be quadratic. */
  function zones(now: number): ReadonlyMap<string, ZoneHealth> {
    if (zoneCache === undefined || now - zoneCache.at >= timers.periodMs / 2) {
      zoneCache = { at: now, zones: computeZoneHealth(nodes.list(), (node) => isLost(node, now)) };
    }
    return zoneCache.zones;
  }

  /** Returns whether no node is healthy, which more likely means that this process is partitioned. */
  function areAllNodesUnhealthy(now: number): boolean {
    return zones(now).values().every(({ ready }) => ready === 0);
  }

  /** Requeues the nodes whose grace period has expired. @returns the ms until the next one can expire */
  function checkAllNodes(): number {
    const now = clock.monotonic();
    let nextMs = timers.graceMs;
    zoneCache = undefined;
    for (const [name, memory] of nodeRecords) {
      extendGraceIfRunning(name, memory, now);
      const remainingMs = memory.seenAt + timers.graceMs * memory.slowness - now;
      if (remainingMs > 0) nextMs = Math.min(nextMs, remainingMs);
      else if (!memory.isTroubled) enqueueNode(name);
    }
    return nextMs + limits.batchDelayMs;
  }

  function isLost(node: Readonly<Node>, now: number): boolean {
    const memory = nodeRecords.get(node.metadata?.name ?? "");
    return !isReady(node) || (memory !== undefined && now - memory.seenAt >= timers.graceMs * memory.slowness);
  }

  function isEvictionRateLimited(node: Readonly<Node>, now: number): boolean {
    const zone = zoneOf(node);
    const last = lastEvictionAt.get(zone);
    const interval = evictionIntervalMs(
      zones(now).get(zone) ?? { ready: 0, lost: 0 },
      timers.evictionIntervalMs ?? timers.graceMs * limits.evictionIntervalFraction,
    );
    return interval === Infinity || (last !== undefined && now - last < interval);
  }

  return {
    name: "nodelifecycle",
    queueName: "node_lifecycle_controller",
    keys() {
      // A returning leader has probably been through an API outage, which also blocked the kubelets' heartbeats.
      restartGrace();
      return [checkAllKey, ...nodes.list().map(keyOf)];
    },
    subscribe(enqueue) {
      enqueueNode = enqueue;
      nodes.subscribe({
        added(node) {
          observeNode(keyOf(node));
          queueEvents(node, [nodeRegistrationEvent(node, "RegisteredNode")]);
        },
        updated(old, node) {
          observeNode(keyOf(node));
          const removedTaints = evictingTaints(node).length === 0 ? evictingTaints(old) : [];
          queueEvents(
            node,
            removedTaints.length === 0
              ? []
              : evictionCancelledEvents(pods.byIndex(index.node, keyOf(node)), removedTaints, timers),
          );
        },
        deleted(node) {
          nodeRecords.delete(keyOf(node));
          queueEvents(node, [nodeRegistrationEvent(node, "RemovingNode")]);
        },
      });
      const onLease = (lease: Readonly<Lease>) => {
        if (lease.metadata?.namespace === leaseNamespace) observeNode(lease.metadata.name ?? "");
      };
      onLatestState(leases, onLease);
    },
    async sync(key, context) {
      if (key === checkAllKey) return await context.execute(makeDecision([], checkAllNodes()));
      const events = pendingEvents.get(key);
      if (events !== undefined && pendingEvents.delete(key)) await context.execute(makeDecision(events));
      observeNode(key);
      const memory = nodeRecords.get(key);
      if (memory === undefined) return;
      const now = clock.monotonic();
      extendGraceIfRunning(key, memory, now);
      await confirmHeartbeatMissed(key, memory, now);
      const node = nodes.get(key);
      if (node === undefined) return;
      const lost = isLost(node, now);
      const evictionHeld = lost && areAllNodesUnhealthy(now);
      const isUnhealthy = lost || memory.taintedAt.size > 0;
      memory.isTroubled = isUnhealthy;
      const silentForMs = Math.max(0, now - memory.seenAt) / memory.slowness;
      const decision = reconcileNode(
        {
          node,
          pods: isUnhealthy ? pods.byIndex(index.node, key) : [],
          silentForMs,
          taintedForMs: new Map([...memory.taintedAt].map(([taint, at]) => [taint, now - at])),
          evictionHeld,
          taintingHeld: !isReady(node) && isEvictionRateLimited(node, now),
        },
        timers,
        context.now,
      );
      const addsEvictionTaint = decision.actions.some((action) => addsNoExecuteTaint(node, action));
      if (addsEvictionTaint) lastEvictionAt.set(zoneOf(node), now);
      await context.execute(
        makeDecision(decision.actions, isUnhealthy ? minDelay(decision.requeueAfterMs, timers.periodMs) : undefined),
      );
      if (addsEvictionTaint) zoneMetrics.tainted(node);
      zoneMetrics.updated((clock.monotonic() - now) / 1000);
    },
  };
}

function evictingTaints({ spec }: Readonly<Node>): Taint[] {
  return (spec?.taints ?? []).filter(({ effect }) => effect === "NoExecute");
}

function heartbeatOf(node: Readonly<Node>, lease: Readonly<Lease> | undefined): string {
  // Use only the heartbeat times, so that this controller's own status writes do not count as heartbeats.
  const heartbeats = (node.status?.conditions ?? []).map((each) => each.lastHeartbeatTime ?? "").sort();
  return `${lease?.spec?.renewTime ?? ""} ${heartbeats.at(-1) ?? ""} ${node.metadata?.uid ?? ""}`;
}
