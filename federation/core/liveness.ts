import { notReadyMs } from "../limits.ts";

interface Contact {
  /** When the last probe that succeeded was sent, and when it was answered. */
  sentAt: number;
  heardAt: number;
  /** The first answer after the last silence. */
  readySince: number;
}

/**
 * The members' liveness according to the probes. Times are monotonic milliseconds.
 *
 * A member's silence may be the hub's own fault: it is cut off, or was suspended. So silence counts only while at least half
 * of the members answer, and only as far as their answers prove.
 */
export class Liveness {
  readonly #contacts = new Map<string, Contact>();
  /** Since when at least half of the members have answered without a gap. */
  #quorumSince = -Infinity;

  /** @param wasReady what the Cluster's status says: a new leader believes it until its own probes know better */
  add(member: string, wasReady: boolean, now: number): void {
    this.#contacts.set(member, { sentAt: -Infinity, heardAt: wasReady ? now : now - notReadyMs, readySince: now });
    this.#quorumSince = now;
  }

  remove(member: string): void {
    this.#contacts.delete(member);
  }

  /** A probe has succeeded. */
  heard(member: string, sentAt: number, now: number): void {
    const contact = this.#contacts.get(member);
    if (contact === undefined) return;
    if (!this.hasQuorum(now)) this.#quorumSince = now;
    if (!this.isReady(member, now)) contact.readySince = now;
    contact.sentAt = sentAt;
    contact.heardAt = now;
  }

  isReady(member: string, now: number): boolean {
    return now - (this.#contacts.get(member)?.heardAt ?? -Infinity) < notReadyMs;
  }

  /** Whether at least half of the members are Ready. Otherwise nothing may move. */
  hasQuorum(now: number): boolean {
    return 2 * [...this.#contacts.keys()].filter((each) => this.isReady(each, now)).length >= this.#contacts.size;
  }

  /** For how long the member has been Ready; 0 if it is not, or has yet to answer this leader. */
  readyMs(member: string, now: number): number {
    const contact = this.#contacts.get(member);
    return contact === undefined || !this.isReady(member, now) ? 0 : contact.heardAt - contact.readySince;
  }

  /** For how long the member has certainly been silent while others answered; 0 if it is Ready. */
  silentMs(member: string, now: number): number {
    const contact = this.#contacts.get(member);
    if (contact === undefined || this.isReady(member, now) || !this.hasQuorum(now)) return 0;
    const sent = [...this.#contacts.values()].map(({ sentAt }) => sentAt).sort((a, b) => b - a);
    const witnessedUntil = sent[Math.ceil(sent.length / 2) - 1] ?? -Infinity;
    return Math.max(0, witnessedUntil - Math.max(contact.heardAt, this.#quorumSince));
  }
}
