import { errorMessage } from "../base/errors.ts";
import type { TraceContext } from "../base/trace_context.ts";
import type { Address, Network, Platform, Timer } from "../platform/mod.ts";
import type { DirectAccess } from "./direct.ts";
import { storeLimits } from "./limits.ts";
import { ConnectionLostError, type LeaderHint, Link, type Reply } from "./link.ts";
import { checkTxn } from "./mvcc/check.ts";
import { toStoreError } from "./front.ts";
import { type Method, methods, requestFields, type RoutingPolicy, txnCommandOf } from "./protocol.ts";
import { MemberDialer, type RouteConfig } from "./routes.ts";
import {
  type Alarm,
  type AlarmRequest,
  type HashKvResponse,
  type LeaseGrantResponse,
  type LeaseId,
  type LeaseTimeToLive,
  type Membership,
  type RangeRequest,
  type RangeResponse,
  type Store,
  StoreError,
  type StoreStatus,
  type TxnRequest,
  type TxnResponse,
  type Watch,
  type WatchRequest,
  type WatchSink,
} from "./types.ts";

export interface RemoteStoreConfig extends RouteConfig {
  /** Client addresses of the members. The first that is up serves serializable reads. */
  readonly endpoints: readonly Address[];
  /**
   * The member that serves watches. With `leader` (default), events are sent as soon as they commit and followers need
   * no commit notifications (docs/adr/0020). `first` uses the first endpoint that is up.
   */
  readonly watchAt?: "leader" | "first";
  /** Uses only `endpoints`, and does not discover other members. */
  readonly only?: boolean;
  /** Called while no leader is reachable, in case all of `endpoints` have been replaced. */
  readonly currentEndpoints?: () => readonly Address[];
  /** If set, members of another store, such as the one before a recovery, are ignored. */
  readonly clusterId?: string | undefined;
  /** How long a call may take, waiting for a leader included. */
  readonly requestTimeoutMs?: number;
}

export interface RemoteStoreDeps extends Pick<Platform, "clock" | "timers" | "random" | "log"> {
  readonly network: Pick<Network, "frames">;
  /** The members in this process. While one of them leads, reads, writes and new watches go to it directly. */
  readonly ownMembers?: readonly DirectAccess[] | undefined;
}

/**
 * Connects to a replicated store. The client keeps a connection to every member, and they push leader changes, so
 * failover needs no search. Reads and unprocessed requests are retried until the deadline. A write whose response was
 * lost is not retried and rejects with Unavailable, because it may have been applied.
 */
export function connectStore(config: RemoteStoreConfig, deps: RemoteStoreDeps): Store {
  return new RemoteStore(config, deps);
}

class RemoteStore implements Store {
  readonly #links: Link[] = [];
  readonly #endpoints = new Set<Address>();
  readonly #deps: RemoteStoreDeps;
  readonly #routes: MemberDialer;
  readonly #clusterId: string | undefined;
  readonly #timeoutMs: number;
  readonly #watchRoute: RoutingPolicy;
  readonly #skipsDiscovery: boolean;
  readonly #currentEndpoints: (() => readonly Address[]) | undefined;
  readonly #waiting = new Set<() => void>();
  #leader: LeaderHint | null = null;
  /** The discovery timer, which runs while there is no link to the leader. */
  #discoveryTimer: Timer | null = null;
  readonly #graceTimers = new Set<Timer>();
  /** The sinks of the open watches on members of this process, which `close` must end. */
  readonly #directWatches = new Map<WatchSink, Watch>();
  #closed = false;

  constructor(config: RemoteStoreConfig, deps: RemoteStoreDeps) {
    this.#deps = deps;
    this.#timeoutMs = config.requestTimeoutMs ?? storeLimits.requestTimeoutMs;
    this.#watchRoute = config.watchAt === "first" ? "any" : "leaderOrAny";
    this.#skipsDiscovery = config.only ?? false;
    this.#currentEndpoints = config.currentEndpoints;
    this.#routes = new MemberDialer(deps.network.frames, config);
    this.#clusterId = config.clusterId;
    for (const endpoint of config.endpoints) this.#connect(endpoint);
  }

