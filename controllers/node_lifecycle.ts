import type { Lease, Node, Taint } from "../api/gen/types.ts";
import { leases as leasesInfo } from "../api/resources.ts";
import { hollowNodeLabel } from "../api/simulated.ts";
import type { Platform } from "../platform/mod.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { type Action, decide, sooner } from "./core/action.ts";
import {
  addsNoExecuteTaint,
  cancelledEvictions,
  isNodeReady as isReady,
  membershipEvent,
  type NodeTimers,
  reconcileNode,
  taintText,
} from "./core/node_lifecycle.ts";
import { evictionIntervalMs, surveyZones, type ZoneHealth, zoneOf } from "./core/node_zones.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { lookUp } from "./look_up.ts";
import { nodeMetrics } from "./node_metrics.ts";
import { onLatest } from "./owned.ts";
import type { Controller, Enqueue } from "./runner.ts";

export const leaseNamespace = "kube-node-lease";
/** The key of no node. One timer serves all that are well: one for each would keep an idle process awake. */
const rollCall = "";

/** This process's observations of one node, in its own monotonic time. */
interface Memory {
  /** The Lease's renewTime and the status's last heartbeat: changes whenever the kubelet said something. */
  sign: string;
  /** When the sign last changed. */
  signAt: number;
  /** From when its silence counts: `signAt`, or later where the silence was not the node's fault. */
  seenAt: number;
  /** The Lease's renewTime when it was last read from the API. */
  liveRenewTime?: string | undefined;
  /** How many times the usual grace it has. */
  slowness: number;
  /** Lost or tainted: it is looked at in every period. */
  isTroubled: boolean;
  taintedAt: Map<string, number>;
}

