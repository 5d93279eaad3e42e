import type { RegisterAction, RegisterOperation, RegisterValue } from "./history.ts";

/**
 * Searches for a linearization of one key's operations (Wing and Gong, with Lowe's memoization). After a failover,
 * hundreds of writes have an unknown outcome, so five pruning rules keep the search tractable. Each preserves at least
 * one shortest valid order:
 *
 * - Values that are never read or expected are merged, because no response distinguishes them.
 * - A read or failed conditional write that agrees with the state is taken at once, because later is never better.
 * - Among equivalent writes, the one that returns first goes first (unknown outcomes return at infinity), because they
 *   can be swapped in any other order.
 * - A value is not overwritten while an operation still has to observe it and no remaining write can restore it.
 * - A write with an unknown outcome is taken only if a next operation needs it. Otherwise omitting it is shorter.
 *
 * Also, a position that failed with some unknown-outcome writes still available fails with any subset of them.
 */
export function searchOneKey(
  operations: readonly RegisterOperation[],
  initial: RegisterValue,
  stepsMax: number,
): { result: "explained" | "impossible" | "exhausted"; steps: number } {
  const { states, moves } = compile(operations);
  const timeline = new Timeline(moves);
  const visited = new VisitedPositions();
  const stack: Choice[] = [];
  let state = states(initial);
  let steps = 0;
  let choice: Choice | null = null;
  for (;;) {
    if (choice === null) {
      const observed: Move[] = [];
      const before = state;
      for (let seen = timeline.observer(state); seen !== null; seen = timeline.observer(state)) {
        steps++;
        timeline.take(seen);
        observed.push(seen);
      }
      if (timeline.missing === 0) return { result: "explained", steps };
      const isNew = visited.enter(timeline.knownDone(), state, timeline.unknownDone());
      choice = { state: before, observed, options: isNew ? optionsIn(state, timeline) : [], next: 0 };
    }
    if (++steps > stepsMax) return { result: "exhausted", steps };
    const option = choice.options[choice.next++];
    if (option !== undefined) {
      timeline.take(option);
      stack.push(choice);
      state = option.after;
      choice = null;
      continue;
    }
    for (const seen of choice.observed.reverse()) timeline.giveBack(seen);
    choice = stack.pop() ?? null;
    if (choice === null) return { result: "impossible", steps };
    const taken = choice.options[choice.next - 1];
    if (taken !== undefined) timeline.giveBack(taken);
    state = choice.state;
  }
}

/** A search node: the reads and failed writes taken on arrival, the candidate writes, and the next one's index. */
interface Choice {
  readonly state: number;
  readonly observed: Move[];
  readonly options: readonly Move[];
  next: number;
}

/** State 0 is an absent key, 1 a value that is never read or expected, and 2 and up are the others. */
const absent = 0;
const unnamed = 1;

/** An operation, reduced to its precondition and its effect on the state. */
interface Move {
  readonly index: number;
  readonly calledAt: number;
  /** Infinity if the outcome is unknown. */
  readonly returnedAt: number;
  /** Whether the operation's response is possible in this state. */
  readonly fits: (state: number) => boolean;
  readonly isObserver: boolean;
  /** The state that the operation requires, if its outcome is known and it requires a specific one. Otherwise -1. */
  readonly needs: number;
  /** The state after a write. */
  readonly after: number;
  /** Writes of the same kind have the same effect in every state. */
  readonly kind: string;
}

