import type { Pod } from "../../api/gen/types.ts";
import { isCriticalPod } from "../../api/pods.ts";
import { poll } from "../../platform/async/mod.ts";
import type { Platform, Timer } from "../../platform/mod.ts";
import { evictionMessage } from "../core/eviction/messages.ts";
import { type Candidate, type PodUsage, rankForEviction } from "../core/eviction/rank.ts";
import { storageEvictionMessage, storageSignalOf } from "../core/eviction/storage_limits.ts";
import {
  type Observations,
  type Pressure,
  pressuresOf,
  signals,
  type StarvedResource,
  type Threshold,
  thresholdAmount,
  thresholdsMet,
} from "../core/eviction/thresholds.ts";
import type { PodFailure } from "../core/types.ts";
import * as limits from "../limits.ts";

export interface EvictionConfig {
  readonly thresholds: readonly Threshold[];
  /** How long a condition stays after it was last observed. */
  readonly transitionMs: number;
  /**
   * A lock file that serializes evictions among the kubelets of one host, so they do not over-evict. Null if this is
   * the only kubelet.
   */
  readonly turnFile: string | null;
}

/** A pod that holds node resources. */
export interface EvictablePod {
  readonly pod: Readonly<Pod>;
  /** Starts the eviction. @return false if the pod is already terminating */
  evict(failure: PodFailure): boolean;
  /** Returns whether all of the pod's resources have been released. */
  isGone(): boolean;
}

export interface EvictionDeps extends Pick<Platform, "clock" | "timers" | "disk" | "log"> {
  readonly observe: () => Promise<Observations>;
  readonly pods: () => readonly EvictablePod[];
  /** Counts an eviction by its signal, such as `memory.available`. */
  readonly onEvicted?: (signal: string) => void;
  /** Measures a pod's storage usage. Returns null if the pod has no storage limits. */
  readonly storageOf: (pod: Readonly<Pod>) => Promise<Parameters<typeof storageEvictionMessage>[1] | null>;
  /** Returns a lookup of per-pod usage, or null if the resource is not tracked and pods cannot be ranked. */
  readonly usageOf: (resource: StarvedResource) => Promise<((pod: Readonly<Pod>) => PodUsage | null) | null>;
  /** Frees disk space without evicting pods, stopping once `isEnough` returns true. */
  readonly reclaimDisk: (isEnough: () => Promise<boolean>) => Promise<void>;
  readonly onPressures: (pressures: readonly Pressure[]) => void;
  /** Emits a Warning event on the node. */
  readonly warn: (reason: string, message: string) => void;
}

const reason = "Evicted";
/** The grace period of a hard eviction, as upstream. */
const graceSeconds = 1;

/** Monitors the node's free resources, sets its pressure conditions, and evicts pods one at a time as needed. */
export class EvictionManager {
  readonly #config: EvictionConfig;
  readonly #deps: EvictionDeps;
  readonly #seenAtMs = new Map<Pressure, number>();
  #pressures: readonly Pressure[] = [];
  #timer: Timer | null = null;
  #diskCheckIntervalMs = Infinity;
  #isDiskShort = false;
  #stopped = false;

  constructor(config: EvictionConfig, deps: EvictionDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  /** Resolves when the node's conditions are known. */
  async start(): Promise<void> {
    await this.#observe().catch((error) => this.#warn(error));
    this.#schedule();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  get pressures(): readonly Pressure[] {
    return this.#pressures;
  }

  /** Schedules the next check. @param dueAtMs the monotonic time of the next full eviction pass */
  #schedule(dueAtMs = this.#deps.clock.monotonic() + limits.evictionPeriodMs): void {
    if (this.#stopped) return;
    const { clock, timers } = this.#deps;
    const delayMs = Math.min(this.#diskCheckIntervalMs, dueAtMs - clock.monotonic());
    this.#timer = timers.schedule(Math.max(0, delayMs), () => {
      const wasShort = this.#isDiskShort;
      const check = async () => {
        if (clock.monotonic() < dueAtMs) {
          await this.#observe();
          if (wasShort || !this.#isDiskShort) return dueAtMs;
        }
        await this.#runEvictionPass();
        return undefined;
      };
      void check().catch((error) => this.#warn(error)).then((next) => this.#schedule(next ?? undefined));
    });
  }

  /**
   * Shortens the check interval as the disk fills. Otherwise a fast writer could fill it between two passes, and the
   * store's WAL shares that disk.
   */
  #updateDiskCheckInterval(observations: Observations): void {
    const threshold = this.#config.thresholds.find(({ signal }) => signal === "nodefs.available");
    const disk = observations.get("nodefs.available");
    if (threshold === undefined || disk === undefined) return;
    const spareBytes = disk.available - thresholdAmount(threshold, disk);
    this.#isDiskShort = spareBytes < 0;
    this.#diskCheckIntervalMs = Math.max(limits.minDiskCheckMs, spareBytes / limits.fastestWriteBytesPerMs);
  }

  #warn(error: unknown): void {
    this.#deps.log.warn("failed to read the eviction signals", { error: String(error) });
  }

