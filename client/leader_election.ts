import { renewalDelayMs } from "../base/aligned_delay.ts";
import { type Prng, prng } from "../base/prng.ts";
import type { KubeObject } from "../api/meta.ts";
import { leases } from "../api/resources.ts";
import { formatMicroTime } from "../api/time.ts";
import type { Clock, Component, Gauge, Log, Metrics, Random, Timer, Timers } from "../platform/mod.ts";
import { isAlreadyExists, isConflict, isNotFound } from "./errors.ts";
import { createInformer } from "./informer.ts";
import { atLeast } from "./resource_version.ts";
import type { Informer, RestClient } from "./types.ts";

/** The fields of a coordination.k8s.io/v1 Lease that leader election uses. */
export interface LeaseObject extends KubeObject {
  spec?: {
    holderIdentity?: string;
    leaseDurationSeconds?: number;
    acquireTime?: string;
    renewTime?: string;
    leaseTransitions?: number;
  };
}

export interface LeaderElectionConfig {
  readonly namespace: string;
  readonly name: string;
  /** Unique among the candidates. */
  readonly identity: string;
  /** How long candidates wait after the last observed renewal before taking over. */
  readonly leaseDurationMs: number;
  /** The leader steps down if it cannot renew for this long. Must be less than `leaseDurationMs`. */
  readonly renewDeadlineMs: number;
  /**
   * The interval between renewals (a quarter of it after a failure) and between acquire attempts. Must be less than
   * `renewDeadlineMs`.
   */
  readonly retryPeriodMs: number;
  /** Aligns renewals to the wall clock, so that processes on one machine wake together. Default false. */
  readonly alignsRenewals?: boolean | undefined;
  /**
   * Takes over as slowly as client-go does: the candidate polls the Lease instead of watching it, and waits for the
   * expiry of one that an earlier process held under the same identity, or that it has failed to renew. Default false.
   */
  readonly waitsForExpiry?: boolean | undefined;
  /** Called each time this candidate becomes leader. `leadership` aborts when leadership is lost. */
  readonly onStartedLeading: (leadership: AbortSignal) => void;
  readonly onStoppedLeading?: () => void;
  /** Called when a new leader is observed, including this candidate. */
  readonly onNewLeader?: (identity: string) => void;
}

export interface LeaderElectionDeps {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Pick<Random, "next" | "int">;
  readonly log: Log;
  readonly metrics: Metrics;
}

export interface LeaderElection extends Component {
  readonly isLeader: boolean;
  /**
   * Whether the renew deadline has passed, but the timer that ends the term has not yet run. That is the state of a leader
   * that resumes after a long pause.
   */
  readonly isOverdue: boolean;
  /** The last observed leader's identity, or "" if none is known. */
  readonly leader: string;
}

/**
 * Runs Lease-based leader election until stopped, rejoining after each term. A term also ends if its Lease is deleted,
 * or set back by a restore. As in client-go, a candidate takes over once it has seen the Lease unchanged for its
 * duration, by its own monotonic clock; the Lease's timestamps are informational. Candidates also watch the Lease, so
 * they take it as soon as it is released or expires. There is no fencing: a paused leader may write for up to
 * `leaseDurationMs - renewDeadlineMs` minus its pause, so leaders must write with preconditions. `stop` releases the Lease if it is held.
 * @example
 * ```ts
 * import type { RestClient } from "sauropod/client";
 * import { createNodePlatform } from "sauropod/node";
 * declare const client: RestClient, work: (untilLost: AbortSignal) => void;
 * const lease = { namespace: "default", name: "mine", identity: crypto.randomUUID() };
 * const timing = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };
 * const platform = createNodePlatform({ component: "mine" });
 * const election = runLeaderElection({ ...lease, ...timing, onStartedLeading: work }, { ...platform, client });
 * ```
 */
export function runLeaderElection(config: LeaderElectionConfig, deps: LeaderElectionDeps): LeaderElection {
  return new Election(config, deps);
}

/**
 * Releases the Lease on behalf of a holder whose process is known to have exited, so that other candidates need not
 * wait for it to expire. Returns false, and changes nothing, if that holder does not have the Lease.
 * @example
 * ```ts
 * import type { RestClient } from "sauropod/client";
 * import { createNodePlatform } from "sauropod/node";
 * declare const client: RestClient;
 * const { clock } = createNodePlatform({ component: "mine" });
 * await releaseLease(client, { namespace: "default", name: "mine", holder: "replica-1" }, clock);
 * ```
 */
