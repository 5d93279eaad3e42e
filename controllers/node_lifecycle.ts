import { findCondition } from "../api/conditions.ts";
import type { Lease, Node } from "../api/gen/types.ts";
import { leases as leasesInfo } from "../api/resources.ts";
import { hollowNodeLabel } from "../api/simulated.ts";
import type { Platform } from "../platform/mod.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { type Action, makeDecision, minDelay } from "./core/action.ts";
import {
  addsNoExecuteTaint,
  isEvictionTaint,
  isNodeReady as isReady,
  markPodsNotReady,
  nodeRegistrationEvent,
  reconcileNode,
} from "./core/node_lifecycle.ts";
import { MonitorPasses, TaintQueue } from "./core/node_monitor.ts";
import { computeZoneHealth, countsForDisruption, evictionIntervalMs, zoneOf } from "./core/node_zones.ts";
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
  /** The Lease's renewTime and the Ready condition's heartbeat. It changes on every kubelet heartbeat. */
  sign: string;
  /** The last renewTime in the informer. It is kept, so that the deletion of the Lease is no heartbeat. */
  renewTime?: string | undefined;
  /** When `sign` last changed. */
  signAt: number;
  /** The start of the grace period: `signAt`, or later if the node was not to blame for missed heartbeats. */
  seenAt: number;
  /** The Lease's renewTime when it was last read from the API. */
  liveRenewTime?: string | undefined;
  /** The status of the Ready condition, and the time of a change that a pass has to notice. */
  ready: string | undefined;
  readyChangedAt: number;
  /** The multiplier for this node's grace period. */
  slowness: number;
  /** The node is unhealthy or tainted, and so is checked in every period. */
  isTroubled: boolean;
  /** The grace period has started again for a slow API, which it does once between two heartbeats. */
  wasExcused: boolean;
}

/**
 * Marks silent nodes and their pods as not ready, and taints the nodes. As upstream, heartbeats, their absence and changes
 * of the Ready condition are noticed only once in `timers.periodMs`, counted from the start of the leadership.
 */
