import { Deque } from "../../base/deque.ts";
import type { LogIndex, MemberId } from "./messages.ts";

export interface ReadRequest {
  readonly from: MemberId;
  readonly context: number;
}

interface Round {
  readonly sequence: number;
  readonly index: LogIndex;
  readonly requests: readonly ReadRequest[];
  readonly echoes: Set<MemberId>;
}

/**
 * Tracks ReadIndex rounds (thesis §6.4). A round records the commit index, and is confirmed once a quorum echoes its
 * heartbeat, which proves that there was no newer leader. Concurrent reads share a round.
 */
export class ReadRounds {
  #waiting: ReadRequest[] = [];
  readonly #rounds = new Deque<Round>();
  #sequence = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }
  /** The newest round's number. Every heartbeat carries it, so the next one replaces a lost one. */
  get sequence(): number {
    return this.#sequence;
  }
  get waiting(): number {
    return this.#waiting.length;
  }

  add(request: ReadRequest): void {
    this.#waiting.push(request);
    this.#size++;
  }

  /** Starts a round for all waiting reads at the current commit `index`. */
  open(self: MemberId, index: LogIndex): void {
    this.#sequence++;
    this.#rounds.push({ sequence: this.#sequence, index, requests: this.#waiting, echoes: new Set([self]) });
    this.#waiting = [];
  }

  echo(from: MemberId, sequence: number): void {
    for (let i = 0; i < this.#rounds.size; i++) {
      const round = this.#rounds.at(i);
      if (round === undefined || round.sequence > sequence) return;
      round.echoes.add(from);
    }
  }

  /** Removes and returns the reads that a quorum has confirmed, oldest first. */
  takeConfirmed(isQuorum: (echoes: ReadonlySet<MemberId>) => boolean): { request: ReadRequest; index: LogIndex }[] {
    const confirmed: { request: ReadRequest; index: LogIndex }[] = [];
    for (;;) {
      const round = this.#rounds.at(0);
      if (round === undefined) break;
      if (!isQuorum(round.echoes)) break;
      this.#rounds.shift();
      this.#size -= round.requests.length;
      for (const request of round.requests) confirmed.push({ request, index: round.index });
    }
    return confirmed;
  }

  /** Drops all reads when leadership ends. The sequence is not reset, so that old echoes cannot confirm new rounds. */
  clear(): void {
    this.#waiting = [];
    this.#rounds.clear();
    this.#size = 0;
  }
}
