/** Compares several watches with each other and with the acknowledged writes, and forgets what it has compared. */
import {
  type AcknowledgedWrite,
  compareHistories,
  type WatchCheck,
  WatchChecker,
  watchChecks,
  type WatchViolation,
} from "./watch_checks.ts";

const maxMessages = 50;

export interface WatchFindings {
  readonly comparedRevisions: number;
  readonly violations: Readonly<Record<WatchCheck, number>>;
  /** The first violations and lost writes, in words. */
  readonly words: readonly string[];
}

export class WatchAudit {
  readonly #from: number;
  readonly #isContiguous: boolean;
  readonly #checkers: WatchChecker[] = [];
  readonly #violations = Object.fromEntries(watchChecks.map((check) => [check, 0])) as Record<WatchCheck, number>;
  readonly #messages: string[] = [];
  #acknowledged: AcknowledgedWrite[] = [];
  /** The last revision that was compared. */
  compared: number;
  lostWrites = 0;

  /** @param options.isContiguous whether some watch sees every key, so that a revision without an event is a violation */
  constructor(from: number, { isContiguous }: { readonly isContiguous: boolean }) {
    this.#from = from;
    this.compared = from;
    this.#isContiguous = isContiguous;
  }

  /** Returns the checker of one more watch. @param prefix null for a watch of all keys */
  addWatch(name: string, prefix: string | null): WatchChecker {
    const matches = (key: string) => prefix === null || key.startsWith(prefix);
    const checker = new WatchChecker({ name, matches, fromStart: true }, (violation) => this.#violated(violation));
    this.#checkers.push(checker);
    return checker;
  }

  addWrite(write: AcknowledgedWrite): void {
    this.#acknowledged.push(write);
  }

  /** The events or writes that wait for the slowest watch. */
  get backlog(): number {
    return Math.max(this.#acknowledged.length, ...this.#checkers.map(({ pending }) => pending));
  }

  hasReached(revision: number): boolean {
    return this.#checkers.every(({ complete }) => complete >= revision);
  }

  /** Counts a violation for each watch that has not caught up with the store's last revision. */
  requireReached(revision: number): void {
    for (const { name, complete } of this.#checkers.filter((each) => each.complete < revision)) {
      this.#violated({ check: "Reliable", watch: name, words: `at ${complete}, the store at ${revision}` });
    }
  }

  /** Compares the revisions that all watches have completed. */
  compare(): void {
    const { upTo, lost } = compareHistories(
      this.#checkers,
      this.#acknowledged,
      this.compared,
      { contiguous: this.#isContiguous },
      (violation) => this.#violated(violation),
    );
    this.lostWrites += lost.length;
    for (const { revision, key } of lost) this.#note(`lost: ${key} at ${revision}`);
    this.compared = upTo;
    this.#acknowledged = this.#acknowledged.filter(({ revision }) => revision > upTo);
  }

  get findings(): WatchFindings {
    return {
      comparedRevisions: this.compared - this.#from,
      violations: { ...this.#violations },
      words: [...this.#messages],
    };
  }

  #violated({ check, watch, words }: WatchViolation): void {
    this.#violations[check]++;
    this.#note(`${check}: ${watch}: ${words}`);
  }

  #note(message: string): void {
    if (this.#messages.length < maxMessages) this.#messages.push(message);
  }
}
