import type { Log, Timer, Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import { hashKeyRange } from "./mvcc/hash_kv.ts";
import type { Mvcc } from "./mvcc/mvcc.ts";
import { encodePeerNote, peerNoteKind } from "./notes.ts";
import { asInteger, asText } from "./wire.ts";

export interface HashCheckDeps {
  readonly id: string;
  readonly mvcc: Mvcc;
  readonly members: () => readonly string[];
  /** Whether a member is connected. Disconnected members are skipped. */
  readonly connected: (member: string) => boolean;
  readonly appliedIndex: () => number;
  /** Sends a message to another member, without a delivery guarantee. */
  readonly sendNote: (member: string, note: Uint8Array) => void;
  /** Raises the Corrupt alarm for `member`, which is "" if the faulty member is unknown. */
  readonly raise: (member: string) => void;
  readonly timers: Timers;
  readonly log: Log;
  /** The interval between checks. 0 disables them. */
  readonly intervalMs: number;
}

/** The leader's request for the hash of these keys, from a member that has applied `index`. */
interface HashRequest {
  readonly number: number;
  readonly index: number;
  readonly revision: number;
  readonly compactRevision: number;
  readonly from: string;
  readonly to: string | null;
}

interface Round {
  readonly question: HashRequest;
  readonly asked: readonly string[];
  readonly size: number;
  /** The hashes by member, including our own. Null means that the member has compacted since and cannot compare. */
  readonly hashes: Map<string, number | null>;
}

/**
 * Detects members whose data differs, like etcd's periodic corruption check. The leader has every member hash the same
 * keys at the same revision, and raises the Corrupt alarm for those that disagree with a majority.
 *
 * Each request covers a bounded key range, so that it cannot block the event loop. Each check sends a bounded number of
 * requests, and the next check continues from there. A small store is covered fully by every check. Only committed data
 * is compared, so even a deposed leader's result is valid.
 */
export class HashCheck {
  readonly #deps: HashCheckDeps;
  #checkTimer: Timer | null = null;
  #retry: Timer | null = null;
  #round: Round | null = null;
  #number = 0;
  #from = "";
  #requestsLeft = 0;

  constructor(parts: HashCheckDeps) {
    this.#deps = parts;
  }

  setLeading(leading: boolean): void {
    this.#checkTimer?.cancel();
    this.#checkTimer = null;
    this.#round = null;
    if (leading && this.#deps.intervalMs > 0) this.#scheduleCheck();
  }

  close(): void {
    this.setLeading(false);
    this.#retry?.cancel();
  }

  /** Handles a hash request or response from a peer. @throws WireError */
  heard(from: string, kind: number, fields: readonly unknown[]): void {
    if (kind === peerNoteKind.hashQuestion) {
      this.#respond(from, asHashRequest(fields), storeLimits.hashCheckAnswerTries);
    }
    if (kind !== peerNoteKind.hashAnswer) return;
    this.#onResponse(from, asHashRequest(fields.slice(1)), fields[0] === null ? null : asInteger(fields[0]));
  }

  #scheduleCheck(): void {
    this.#checkTimer = this.#deps.timers.schedule(this.#deps.intervalMs, () => {
      this.#scheduleCheck();
      this.#compareHashes(); // Finish the previous round without the members that have not responded.
      this.#requestsLeft = storeLimits.hashCheckQuestions;
      this.#sendRequest();
    });
  }

  #sendRequest(): void {
    const { id, mvcc, members, connected, appliedIndex } = this.#deps;
    const all = members();
    const others = all.filter((member) => member !== id && connected(member));
    if (others.length === 0 || this.#requestsLeft-- <= 0) return;
    const from = this.#from;
    const { revision, compactRevision } = mvcc;
    const ownHash = hashKeyRange(mvcc, revision, { from, to: null }, storeLimits.hashCheckBytes);
    const request = {
      number: ++this.#number,
      index: appliedIndex(),
      revision,
      compactRevision,
      from,
      to: ownHash.next,
    };
    this.#from = ownHash.next ?? "";
    if (ownHash.next === null) this.#requestsLeft = 0;
    this.#round = { question: request, asked: others, size: all.length, hashes: new Map([[id, ownHash.hash]]) };
    const note = encodePeerNote(peerNoteKind.hashQuestion, ...Object.values(request));
    for (const member of others) this.#deps.sendNote(member, note);
  }

  /** Responds to a hash request. It retries while this member lags behind `index`, which is normal under load. */
  #respond(to: string, question: HashRequest, tries: number): void {
    const { mvcc, appliedIndex, timers } = this.#deps;
    this.#retry?.cancel();
    this.#retry = null;
    if (appliedIndex() < question.index) {
      if (tries === 0) return;
      const again = () => this.#respond(to, question, tries - 1);
      this.#retry = timers.schedule(storeLimits.hashCheckAnswerMs, again);
      return;
    }
    const same = mvcc.compactRevision === question.compactRevision;
    const hash = same ? hashKeyRange(mvcc, question.revision, question, Infinity).hash : null;
    this.#deps.sendNote(to, encodePeerNote(peerNoteKind.hashAnswer, hash, ...Object.values(question)));
  }

  /** Records a response. The whole request is compared, because request numbers restart with the process. */
  #onResponse(from: string, question: HashRequest, hash: number | null): void {
    const round = this.#round;
    if (round === null || !isSame(round.question, question) || !round.asked.includes(from)) return;
    round.hashes.set(from, hash);
    if (round.hashes.size <= round.asked.length) return;
    this.#compareHashes();
    this.#sendRequest();
  }

  #compareHashes(): void {
    const round = this.#round;
    this.#round = null;
    if (round === null) return;
    const hashes = [...round.hashes].flatMap(([member, hash]) => hash === null ? [] : [{ member, hash }]);
    if (new Set(hashes.map(({ hash }) => hash)).size <= 1) return;
    const count = (wanted: number) => hashes.filter(({ hash }) => hash === wanted).length;
    const majority = hashes.find(({ hash }) => count(hash) > round.size / 2)?.hash;
    const mismatched = majority === undefined
      ? [""]
      : hashes.flatMap(({ member, hash }) => hash === majority ? [] : [member]);
    const { revision, compactRevision, from, to } = round.question;
    const hashTexts = hashes.map(({ member, hash }) => `${member} ${hash >>> 0}`).join(", ");
    const where = { revision, compactRevision, from, to: to ?? "", hashes: hashTexts };
    for (const member of mismatched) {
      this.#deps.log.error("the members' data differ", { member: member === "" ? "unknown" : member, ...where });
      this.#deps.raise(member);
    }
  }
}

function isSame(a: HashRequest, b: HashRequest): boolean {
  return a.number === b.number && a.index === b.index && a.revision === b.revision &&
    a.compactRevision === b.compactRevision && a.from === b.from && a.to === b.to;
}

function asHashRequest(fields: readonly unknown[]): HashRequest {
  return {
    number: asInteger(fields[0]),
    index: asInteger(fields[1]),
    revision: asInteger(fields[2]),
    compactRevision: asInteger(fields[3]),
    from: asText(fields[4]),
    to: fields[5] === null ? null : asText(fields[5]),
  };
}
