import type { Timer, Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import { encodePeerNote, peerNoteKind } from "./notes.ts";

export interface NoSpaceMonitorDeps {
  readonly id: string;
  readonly leaderId: () => string | null;
  /** Whether this member's NoSpace alarm is active. */
  readonly raised: () => boolean;
  /** Raises a member's alarm. Leader only. */
  readonly raise: (member: string) => void;
  /** Clears a member's alarm. Leader only. */
  readonly end: (member: string) => void;
  readonly hasSpace: () => Promise<boolean>;
  readonly hasMetQuota: () => boolean;
  readonly sendNote: (member: string, note: Uint8Array) => void;
  readonly timers: Timers;
}

/**
 * Raises the NoSpace alarm when this member's disk is full, through the leader. The alarm stops puts, which keeps the
 * rest of the WAL segment for the deletes and compactions that free space. The report is repeated, because it may be
 * lost or there may be no leader. The alarm is cleared once there is space. A quota alarm must be cleared by hand, as
 * in etcd, unless it is on at start-up, when its cause is unknown.
 */
export class NoSpaceMonitor {
  readonly #deps: NoSpaceMonitorDeps;
  #timer: Timer | null = null;
  #check: Timer | null = null;
  #started = false;
  #wasFull = false;
  #closed = false;

  constructor(parts: NoSpaceMonitorDeps) {
    this.#deps = parts;
  }

  full(): void {
    this.#wasFull = true;
    this.#timer?.cancel();
    this.#reportFull(storeLimits.noSpaceTries);
    this.#checkLater();
  }

  /** Called when a leader is known. The first call schedules a check for an alarm that predates this process. */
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
    if (!this.#closed) {
      this.#check = this.#deps.timers.schedule(storeLimits.spaceCheckMs, () => void this.#checkSpace());
    }
  }

  async #checkSpace(): Promise<void> {
    const { id, leaderId, raised, end, hasSpace, hasMetQuota, sendNote } = this.#deps;
    this.#check = null;
    if (!raised() || (hasMetQuota() && !this.#wasFull)) return;
    if (await hasSpace()) {
      const leader = leaderId();
      if (leader === id) end(id);
      else if (leader !== null) sendNote(leader, encodePeerNote(peerNoteKind.space));
    }
    // Repeat until the alarm is cleared, because the message may be lost.
    this.#checkLater();
  }

  #reportFull(tries: number): void {
    const { id, leaderId, raised, raise, sendNote, timers } = this.#deps;
    this.#timer = null;
    if (raised()) return;
    const leader = leaderId();
    if (leader === id) raise(id);
    else if (leader !== null) sendNote(leader, encodePeerNote(peerNoteKind.noSpace));
    if (tries > 1) this.#timer = timers.schedule(storeLimits.noSpaceRetryMs, () => this.#reportFull(tries - 1));
  }
}
