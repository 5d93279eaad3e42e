import { must } from "../../../base/assert.ts";
import type { RegisterOperation, RegisterOutcome } from "../checkers/linearizability/check.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { atLeast } from "../../../client/mod.ts";
import type { Clock, Timers } from "../../../platform/mod.ts";
import { type Pace, startOpenLoop } from "../common/open_loop.ts";
import * as limits from "./limits.ts";
import type { KnownValue, LiveRegisterAction, OperationResult, Registers } from "./registers.ts";

/** One operation as the load generator saw it. Times are monotonic milliseconds. */
export interface LoadRecord {
  readonly operation: RegisterOperation;
  /** When the operation was due. Latency counts from here, so that a stalled generator or server cannot hide delay. */
  readonly dueAt: number;
  /** The version created by an acknowledged write, or null if the response has none. */
  readonly resourceVersion: string | null;
  /** The error to list in the report, or null if the operation definitely succeeded or was refused. */
  readonly error: string | null;
  /** Whether the operation was certainly never executed, which excludes it from the history. */
  readonly untried: boolean;
}

export interface LoadConfig {
  /** An open loop sends at a fixed rate. Each of `loops` closed loops waits for its response first. */
  readonly pace: Pace | { readonly loops: number };
  readonly writesOnly?: boolean;
  readonly seed: number;
  /** Chooses the key of the next operation. @param draw returns a random integer below `bound` */
  readonly nextKey: (draw: (bound: number) => number) => string;
  readonly onRecord: (record: LoadRecord) => void;
  /** Called for each operation that is dropped because too many are in flight. */
  readonly onShed?: (dueAt: number) => void;
  /** Returns a possibly deposed leader that gets extra reads. See {@linkcode limits.staleLeaderReads}. */
  readonly doubted?: () => Registers | null;
}

export interface Load {
  /** The number of operations dropped because too many were in flight. */
  readonly shed: number;
  readonly sent: number;
  /** Returns the number of operations in flight on the matching keys. */
  underWay(matches: (key: string) => boolean): number;
  /** Drops the state of matching keys, which must not be used again. */
  forget(matches: (key: string) => boolean): void;
  stop(): Promise<void>;
}

/**
 * Starts the load. In an open loop, operation i is due at i / rate. Half are reads. The rest are mostly
 * compare-and-swaps on the last seen value, with some overwrites and deletes, and creates of missing keys.
 */
