import { configurationIn, Directory, type MemberAddresses } from "../directory.ts";
import type { Transport } from "../peer/transport.ts";
import { membersOf, noConfiguration, votersOnly } from "../raft/configuration.ts";
import type { Configuration, Entry } from "../raft/messages.ts";
import { isTcp } from "../routes.ts";
import type { ClusterMember } from "../types.ts";
import type { Storage } from "../wal/open.ts";
import type { ReplicaConfig, ReplicaDeps } from "./types.ts";

/** The part of the replica's state that a membership change reads. */
interface Applying {
  readonly transport: Transport;
  readonly deps: Pick<ReplicaDeps, "log">;
  readonly tick: number;
  readonly requestTicks: number;
}

/** The members and their addresses, as of the applied log. The transport's peers follow it. */
export class MemberTable {
  readonly #id: string;
  readonly #config: ReplicaConfig;
  readonly #directory: Directory;
  /** The addresses that this process was started with. Each holds until the log says that the member has moved. */
  readonly #given: Map<string, MemberAddresses>;
  /** The log ended here when this process started. */
  readonly #restoredIndex: number;
  /** The configuration assumed for a snapshot that has none, because it was written before members could change. */
  readonly #first: Configuration;
  /** This member was removed: the tick at which it stops. Until then it votes for those who stay. */
  #leavingTick: number | null = null;

  constructor(config: ReplicaConfig, { restored, firstConfiguration }: Storage) {
    this.#id = config.id;
    this.#config = config;
    this.#given = new Map(config.members.map(({ id, ...addresses }) => [id, addresses]));
    this.#restoredIndex = restored.entries.at(-1)?.index ?? restored.snapshot.index;
    this.#first = firstConfiguration ?? configurationAtStart(config);
    this.#directory = new Directory(this.#first);
  }

  get configuration(): Configuration {
    return this.#directory.configuration;
  }

  /** Where this member listens. */
  get ownAddresses(): MemberAddresses | undefined {
    return this.#given.get(this.#id);
  }

  members(): readonly ClusterMember[] {
    return this.#directory.members((id) => this.#addressesOf(id));
  }

  /**
   * A machine knows where its own members listen, so that it can be stopped and started at another address. Of other
   * machines its configuration may be stale. A unix socket in the log dates from the time before TLS.
   */
  #addressesOf(id: string): MemberAddresses | undefined {
    const [given, logged] = [this.#given.get(id), this.#directory.addresses(id)];
    if (given === undefined || logged === undefined) return given ?? logged;
    const { tls, localAddresses, movedMembers } = this.#config;
    if (movedMembers?.includes(id)) return given;
    const isLocal = id === this.#id || !isTcp(given.peerAddress) || localAddresses?.has(given.peerAddress) === true;
    return tls !== undefined && !isLocal && isTcp(logged.peerAddress) ? logged : given;
  }

  wasRemoved(member: string): boolean {
    return this.#directory.wasRemoved(member);
  }

  /** This member was removed, and has stayed on for long enough. */
  hasLeft(tick: number): boolean {
    return this.#leavingTick !== null && tick >= this.#leavingTick;
  }

  /** Returns the cluster's members as of this snapshot. @throws RangeError */
  configurationIn(snapshot: Uint8Array): Configuration {
    return configurationIn(snapshot, this.#first);
  }

  /** Takes over what a snapshot says. @return the machine's bytes @throws RangeError */
  restore(snapshot: Uint8Array): Uint8Array {
    return this.#directory.restore(snapshot, this.#first);
  }

  /** The part of a snapshot before the machine's bytes. */
  encode(): Uint8Array {
    return this.#directory.encode();
  }

  /** Takes over a committed change. */
  apply({ index, data }: Entry, state: Applying): void {
    const before = this.#directory.configuration;
    const moved = this.#directory.apply(data);
    // Newer than what this process was started with.
    if (moved !== null && index > this.#restoredIndex) this.#given.delete(moved);
    this.meet(state.transport);
    const now = this.#directory.configuration;
    state.deps.log.info("members changed", { voters: now.voters.join(" "), learners: now.learners.join(" ") });
    if (membersOf(now).includes(this.#id)) this.#leavingTick = null;
    else if (membersOf(before).includes(this.#id)) this.#leavingTick = state.tick + state.requestTicks;
  }

  /** Peers are the members, and those that this process was told of: a member that joins knows only them. */
  meet(transport: Transport): void {
    const ids = new Set([...membersOf(this.#directory.configuration), ...this.#given.keys()]);
    const peers = [...ids].flatMap((id) => {
      const peerAddress = this.#addressesOf(id)?.peerAddress;
      const known = id !== this.#id && peerAddress !== undefined && !this.#directory.wasRemoved(id);
      return known ? [{ id, peerAddress }] : [];
    });
    transport.setPeers(peers);
  }
}

/** The configuration before any entry: those that were named, or nobody for a member that joins. */
export function configurationAtStart(config: ReplicaConfig): Configuration {
  return config.join === true ? noConfiguration : votersOnly(config.members.map((member) => member.id));
}
