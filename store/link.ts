import { backoffMs, withJitter } from "../base/backoff.ts";
import type { Address, FrameConnection, Platform, Timer } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import {
  asStoreError,
  MessageReader,
  muteCode,
  overdueCode,
  responseKind,
  sendMessage,
  watchCode,
  watchRequestFields,
} from "./messages.ts";
import type { MemberDialer } from "./routes.ts";
import { type Revision, StoreError, type WatchRequest, type WatchSink } from "./types.ts";
import { asArray, asBytes, asInteger, asText, decodeEvents, pack, unpack } from "./wire.ts";

export interface LinkDeps extends Pick<Platform, "clock" | "timers" | "random"> {
  readonly routes: MemberDialer;
}

/** A member's report of the current leader. */
export interface LeaderHint {
  /** Terms can be compared only within one store. It is null for members of earlier releases. */
  readonly clusterId: string | null;
  readonly memberId: string;
  /** "" if the member knows no leader. */
  readonly leaderId: string;
  readonly term: number;
  /** Whether the member is quiescent (slow heartbeats), so that the client must report overdue calls to it. */
  readonly isQuiescent: boolean;
}

/** The connection broke or the leader changed before a response arrived. The call may or may not have run. */
export class ConnectionLostError extends Error {
  override readonly name = "ConnectionLostError";
}

export interface Reply {
  readonly fields: unknown;
  /** Whether the message is so large that retained pairs must be copied out of it. */
  readonly copy: boolean;
}

interface Pending {
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: Error) => void;
  readonly deadlineMs: number;
}

/** A client's connection to one member. It reconnects with back-off until it is closed. */
export class Link {
  readonly #endpoint: Address;
  readonly #clusterId: string | undefined;
  readonly #deps: LinkDeps;
  readonly #changed: () => void;
  readonly #pending = new Map<number, Pending>();
  readonly #watches = new Map<number, WatchSink>();
  #connection: FrameConnection | null = null;
  #abort: AbortController | null = null;
  #reader = new MessageReader();
  #leaderHint: LeaderHint | null = null;
  #nextId = 1;
  #sweepAtMs = 0;
  #lastReceivedMs = 0;
  #sweep: Timer | null = null;
  #redial: Timer | null = null;
  #redials = 0;
  #closed = false;
  #wantsMute = false;
  /** Whether the member on this connection can stop its heartbeats, and whether it has been told to. */
  #canMute = false;
  #isMuted = false;

  constructor(parts: { endpoint: Address; clusterId: string | undefined; deps: LinkDeps; changed: () => void }) {
    this.#endpoint = parts.endpoint;
    this.#clusterId = parts.clusterId;
    this.#deps = parts.deps;
    this.#changed = parts.changed;
    void this.#dial();
  }

  get up(): boolean {
    return this.#leaderHint !== null;
  }

  /** The member's latest leader report, or null while disconnected. */
  get news(): LeaderHint | null {
    return this.#leaderHint;
  }

  get inFlight(): number {
    return this.#pending.size;
  }