  #connect(endpoint: Address): void {
    if (endpoint === "" || this.#endpoints.has(endpoint)) return;
    this.#endpoints.add(endpoint);
    const { clock, timers, random } = this.#deps;
    const deps = { clock, timers, random, routes: this.#routes };
    this.#links.push(new Link({ endpoint, clusterId: this.#clusterId, deps, changed: () => this.#onChange() }));
  }

  readonly membership: Membership = {
    list: ({ serializable = false } = {}) => this.#request(methods.memberList, serializable),
    add: ({ id = "", peerAddress, clientAddress = "", isLearner = false }) =>
      this.#request(methods.memberAdd, { id, peerAddress, clientAddress, isLearner }),
    remove: (id) => this.#request(methods.memberRemove, id),
    promote: (id) => this.#request(methods.memberPromote, id),
    update: (id, { peerAddress, clientAddress = null }) =>
      this.#request(methods.memberUpdate, id, peerAddress, clientAddress),
    moveLeader: (id) => this.#request(methods.moveLeader, id),
  };

  range(request: RangeRequest): Promise<RangeResponse> {
    return this.#preferDirect((member) => member.range(request), () => this.#request(methods.range, request));
  }

  async txn(request: TxnRequest, trace?: TraceContext): Promise<TxnResponse> {
    const rejection = checkTxn(request);
    if (rejection !== null) throw toStoreError(rejection);
    const command = txnCommandOf(request);
    return await this.#preferDirect(
      (member) => member.txn(command, trace),
      () => this.#request(methods.txn, command, trace),
    );
  }

