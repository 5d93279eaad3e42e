import type { Address, FrameConnection, FrameTransport, Listener, Log, Metrics } from "../../platform/mod.ts";
import type {
  AppendMessage,
  Configuration,
  MemberId,
  Message,
  SnapshotMessage,
  SnapshotPoint,
} from "../raft/messages.ts";
import { isTcp, MemberDialer, type RouteConfig } from "../routes.ts";
import { checkHello, type MemberIdentity } from "./admission.ts";
import { decodePeerFrame, encodePeerFrame, type PeerFrame, protocolVersions, quiescenceMinVersion } from "./codec.ts";
import { Keepalive } from "./keepalive.ts";
import {
  helloTimeoutTicks,
  lingerTicks,
  maxLoggedProblems,
  maxUnidentifiedConnections,
  maxUnknownMembers,
} from "./limits.ts";
import { PeerLink } from "./peer_link.ts";
import { type PeerMetrics, peerMetrics } from "./peer_metrics.ts";
import { SnapshotReceiver, SnapshotSender } from "./snapshot_transfer.ts";

export interface TransportConfig extends MemberIdentity, RouteConfig {
  /** This member's listen address, or undefined if it has no peers. */
  readonly address: Address | undefined;
  readonly tickMs: number;
}

export interface TransportEvents {
  onMessage(message: Message): void;
  onNote(from: MemberId, note: Uint8Array): void;
  /** Called when the leader goes quiescent. Its next heartbeat is `ticks` ticks away. */
  onQuiesce(from: MemberId, ticks: number): void;
  onWake(from: MemberId): void;
  /** Called when a connection arrives, whose hello timeout needs ticks. */
  onAccepted(): void;
  onConnected(member: MemberId): void;
  /** Called when an incoming or outgoing connection with a peer ends. */
  onConnectionLost(member: MemberId): void;
  onDropped(member: MemberId): void;
  onSnapshotSent(member: MemberId, delivered: boolean): void;
  /** Called when a peer reports that this member was removed from the cluster. */
  onRemoved(): void;
  /** Called when a peer reports that this member's store was replaced by a restore or recovery. */
  onSuperseded(by: MemberId): void;
  wasRemoved(member: MemberId): boolean;
  /** Returns the configuration stored in a snapshot. @throws RangeError if the snapshot is invalid */
  configurationIn(snapshot: Uint8Array): Configuration;
  loadSnapshot(point: SnapshotPoint): Promise<Uint8Array | null>;
}

interface Peer {
  readonly address: Address;
  readonly link: PeerLink;
  readonly metrics: PeerMetrics | undefined;
  readonly receiver: SnapshotReceiver;
  sender: SnapshotSender | null;
  /** The newest connection the peer dialled. */
  incoming: FrameConnection | null;
  /** The keepalive state of that connection, once the peer has sent one on it. */
  keepalive: Keepalive | null;
  /** The ticks until a removed or unknown peer is forgotten. Null for a member. */
  leavingTicks: number | null;
}

/** Carries Raft messages and chunked snapshots between members, over one connection per peer and direction. */
export class Transport {
  readonly #config: TransportConfig;
  readonly #events: TransportEvents;
  readonly #log: Log;
  readonly #metrics: Metrics | undefined;
  readonly #routes: MemberDialer;
  readonly #peers = new Map<MemberId, Peer>();
  /** Accepted connections without a hello yet, and the ticks each has left. */
  readonly #unidentified = new Map<FrameConnection, number>();
  /** The member that each logged problem concerns, by the problem's text. */
  readonly #problems = new Map<string, MemberId>();
  #listener: Pick<Listener, "close"> | null = null;
  #closed = false;

  constructor(
    config: TransportConfig,
    deps: { frames: FrameTransport; log: Log; metrics?: Metrics },
    events: TransportEvents,
  ) {
    this.#metrics = deps.metrics;
    this.#config = config;
    this.#events = events;
    this.#log = deps.log;
    this.#routes = new MemberDialer(deps.frames, config);
  }

