import type { Timer, Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import { encodeNote, noteKind } from "./notes.ts";

export interface NoSpaceMonitorDeps {
  readonly id: string;
  /** Null while none is known. */
  readonly leaderId: () => string | null;
  /** The NoSpace alarm of this member is on. */
  readonly raised: () => boolean;
  /** On the leader: lets everyone know. */
  readonly raise: (member: string) => void;
  /** On the leader: the member has space again. */
  readonly end: (member: string) => void;
  /** Whether this member could write on: its disk has space, and the store is not over its quota. */
  readonly hasSpace: () => Promise<boolean>;
  readonly hasMetQuota: () => boolean;
  readonly tell: (member: string, note: Uint8Array) => void;
  readonly timers: Timers;
}

/**
 * Raises the NoSpace alarm when this member's disk is full, through the leader. The alarm stops puts, which keeps the
 * rest of the WAL segment for the deletes and compactions that free space. The report is repeated, because it may be
 * lost or there may be no leader. The alarm is cleared once there is space. A quota alarm must be cleared by hand, as
 * in etcd, unless it is on at start-up, when its cause is unknown.
 */
export class NoSpaceMonitor {
  readonly #parts: NoSpaceMonitorDeps;
  #timer: Timer | null = null;
  #check: Timer | null = null;
  #started = false;
  #wasFull = false;
  #closed = false;

  constructor(parts: NoSpaceMonitorDeps) {
    this.#parts = parts;
  }

  full(): void {
    this.#wasFull = true;
    this.#timer?.cancel();
    this.#say(storeLimits.noSpaceTries);
    this.#checkLater();
  }

  /** A leader is known: what the log says of alarms will soon have been read. */
  led(): void {
    if (!this.#started) this.#checkLater();
    this.#started = true;
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#check?.cancel();
  }

  #checkLater(): void {
    this.#check?.cancel();
    if (!this.#closed) this.#check = this.#parts.timers.schedule(storeLimits.spaceCheckMs, () => void this.#look());
  }

  async #look(): Promise<void> {
    const { id, leaderId, raised, end, hasSpace, hasMetQuota, tell } = this.#parts;
    this.#check = null;
    if (!raised() || (hasMetQuota() && !this.#wasFull)) return;
    if (await hasSpace()) {
      const leader = leaderId();
      if (leader === id) end(id);
      else if (leader !== null) tell(leader, encodeNote(noteKind.space));
    }
    // Until it is seen to be off: a note may get lost.
    this.#checkLater();
  }

  #say(tries: number): void {
    const { id, leaderId, raised, raise, tell, timers } = this.#parts;
    this.#timer = null;
    if (raised()) return;
    const leader = leaderId();
    if (leader === id) raise(id);
    else if (leader !== null) tell(leader, encodeNote(noteKind.noSpace));
    if (tries > 1) this.#timer = timers.schedule(storeLimits.noSpaceRetryMs, () => this.#say(tries - 1));
  }
}