export async function releaseLease(
  client: RestClient,
  lock: { readonly namespace: string; readonly name: string; readonly holder: string },
  clock: Clock,
): Promise<boolean> {
  try {
    const lease = await client.get<LeaseObject>(leases, lock.name, lock.namespace);
    if (lease.spec?.holderIdentity !== lock.holder) return false;
    await client.update(leases, released(lease, clock.now()));
    return true;
  } catch (error) {
    if (isConflict(error) || isNotFound(error)) return false;
    throw error;
  }
}

/** client-go's candidates poll after one retry period, plus up to this many more. */
const pollJitterFactor = 1.2;

class Election implements LeaderElection {
  readonly ready: Promise<void> = Promise.resolve();
  readonly #config: LeaderElectionConfig;
  readonly #deps: LeaderElectionDeps;
  readonly #informer: Informer<LeaseObject>;
  /** The election has a generator of its own, so that in a simulation nothing else can shift its polls. */
  readonly #jitter: Prng;
  readonly #stop = new AbortController();
  readonly #done: Promise<void>;
  /** The latest observed Lease, and the monotonic time at which that version was first seen. */
  #observed: LeaseObject | null = null;
  #observedAt = 0;
  /** The monotonic time at which the last successful write of the Lease was sent. */
  #renewedAt = 0;
  /** The Lease as this candidate last wrote it. */
  #written: LeaseObject | null = null;
  /** Whether this term's Lease has turned out to be deleted, or set back by a restore. */
  #wasLeaseLost = false;
  #announcedLeader = "";
  readonly #status: Pick<Gauge, "set">;
  #leadership: AbortController | null = null;
  /** Whether a Lease that names this candidate's identity is its own, and not that of an earlier process. */
  #ownsIdentity: boolean;
  /**
   * The `acquireTime` of a term under this identity that has ended, in this process or an earlier one. It is undefined until
   * the first attempt to acquire the Lease.
   */
  #endedTerm: string | undefined;
  #wake: () => void = () => {};

