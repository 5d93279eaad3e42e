import { type CompactionPolicy, defaultCompaction } from "./auto_compaction.ts";
import { type Consensus, createMemberState, type FrontDeps, StoreFront } from "./front.ts";
import { storeLimits } from "./limits.ts";
import type { Revision, Store } from "./types.ts";
import { decodeCommand, encodeCommand } from "./wire.ts";

export type LocalStoreDeps = FrontDeps;

export interface LocalStore extends Store {
  /** Returns a hash of the pairs, history and leases. It costs as much as a full snapshot. */
  stateHash(): string;
  /** The whole state, for the `snapshot` option of another local store. */
  snapshotBytes(): Uint8Array;
}

export interface LocalStoreOptions {
  readonly compaction?: CompactionPolicy;
  readonly quotaBytes?: number;
  /** The state to start from. */
  readonly snapshot?: Uint8Array | undefined;
  /** Encoded commands that are applied on top of `snapshot`, as `onCommand` was given them. */
  readonly commands?: Iterable<Uint8Array> | undefined;
  /** Called with each command before it is applied. If it throws, the command fails and changes nothing. */
  readonly onCommand?: ((encoded: Uint8Array) => void) | undefined;
  /** The revision of the empty store. Default 1. */
  readonly revision?: number | undefined;
}

/** A member's state machine, watches and leases, without a log. `close` cancels its lease and catch-up timers. */
export function createLocalStore(
  deps: LocalStoreDeps,
  options: LocalStoreOptions = {},
): LocalStore {
  const parts = createMemberState(decodeCommand);
  if (options.revision !== undefined) parts.mvcc.reset(options.revision as Revision, options.revision);
  if (options.snapshot !== undefined) parts.machine.restore(options.snapshot);
  let applied = 0;
  for (const command of options.commands ?? []) parts.machine.apply(++applied, command);
  const term = 1;
  const consensus: Consensus = {
    propose: async (command, encoded, onAppended) => {
      options.onCommand?.(encoded ?? encodeCommand(command));
      applied++;
      onAppended?.(applied, term);
      return parts.machine.run(command);
    },
    readIndex: () => Promise.resolve(),
    leads: () => true,
    status: () => ({
      memberId: "local",
      leaderId: "local",
      term,
      appliedIndex: applied,
      commitIndex: applied,
      isLearner: false,
    }),
  };
  const compaction = options.compaction ?? defaultCompaction;
  const quotaBytes = options.quotaBytes ?? storeLimits.databaseBytesMax;
  const config = { compaction, leaseExtensionMs: 0, quotaBytes };
  const front = new StoreFront({ machine: parts, consensus, deps, config });
  front.setLeading(true);
  return Object.assign(front, {
    stateHash: () => parts.machine.stateHash(),
    snapshotBytes: () => parts.machine.snapshotBytes(),
  });
}
