import { prng } from "../../base/prng.ts";
import { Transport } from "../peer/transport.ts";
import { type ConfigurationChange, isVoter } from "../raft/configuration.ts";
import { raftLimits } from "../raft/limits.ts";
import { LostLogError } from "../raft/log.ts";
import type { Message } from "../raft/messages.ts";
import { majorityQuorum } from "../raft/quorum.ts";
import { Raft, type RaftConfig, type RaftCore } from "../raft/mod.ts";
import { type ClusterMember, StoreError } from "../types.ts";
import { segmentBytes as defaultSegmentBytes } from "../wal/limits.ts";
import { openStorage, type Storage } from "../wal/open.ts";
import { readWatermark, unreachableWatermark, Watermark } from "../wal/watermark.ts";
import { Applier } from "./applier.ts";
import { Leadership } from "./leadership.ts";
import { defaultLogResidentBytes, minRequestMs, requestTimeoutElections, watermarkIntervalMs } from "./limits.ts";
import { Ticker } from "./ticker.ts";
import { ReadyLoop } from "./ready_loop.ts";
import { PendingRequests } from "./requests.ts";
import { configurationAtStart, MemberTable } from "./member_table.ts";
import { Snapshotter } from "./snapshots.ts";
import { type ReplicaState, runRaftInput } from "./state.ts";
import type { Replica, ReplicaConfig, ReplicaDeps, ReplicaStatus, ReplicaTesting, StateMachine } from "./types.ts";

/** A healthy cluster sends only these messages. Any other ends quiescence. */
const routineMessages: ReadonlySet<Message["kind"]> = new Set(
  ["append", "appendAccepted", "commit", "heartbeat", "heartbeatAnswer", "readIndex", "readIndexAnswer"] as const,
);

/** Starts a replica: restores the newest snapshot, replays the log and connects to the peers. */
export async function startReplica<R>(
  config: ReplicaConfig,
  machine: StateMachine<R>,
  deps: ReplicaDeps,
  testing: ReplicaTesting = {},
): Promise<Replica<R>> {
  if (!config.members.some((member) => member.id === config.id)) {
    throw new StoreError("InvalidArgument", `Cannot start: ${config.id} is not one of the members`);
  }
  let full: () => void = () => {};
  const storage = await openStorage({
    onNoSpace: () => full(),
    disk: deps.disk,
    directory: config.dataDirectory,
    configuration: configurationAtStart(config),
    identity: { clusterId: config.clusterId, memberId: config.id },
    segmentBytes: config.segmentBytes ?? defaultSegmentBytes,
  }, config.watermark === undefined ? 0 : await readWatermark(deps.disk, config.watermark));
  if (storage.tornBytes > 0) {
    deps.log.info("truncated a torn write at the end of the WAL", { bytes: storage.tornBytes });
  }
  const replica = new RunningReplica(config, machine, deps, testing, storage);
  full = () => replica.diskFull();
  await replica.start();
  return replica;
}

/** Wires a replica's parts together, handles external input and manages its lifecycle. */
class RunningReplica<R> implements Replica<R> {
  readonly failed: Promise<Error>;
  readonly #settleFailed: (error: Error) => void;
  readonly #state: ReplicaState;
  readonly #requests: PendingRequests<R>;
  readonly #leadership: Leadership<R>;
  readonly #snapshots: Snapshotter<R>;
  readonly #loop: ReadyLoop<R>;
  readonly #ticker: Ticker;
  readonly #fullListeners = new Set<() => void>();
  readonly #noteListeners = new Set<(from: string, note: Uint8Array) => void>();
  #watermark: Watermark | null = null;