  #ownLeader(): DirectAccess | undefined {
    return this.#closed ? undefined : this.#deps.ownMembers?.find((member) => member.isLeading);
  }

  /** A call that this process's leader has not processed is sent over a connection, which waits for the next leader. */
  #preferDirect<T>(direct: (member: DirectAccess) => Promise<T>, remote: () => Promise<T>): Promise<T> {
    const member = this.#ownLeader();
    if (member === undefined) return remote();
    return direct(member).catch((error) => wasRefused(error) ? remote() : Promise.reject(error));
  }

  watch(request: WatchRequest, sink: WatchSink): Watch {
    const state = { cancelled: false, wantsProgress: false, on: null as ReturnType<Link["watch"]> };
    const guarded: WatchSink = {
      onCreated: (revision) => state.cancelled || sink.onCreated?.(revision),
      onEvents: (events, revision) => state.cancelled || sink.onEvents(events, revision),
      onProgress: (revision) => state.cancelled || sink.onProgress?.(revision),
      onClose: (error) => {
        if (state.cancelled) return;
        state.cancelled = true;
        this.#directWatches.delete(guarded);
        sink.onClose(error);
      },
    };
    const start = async () => {
      const deadlineMs = this.#deps.clock.monotonic() + this.#timeoutMs;
      while (!state.cancelled) {
        const link = await this.#pick(this.#watchRoute, deadlineMs);
        if (state.cancelled) return;
        const member = this.#ownLeader();
        state.on = (member ?? link).watch(request, guarded);
        if (state.on === null) continue;
        if (member !== undefined) this.#directWatches.set(guarded, state.on);
        if (state.wantsProgress) state.on.requestProgress();
        return;
      }
    };
    start().catch((error) => {
      const message = `Cannot watch: ${errorMessage(error)}`;
      guarded.onClose(new StoreError("Unavailable", message, { cause: error }));
    });
    return {
      cancel: () => {
        state.cancelled = true;
        this.#directWatches.delete(guarded);
        state.on?.cancel();
      },
      requestProgress: () => {
        if (state.on === null) state.wantsProgress = true;
        else state.on.requestProgress();
      },
    };
  }

  leaseGrant(ttlSeconds: number, id: LeaseId = 0n): Promise<LeaseGrantResponse> {
    return this.#request(methods.leaseGrant, ttlSeconds, id);
  }

  leaseRevoke(id: LeaseId): Promise<void> {
    return this.#request(methods.leaseRevoke, id);
  }

  leaseKeepAlive(id: LeaseId): Promise<number> {
    return this.#request(methods.leaseKeepAlive, id);
  }

  async leaseTimeToLive(id: LeaseId, options: { readonly keys?: boolean } = {}): Promise<LeaseTimeToLive> {
    return { id, ...await this.#request(methods.leaseTimeToLive, id, options.keys === true) };
  }

  leases(): Promise<readonly LeaseId[]> {
    return this.#request(methods.leases);
  }

  hashKv(revision = 0): Promise<HashKvResponse> {
    return this.#request(methods.hashKv, revision);
  }

  alarm(request: AlarmRequest): Promise<readonly Alarm[]> {
    if (request.action === "list") return this.#request(methods.alarmList);
    const method = request.action === "activate" ? methods.alarmActivate : methods.alarmDisarm;
    return this.#request(method, request.memberId, request.kind);
  }

  compact(revision: number): Promise<void> {
    return this.#request(methods.compact, revision);
  }

  status(): Promise<StoreStatus> {
    return this.#request(methods.status);
  }

  defragment(): Promise<void> {
    return this.#request(methods.defragment);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const timer of this.#graceTimers) timer.cancel();
    this.#discoveryTimer?.cancel();
    for (const link of this.#links) link.close();
    for (const [sink, watch] of this.#directWatches) {
      watch.cancel();
      sink.onClose(new StoreError("Unavailable", "The store was closed"));
    }
    this.#wake();
  }

  #request<Args extends readonly unknown[], Result>(method: Method<Args, Result>, ...args: Args): Promise<Result> {
    const { askedOf } = method;
    return this.#requestVia(typeof askedOf === "function" ? askedOf(...args) : askedOf, method, ...args);
  }

  async #requestVia<Args extends readonly unknown[], Result>(
    route: RoutingPolicy,
    method: Method<Args, Result>,
    ...args: Args
  ): Promise<Result> {
    const repeatable = typeof method.repeatable === "function" ? method.repeatable(...args) : method.repeatable;
    const fields = requestFields(method, args);
    const reply = await this.#call(route, method.code, fields, repeatable, method.timeoutMs ?? this.#timeoutMs);
    return method.answers.decode(reply.fields, reply.copy);
  }

  /** @param repeatable whether the call may be retried after a lost response */
  async #call(
    route: RoutingPolicy,
    code: number,
    fields: readonly unknown[],
    repeatable: boolean,
    timeoutMs: number,
  ): Promise<Reply> {
    const deadlineMs = this.#deps.clock.monotonic() + timeoutMs;
    for (let attempt = 0;; attempt++) {
      const link = await this.#pick(route, deadlineMs);
      const overdue = this.#reportIfOverdue();
      try {
        return await link.call(code, fields, deadlineMs);
      } catch (error) {
        const late = this.#closed || this.#deps.clock.monotonic() >= deadlineMs;
        if (error instanceof ConnectionLostError) {
          if (repeatable && !late) continue;
          throw new StoreError("Unavailable", `The outcome is unknown: ${error.message}`, { cause: error });
        }
        if (!wasRefused(error) || late) throw error;
        // Our view of the leader is stale, so wait briefly for an update.
        if (attempt > 0 || this.#linkFor(route) === link) {
          await this.#changeWithin(Math.min(storeLimits.clientRetryMs, deadlineMs - this.#deps.clock.monotonic()));
        }
      } finally {
        overdue?.cancel();
      }
    }
  }

  /**
   * Starts a timer that reports an overdue call to quiescent members. Returns null if there are none, as under load.
   */
  #reportIfOverdue(): Timer | null {
    if (!this.#links.some((link) => link.news?.isQuiescent)) return null;
    return this.#deps.timers.schedule(storeLimits.clientOverdueMs, () => {
      for (const link of this.#links) link.reportOverdue();
    });
  }

  /** Waits for a link that suits `route`. Rejects with NoLeader at the deadline, or with Overloaded at the limits. */
  async #pick(route: RoutingPolicy, deadlineMs: number): Promise<Link> {
    for (;;) {
      if (this.#closed) throw new StoreError("NoLeader", "Cannot use the store: it is closed");
      const link = this.#linkFor(route);
      if (link !== null) {
        if (link.inFlight < storeLimits.clientInFlightMax) return link;
        throw new StoreError("Overloaded", `Cannot send: ${link.inFlight} requests wait for an answer`);
      }
      const remainingMs = deadlineMs - this.#deps.clock.monotonic();
      if (remainingMs <= 0) throw new StoreError("NoLeader", `No leader was found within ${this.#timeoutMs} ms`);
      if (this.#waiting.size >= storeLimits.clientWaitingMax) {
        throw new StoreError("Overloaded", `Cannot wait for a leader: ${this.#waiting.size} calls do already`);
      }
      await this.#changeWithin(remainingMs);
    }
  }

  #linkFor(route: RoutingPolicy): Link | null {
    const leaderId = this.#leader?.leaderId ?? "";
    if (route !== "any") {
      const leader = leaderId === "" ? undefined : this.#links.find((link) => link.news?.memberId === leaderId);
      if (leader !== undefined) return leader;
      if (route === "leader") return null;
    }
    // A member that knows a leader is up to date; one that does not may be cut off from the others.
    const up = this.#links.filter((link) => link.up);
    const linkWithLeader = up.find((link) => link.news?.leaderId !== "");
    return linkWithLeader ?? (route === "preferLeader" ? null : up[0] ?? null);
  }

  #onChange(): void {
    const before = this.#leader;
    // A restored store counts its terms from the start again, so the old one's leader must be forgotten.
    const clusterIds = this.#links.flatMap(({ news }) => news?.clusterId ?? []);
    if (before?.clusterId && clusterIds.length > 0 && !clusterIds.includes(before.clusterId)) this.#leader = null;
    for (const { news } of this.#links) {
      if (news === null) continue;
      const known = this.#leader;
      const newer = known === null || news.term > known.term ||
        (news.term === known.term && (known.leaderId === "" || known.leaderId === news.memberId));
      if (newer) this.#leader = news;
    }
    if (before !== null && this.#leader !== null && before.leaderId !== this.#leader.leaderId) {
      this.#deps.log.info("the store's leader changed", { leader: this.#leader.leaderId, term: this.#leader.term });
      if (this.#leader.leaderId !== "") this.#abandonOthers(this.#leader.leaderId);
    }
    this.#searchLeader();
    this.#wake();
  }

  #knowsLeader(): boolean {
    if (this.#currentEndpoints !== undefined && this.#links.every((link) => link.news === null)) return false;
    const { leaderId = "" } = this.#leader ?? {};
    return leaderId === "" || this.#links.some((link) => link.news?.memberId === leaderId);
  }

  /** Asks the members for the others, since the leader may have been added after this client was configured. */
  #searchLeader(): void {
    if (this.#skipsDiscovery || this.#closed || this.#discoveryTimer !== null || this.#knowsLeader()) return;
    this.#discoveryTimer = this.#deps.timers.schedule(storeLimits.clientMembersMs, () => {
      if (this.#knowsLeader()) this.#discoveryTimer = null;
      else void this.#discoverMembers();
    });
  }

  async #discoverMembers(): Promise<void> {
    try {
      if (!this.#closed) { for (const endpoint of this.#currentEndpoints?.() ?? []) this.#connect(endpoint); }
      for (const { clientAddress } of await this.#requestVia("any", methods.memberList, false)) {
        if (this.#closed || this.#links.length >= storeLimits.clientEndpointsMax) break;
        this.#connect(clientAddress);
      }
    } catch (error) {
      this.#deps.log.info("cannot list the store's members", { error: String(error) });
    }
    this.#discoveryTimer = null;
    this.#searchLeader();
  }

  /** After a grace period, fails the calls pending on former leaders, which may be isolated and never respond. */
  #abandonOthers(leaderId: string): void {
    const timer = this.#deps.timers.schedule(storeLimits.clientLeaderGraceMs, () => {
      this.#graceTimers.delete(timer);
      if (this.#leader?.leaderId !== leaderId) return;
      const { term } = this.#leader;
      for (const link of this.#links) {
        if (link.news?.memberId !== leaderId) link.abandon();
        const isBehind = link.news !== null && link.news.term < term;
        if (isBehind && this.#watchRoute !== "any" && this.#knowsLeader()) link.endWatches("it has missed an election");
      }
    });
    this.#graceTimers.add(timer);
  }

  #wake(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const wake of waiting) wake();
  }

  #changeWithin(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        this.#waiting.delete(wake);
        resolve();
      };
      const timer = this.#deps.timers.schedule(Math.max(0, delayMs), wake);
      this.#waiting.add(wake);
    });
  }
}

/** Errors that mean the request was not processed, so that even a write can be retried. */
const retryableCodes: ReadonlySet<string> = new Set(["NotLeader", "NoLeader", "Overloaded"]);

function wasRefused(error: unknown): boolean {
  return error instanceof StoreError && retryableCodes.has(error.code);
}