export function nodeLifecycleController(
  informers: Informers,
  client: RestClient,
  timers: {
    /** A node without a heartbeat for longer than this is not ready. */
    readonly graceMs: number;
    readonly periodMs: number;
    /** How often this process renews its own Lease. */
    readonly retryPeriodMs: number;
    /** Whether a silent node is tainted in the pass that marks it Unknown, and not in the next one. */
    readonly taintsAtOnce: boolean;
    readonly evictionIntervalMs?: number | undefined;
    readonly hollowSlowness?: (() => number) | undefined;
    readonly isKubeletRunning?: ((node: string, silentMs: number) => boolean) | undefined;
  },
  { clock, metrics }: Pick<Platform, "clock" | "metrics">,
): Controller {
  const { leases, nodes, pods } = informers;
  const nodeRecords = new Map<string, NodeRecord>();
  const zoneMetrics = nodeMetrics(metrics, { list: () => nodes.list(), isReady });
  const taintIntervalMs = timers.evictionIntervalMs ?? timers.graceMs * limits.evictionIntervalFraction;
  const taintQueues = new Map<string, TaintQueue>();
  let passes = new MonitorPasses(clock.monotonic(), timers.periodMs);
  /** When any Lease last changed. This process renews its own, so a long silence is the API's fault and not a node's. */
  let leaseChangedAt = clock.monotonic();
  const apiSilenceMs = Math.max(
    timers.graceMs * limits.apiSilenceFraction,
    timers.retryPeriodMs * limits.apiSilenceRenewals,
  );
  const isApiSilent = () => clock.monotonic() - leaseChangedAt > apiSilenceMs;
  let leadership: AbortSignal | undefined;
  let judged: { readonly pass: number; readonly heldZones: ReadonlySet<string> } | undefined;
  /** The nodes whose condition is Ready, of those that count for a zone's health. */
  const readyNodes = new Set<string>();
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
    const ready = findCondition(node, "Ready")?.status;
    const record = nodeRecords.getOrInsertComputed(
      name,
      (): NodeRecord => ({
        sign: "",
        signAt: now,
        seenAt: now,
        ready,
        readyChangedAt: ready === "True" ? -Infinity : now,
        slowness: 1,
        isTroubled: false,
        wasExcused: false,
      }),
    );
    record.renewTime = leases.get(`${leaseNamespace}/${name}`)?.spec?.renewTime ?? record.renewTime;
    const heartbeat = heartbeatOf(node, record.renewTime);
    if (record.sign !== heartbeat) {
      record.wasExcused = false;
      record.slowness = node.metadata?.labels?.[hollowNodeLabel] === "true" ? timers.hollowSlowness?.() ?? 1 : 1;
      if (ready === undefined) record.slowness *= limits.startupGraceFactor;
      record.sign = heartbeat;
      record.signAt = record.seenAt = now;
    }
    // The monitor itself writes Unknown, and so need not notice it first.
    if (record.ready !== ready) record.readyChangedAt = ready === "Unknown" && timers.taintsAtOnce ? -Infinity : now;
    record.ready = ready;
  }

  function restartGrace(): void {
    const now = clock.monotonic();
    for (const each of nodeRecords.values()) each.seenAt = now;
  }

  /** Restarts each grace period once, because an API that stays slow must not keep a dead node ready. */
  function excuseSilence(): void {
    for (const each of nodeRecords.values()) {
      if (!each.wasExcused) each.seenAt = clock.monotonic();
      each.wasExcused = true;
    }
  }

  /** A new leader counts grace periods and eviction rates from its own start, as upstream's does. */
  function startLeading(signal: AbortSignal): void {
    const now = clock.monotonic();
    leadership = signal;
    passes = new MonitorPasses(now, timers.periodMs);
    judged = undefined;
    taintQueues.clear();
    restartGrace();
  }

  /** Returns the time until the pass that finds the node's grace period expired, or 0 from then on. */
  function remainingGraceMs({ seenAt, slowness }: NodeRecord, now: number): number {
    return passes.msUntilKnownFor(seenAt, timers.graceMs * slowness, now);
  }

  /** Reads the Lease live before marking a node unhealthy, because the watch may be stalled (kubernetes#138698). */
  async function confirmHeartbeatMissed(name: string, memory: NodeRecord, now: number): Promise<void> {
    const node = nodes.get(name);
    if (node === undefined || !isReady(node) || !isLost(node, now)) return;
    const lease = await getLiveObject<Lease>(client, leasesInfo, name, leaseNamespace).catch((error) => {
      if (isApiSilent()) restartGrace();
      throw error;
    });
    if (isApiSilent() || clock.monotonic() - now > timers.graceMs * limits.slowLeaseReadFraction) excuseSilence();
    const renewTime = lease?.spec?.renewTime;
    const known = [undefined, memory.liveRenewTime, leases.get(`${leaseNamespace}/${name}`)?.spec?.renewTime];
    if (!known.includes(renewTime)) memory.seenAt = clock.monotonic();
    memory.liveRenewTime = renewTime;
  }

  /** Gives a slow but running kubelet more time, up to upstream's grace period. */
  function extendGraceIfRunning(name: string, memory: NodeRecord, now: number): void {
    const heartbeatAgeMs = now - memory.signAt;
    if (remainingGraceMs(memory, now) > 0 || heartbeatAgeMs >= limits.runningKubeletGraceMs) {
      return;
    }
    // A node that is already not ready gets no extension and must send a heartbeat.
    const node = nodes.get(name);
    if (node !== undefined && isReady(node) && timers.isKubeletRunning?.(name, heartbeatAgeMs)) memory.seenAt = now;
  }

  /**
   * Counts the zones' healthy nodes and sets their eviction rates, once in a pass.
   * @returns the zones that must not evict, because no node is healthy and so this process is more likely partitioned. As
   * upstream, a zone in which every node is excluded from this count is never among them.
   */
  function judgeZones(now: number): ReadonlySet<string> {
    const pass = passes.latest(now);
    if (judged?.pass === pass) return judged.heldZones;
    const zones = computeZoneHealth(nodes.list(), (node) => isLost(node, now));
    const isFullDisruption = zones.values().every(({ ready }) => ready === 0);
    const heldZones = new Set(isFullDisruption ? zones.keys() : []);
    for (const zone of new Set([...zones.keys(), ...taintQueues.keys()])) {
      const health = zones.get(zone) ?? { ready: 0, lost: 0 };
      taintQueueOf(zone).setInterval(heldZones.has(zone) ? Infinity : evictionIntervalMs(health, taintIntervalMs), now);
    }
    judged = { pass, heldZones };
    return heldZones;
  }

  function noteReadiness(name: string): void {
    const node = nodes.get(name);
    if (node !== undefined && isReady(node) && countsForDisruption(node)) readyNodes.add(name);
    else if (readyNodes.delete(name) && readyNodes.size === 0) {
      for (const each of nodes.list().filter(hasEvictionTaint)) enqueueNode(keyOf(each));
    }
  }

  function taintQueueOf(zone: string): TaintQueue {
    return taintQueues.getOrInsertComputed(zone, () => new TaintQueue(taintIntervalMs));
  }

  /** Takes a node out of every zone's queue but `except`, and wakes the node behind it. */
  function leaveTaintQueues(name: string, except?: TaintQueue): void {
    for (const queue of taintQueues.values()) {
      if (queue === except) continue;
      const wasFirst = queue.first === name;
      queue.remove(name);
      if (wasFirst && queue.first !== undefined) enqueueNode(queue.first);
    }
  }

  /** Requeues the nodes whose grace period has expired. @returns the ms until the next one can expire */
  function checkAllNodes(): number {
    const now = clock.monotonic();
    let nextMs = timers.graceMs;
    for (const [name, memory] of nodeRecords) {
      extendGraceIfRunning(name, memory, now);
      const remainingMs = remainingGraceMs(memory, now);
      if (remainingMs > 0) nextMs = Math.min(nextMs, remainingMs);
      else if (!memory.isTroubled) enqueueNode(name);
    }
    return nextMs + limits.batchDelayMs;
  }

  function isLost(node: Readonly<Node>, now: number): boolean {
    const memory = nodeRecords.get(node.metadata?.name ?? "");
    return !isReady(node) || (memory !== undefined && remainingGraceMs(memory, now) === 0);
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
          noteReadiness(keyOf(node));
          queueEvents(node, [nodeRegistrationEvent(node, "RegisteredNode")]);
        },
        updated(_, node) {
          observeNode(keyOf(node));
          noteReadiness(keyOf(node));
          enqueue(keyOf(node));
        },
        deleted(node) {
          nodeRecords.delete(keyOf(node));
          noteReadiness(keyOf(node));
          leaveTaintQueues(keyOf(node));
          queueEvents(node, [nodeRegistrationEvent(node, "RemovingNode")]);
        },
      });
      const onLease = (lease: Readonly<Lease>) => {
        // The first heartbeat after an outage comes a moment before the others.
        if (isApiSilent()) excuseSilence();
        leaseChangedAt = clock.monotonic();
        if (lease.metadata?.namespace === leaseNamespace) observeNode(lease.metadata.name ?? "");
      };
      onLatestState(leases, onLease);
    },
    async sync(key, context) {
      if (context.signal !== leadership) startLeading(context.signal);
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
      const isChangeUnnoticed = passes.msUntilKnownFor(memory.readyChangedAt, 0, now) > 0;
      const isUnhealthy = lost || isChangeUnnoticed || hasEvictionTaint(node);
      // The pass after a node's recovery judges the zones too, because their rates may change with it.
      const isHeld = (isUnhealthy || memory.isTroubled) && judgeZones(now).has(zoneOf(node));
      memory.isTroubled = isUnhealthy;
      const queue = !isChangeUnnoticed && lacksEvictionTaint(node) ? taintQueueOf(zoneOf(node)) : undefined;
      leaveTaintQueues(key, queue);
      const turnMs = queue?.wait(key, now) ?? Infinity;
      // After an outage of the API, every heartbeat in the cache is too old although the nodes are healthy. So a taint
      // goes only once their conditions say that all are lost.
      const keepsTaint = hasEvictionTaint(node) && readyNodes.size > 0;
      const decision = reconcileNode(
        {
          node,
          silentForMs: passes.knownForMs(memory.seenAt, now) / memory.slowness,
          evictionHeld: lost && isHeld && !keepsTaint,
          taintingHeld: turnMs > 0,
          isChangeUnnoticed,
          hasLease: memory.renewTime !== undefined,
        },
        timers.graceMs,
        context.now,
      );
      const addsEvictionTaint = decision.actions.some((action) => addsNoExecuteTaint(node, action));
      const recheckMs = Math.min(passes.msUntilNext(clock.monotonic()), turnMs > 0 ? turnMs : Infinity);
      const requeueAfterMs = isUnhealthy ? minDelay(decision.requeueAfterMs, recheckMs) : undefined;
      try {
        await context.execute(makeDecision(decision.actions, requeueAfterMs));
        if (addsEvictionTaint) {
          queue?.tainted(now);
          zoneMetrics.tainted(node);
        }
      } finally {
        // A node whose write fails goes to the back of the queue, so that it cannot hold up the others.
        if (turnMs === 0) leaveTaintQueues(key);
        // The pods must stop getting traffic even if the node cannot be tainted.
        if (lost) {
          await context.execute(makeDecision(markPodsNotReady(node, pods.byIndex(index.node, key), context.now)));
        }
      }
      zoneMetrics.updated((clock.monotonic() - now) / 1000);
    },
  };
}

function lacksEvictionTaint(node: Readonly<Node>): boolean {
  const ready = findCondition(node, "Ready")?.status;
  return (ready === "False" || ready === "Unknown") && !hasEvictionTaint(node);
}

function hasEvictionTaint({ spec }: Readonly<Node>): boolean {
  return spec?.taints?.some(isEvictionTaint) === true;
}

/**
 * Only the kubelet's own signs count. This controller's writes leave the heartbeat time alone, and other conditions may
 * belong to an agent that outlives the kubelet, such as node-problem-detector.
 */
function heartbeatOf(node: Readonly<Node>, renewTime = ""): string {
  const posted = node.status?.conditions?.find(({ type }) => type === "Ready");
  return `${renewTime} ${posted === undefined ? "none" : posted.lastHeartbeatTime} ${node.metadata?.uid}`;
}