function compile(
  operations: readonly RegisterOperation[],
): { readonly states: (value: RegisterValue) => number; readonly moves: readonly Move[] } {
  const numbers = new Map<RegisterValue, number>([[null, absent]]);
  const name = (value: RegisterValue) => {
    if (!numbers.has(value)) numbers.set(value, numbers.size + 1);
  };
  for (const { action, outcome } of operations) {
    if (outcome.kind === "read") name(outcome.value);
    if (action.kind === "swap" || action.kind === "delete") name(action.expected);
  }
  const states = (value: RegisterValue) => numbers.get(value) ?? unnamed;
  const moves = operations.flatMap((operation, index): Move[] => {
    const { action, outcome, calledAt } = operation;
    const isOpenEnded = outcome.kind === "unknown";
    // A get without a response constrains nothing.
    if (action.kind === "get" && outcome.kind !== "read") return [];
    const returnedAt = isOpenEnded ? Infinity : Math.max(operation.returnedAt, calledAt);
    const times = { index, calledAt, returnedAt };
    if (outcome.kind === "read") {
      const value = states(outcome.value);
      return [{ ...times, fits: (state) => state === value, isObserver: true, needs: value, after: absent, kind: "" }];
    }
    if (action.kind === "get") return [];
    const holds = conditionOf(action, states);
    if (outcome.kind === "refused") {
      return [{ ...times, fits: (state) => !holds(state), isObserver: true, needs: -1, after: absent, kind: "" }];
    }
    const after = action.kind === "delete" ? absent : states(action.value);
    const named = action.kind === "swap" || action.kind === "delete" ? action.expected : null;
    const expected = named === null ? -1 : states(named);
    const needs = isOpenEnded ? -1 : expected;
    return [{ ...times, fits: holds, isObserver: false, needs, after, kind: `${action.kind} ${expected} ${after}` }];
  });
  return { states, moves };
}

function conditionOf(
  action: Exclude<RegisterAction, { kind: "get" }>,
  states: (value: RegisterValue) => number,
): (state: number) => boolean {
  switch (action.kind) {
    case "write":
      return () => true;
    case "create":
      return (state) => state === absent;
    case "put":
      return (state) => state !== absent;
    case "swap": {
      const expected = states(action.expected);
      return (state) => state === expected;
    }
    case "delete": {
      const expected = states(action.expected);
      return (state) => state !== absent && (action.expected === null || state === expected);
    }
  }
}

/** Returns the writes worth trying, known outcomes first, once `Timeline.observer` finds nothing for `state`. */
function optionsIn(state: number, timeline: Timeline): readonly Move[] {
  const available = timeline.available();
  const firstOfKind = new Map<string, Move>();
  for (const move of available) {
    if (move.isObserver || !move.fits(state) || !timeline.mayLeave(state, move)) continue;
    const firstOfSameKind = firstOfKind.get(move.kind);
    if (firstOfSameKind === undefined || move.returnedAt < firstOfSameKind.returnedAt) firstOfKind.set(move.kind, move);
  }
  const options = [...firstOfKind.values()];
  const isNeeded = (write: Move) =>
    available.some((next) => next !== write && next.fits(write.after) && !next.fits(state));
  return [
    ...options.filter((each) => each.returnedAt !== Infinity),
    ...options.filter((each) => each.returnedAt === Infinity && isNeeded(each)),
  ];
}

/** Tracks which operations are ordered, and which may come next: those called before the earliest pending return. */
class Timeline {
  /** The operations, sorted by their call. */
  readonly #moves: readonly Move[];
  readonly #returns: readonly Move[];
  readonly #position = new Map<Move, number>();
  readonly #done: Uint8Array;
  /** All operations with a known outcome before these two indexes are done. */
  #firstCall = 0;
  #firstReturn = 0;
  /** The operations with an unknown outcome. They may take effect at any time after their call. */
  readonly #unknown: readonly Move[];
  /** For each state, the number of remaining operations that require it and of remaining writes that produce it. */
  readonly #needed = new Map<number, number>();
  readonly #writers = new Map<number, number>();
  missing: number;

  constructor(moves: readonly Move[]) {
    this.#moves = [...moves].sort((a, b) => a.calledAt - b.calledAt || a.index - b.index);
    this.#moves.forEach((move, i) => this.#position.set(move, i));
    this.#returns = moves.filter((each) => each.returnedAt !== Infinity).sort((a, b) => a.returnedAt - b.returnedAt);
    this.#unknown = this.#moves.filter((each) => each.returnedAt === Infinity);
    this.#done = new Uint8Array(moves.length);
    this.missing = this.#returns.length;
    for (const move of moves) this.#count(move, 1);
    this.#advance();
  }