  /** Sends a request. Rejects with the server's StoreError, or with ConnectionLostError on a disconnect or timeout. */
  call(kind: number, args: readonly unknown[], deadlineMs: number): Promise<Reply> {
    const connection = this.#connection;
    if (connection === null) return Promise.reject(new StoreError("NoLeader", `No connection to ${this.#endpoint}`));
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject, deadlineMs });
      const latestMs = Math.max(deadlineMs, this.#deps.clock.monotonic()) + storeLimits.clientSweepMs;
      if (latestMs < this.#sweepAtMs) this.#scheduleSweep();
      sendMessage(connection, pack([kind, id, ...args]));
    });
  }

  /** Starts a watch, or returns null if disconnected. The sink's `onClose` is called if the connection ends. */
  watch(request: WatchRequest, sink: WatchSink): { cancel(): void; requestProgress(): void } | null {
    const connection = this.#connection;
    if (connection === null) return null;
    const id = this.#nextId++;
    this.#watches.set(id, sink);
    sendMessage(connection, pack([watchCode.begin, id, ...watchRequestFields(request)]));
    const sendControl = (kind: number) => {
      if (this.#watches.has(id)) this.#connection?.send(pack([kind, id]));
    };
    return {
      cancel: () => {
        sendControl(watchCode.cancel);
        this.#watches.delete(id);
      },
      requestProgress: () => sendControl(watchCode.progress),
    };
  }

  /** Wakes a quiescent member, so that it checks whether the leader is still alive. */
  reportOverdue(): void {
    if (this.#leaderHint?.isQuiescent) this.#connection?.send(pack([overdueCode, 0]));
  }

  /**
   * Stops or resumes the member's heartbeats, also on later connections. A muted link has no timer and its `news` grow
   * stale. It still notices that the connection ends, but not that the member is silent.
   */
  setMuted(wantsMute: boolean): void {
    this.#wantsMute = wantsMute;
    this.#updateMute();
  }

  #updateMute(): void {
    if (!this.#canMute || this.#isMuted === this.#wantsMute) return;
    this.#isMuted = this.#wantsMute;
    this.#lastReceivedMs = this.#deps.clock.monotonic();
    this.#scheduleSweep();
    this.#connection?.send(pack([muteCode, 0, this.#isMuted]));
  }

  /** Fails all pending calls with ConnectionLostError. */
  abandon(): void {
    this.#failPending(`${this.#endpoint} no longer leads and has not answered`);
  }

  close(): void {
    this.#closed = true;
    this.#abort?.abort(new StoreError("Unavailable", "The store was closed"));
    this.#redial?.cancel();
    this.#drop("the store was closed");
  }

  async #dial(): Promise<void> {
    const abort = new AbortController();
    this.#abort = abort;
    // Time out the dial, so that a hang cannot block reconnecting.
    const timer = this.#deps.timers.schedule(storeLimits.clientSilenceMs, () => abort.abort(new Error("timed out")));
    try {
      const connection = await this.#deps.routes.dial(this.#endpoint, abort.signal);
      if (this.#closed) return connection.close();
      this.#connect(connection);
    } catch {
      this.#retry();
    } finally {
      timer.cancel();
    }
  }

  #connect(connection: FrameConnection): void {
    this.#connection = connection;
    this.#reader = new MessageReader();
    this.#lastReceivedMs = this.#deps.clock.monotonic();
    connection.onFrame = (frame) => this.#onFrame(frame);
    connection.onClose = () => {
      if (this.#connection === connection) this.#drop("the connection ended");
    };
    this.#scheduleSweep();
  }

  #retry(): void {
    if (this.#closed) return;
    const pauseMs = withJitter(backoffMs(storeLimits.clientReconnect, this.#redials++), this.#deps.random.next());
    this.#redial = this.#deps.timers.schedule(pauseMs, () => void this.#dial());
  }

  #drop(why: string): void {
    const connection = this.#connection;
    if (connection === null) return;
    this.#connection = null;
    this.#leaderHint = null;
    this.#canMute = this.#isMuted = false;
    this.#sweep?.cancel();
    connection.close();
    this.#failPending(`${this.#endpoint}: ${why}`);
    this.#retry();
    this.#changed();
    this.endWatches(why);
  }

  /** Fails this link's watches with Unavailable, so that their callers resume them on another link. */
  endWatches(why: string): void {
    const watches = [...this.#watches.values()];
    for (const id of this.#watches.keys()) this.#connection?.send(pack([watchCode.cancel, id]));
    this.#watches.clear();
    for (const sink of watches) sink.onClose(new StoreError("Unavailable", `Watch on ${this.#endpoint} ended: ${why}`));
  }

  #failPending(message: string): void {
    const pending = [...this.#pending.values()];
    this.#pending.clear();
    for (const each of pending) each.reject(new ConnectionLostError(message));
  }

  #silentAtMs(): number {
    return this.#isMuted ? Infinity : this.#lastReceivedMs + storeLimits.clientSilenceMs;
  }

  /** Schedules the timeout check for the earliest deadline, so that an idle link does not poll. */
  #scheduleSweep(): void {
    let dueMs = this.#silentAtMs();
    for (const { deadlineMs } of this.#pending.values()) dueMs = Math.min(dueMs, deadlineMs);
    const nowMs = this.#deps.clock.monotonic();
    this.#sweepAtMs = Math.max(dueMs, nowMs + storeLimits.clientSweepMs);
    this.#sweep?.cancel();
    if (dueMs === Infinity) return;
    this.#sweep = this.#deps.timers.schedule(this.#sweepAtMs - nowMs, () => {
      const now = this.#deps.clock.monotonic();
      if (now > this.#silentAtMs()) return this.#drop("it has been silent too long");
      for (const [id, each] of this.#pending) {
        if (each.deadlineMs > now) continue;
        this.#pending.delete(id);
        each.reject(new ConnectionLostError(`${this.#endpoint} has not answered in time`));
      }
      this.#scheduleSweep();
    });
  }

  #onFrame(frame: Uint8Array): void {
    this.#lastReceivedMs = this.#deps.clock.monotonic();
    try {
      const message = this.#reader.push(frame);
      if (message !== null) this.#onMessage(message);
    } catch (error) {
      this.#drop(error instanceof Error ? error.message : "it broke the protocol");
      if (error instanceof Error && error.name === "BugError") throw error;
    }
  }

  #onMessage(bytes: Uint8Array): void {
    const message = unpack(bytes);
    const id = asInteger(message[1]);
    switch (message[0]) {
      case responseKind.ok: {
        const pending = this.#pending.get(id);
        this.#pending.delete(id);
        return pending?.resolve({ fields: message[2], copy: bytes.length > storeLimits.sharedMessageBytesMax });
      }
      case responseKind.error: {
        const pending = this.#pending.get(id);
        this.#pending.delete(id);
        return pending?.reject(asStoreError(asArray(message[2])));
      }
      case responseKind.leader: {
        // Members from earlier releases do not send a cluster ID.
        const clusterId = typeof message[5] === "string" ? message[5] : null;
        const isOtherCluster = this.#clusterId !== undefined && (clusterId ?? this.#clusterId) !== this.#clusterId;
        if (isOtherCluster) return this.#drop("it belongs to another store");
        this.#leaderHint = {
          clusterId,
          memberId: asText(message[2]),
          leaderId: asText(message[3]),
          term: asInteger(message[4]),
          isQuiescent: message[6] === true,
        };
        this.#redials = 0;
        this.#canMute = message[7] === true;
        this.#updateMute();
        return this.#changed();
      }
    }
    this.#onWatch(id, message, bytes.length > storeLimits.sharedMessageBytesMax);
  }

  #onWatch(id: number, message: readonly unknown[], copy: boolean): void {
    const sink = this.#watches.get(id);
    if (sink === undefined) return;
    switch (message[0]) {
      case responseKind.watchCreated:
        return sink.onCreated?.(asInteger(message[2]) as Revision);
      case responseKind.watchEvents:
        return sink.onEvents(decodeEvents(asBytes(message[3]), copy), asInteger(message[2]) as Revision);
      case responseKind.watchProgress:
        return sink.onProgress?.(asInteger(message[2]) as Revision);
      case responseKind.watchClosed:
        this.#watches.delete(id);
        return sink.onClose(message[2] === null ? null : asStoreError(asArray(message[2])));
    }
  }
}