  constructor(config: LeaderElectionConfig, deps: LeaderElectionDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#jitter = prng(deps.random.int(2 ** 32));
    this.#ownsIdentity = config.waitsForExpiry !== true;
    this.#status = deps.metrics.gauge("leader_election_master_status", "1 while this one holds the Lease, by its name.")
      .with({ name: config.name });
    this.#status.set(0);
    this.#informer = createInformer<LeaseObject>(
      deps.client,
      leases,
      { namespace: config.namespace, fieldSelector: `metadata.name=${config.name}` },
      deps,
    );
    this.#informer.subscribe({
      added: (lease) => this.#observeUnlessOlder(lease),
      updated: (_old, lease) => this.#observeUnlessOlder(lease),
      deleted: () => this.#onLeaseDeleted(),
    });
    if (config.waitsForExpiry !== true) this.#informer.start();
    this.#done = this.#run();
  }

  get isLeader(): boolean {
    return this.#leadership !== null;
  }

  get isOverdue(): boolean {
    return this.isLeader && this.#untilDeadlineMs() <= 0;
  }

  get leader(): string {
    return this.#announcedLeader;
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#wake();
    await this.#done;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    try {
      while (!signal.aborted) {
        if (!await (this.#config.waitsForExpiry ? this.#acquireByPolling() : this.#acquire())) return;
        // If the response was so late that the renewal is overdue, another candidate may lead already.
        if (this.#untilDeadlineMs() > 0) await this.#lead();
      }
    } finally {
      this.#informer.stop();
    }
  }

  /** Waits until the Lease is acquired. Returns false if the election was stopped. */
  async #acquire(): Promise<boolean> {
    const { retryPeriodMs } = this.#config;
    while (!this.#stop.signal.aborted) {
      const heldForMs = this.#heldByOtherForMs();
      if (heldForMs <= 0) {
        if (await this.#tryAcquireOrRenew()) return true;
        // The attempt failed. Back off with jitter, since the other candidates retry at the same time.
        if (this.#heldByOtherForMs() <= 0) await this.#sleep(retryPeriodMs * (0.25 + 0.75 * this.#jitter.next()));
        continue;
      }
      // Sleep until the Lease expires. The watch wakes us earlier if the holder changes, so no polling is needed.
      await this.#sleep(heldForMs + this.#jitter.next() * Math.min(20, retryPeriodMs / 4));
    }
    return false;
  }

  async #acquireByPolling(): Promise<boolean> {
    while (!this.#stop.signal.aborted) {
      const isRead = await this.#read().then(() => true, () => false);
      if (isRead && await this.#tryAcquireOrRenew()) return true;
      await this.#sleep(this.#config.retryPeriodMs * (1 + pollJitterFactor * this.#jitter.next()), true);
    }
    return false;
  }

  async #lead(): Promise<void> {
    const { clock, log } = this.#deps;
    const { renewDeadlineMs, retryPeriodMs, identity, name } = this.#config;
    const leadership = new AbortController();
    this.#leadership = leadership;
    this.#wasLeaseLost = false;
    this.#status.set(1);
    log.info("became leader", { lease: name, identity });
    this.#config.onStartedLeading(leadership.signal);
    let failed = false;
    while (!this.#stop.signal.aborted) {
      // Only `stop` interrupts this sleep, so that watch events for our own renewals do not trigger another.
      const periodMs = this.#config.alignsRenewals ? renewalDelayMs(clock.now(), retryPeriodMs) : retryPeriodMs;
      const leftMs = this.#untilDeadlineMs();
      await this.#sleep(failed || leftMs <= periodMs ? Math.min(retryPeriodMs / 4, leftMs) : periodMs, true);
      if (this.#stop.signal.aborted) break;
      const remainingMs = this.#untilDeadlineMs();
      if (remainingMs <= 0 || this.#heldByOtherForMs() > 0) break;
      failed = !(await withTimeout(this.#deps.timers, this.#tryAcquireOrRenew(), remainingMs) ?? false);
      // After a restore, or a time without a Lease in which another may have led, the leader's memory is no longer true.
      if (this.#wasLeaseLost || this.#untilDeadlineMs() <= 0) break;
    }
    this.#leadership = null;
    this.#endedTerm = this.#ownTermOf(this.#written);
    this.#status.set(0);
    leadership.abort();
    log.info("stopped leading", { lease: name, identity });
    this.#config.onStoppedLeading?.();
    if (this.#stop.signal.aborted) await withTimeout(this.#deps.timers, this.#release(), renewDeadlineMs);
    else if (this.#config.waitsForExpiry && failed && !this.#wasLeaseLost) {
      // A component of Kubernetes exits now, and its next process waits for the expiry from its own first read.
      this.#ownsIdentity = false;
      this.#observed = null;
    }
  }

  #untilDeadlineMs(): number {
    return this.#renewedAt + this.#config.renewDeadlineMs - this.#deps.clock.monotonic();
  }

  /** Makes one attempt to acquire or renew the Lease, and returns whether it succeeded. Never rejects. */
  async #tryAcquireOrRenew(): Promise<boolean> {
    const { client, clock, log } = this.#deps;
    const { namespace, name, identity } = this.#config;
    try {
      // Use the cached Lease first. If it is stale, the update fails with a conflict.
      const currentLease = this.#observed ?? await this.#read();
      if (this.isLeader && !continues(currentLease, this.#written)) {
        this.#wasLeaseLost = true;
        return false;
      }
      if (this.#heldByOtherForMs() > 0) return false;
      this.#ownsIdentity = true;
      this.#endedTerm ??= this.#ownTermOf(currentLease);
      const sentAt = clock.monotonic();
      const spec = this.#spec(currentLease, clock.now());
      const written = currentLease === null
        ? await client.create<LeaseObject>(leases, { metadata: { name, namespace }, spec })
        : await client.update<LeaseObject>(leases, { ...currentLease, spec });
      this.#observeUnlessOlder(written);
      // The response to an attempt that an earlier term gave up may arrive late.
      if (sentAt >= this.#renewedAt) {
        this.#renewedAt = sentAt;
        this.#written = written;
      }
      return this.#observed?.spec?.holderIdentity === identity;
    } catch (error) {
      log.debug("cannot acquire the Lease", { lease: name, error: String(error) });
      // These errors mean that the cached Lease is stale, so reread it before the next attempt.
      if (isConflict(error) || isAlreadyExists(error) || isNotFound(error)) await this.#read().catch(() => null);
      return false;
    }
  }

  async #read(): Promise<LeaseObject | null> {
    const { namespace, name } = this.#config;
    const known = this.#observed;
    try {
      const lease = await this.#deps.client.get<LeaseObject>(leases, name, namespace);
      // A read is at least as new as all that was known when it was sent, unless a restore has set the Lease back.
      if (known !== null && isOlder(lease, known)) {
        this.#wasLeaseLost = true;
        this.#observe(lease);
      } else this.#observeUnlessOlder(lease);
      return lease;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      this.#observed = null;
      return null;
    }
  }

  async #release(): Promise<void> {
    const lease = this.#observed;
    if (lease === null || lease.spec?.holderIdentity !== this.#config.identity) return;
    try {
      await this.#deps.client.update(leases, released(lease, this.#deps.clock.now()));
    } catch (error) {
      this.#deps.log.debug("lease not released; it will expire", { error: String(error) });
    }
  }

  /** Returns the time left on another holder's Lease, or 0 if it is free, expired, ours or unknown. */
  #heldByOtherForMs(): number {
    const spec = this.#observed?.spec;
    const holder = spec?.holderIdentity ?? "";
    if (holder === "" || (holder === this.#config.identity && this.#ownsIdentity)) return 0;
    // The Lease's duration is rounded up to seconds, so prefer our configured one, which candidates share.
    const durationMs = Math.max(this.#config.leaseDurationMs, ((spec?.leaseDurationSeconds ?? 0) - 1) * 1000);
    return Math.max(0, this.#observedAt + durationMs - this.#deps.clock.monotonic());
  }

  /** Ignores a version that was overtaken on its way, since responses and watch events arrive in any order. */
  #observeUnlessOlder(lease: LeaseObject): void {
    if (this.#observed === null || !isOlder(lease, this.#observed)) this.#observe(lease);
  }

  #observe(lease: LeaseObject): void {
    const before = this.#observed;
    if (before?.metadata?.resourceVersion === lease.metadata?.resourceVersion && before !== null) return;
    this.#observed = lease;
    this.#observedAt = this.#deps.clock.monotonic();
    const holder = lease.spec?.holderIdentity ?? "";
    if (holder !== "" && holder !== this.#announcedLeader) this.#config.onNewLeader?.(holder);
    if (holder !== "") this.#announcedLeader = holder;
    // A renewal only extends the expiry, so wake the candidate only when the holder changes or is empty.
    if (holder === "" || holder !== before?.spec?.holderIdentity) this.#wake();
  }

  #onLeaseDeleted(): void {
    this.#observed = null;
    this.#wake();
  }

  /** Returns the `acquireTime` of a Lease that names this candidate, or else "". */
  #ownTermOf(lease: LeaseObject | null): string {
    return lease?.spec?.holderIdentity === this.#config.identity ? lease.spec.acquireTime ?? "" : "";
  }

  /** Each term is a transition, as in Kubernetes, whose components exit when a term ends and return with a new identity. */
  #spec(known: LeaseObject | null, now: number): NonNullable<LeaseObject["spec"]> {
    const { identity, leaseDurationMs } = this.#config;
    const term = this.#ownTermOf(known);
    const isHolder = term !== "" && term !== this.#endedTerm;
    const transitions = known?.spec?.leaseTransitions ?? 0;
    return {
      holderIdentity: identity,
      leaseDurationSeconds: Math.max(1, Math.ceil(leaseDurationMs / 1000)),
      acquireTime: isHolder ? term : formatMicroTime(now),
      renewTime: formatMicroTime(now),
      leaseTransitions: known === null || isHolder ? transitions : transitions + 1,
    };
  }

  /** Sleeps for `delayMs` or until woken. With `wakeOnlyOnStop`, Lease changes do not wake it. */
  async #sleep(delayMs: number, wakeOnlyOnStop = false): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer: Timer = this.#deps.timers.schedule(delayMs, resolve);
    this.#wake = () => {
      if (!wakeOnlyOnStop || this.#stop.signal.aborted) resolve();
    };
    if (this.#stop.signal.aborted) resolve();
    await promise;
    timer.cancel();
    this.#wake = () => {};
  }
}

/** Returns the Lease as client-go releases it: with no holder and a one-second duration. */
function released(lease: LeaseObject, now: number): LeaseObject {
  return {
    ...lease,
    spec: {
      ...lease.spec,
      holderIdentity: "",
      leaseDurationSeconds: 1,
      acquireTime: formatMicroTime(now),
      renewTime: formatMicroTime(now),
    },
  };
}

/** Returns whether `lease` is the `written` one, or a later version of it. */
function continues(lease: LeaseObject | null, written: LeaseObject | null): boolean {
  if (lease === null || written === null) return false;
  return lease.metadata?.uid === written.metadata?.uid && !isOlder(lease, written);
}

function isOlder(a: LeaseObject, b: LeaseObject): boolean {
  const x = a.metadata?.resourceVersion ?? "";
  const y = b.metadata?.resourceVersion ?? "";
  return !atLeast(x, y);
}

/** Resolves to the result of `work`, or to undefined after `limitMs`. */
async function withTimeout<T>(timers: Timers, work: Promise<T>, limitMs: number): Promise<T | undefined> {
  const { promise, resolve } = Promise.withResolvers<undefined>();
  const timer = timers.schedule(limitMs, () => resolve(undefined));
  try {
    return await Promise.race([work, promise]);
  } finally {
    timer.cancel();
  }
}