  #count(move: Move, by: 1 | -1): void {
    this.#needed.set(move.needs, (this.#needed.get(move.needs) ?? 0) + by);
    if (!move.isObserver) this.#writers.set(move.after, (this.#writers.get(move.after) ?? 0) + by);
  }

  /** Returns whether `write` may overwrite `state`: no other operation requires it, or a later write can restore it. */
  mayLeave(state: number, write: Move): boolean {
    if (state === absent || state === unnamed || (this.#writers.get(state) ?? 0) > 0) return true;
    return (this.#needed.get(state) ?? 0) === (write.needs === state ? 1 : 0);
  }

  #isDone(move: Move | undefined): boolean {
    return move !== undefined && this.#done[this.#position.get(move) ?? 0] === 1;
  }

  #advance(): void {
    while (this.#isDone(this.#returns[this.#firstReturn])) this.#firstReturn++;
    while (this.#moves[this.#firstCall]?.returnedAt === Infinity || this.#done[this.#firstCall] === 1) {
      this.#firstCall++;
    }
  }

  take(move: Move): void {
    this.#done[this.#position.get(move) ?? 0] = 1;
    this.#count(move, -1);
    if (move.returnedAt !== Infinity) this.missing--;
    this.#advance();
  }

  giveBack(move: Move): void {
    const position = this.#position.get(move) ?? 0;
    this.#done[position] = 0;
    this.#count(move, 1);
    if (move.returnedAt === Infinity) return;
    this.missing++;
    this.#firstCall = Math.min(this.#firstCall, position);
    // Few operations return between two choices, so scanning back is cheaper than a second index.
    while (this.#firstReturn > 0 && (this.#returns[this.#firstReturn]?.returnedAt ?? Infinity) >= move.returnedAt) {
      this.#firstReturn--;
    }
    this.#advance();
  }

  #until(): number {
    return this.#returns[this.#firstReturn]?.returnedAt ?? Infinity;
  }

  /** Returns a read or a failed conditional write that may come next, and whose result agrees with `state`. */
  observer(state: number): Move | null {
    const until = this.#until();
    for (let i = this.#firstCall; i < this.#moves.length; i++) {
      const move = this.#moves[i];
      if (move === undefined || move.calledAt > until) return null;
      if (move.isObserver && this.#done[i] === 0 && move.fits(state)) return move;
    }
    return null;
  }

  available(): Move[] {
    const until = this.#until();
    const found: Move[] = [];
    for (const move of this.#unknown) {
      if (move.calledAt > until) break;
      if (!this.#isDone(move)) found.push(move);
    }
    for (let i = this.#firstCall; i < this.#moves.length; i++) {
      const move = this.#moves[i];
      if (move === undefined || move.calledAt > until) break;
      if (move.returnedAt !== Infinity && this.#done[i] === 0) found.push(move);
    }
    return found;
  }

  /** Encodes the ordered known-outcome operations as a key: the first index not done, then the done ones after it. */
  knownDone(): string {
    const until = this.#until();
    let key = `${this.#firstCall}`;
    for (let i = this.#firstCall; i < this.#moves.length; i++) {
      const move = this.#moves[i];
      if (move === undefined || move.calledAt > until) break;
      if (this.#done[i] === 1 && move.returnedAt !== Infinity) key += `,${i}`;
    }
    return key;
  }

  /** Returns the indexes of the ordered unknown-outcome operations, sorted by call time. */
  unknownDone(): number[] {
    const until = this.#until();
    const found: number[] = [];
    for (const move of this.#unknown) {
      if (move.calledAt > until) break;
      if (this.#isDone(move)) found.push(move.index);
    }
    return found;
  }
}

class VisitedPositions {
  readonly #visited = new Map<string, (readonly number[])[]>();

  /** Records a position. Returns false if it was already visited with a subset of these unknown-outcome writes used. */
  enter(known: string, state: number, unknown: readonly number[]): boolean {
    const key = `${known} ${state}`;
    const before = this.#visited.get(key);
    if (before === undefined) {
      this.#visited.set(key, [unknown]);
      return true;
    }
    if (before.some((used) => isSubset(used, unknown))) return false;
    before.push(unknown);
    return true;
  }
}

function isSubset(some: readonly number[], all: readonly number[]): boolean {
  const has = new Set(all);
  return some.every((each) => has.has(each));
}