  async start(): Promise<void> {
    const { address } = this.#config;
    if (address !== undefined) this.#listener = await this.#routes.listen(address, (each) => this.#accept(each));
    for (const peer of this.#peers.values()) peer.link.tick();
  }

  /** Sets the peers and their addresses. A removed peer stays connected for `lingerTicks`. */
  setPeers(peers: readonly { readonly id: MemberId; readonly peerAddress: Address }[]): void {
    for (const { id, peerAddress } of peers) {
      const known = this.#peers.get(id);
      if (known?.address === peerAddress) known.leavingTicks = null;
      else if (id !== this.#config.id) {
        if (known !== undefined) this.#forget(id, known); // The peer's address changed.
        this.#peers.set(id, this.#createPeer(id, peerAddress));
      }
    }
    for (const [id, peer] of this.#peers) {
      if (!peers.some((other) => other.id === id)) peer.leavingTicks ??= lingerTicks;
    }
  }

  connected(id: MemberId): boolean {
    return this.#peers.get(id)?.link.connected === true;
  }

  #createPeer(id: MemberId, address: Address): Peer {
    const { clusterId, id: from, tickMs, address: own = "" } = this.#config;
    const metrics = this.#metrics && peerMetrics(this.#metrics, id);
    const link = new PeerLink({
      sentBytes: metrics?.sentBytes,
      routes: this.#routes,
      address,
      tickMs,
      hello: { kind: "hello", version: protocolVersions.oldest, clusterId, from, to: id, address: own },
      onOpened: () => this.#closed || this.#events.onConnected(id),
      onLost: (isSilent) => this.#onLost(id, isSilent),
      onRefused: (frame) => {
        if (frame.kind === "removed") this.#events.onRemoved();
        else if (frame.kind === "superseded") this.#events.onSuperseded(id);
        else if (frame.kind === "refused") this.#warnOnce("a member refused this one", id, frame.reason);
      },
      onUnreachable: (reason) => this.#warnOnce("cannot reach a member", id, reason),
      onWelcome: () => this.#problems.forEach((member, problem) => member === id && this.#problems.delete(problem)),
    });
    const receiver = new SnapshotReceiver();
    return { address, link, metrics, receiver, sender: null, incoming: null, keepalive: null, leavingTicks: null };
  }

