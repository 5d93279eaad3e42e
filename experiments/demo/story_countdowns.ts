/** Follows the timers that run against a lost node and its pods, and the controller manager that runs them. */
import type { Countdown } from "../../addons/dashboard/demo_types.ts";
import { parseTime } from "../../api/time.ts";
import type { LeaseObject } from "../../client/mod.ts";
import type { ComponentState } from "../../cluster/host/faults/mod.ts";
import { type ClusterTimers, isReady } from "../../cluster/model/mod.ts";
import type { Clock } from "../../platform/mod.ts";
import type { ClusterView } from "../engine/observers/cluster_view.ts";
import type { Timeline } from "../engine/observers/timeline.ts";
import { evictionCountdowns } from "./story_symptoms.ts";

export class StoryCountdowns {
  readonly #view: ClusterView;
  readonly #timeline: Timeline;
  readonly #timers: ClusterTimers;
  readonly #clock: Clock;
  /** When a controller manager was last seen to take over. A new one starts its timers anew. */
  #electedAtMs = -Infinity;
  /** When the Lease of the controller manager was last seen to be renewed. */
  #renewedAtMs = -Infinity;
  #leadingManagers: ReadonlySet<string> | undefined;

  constructor(view: ClusterView, timeline: Timeline, timers: ClusterTimers, clock: Clock) {
    this.#view = view;
    this.#timeline = timeline;
    this.#timers = timers;
    this.#clock = clock;
  }

  /** Call this once the view knows the cluster's objects. */
  start(): void {
    this.#renewedAtMs = this.#clock.monotonic();
    this.#view.leases.subscribe({ updated: (_, lease) => this.#onLease(lease) });
  }

  #onLease({ metadata, spec }: Readonly<LeaseObject>): void {
    if (metadata?.name === "kube-controller-manager" && spec?.holderIdentity) {
      this.#renewedAtMs = this.#clock.monotonic();
    }
  }

  /**
   * A controller manager that has missed its deadline starts again even if it gets its own Lease back, so its role counts.
   * @returns the controller managers that have taken over since the last call
   */
  followControllers(states: readonly ComponentState[]): string[] {
    const before = this.#leadingManagers;
    const leading = states.filter(({ name, role }) => name.startsWith("controller-manager") && role === "leader");
    this.#leadingManagers = new Set(leading.map(({ name }) => name));
    const elected = before === undefined ? [] : [...this.#leadingManagers.difference(before)];
    if (elected.length > 0) this.#electedAtMs = this.#clock.monotonic();
    return elected;
  }

  /** A heartbeat from before the story began is known only by the time in its Lease. */
  heartbeatOf(node: string): number | undefined {
    const renewedAtMs = parseTime(this.#view.leases.get(`kube-node-lease/${node}`)?.spec?.renewTime ?? "");
    return this.#timeline.heartbeatOf(node) ??
      (renewedAtMs && renewedAtMs - this.#clock.now() + this.#clock.monotonic());
  }

  /** Returns, for each lost node that is still Ready, the milliseconds since its last heartbeat. */
  silences(lostNodes: Iterable<string>): Map<string, number> {
    const silences = new Map<string, number>();
    for (const name of lostNodes) {
      const node = this.#view.nodes.get(name);
      const heartbeatAtMs = this.heartbeatOf(name);
      if (node && isReady(node) && heartbeatAtMs !== undefined) {
        silences.set(name, this.#clock.monotonic() - heartbeatAtMs);
      }
    }
    return silences;
  }

  /** Returns the countdowns to evictions, as they stood `agoMs` ago. */
  evictions(agoMs = 0): Countdown[] {
    const wallMs = this.#clock.now();
    return evictionCountdowns(this.#view, wallMs - agoMs, wallMs - (this.#clock.monotonic() - this.#electedAtMs));
  }

  /** Returns the countdowns to NotReady and to evictions. None runs while no controller manager renews its Lease. */
  running(lostNodes: Iterable<string>): Countdown[] {
    const nowMs = this.#clock.monotonic();
    if (nowMs - this.#renewedAtMs > this.#timers.leaderElection.renewDeadlineMs) return [];
    const graceMs = this.#timers.node.monitorGraceMs;
    const untilNotReady = Array.from(this.silences(lostNodes), ([node, silenceMs]): Countdown => {
      const leftMs = Math.max(0, graceMs - Math.min(silenceMs, nowMs - this.#electedAtMs));
      return { node, until: "NotReady", leftMs, totalMs: graceMs };
    });
    return [...untilNotReady, ...this.evictions()];
  }
}