/** @param timers `periodMs`: how often a node that is lost or tainted is looked at besides */
export function nodeLifecycleController(
  informers: Informers,
  client: RestClient,
  timers: NodeTimers & {
    readonly periodMs: number;
    readonly hollowSlowness?: (() => number) | undefined;
    readonly isKubeletRunning?: ((node: string, silentMs: number) => boolean) | undefined;
  },
  { clock, metrics }: Pick<Platform, "clock" | "metrics">,
): Controller {
  const { leases, nodes, pods } = informers;
  const memories = new Map<string, Memory>();
  const shown = nodeMetrics(metrics, { list: () => nodes.list(), isReady });
  /** When each zone last gave up a node's pods. */
  const condemnedAt = new Map<string, number>();
  /** When any node said anything. */
  let heardAt = clock.monotonic();
  let survey: { readonly at: number; readonly zones: ReadonlyMap<string, ZoneHealth> } | undefined;
  let wake: Enqueue = () => {};
  /** Events that the node's next turn records. */
  const news = new Map<string, Action[]>();

  function tell(node: Readonly<Node>, events: readonly Action[]): void {
    if (events.length > 0) news.set(keyOf(node), [...news.get(keyOf(node)) ?? [], ...events]);
    wake(keyOf(node));
  }

  function notice(name: string): void {
    const node = nodes.get(name);
    if (node === undefined) return;
    const now = clock.monotonic();
    const sign = signOf(node, leases.get(`${leaseNamespace}/${name}`));
    const memory = memories.getOrInsertComputed(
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
    if (memory.sign !== sign) {
      // After a time in which nobody was heard the fault was probably ours: the others get time to be heard as well.
      if (now - heardAt > timers.graceMs / 2) restartGrace();
      heardAt = now;
      memory.slowness = node.metadata?.labels?.[hollowNodeLabel] === "true" ? timers.hollowSlowness?.() ?? 1 : 1;
      memory.sign = sign;
      memory.signAt = memory.seenAt = now;
    }
    const taints = new Set(evictingTaints(node).map(taintText));
    for (const taint of taints) if (!memory.taintedAt.has(taint)) memory.taintedAt.set(taint, now);
    for (const taint of [...memory.taintedAt.keys()]) if (!taints.has(taint)) memory.taintedAt.delete(taint);
  }

  function restartGrace(): void {
    const now = clock.monotonic();
    for (const each of memories.values()) each.seenAt = now;
  }

  /** The silence may be that of this process's watch, so the API is asked before a node is judged (kubernetes#138698). */
  async function confirmSilence(name: string, memory: Memory, now: number): Promise<void> {
    const node = nodes.get(name);
    if (node === undefined || !isReady(node) || !isLost(node, now)) return;
    const renewTime = (await lookUp<Lease>(client, leasesInfo, name, leaseNamespace))?.spec?.renewTime;
    const known = [undefined, memory.liveRenewTime, leases.get(`${leaseNamespace}/${name}`)?.spec?.renewTime];
    if (!known.includes(renewTime)) memory.seenAt = clock.monotonic();
    memory.liveRenewTime = renewTime;
  }

  /** A busy machine is not a dead one: a kubelet that is known to run gets more time, up to upstream's grace period. */
  function excuse(name: string, memory: Memory, now: number): void {
    const silentMs = now - memory.signAt;
    if (now - memory.seenAt < timers.graceMs * memory.slowness || silentMs >= limits.runningKubeletGraceMs) return;
    // A node that was given up stays lost until it is heard again.
    const node = nodes.get(name);
    if (node !== undefined && isReady(node) && timers.isKubeletRunning?.(name, silentMs)) memory.seenAt = now;
  }

  /** Counted once for all the nodes that are lost together: each for itself would be quadratic. */
  function zones(now: number): ReadonlyMap<string, ZoneHealth> {
    if (survey === undefined || now - survey.at >= timers.periodMs / 2) {
      survey = { at: now, zones: surveyZones(nodes.list(), (node) => isLost(node, now)) };
    }
    return survey.zones;
  }

  /** Every node is silent or not ready: more likely this process is cut off than all of them at once. */
  function isNobodyWell(now: number): boolean {
    return zones(now).values().every(({ ready }) => ready === 0);
  }

  /** Wakes the nodes that have fallen silent. @returns ms until the next one may have */
  function callRoll(): number {
    const now = clock.monotonic();
    let nextMs = timers.graceMs;
    survey = undefined;
    for (const [name, memory] of memories) {
      excuse(name, memory, now);
      const leftMs = memory.seenAt + timers.graceMs * memory.slowness - now;
      if (leftMs > 0) nextMs = Math.min(nextMs, leftMs);
      else if (!memory.isTroubled) wake(name);
    }
    return nextMs + limits.gatherMs;
  }

  function isLost(node: Readonly<Node>, now: number): boolean {
    const memory = memories.get(node.metadata?.name ?? "");
    return !isReady(node) || (memory !== undefined && now - memory.seenAt >= timers.graceMs * memory.slowness);
  }

  /** Whether the node's zone may not give up another one yet. */
  function isHeld(node: Readonly<Node>, now: number): boolean {
    const zone = zoneOf(node);
    const last = condemnedAt.get(zone);
    const interval = evictionIntervalMs(
      zones(now).get(zone) ?? { ready: 0, lost: 0 },
      timers.graceMs * limits.evictionIntervalShare,
    );
    return interval === Infinity || (last !== undefined && now - last < interval);
  }

  return {
    name: "nodelifecycle",
    queueName: "node_lifecycle_controller",
    keys() {
      // A leader that returns was probably without the API, and so were the kubelets.
      restartGrace();
      return [rollCall, ...nodes.list().map(keyOf)];
    },
    subscribe(enqueue) {
      wake = enqueue;
      nodes.subscribe({
        added(node) {
          notice(keyOf(node));
          tell(node, [membershipEvent(node, "RegisteredNode")]);
        },
        updated(old, node) {
          notice(keyOf(node));
          const lifted = evictingTaints(node).length === 0 ? evictingTaints(old) : [];
          tell(
            node,
            lifted.length === 0 ? [] : cancelledEvictions(pods.byIndex(index.node, keyOf(node)), lifted, timers),
          );
        },
        deleted(node) {
          memories.delete(keyOf(node));
          tell(node, [membershipEvent(node, "RemovingNode")]);
        },
      });
      const noticeLease = (lease: Readonly<Lease>) => {
        if (lease.metadata?.namespace === leaseNamespace) notice(lease.metadata.name ?? "");
      };
      onLatest(leases, noticeLease);
    },
    async sync(key, context) {
      if (key === rollCall) return await context.execute(decide([], callRoll()));
      const events = news.get(key);
      if (events !== undefined && news.delete(key)) await context.execute(decide(events));
      notice(key);
      const memory = memories.get(key);
      if (memory === undefined) return;
      const now = clock.monotonic();
      excuse(key, memory, now);
      await confirmSilence(key, memory, now);
      const node = nodes.get(key);
      if (node === undefined) return;
      // With every node silent, this process may be the one that is cut off: wait twice as long before saying so.
      const lost = isLost(node, now);
      const evictionHeld = lost && isNobodyWell(now);
      const troubled = lost || memory.taintedAt.size > 0;
      memory.isTroubled = troubled;
      const silentForMs = Math.max(0, now - memory.seenAt) / memory.slowness;
      const decision = reconcileNode(
        {
          node,
          pods: troubled ? pods.byIndex(index.node, key) : [],
          silentForMs: evictionHeld ? silentForMs / 2 : silentForMs,
          taintedForMs: new Map([...memory.taintedAt].map(([taint, at]) => [taint, now - at])),
          evictionHeld,
          condemnationHeld: !isReady(node) && isHeld(node, now),
        },
        timers,
        context.now,
      );
      const isCondemned = decision.actions.some((action) => addsNoExecuteTaint(node, action));
      if (isCondemned) condemnedAt.set(zoneOf(node), now);
      await context.execute(
        decide(decision.actions, troubled ? sooner(decision.requeueAfterMs, timers.periodMs) : undefined),
      );
      if (isCondemned) shown.condemned(node);
      shown.updated((clock.monotonic() - now) / 1000);
    },
  };
}

function evictingTaints({ spec }: Readonly<Node>): Taint[] {
  return (spec?.taints ?? []).filter(({ effect }) => effect === "NoExecute");
}

function signOf(node: Readonly<Node>, lease: Readonly<Lease> | undefined): string {
  // Not the whole status: this controller's own changes are no sign of life.
  const heartbeats = (node.status?.conditions ?? []).map((each) => each.lastHeartbeatTime ?? "").sort();
  return `${lease?.spec?.renewTime ?? ""} ${heartbeats.at(-1) ?? ""} ${node.metadata?.uid ?? ""}`;
}
