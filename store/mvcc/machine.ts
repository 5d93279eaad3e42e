import type { WatchHub } from "../watch/hub.ts";
import type { Command, CommandResult } from "./command.ts";
import { Mvcc } from "./mvcc.ts";
import { encodeSnapshot, MvccSnapshot, restoreSnapshot } from "./snapshot.ts";

/** Called after each command is applied, before watches are notified. It gets null after a snapshot restore. */
export type AppliedHook = (command: Command | null) => void;

/**
 * The replicated state machine, which turns log entries into results and watch events. It implements the replica's
 * `Machine<CommandResult>`. The decoder is injected, because this folder must not import the codec.
 */
export class StoreStateMachine {
  readonly mvcc: Mvcc;
  readonly #hub: WatchHub;
  readonly #decode: (bytes: Uint8Array) => Command;
  readonly #applied: AppliedHook;
  /** The commands that were proposed here, by their bytes, so that the leader need not decode them again. */
  readonly #decoded = new WeakMap<Uint8Array, Command>();
  #appliedIndex = 0;

  constructor(parts: { mvcc: Mvcc; hub: WatchHub; decode: (bytes: Uint8Array) => Command; applied: AppliedHook }) {
    this.mvcc = parts.mvcc;
    this.#hub = parts.hub;
    this.#decode = parts.decode;
    this.#applied = parts.applied;
  }

  /** Index of the last log entry applied since this process started; 0 when none was. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get watched(): boolean {
    return this.#hub.size > 0;
  }

  /** Remembers the decoded form of a command that is about to be proposed, so that `apply` need not decode it. */
  expect(encoded: Uint8Array, command: Command): void {
    this.#decoded.set(encoded, command);
  }

  /** Applies a log entry. Throws if it cannot be decoded, since skipping it would make the replicas diverge. */
  apply(index: number, command: Uint8Array): CommandResult {
    this.#appliedIndex = index;
    const decoded = this.#decoded.get(command);
    if (decoded === undefined) return this.run(this.#decode(command));
    // The log retains the bytes for a long time, which would keep the decoded command alive too.
    this.#decoded.delete(command);
    return this.run(decoded);
  }

  /** As {@linkcode apply}, for a store without a log. */
  run(command: Command): CommandResult {
    const { result, revision, changes } = this.mvcc.apply(command);
    this.#applied(command);
    if (changes.length > 0) this.#hub.publish(revision, changes);
    return result;
  }

  /** Returns a point-in-time snapshot, which is unaffected by commands applied while it is read. */
  snapshot(): MvccSnapshot {
    return new MvccSnapshot(this.mvcc);
  }

  snapshotBytes(): Uint8Array {
    return encodeSnapshot(this.mvcc);
  }

  restore(snapshot: Uint8Array): void {
    restoreSnapshot(this.mvcc, snapshot);
    this.#hub.restored();
    this.#applied(null);
  }

  /** Returns a hash that is equal on replicas that applied the same entries. It costs a full snapshot. */
  stateHash(): string {
    return fingerprint(encodeSnapshot(this.mvcc));
  }
}

/** Returns a non-cryptographic hash for comparing replicas: two FNV-1a variants, as 16 hex digits. */
function fingerprint(bytes: Uint8Array): string {
  let a = 0x811c9dc5;
  let b = 0x01000193 ^ bytes.length;
  for (let i = 0; i < bytes.length; i++) {
    const byte = bytes[i] as number;
    a = Math.imul(a ^ byte, 0x01000193);
    b = Math.imul(b ^ byte ^ (i & 0xff), 0x85ebca6b);
  }
  return (a >>> 0).toString(16).padStart(8, "0") + (b >>> 0).toString(16).padStart(8, "0");
}