  constructor(
    config: ReplicaConfig,
    machine: StateMachine<R>,
    deps: ReplicaDeps,
    testing: ReplicaTesting,
    storage: Storage,
  ) {
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.failed = promise;
    this.#settleFailed = resolve;
    const memberTable = new MemberTable(config, storage);
    const { snapshot, snapshotData } = storage.restored;
    if (snapshotData !== null) machine.restore(memberTable.restore(snapshotData));
    if (memberTable.wasRemoved(config.id)) throw removedError(config.id, "start");
    const { tickMs, electionTicks } = config.timers;
    const state: ReplicaState = this.#state = {
      config,
      deps,
      storage,
      memberTable,
      raft: createCore(config, deps, testing, storage, memberTable),
      transport: this.#createTransport(config, deps, storage, memberTable),
      requestTicks: Math.ceil(Math.max(requestTimeoutElections * electionTicks, minRequestMs / tickMs)),
      failpoint: testing.failpoint ?? (() => {}),
      without: testing.without ?? null,
      phase: "running",
      tick: 0,
      appliedIndex: snapshot.index,
      appliedTerm: snapshot.term,
      wake: () => this.#loop.wake(),
      fail: (error) => this.#fail(error),
    };
    this.#requests = new PendingRequests(state);
    this.#leadership = new Leadership(state, this.#requests);
    this.#snapshots = new Snapshotter(state, machine, () => this.diskFull());
    this.#loop = new ReadyLoop(state, {
      machine,
      requests: this.#requests,
      applier: new Applier(state, machine, this.#requests, this.#snapshots),
      leadership: this.#leadership,
      snapshots: this.#snapshots,
    });
    this.#ticker = new Ticker(state, {
      elapse: (ticks) => this.#elapse(ticks),
      tickCore: () => this.#loop.tickCore(),
      isAloneAndIdle: () =>
        state.transport.isUnused && this.#requests.isEmpty && this.#watermark?.lags(storage.wal.lastFrame) !== true,
    });
    this.#leadership.onChange(() => this.#ticker.wake());
  }

  #createTransport(config: ReplicaConfig, deps: ReplicaDeps, storage: Storage, memberTable: MemberTable): Transport {
    return new Transport(
      { ...config, address: memberTable.ownAddresses?.peerAddress, tickMs: config.timers.tickMs },
      { frames: deps.network.frames, log: deps.log, metrics: deps.metrics },
      {
        onMessage: (message) => runRaftInput(this.#state, () => this.#step(message)),
        onQuiesce: (member, ticks) => runRaftInput(this.#state, () => this.#ticker.toldToQuiesce(member, ticks)),
        onWake: () => runRaftInput(this.#state, () => this.#ticker.wake()),
        onNote: (member, note) => {
          if (this.#state.phase === "stopped") return;
          for (const listener of this.#noteListeners) listener(member, note);
        },
        onAccepted: () => this.#ticker.unpark(),
        onConnected: (member) => this.#connectionChanged(() => this.#state.raft.peerConnected(member)),
        onConnectionLost: (member) =>
          config.timers.ignoresClosedConnections
            ? this.#state.raft.unreachable(member)
            : this.#connectionChanged(() => this.#state.raft.peerConnectionLost(member)),
        onDropped: (member) => this.#state.raft.unreachable(member),
        onSnapshotSent: (member, delivered) =>
          runRaftInput(this.#state, () => this.#state.raft.snapshotSent(member, delivered)),
        onRemoved: () => runRaftInput(this.#state, () => this.#leave()),
        onSuperseded: (by) => this.#fail(supersededError(config.id, by)),
        wasRemoved: (member) => memberTable.wasRemoved(member),
        configurationIn: (snapshot) => memberTable.configurationIn(snapshot),
        loadSnapshot: (point) => storage.snapshots.read(point),
      },
    );
  }

  async start(): Promise<void> {
    const { memberTable, transport, storage, raft, deps } = this.#state;
    memberTable.meet(transport);
    try {
      await this.#openWatermark();
      await transport.start();
    } catch (error) {
      await this.#watermark?.close(storage.wal.lastFrame);
      await storage.wal.close();
      throw error;
    }
    this.#loop.pump(); // Apply the committed entries first, since they may change the membership.
    while (this.#loop.backlog && this.#state.phase === "running") await deps.timers.sleep(1);
    const { voters, outgoing } = raft.status().configuration;
    if (voters.length === 1 && outgoing.length === 0) raft.campaign(); // A single voter need not wait for a timeout.
    this.#loop.pump();
    this.#ticker.start();
  }

  /** A WAL frame is recorded in the watermark before any vote, so that a rollback to an older log is detected. */
  async #openWatermark(): Promise<void> {
    const { config, deps, storage: { wal, restored } } = this.#state;
    if (config.watermark === undefined) return;
    await wal.append([{ kind: "hardState", hardState: restored.hardState }]);
    this.#watermark = await Watermark.open(deps.disk, config.watermark.path, wal.lastFrame);
  }

  // ---- time ---------------------------------------------------------------------------------------------------

  #elapse(ticks: number): void {
    const state = this.#state;
    const watermarkTicks = Math.ceil(watermarkIntervalMs / state.config.timers.tickMs);
    for (let i = 0; i < ticks; i++) {
      state.transport.tick();
      if (++state.tick % watermarkTicks === 0) this.#watermark?.advance(state.storage.wal.lastFrame);
    }
    this.#requests.tick(state.tick);
    if (state.memberTable.hasLeft(state.tick)) this.#leave();
  }

  #step(message: Message): void {
    const { raft } = this.#state;
    raft.step(message);
    if (!this.#ticker.isQuiescent) return;
    if (!routineMessages.has(message.kind)) this.#ticker.wake();
    else if (message.from === raft.status().leader) this.#ticker.heardLeader();
  }

  #connectionChanged(tellCore: () => void): void {
    runRaftInput(this.#state, () => {
      tellCore();
      this.#ticker.wake();
    });
  }

  #leave(): never {
    throw removedError(this.#state.config.id, "go on");
  }

  // ---- requests ---------------------------------------------------------------------------------------------------

  propose(command: Uint8Array, onAppended?: (index: number, term: number) => void): Promise<R> {
    this.#ticker.requested();
    return this.#requests.propose(command, onAppended);
  }

  change(changes: readonly ConfigurationChange[], context: Uint8Array): Promise<void> {
    this.#ticker.wake();
    return this.#requests.change(changes, context);
  }

  readIndex(): Promise<void> {
    this.#ticker.requested();
    return this.#requests.readIndex();
  }

  transferLeadership(target?: string): Promise<void> {
    this.#ticker.wake();
    return this.#leadership.transfer(target);
  }

  members(): readonly ClusterMember[] {
    return this.#state.memberTable.members();
  }

  connected(member: string): boolean {
    return member === this.#state.config.id || this.#state.transport.connected(member);
  }

  matchOf(member: string): number {
    return this.#state.raft.progress(member)?.match ?? 0;
  }

  status(): ReplicaStatus {
    const { raft, config, appliedIndex } = this.#state;
    const status = raft.status();
    return {
      ...status,
      id: config.id,
      leaderId: status.leader,
      appliedIndex,
      commitIndex: status.committed,
      isLearner: !isVoter(status.configuration, config.id),
    };
  }

  snapshot(): Promise<void> {
    return this.#snapshots.takeNow();
  }

  watched(): void {
    this.#loop.wake();
  }

  onLeaderChange(listener: (leaderId: string | null) => void): () => void {
    return this.#leadership.onChange(listener);
  }

  isQuiescent(): boolean {
    return this.#ticker.isQuiescent;
  }

  onQuiescenceChange(listener: () => void): () => void {
    return this.#ticker.onChange(listener);
  }

  overdue(): void {
    runRaftInput(this.#state, () => this.#ticker.overdue());
  }

  onDiskFull(listener: () => void): () => void {
    this.#fullListeners.add(listener);
    return () => void this.#fullListeners.delete(listener);
  }

  diskFull(): void {
    for (const listener of this.#fullListeners) listener();
  }

  hasSpace(): Promise<boolean> {
    return this.#state.storage.wal.hasSpace();
  }

  sendNote(member: string, note: Uint8Array): void {
    if (this.#state.phase !== "stopped") this.#state.transport.sendNote(member, note);
  }

  onNote(listener: (from: string, note: Uint8Array) => void): () => void {
    this.#noteListeners.add(listener);
    return () => void this.#noteListeners.delete(listener);
  }

  // ---- shutdown ---------------------------------------------------------------------------------------------------

  async stop(): Promise<void> {
    if (this.#state.phase !== "running") return;
    this.#state.phase = "stopping";
    await this.transferLeadership();
    // The next leader soon commits the writes that still wait here, which would otherwise end with an unknown outcome.
    const { config: { timers }, deps } = this.#state;
    for (let i = 0; i < timers.electionTicks && this.#requests.proposals.size > 0; i++) {
      await deps.timers.sleep(timers.tickMs);
    }
    await this.#release("the member was stopped");
  }

  #fail(cause: unknown): void {
    if (this.#state.phase === "stopped") return;
    const error = cause instanceof Error ? cause : new Error(String(cause));
    this.#state.deps.log.error("the member is stopping", { error: error.message });
    const isLost = error instanceof LostLogError && this.#watermark !== null;
    const released = this.#release(error.message, isLost);
    if (!isLost) return this.#settleFailed(error);
    // Fail only after the watermark records the loss, because the process then exits and must not be able to restart.
    const message = `Cannot use the log at ${this.#state.config.dataDirectory}: ${error.message}`;
    void released.then(() => this.#settleFailed(new StoreError("Corrupt", message)));
  }

  async #release(why: string, isLost = false): Promise<void> {
    const { transport, storage } = this.#state;
    this.#state.phase = "stopped";
    this.#ticker.stop();
    this.#snapshots.logMoved();
    this.#requests.failAll(why);
    await transport.close();
    await storage.wal.close().catch(() => {}); // The disk may be the cause of the failure.
    const watermark = this.#watermark;
    this.#watermark = null;
    await watermark?.close(isLost ? unreachableWatermark : storage.wal.lastFrame);
  }
}

function createCore(
  config: ReplicaConfig,
  deps: ReplicaDeps,
  testing: ReplicaTesting,
  { restored }: Storage,
  memberTable: MemberTable,
): RaftCore {
  const create = testing.createRaft ?? ((raftConfig: RaftConfig) => new Raft(raftConfig));
  return create({
    id: config.id,
    heartbeatTicks: config.timers.heartbeatTicks,
    electionTicks: config.timers.electionTicks,
    batchesAppends: config.timers.batchesAppends,
    random: prng(deps.random.int(0x7fffffff)),
    limits: raftLimits,
    quorum: majorityQuorum,
    restored: { ...restored, configuration: memberTable.configuration },
    ...(config.logOverflow === undefined ? {} : {
      memory: {
        overflow: config.logOverflow,
        residentBytes: config.logResidentBytes ?? defaultLogResidentBytes,
      },
    }),
  });
}

function removedError(id: string, what: "start" | "go on"): StoreError {
  return new StoreError("MemberNotFound", `Cannot ${what}: ${id} was removed from the cluster`);
}

function supersededError(id: string, by: string): StoreError {
  const message =
    `Cannot go on: ${by} says that the cluster was recovered or restored without ${id}, which must join again`;
  return new StoreError("MemberNotFound", message);
}
