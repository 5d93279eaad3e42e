import { notReadyMs } from "../limits.ts";

interface Contact {
  /** When the last successful probe was sent, and when its response arrived. */
  sentAt: number;
  heardAt: number;
  /** When the member last became Ready. */
  readySince: number;
}

/**
 * Tracks the members' liveness from probe results. Times are monotonic milliseconds.
 *
 * A member may only seem down because the hub is partitioned or was suspended. Downtime therefore counts only while at
 * least half of the members respond, and only up to the time that their responses confirm.
 */
export class Liveness {
  readonly #contacts = new Map<string, Contact>();
  /** The start of the current period in which at least half of the members have been responding. */
  #quorumSince = -Infinity;

  /** @param wasReady the Cluster's stored status, which a new leader trusts until it has its own probe results */
  add(member: string, wasReady: boolean, now: number): void {
    this.#contacts.set(member, { sentAt: -Infinity, heardAt: wasReady ? now : now - notReadyMs, readySince: now });
    this.#quorumSince = now;
  }

  remove(member: string): void {
    this.#contacts.delete(member);
  }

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

  /** Returns whether at least half of the members are Ready, which is required for moving replicas. */
  hasQuorum(now: number): boolean {
    return 2 * [...this.#contacts.keys()].filter((each) => this.isReady(each, now)).length >= this.#contacts.size;
  }

  /** Returns how long the member has been Ready; 0 if it is not, or has not yet responded to this leader. */
  readyMs(member: string, now: number): number {
    const contact = this.#contacts.get(member);
    return contact === undefined || !this.isReady(member, now) ? 0 : contact.heardAt - contact.readySince;
  }

  /** Returns how long the member has been unresponsive while a quorum responded; 0 if it is Ready. */
  silentMs(member: string, now: number): number {
    const contact = this.#contacts.get(member);
    if (contact === undefined || this.isReady(member, now) || !this.hasQuorum(now)) return 0;
    const sent = [...this.#contacts.values()].map(({ sentAt }) => sentAt).sort((a, b) => b - a);
    const witnessedUntil = sent[Math.ceil(sent.length / 2) - 1] ?? -Infinity;
    return Math.max(0, witnessedUntil - Math.max(contact.heardAt, this.#quorumSince));
  }
}