  async #observe(): Promise<{ met: readonly Threshold[]; observations: Observations }> {
    const { observe, clock, onPressures } = this.#deps;
    const { thresholds, transitionMs } = this.#config;
    const observations = await observe();
    this.#updateDiskCheckInterval(observations);
    const metThresholds = thresholdsMet(thresholds, observations);
    const pressures = pressuresOf(metThresholds, this.#seenAtMs, clock.monotonic(), transitionMs);
    if (pressures.join() !== this.#pressures.join()) {
      this.#pressures = pressures;
      onPressures(pressures);
    }
    return { met: metThresholds, observations };
  }

  async #runEvictionPass(): Promise<void> {
    const { warn, reclaimDisk } = this.#deps;
    const { met } = await this.#observe();
    if (await this.#enforceLimits() || met[0] === undefined || this.#stopped) return;
    const { condition, resource } = signals[met[0].signal];
    warn("EvictionThresholdMet", `Attempting to reclaim ${resource}`);
    const isEnough = async () => (await this.#observe()).met.length === 0;
    if (condition === "DiskPressure") {
      await reclaimDisk(isEnough);
      if (await isEnough()) return;
    }
    await this.#withHostLock(() => this.#evictOne());
  }

  /** Evicts pods that exceed their storage limits. @return whether any pod was evicted */
  async #enforceLimits(): Promise<boolean> {
    let hasEvicted = false;
    for (const { pod, evict } of this.#candidates()) {
      const storage = await this.#deps.storageOf(pod).catch((error) => void this.#warn(error)) ?? null;
      const message = storage === null ? null : storageEvictionMessage(pod, storage);
      if (message === null || !evict({ reason, message, graceSeconds, maySucceed: true })) continue;
      this.#deps.onEvicted?.(storageSignalOf(message));
      hasEvicted = true;
    }
    return hasEvicted;
  }

  /** Returns the pods that may be evicted, which excludes critical pods. */
  #candidates(): EvictablePod[] {
    return this.#deps.pods().filter(({ pod }) => !isCriticalPod(pod));
  }

  /** Runs `work` unless another kubelet on this host is evicting, since its eviction may free enough. */
  async #withHostLock(work: () => Promise<void>): Promise<void> {
    const { turnFile } = this.#config;
    if (turnFile === null) return await work();
    const evictionLock = await this.#deps.disk.tryLock(turnFile, { shared: false });
    if (evictionLock === null) return;
    try {
      await work();
    } finally {
      evictionLock.release();
    }
  }

  /** Evicts one pod. The signals are read again, because another kubelet may have just freed resources. */
  async #evictOne(): Promise<void> {
    const { met, observations } = await this.#observe();
    if (met[0] === undefined) return;
    const { resource } = signals[met[0].signal];
    const usageOf = await this.#deps.usageOf(resource);
    if (usageOf === null) return;
    const candidates = this.#candidates().map((each): Candidate & { each: EvictablePod } => (
      { each, pod: each.pod, usage: usageOf(each.pod) }
    ));
    for (const { each, pod, usage } of rankForEviction(candidates, resource)) {
      const message = evictionMessage(pod, usage, resource, met, observations);
      if (!each.evict({ reason, message, graceSeconds, disruption: message, maySucceed: true })) continue;
      this.#deps.onEvicted?.(met[0].signal);
      return await this.#untilGone(each);
    }
  }

  /** Waits for the pod to be removed, because its resources are free only then. */
  async #untilGone(pod: EvictablePod): Promise<void> {
    const options = { timeoutMs: limits.evictedStopTimeoutMs, intervalMs: limits.evictedPollMs };
    await poll(this.#deps, options, () => this.#stopped || pod.isGone());
  }
}
