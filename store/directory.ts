import { ByteReader, ByteWriter } from "../base/binary.ts";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import type { Address } from "../platform/mod.ts";
import {
  decodeConfiguration,
  isVoter,
  membersOf,
  readConfiguration,
  writeConfiguration,
} from "./raft/configuration.ts";
import type { Configuration } from "./raft/messages.ts";
import type { ClusterMember } from "./types.ts";

export interface MemberAddresses {
  readonly peerAddress: Address;
  readonly clientAddress: Address;
}

/** A `config` entry's payload lists all addresses, because those of the initial members are in no earlier entry. */
export interface DirectoryChange {
  readonly members: readonly (MemberAddresses & { readonly id: string })[];
  /** The member whose addresses changed, which overrides startup flags. Null for other changes. */
  readonly moved: string | null;
}

export function encodeDirectoryChange(members: DirectoryChange["members"], moved: string | null = null): Uint8Array {
  const listed = members.map(({ id, peerAddress, clientAddress }) => ({ id, peerAddress, clientAddress }));
  return utf8(JSON.stringify({ members: listed, moved } satisfies DirectoryChange));
}

/** "SWm1", the magic number of a snapshot's membership prefix. Old snapshots have no such prefix. */
const magic = 0x53576d31;

/** How many removed member IDs are remembered. They must not rejoin, because they could vote with stale data. */
const removedMax = 4096;

/**
 * The replicated list of members and their announced addresses at the applied index. `config` entries change it and
 * snapshots include it. `MemberTable` reconciles these addresses with the ones given at startup.
 */
export class MemberDirectory {
  configuration: Configuration;
  readonly #addresses = new Map<string, MemberAddresses>();
  readonly #removed = new Set<string>();

  constructor(configuration: Configuration) {
    this.configuration = configuration;
  }

  wasRemoved(id: string): boolean {
    return this.#removed.has(id);
  }

  addresses(id: string): MemberAddresses | undefined {
    return this.#addresses.get(id);
  }

  members(addressesOf: (id: string) => MemberAddresses | undefined): ClusterMember[] {
    return membersOf(this.configuration).map((id) => {
      const { peerAddress = "", clientAddress = "" } = addressesOf(id) ?? {};
      return { id, peerAddress, clientAddress, isLearner: !isVoter(this.configuration, id) };
    });
  }

  /** Applies a committed `config` entry. Returns the member whose addresses changed, or null. */
  apply(data: Uint8Array): string | null {
    const { configuration, context } = decodeConfiguration(data);
    const before = membersOf(this.configuration);
    this.configuration = configuration;
    const after = membersOf(configuration);
    for (const id of before) {
      if (after.includes(id)) continue;
      this.#addresses.delete(id);
      this.#removed.add(id);
      for (const oldest of this.#removed) if (this.#removed.size > removedMax) this.#removed.delete(oldest);
    }
    for (const id of after) this.#removed.delete(id);
    const { members, moved } = readChange(context.length === 0 ? null : JSON.parse(fromUtf8(context)));
    for (const { id, ...addresses } of members) if (after.includes(id)) this.#addresses.set(id, addresses);
    return moved;
  }

  /** Encodes the snapshot prefix, which precedes the state machine's data. */
  encode(): Uint8Array {
    const writer = new ByteWriter();
    writer.u32(magic);
    writer.u32(0);
    writeConfiguration(writer, this.configuration);
    writer.u32(this.#addresses.size);
    for (const [id, { peerAddress, clientAddress }] of this.#addresses) {
      writer.text(id);
      writer.text(peerAddress);
      writer.text(clientAddress);
    }
    writer.u32(this.#removed.size);
    for (const id of this.#removed) writer.text(id);
    writer.patchU32(4, writer.length);
    return writer.finish();
  }

  /** Loads a snapshot's prefix, or `otherwise` without one, and returns the machine's data. @throws RangeError */
  restore(snapshot: Uint8Array, otherwise: Configuration): Uint8Array {
    this.#addresses.clear();
    this.#removed.clear();
    const reader = prefixReader(snapshot);
    if (reader === null) {
      this.configuration = otherwise;
      return snapshot;
    }
    const { fields, length } = reader;
    this.configuration = readConfiguration(fields);
    for (let left = fields.u32(); left > 0; left--) {
      this.#addresses.set(fields.text(), { peerAddress: fields.text(), clientAddress: fields.text() });
    }
    for (let left = fields.u32(); left > 0; left--) this.#removed.add(fields.text());
    return snapshot.subarray(length);
  }
}

/** Returns the configuration stored in a snapshot, or `otherwise` if it has none. @throws RangeError */
export function snapshotConfiguration(snapshot: Uint8Array, otherwise: Configuration): Configuration {
  const reader = prefixReader(snapshot);
  return reader === null ? otherwise : readConfiguration(reader.fields);
}

function prefixReader(snapshot: Uint8Array): { fields: ByteReader; length: number } | null {
  if (snapshot.length < 8) return null;
  const head = new ByteReader(snapshot);
  if (head.u32() !== magic) return null;
  const length = head.u32();
  if (length < 8 || length > snapshot.length) throw new RangeError(`a snapshot's first part has ${length} bytes`);
  return { fields: new ByteReader(snapshot.subarray(8, length)), length };
}

function readChange(value: unknown): DirectoryChange {
  if (typeof value !== "object" || value === null) return { members: [], moved: null };
  const { members, moved } = value as { members?: unknown; moved?: unknown };
  const listed = Array.isArray(members) ? members : [];
  return {
    members: listed.flatMap(({ id, peerAddress, clientAddress }: Record<string, unknown>) => {
      const texts = typeof id === "string" && typeof peerAddress === "string" && typeof clientAddress === "string";
      return texts ? [{ id, peerAddress, clientAddress }] : [];
    }),
    moved: typeof moved === "string" ? moved : null,
  };
}