export function startLoad(
  config: LoadConfig,
  clients: readonly Registers[],
  deps: { readonly clock: Clock; readonly timers: Timers },
): Load {
  const { clock, timers } = deps;
  const random = prng(config.seed);
  const known = new Map<string, KnownValue>();
  const idle: number[] = [];
  const inFlight = new Map<Promise<void>, string>();
  let lanes = 0;
  let sent = 0;
  let dropped = 0;
  let stopped = false;

  function recordKnownValue(key: string, answer: OperationResult): void {
    const before = known.get(key);
    if (answer.kind === "done" && answer.known !== null) {
      if (before === undefined || atLeast(answer.known.version, before.version)) known.set(key, answer.known);
    } else if (answer.kind === "done" || (answer.kind === "refused" && answer.missing)) known.delete(key);
  }

  async function performOperation(
    client: Registers,
    lane: number,
    dueAt: number,
    key: string,
    action: LiveRegisterAction,
  ) {
    const calledAt = clock.monotonic();
    const answer = await client.perform(key, action, known.get(key) ?? null);
    recordKnownValue(key, answer);
    config.onRecord({
      operation: {
        client: lane,
        key,
        action,
        calledAt,
        returnedAt: clock.monotonic(),
        outcome: outcomeOf(answer, action),
      },
      dueAt,
      resourceVersion: answer.kind === "done" ? answer.version : null,
      error: answer.kind === "unknown" || answer.kind === "untried" ? answer.error : null,
      untried: answer.kind === "untried",
    });
    return answer.kind !== "unknown";
  }

  function next(): { client: Registers; key: string; action: LiveRegisterAction } {
    sent++;
    const key = config.nextKey((bound) => random.int(bound));
    const client = must(clients[sent % clients.length], "at least one client");
    return { client, key, action: choose(random, `w${sent}`, known.get(key), config.writesOnly === true) };
  }

  function send(dueAt: number): void {
    const { client, key, action } = next();
    start(client, dueAt, key, action);
  }

  async function loop(): Promise<void> {
    for (let lane = lanes++; !stopped;) {
      const { client, key, action } = next();
      if (await performOperation(client, lane, clock.monotonic(), key, action)) continue;
      lane = lanes++;
      await timers.sleep(limits.retryPauseMs);
    }
  }

  function start(client: Registers, dueAt: number, key: string, action: LiveRegisterAction): void {
    if (inFlight.size >= limits.maxInFlight) {
      dropped++;
      return config.onShed?.(dueAt);
    }
    const lane = idle.pop() ?? lanes++;
    const work = performOperation(client, lane, dueAt, key, action).then((ended) => {
      inFlight.delete(work);
      // Do not reuse a lane whose operation may still be pending: one client's operations must not overlap.
      if (ended) idle.push(lane);
    });
    inFlight.set(work, key);
  }

  function ask(doubted: Registers): void {
    for (let i = 0; i < limits.staleLeaderReads; i++) {
      start(doubted, clock.monotonic(), config.nextKey((bound) => random.int(bound)), { kind: "get" });
    }
  }

  function askDoubted(): void {
    const doubted = config.doubted?.() ?? null;
    if (doubted !== null) ask(doubted);
  }
  const loops = "loops" in config.pace ? Array.from({ length: config.pace.loops }, loop) : [];
  const openLoop = "perSecond" in config.pace
    ? startOpenLoop(config.pace, { send, afterTick: askDoubted }, deps)
    : null;

  return {
    get shed() {
      return dropped;
    },
    get sent() {
      return sent;
    },
    underWay(matches) {
      let count = 0;
      for (const key of inFlight.values()) if (matches(key)) count++;
      return count;
    },
    forget(matches) {
      for (const key of [...known.keys()]) if (matches(key)) known.delete(key);
    },
    async stop() {
      stopped = true;
      openLoop?.cancel();
      await Promise.all([...inFlight.keys(), ...loops]);
    },
  };
}

export function isAckedWrite(record: LoadRecord): boolean {
  return record.operation.outcome.kind === "done";
}

/** Returns the time from `at` to the first acknowledgement of a write that began after it, or null if there is none. */
export function timeToFirstAck(at: number, operations: readonly LoadRecord[]): number | null {
  let first: number | null = null;
  for (const record of operations) {
    const { calledAt, returnedAt } = record.operation;
    if (isAckedWrite(record) && calledAt >= at && (first === null || returnedAt < first)) first = returnedAt;
  }
  return first === null ? null : first - at;
}

/** Returns whether an operation constrains the history. One that was never sent, or a read without a response, does not. */
export function isCheckable({ untried, operation: { action, outcome } }: LoadRecord): boolean {
  return !untried && !(action.kind === "get" && outcome.kind === "unknown");
}

function outcomeOf(answer: OperationResult, action: LiveRegisterAction): RegisterOutcome {
  switch (answer.kind) {
    case "done":
      return action.kind === "get" ? { kind: "read", value: answer.known?.value ?? null } : { kind: "done" };
    case "refused":
      return { kind: "refused" };
    case "unknown":
    case "untried":
      return { kind: "unknown" };
  }
}

function choose(random: Prng, value: string, known: KnownValue | undefined, writesOnly: boolean): LiveRegisterAction {
  const roll = writesOnly ? 0.5 + random.next() / 2 : random.next();
  if (roll < 0.5) return { kind: "get" };
  if (known === undefined) return { kind: "create", value };
  if (roll < 0.85) return { kind: "swap", expected: known.value, value };
  if (roll < 0.98) return { kind: "put", value };
  return { kind: "delete", expected: known.value };
}