  #forget(id: MemberId, peer: Peer): void {
    this.#peers.delete(id);
    peer.link.close();
    peer.incoming?.close();
    if (peer.sender !== null) this.#endTransfer(id, peer, false);
  }

  send(messages: readonly Message[]): void {
    let last: { readonly append: AppendMessage; readonly bytes: Uint8Array } | null = null;
    for (const message of messages) {
      const peer = this.#peers.get(message.to);
      if (peer === undefined) continue;
      if (message.kind === "snapshot") void this.#sendSnapshot(message, peer);
      else if (!peer.link.canSend) {
        peer.metrics?.sendFailures.add();
        this.#events.onDropped(message.to);
      } else if (message.kind !== "append") peer.link.send({ kind: "message", message });
      else {
        // Followers usually need the same entries, so reuse the previous encoding.
        if (last === null || !isSameAppend(message, last.append)) {
          last = { append: message, bytes: encodePeerFrame({ kind: "message", message }) };
        }
        peer.link.sendEncoded(last.bytes);
      }
    }
  }

  /** Sends a best-effort message that bypasses the log. It is dropped if the peer is unreachable. */
  sendNote(to: MemberId, data: Uint8Array): void {
    this.#peers.get(to)?.link.send({ kind: "note", data });
  }

  /** Whether all peers are connected and support quiescence. A leaving peer prevents it, since it needs ticks. */
  get canQuiesce(): boolean {
    return this.#peers.values().every(({ link, leavingTicks }) =>
      leavingTicks === null && link.canSend && link.version >= quiescenceMinVersion
    );
  }

  /** Whether there is no peer and no connection, so that {@linkcode tick} does nothing. */
  get isUnused(): boolean {
    return this.#peers.size === 0 && this.#unidentified.size === 0;
  }

  /** Announces quiescence to every peer. Check {@linkcode canQuiesce} first. */
  sendQuiesce(ticks: number): void {
    for (const { link } of this.#peers.values()) link.send({ kind: "quiesce", ticks });
  }

  /** Wakes the peer `to`, or all peers if it is omitted. */
  sendWake(to?: MemberId): void {
    for (const [id, { link }] of this.#peers) {
      if ((to ?? id) === id && link.version >= quiescenceMinVersion) link.send({ kind: "wake" });
    }
  }

  tick(): void {
    for (const [connection, ticksLeft] of this.#unidentified) {
      if (ticksLeft > 0) this.#unidentified.set(connection, ticksLeft - 1);
      else connection.close();
    }
    for (const [id, peer] of this.#peers) {
      if (peer.leavingTicks !== null && peer.leavingTicks-- <= 0) {
        this.#forget(id, peer);
        continue;
      }
      peer.link.tick();
      if (peer.keepalive?.tick(this.#config.tickMs)) peer.incoming?.send(encodePeerFrame({ kind: "keepalive" }));
      if (peer.keepalive?.expired) this.#closeIncoming(peer);
      peer.sender?.tick();
      if (peer.sender?.stalled) this.#endTransfer(id, peer, false);
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const peer of this.#peers.values()) {
      peer.link.close();
      peer.incoming?.close();
    }
    for (const connection of this.#unidentified.keys()) connection.close();
    await this.#listener?.close();
  }

  #warnOnce(message: string, member: MemberId, reason: string): void {
    const problem = `${message} ${member} ${reason}`;
    if (this.#closed || this.#problems.has(problem)) return;
    if (this.#problems.size >= maxLoggedProblems) this.#problems.clear();
    this.#problems.set(problem, member);
    this.#log.warn(message, { member, reason });
  }

  /** A timeout does not prove that the peer died, so that is left to the adaptive election timeout. */
  #onLost(id: MemberId, isSilent = false): void {
    if (this.#closed) return;
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    if (peer.sender !== null) this.#endTransfer(id, peer, false);
    if (isSilent) this.#events.onDropped(id);
    else this.#events.onConnectionLost(id);
  }

  // ---- incoming -----------------------------------------------------------------------------------------------

  #accept(connection: FrameConnection): void {
    if (this.#closed || this.#unidentified.size >= maxUnidentifiedConnections) return connection.close();
    this.#unidentified.set(connection, helloTimeoutTicks);
    this.#events.onAccepted();
    connection.onClose = () => void this.#unidentified.delete(connection);
    connection.onFrame = (bytes) => {
      this.#unidentified.delete(connection);
      this.#handleHello(connection, decodePeerFrame(bytes, { from: "", to: this.#config.id }));
    };
  }

  #handleHello(connection: FrameConnection, hello: PeerFrame | null): void {
    if (hello?.kind !== "hello") {
      this.#warnOnce("refused a connection", "", "it did not begin with a hello");
      return connection.close();
    }
    const { from, address } = hello;
    const refusal = checkHello(hello, connection.peer, this.#config);
    if (refusal !== null) return this.#refuse(connection, from, refusal);
    const known = this.#peers.get(from);
    if (known === undefined && this.#events.wasRemoved(from)) {
      return this.#refuse(connection, from, { kind: "removed" });
    }
    const peer = known ?? this.#addUnknownPeer(from, address);
    if (peer === null) return this.#refuse(connection, from, { kind: "refused", reason: "it is not a member" });
    this.#closeIncoming(peer); // A peer dials one connection at a time, so the older one is dead.
    peer.incoming = connection;
    connection.onFrame = (bytes) => this.#receive(from, peer, connection, bytes);
    connection.onClose = () => {
      if (peer.incoming !== connection) return;
      this.#closeIncoming(peer);
      this.#onLost(from);
    };
    // Use the announced address, in case this member missed the log entry that changed it.
    peer.link.hurry(connection.peer !== null && isTcp(address) ? address : undefined);
  }

  #refuse(connection: FrameConnection, from: MemberId, refusal: PeerFrame): void {
    this.#warnOnce(
      "refused a connection",
      from,
      refusal.kind === "refused" ? refusal.reason : `it was ${refusal.kind}`,
    );
    connection.onFrame = () => {};
    this.#unidentified.set(connection, helloTimeoutTicks); // the peer closes it once the refusal has arrived
    connection.send(encodePeerFrame(refusal));
  }

  #closeIncoming(peer: Peer): void {
    const { incoming } = peer;
    peer.incoming = null;
    peer.keepalive = null;
    incoming?.close();
  }

  /**
   * Temporarily accepts an unknown peer. A member that was down while others were added can only learn of them from the
   * leader, which may be one of them (paper §6; etcd's rafthttp calls them remotes).
   * @return null if there are too many unknown peers, or this one has no valid ID and address
   */
  #addUnknownPeer(id: MemberId, address: Address): Peer | null {
    const unknownPeers = [...this.#peers.values()].filter((peer) => peer.leavingTicks !== null).length;
    if (id === "" || id === this.#config.id || address === "" || unknownPeers >= maxUnknownMembers) return null;
    const unknownPeer = this.#createPeer(id, address);
    unknownPeer.leavingTicks = lingerTicks;
    this.#peers.set(id, unknownPeer);
    return unknownPeer;
  }

  #receive(from: MemberId, peer: Peer, connection: FrameConnection, bytes: Uint8Array): void {
    if (this.#closed || peer.incoming !== connection) return;
    peer.metrics?.receivedBytes.add(bytes.length);
    const frame = decodePeerFrame(bytes, { from, to: this.#config.id });
    peer.keepalive?.heard();
    peer.link.heardOtherwise();
    switch (frame?.kind) {
      case "offer":
        return connection.send(
          encodePeerFrame({ kind: "welcome", version: Math.min(frame.version, protocolVersions.newest) }),
        );
      case "keepalive":
        peer.keepalive ??= new Keepalive();
        return;
      case "message":
        return this.#events.onMessage(frame.message);
      case "note":
        return this.#events.onNote(from, frame.data);
      case "quiesce":
        return this.#events.onQuiesce(from, frame.ticks);
      case "wake":
        return this.#events.onWake(from);
      case "chunk":
        return this.#receiveChunk(from, peer, frame);
      case "chunkAck":
        peer.sender?.acknowledge(frame.point, frame.received);
        return this.#advanceTransfer(from, peer);
      default:
        this.#log.warn("closed a connection: cannot decode a frame", { member: from });
        return connection.close();
    }
  }

  // ---- snapshots ----------------------------------------------------------------------------------------------

  async #sendSnapshot(message: SnapshotMessage, peer: Peer): Promise<void> {
    const data = await this.#events.loadSnapshot(message.point).catch(() => null);
    if (this.#closed) return;
    if (data === null || !peer.link.connected) return this.#events.onSnapshotSent(message.to, false);
    peer.sender = new SnapshotSender(message.point, message.term, data, peer.link.isRemote);
    this.#advanceTransfer(message.to, peer);
  }

  #advanceTransfer(to: MemberId, peer: Peer): void {
    if (peer.sender === null) return;
    if (peer.sender.delivered) return this.#endTransfer(to, peer, true);
    for (const frame of peer.sender.next()) {
      if (!peer.link.send(frame)) return this.#endTransfer(to, peer, false);
    }
  }

  #endTransfer(to: MemberId, peer: Peer, delivered: boolean): void {
    peer.sender = null;
    this.#events.onSnapshotSent(to, delivered);
  }

  #receiveChunk(from: MemberId, peer: Peer, frame: Extract<PeerFrame, { kind: "chunk" }>): void {
    const taken = peer.receiver.take(frame);
    if (taken === null) return; // The sender will time out and restart the transfer.
    const { point, term } = frame;
    peer.link.send({ kind: "chunkAck", point, received: taken.received });
    const { data } = taken;
    if (data === null) return;
    try {
      const content = { data, configuration: this.#events.configurationIn(data) };
      this.#events.onMessage({ kind: "snapshot", from, to: this.#config.id, term, point, content });
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#log.warn("refused a snapshot that cannot be read", { member: from });
    }
  }
}

/** Whether two appends from one leader turn are identical. Comparing their first and last entries is enough. */
function isSameAppend(a: AppendMessage, b: AppendMessage): boolean {
  return a.term === b.term && a.prevIndex === b.prevIndex && a.prevTerm === b.prevTerm && a.commit === b.commit &&
    a.entries.length === b.entries.length && a.entries[0] === b.entries[0] && a.entries.at(-1) === b.entries.at(-1);
}
