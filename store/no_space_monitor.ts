import type { Timer, Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import { encodePeerNote, peerNoteKind } from "./notes.ts";

export interface NoSpaceMonitorDeps {
  readonly id: string;
  readonly leaderId: () => string | null;
  /** The members whose NoSpace alarm is active. */
  readonly alarmed: () => readonly string[];
  /** Whether committed entries, which may raise an alarm, are not applied yet. */
  readonly isBehind: () => boolean;
  readonly connected: (member: string) => boolean;
  /** Raises a member's alarm. Leader only. */
  readonly raise: (member: string) => void;
  /** Clears a member's alarm. Leader only. */
  readonly end: (member: string) => void;
  readonly hasDiskSpace: () => Promise<boolean>;
  readonly isOverQuota: () => boolean;
  readonly sendNote: (member: string, note: Uint8Array) => void;
  readonly timers: Timers;
}

/**
 * Raises the NoSpace alarm when this member's disk is full, through the leader. The alarm stops puts, which keeps the
 * rest of the WAL segment for the deletes and compactions that free space. The report is repeated, because it may be
 * lost or there may be no leader. Unlike etcd, a member clears its alarm once the disk and the quota have room. The
 * leader does so for a member that is gone.
 */
export class NoSpaceMonitor {
  readonly #deps: NoSpaceMonitorDeps;
  #timer: Timer | null = null;
  #check: Timer | null = null;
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

  quotaExceeded(): void {
    if (this.#check === null) this.#checkLater();
  }

  /** Called when a leader is known, to check for an alarm that predates this process or that leader. */
  led(): void {
    if (this.#check === null) this.#checkLater();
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
    const { id, leaderId, alarmed, isBehind, connected, end, hasDiskSpace, isOverQuota, sendNote } = this.#deps;
    this.#check = null;
    if (this.#wasFull || alarmed().includes(id)) this.#wasFull = !await hasDiskSpace();
    if (alarmed().length === 0 && !isBehind() && !this.#wasFull) return;
    const leader = leaderId();
    // The leader may have cleared the alarm while this member was cut off.
    if (this.#wasFull && this.#timer === null && !this.#closed) this.#reportFull(1);
    for (const member of isOverQuota() ? [] : alarmed()) {
      if (member === id ? this.#wasFull : leader !== id || connected(member)) continue;
      if (leader === id) end(member);
      else if (leader !== null) sendNote(leader, encodePeerNote(peerNoteKind.space));
    }
    // Repeat until the alarm is cleared, because the message may be lost.
    this.#checkLater();
  }

  #reportFull(tries: number): void {
    const { id, leaderId, alarmed, raise, sendNote, timers } = this.#deps;
    this.#timer = null;
    if (alarmed().includes(id)) return;
    const leader = leaderId();
    if (leader === id) raise(id);
    else if (leader !== null) sendNote(leader, encodePeerNote(peerNoteKind.noSpace));
    if (tries > 1) this.#timer = timers.schedule(storeLimits.noSpaceRetryMs, () => this.#reportFull(tries - 1));
  }
}
