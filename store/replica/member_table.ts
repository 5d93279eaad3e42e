import { type MemberAddresses, MemberDirectory, snapshotConfiguration } from "../directory.ts";
import type { Transport } from "../peer/transport.ts";
import { membersOf, noConfiguration, votersOnly } from "../raft/configuration.ts";
import type { Configuration, Entry } from "../raft/messages.ts";
import { isTcp } from "../routes.ts";
import type { ClusterMember } from "../types.ts";
import type { Storage } from "../wal/open.ts";
import type { ReplicaConfig, ReplicaDeps } from "./types.ts";

interface ApplyContext {
  readonly transport: Transport;
  readonly deps: Pick<ReplicaDeps, "log">;
  readonly tick: number;
  readonly requestTicks: number;
}

/** The members and their addresses as of the applied log. It keeps the transport's peers in sync. */
export class MemberTable {
  readonly #id: string;
  readonly #config: ReplicaConfig;
  readonly #directory: MemberDirectory;
  /** The addresses from the startup configuration. A logged address change replaces them. */
  readonly #configuredAddresses: Map<string, MemberAddresses>;
  readonly #restoredIndex: number;
  /** The configuration assumed for a snapshot that has none, because it was written before members could change. */
  readonly #initialConfiguration: Configuration;
  /** If this member was removed, the tick at which it stops. It keeps voting until then. */
  #leavingTick: number | null = null;

  constructor(config: ReplicaConfig, { restored, firstConfiguration }: Storage) {
    this.#id = config.id;
    this.#config = config;
    this.#configuredAddresses = new Map(config.members.map(({ id, ...addresses }) => [id, addresses]));
    this.#restoredIndex = restored.entries.at(-1)?.index ?? restored.snapshot.index;
    this.#initialConfiguration = firstConfiguration ?? configurationAtStart(config);
    this.#directory = new MemberDirectory(this.#initialConfiguration);
  }

  get configuration(): Configuration {
    return this.#directory.configuration;
  }

  get ownAddresses(): MemberAddresses | undefined {
    return this.#configuredAddresses.get(this.#id);
  }

  members(): readonly ClusterMember[] {
    return this.#directory.members((id) => this.#addressesOf(id));
  }

  /**
   * Chooses between a member's configured and logged addresses. The configuration wins for local members, which may
   * restart at a new address, but may be stale for remote ones. A Unix socket in the log predates TLS and is ignored.
   */
  #addressesOf(id: string): MemberAddresses | undefined {
    const given = this.#configuredAddresses.get(id);
    const logged = this.#directory.addresses(id);
    if (given === undefined || logged === undefined) return given ?? logged;
    const { tls, localAddresses, movedMembers } = this.#config;
    if (movedMembers?.includes(id)) return given;
    const isLocal = id === this.#id || !isTcp(given.peerAddress) || localAddresses?.has(given.peerAddress) === true;
    return tls !== undefined && !isLocal && isTcp(logged.peerAddress) ? logged : given;
  }

  wasRemoved(member: string): boolean {
    return this.#directory.wasRemoved(member);
  }

  /** Whether this member was removed and its grace period is over. */
  hasLeft(tick: number): boolean {
    return this.#leavingTick !== null && tick >= this.#leavingTick;
  }

  /** Returns the configuration stored in a snapshot. @throws RangeError */
  configurationIn(snapshot: Uint8Array): Configuration {
    return snapshotConfiguration(snapshot, this.#initialConfiguration);
  }

  /** Loads the members from a snapshot, and returns the state machine's data. @throws RangeError */
  restore(snapshot: Uint8Array): Uint8Array {
    return this.#directory.restore(snapshot, this.#initialConfiguration);
  }

  /** Encodes the snapshot prefix, which precedes the state machine's data. */
  encode(): Uint8Array {
    return this.#directory.encode();
  }

  apply({ index, data }: Entry, state: ApplyContext): void {
    const before = this.#directory.configuration;
    const moved = this.#directory.apply(data);
    // An address change after startup overrides the configured address.
    if (moved !== null && index > this.#restoredIndex) this.#configuredAddresses.delete(moved);
    this.meet(state.transport);
    const now = this.#directory.configuration;
    const voters = now.voters.join(" ");
    const learners = now.learners.join(" ");
    // The entry that follows a voter's removal changes nothing.
    const hasChanged = moved !== null || voters !== before.voters.join(" ") || learners !== before.learners.join(" ");
    if (hasChanged) state.deps.log.info("members changed", { voters, learners });
    if (membersOf(now).includes(this.#id)) this.#leavingTick = null;
    else if (membersOf(before).includes(this.#id)) this.#leavingTick = state.tick + state.requestTicks;
  }

  /** Sets the transport's peers: the members, plus the configured ones, which are all that a joining member knows. */
  meet(transport: Transport): void {
    const ids = new Set([...membersOf(this.#directory.configuration), ...this.#configuredAddresses.keys()]);
    const peers = [...ids].flatMap((id) => {
      const peerAddress = this.#addressesOf(id)?.peerAddress;
      const known = id !== this.#id && peerAddress !== undefined && !this.#directory.wasRemoved(id);
      return known ? [{ id, peerAddress }] : [];
    });
    transport.setPeers(peers);
  }
}

export function configurationAtStart(config: ReplicaConfig): Configuration {
  return config.join === true ? noConfiguration : votersOnly(config.members.map((member) => member.id));
}
