import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { atLeast } from "../../../client/mod.ts";
import type { Clock, Timers } from "../../../platform/mod.ts";
import type { RegisterOperation, RegisterOutcome } from "../checkers/linearizability/check.ts";
import { type Pace, startOpenLoop } from "../measurement/open_loop.ts";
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
  /** Is also called with the operations that the load has chosen itself. */
  readonly onOwnRecord?: (record: LoadRecord) => void;
  /** Called for each operation that is dropped because too many are in flight. */
  readonly onShed?: (dueAt: number) => void;
  /** Returns a possibly deposed leader that gets extra reads. See {@linkcode limits.staleLeaderReads}. */
  readonly doubted?: () => Registers | null;
}

export interface Load {
  /** The number of operations dropped because too many were in flight. */
  readonly shed: number;
  readonly sent: number;
  /** Performs a further operation, which is recorded with the others. It is never dropped, and not the load's own. */
  perform(client: Registers, dueAt: number, key: string, action: LiveRegisterAction): Promise<LoadRecord>;
  /** Sends a write through each client now. */
  writeNow(): void;
  /** Returns the number of operations in flight on the matching keys. */
  underWay(matches: (key: string) => boolean): number;
  /** Drops the state of matching keys, which must not be used again. */
  forget(matches: (key: string) => boolean): void;
  stop(): Promise<void>;
}

/**
 * Starts the load. In an open loop, operation i is due at i / rate. Reads and writes alternate, so that no streak of
 * reads hides an outage. The writes are mostly compare-and-swaps on the last seen value, with some overwrites and
 * deletes, and creates of missing keys.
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
  const inFlight = new Map<Promise<unknown>, string>();
  let lanes = 0;
  let sent = 0;
  let extraWrites = 0;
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
  ): Promise<LoadRecord> {
    const calledAt = clock.monotonic();
    const answer = await client.perform(key, action, known.get(key) ?? null);
    recordKnownValue(key, answer);
    const record = {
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
    };
    config.onRecord(record);
    return record;
  }

  function next(): { client: Registers; key: string; action: LiveRegisterAction } {
    sent++;
    const key = config.nextKey((bound) => random.int(bound));
    // With an even number of clients, the same ones would otherwise get all writes.
    const turn = clients.length % 2 === 0 ? sent + Math.floor(sent / clients.length) : sent;
    const client = must(clients[turn % clients.length], "at least one client");
    const isRead = config.writesOnly !== true && sent % 2 === 0;
    return { client, key, action: isRead ? { kind: "get" } : chooseWrite(random, `w${sent}`, known.get(key)) };
  }

  function send(dueAt: number): void {
    const { client, key, action } = next();
    start(client, dueAt, key, action);
  }

  async function loop(): Promise<void> {
    for (let lane = lanes++; !stopped;) {
      const { client, key, action } = next();
      const record = await performOperation(client, lane, clock.monotonic(), key, action);
      config.onOwnRecord?.(record);
      if (!mayBePending(record)) continue;
      lane = lanes++;
      await timers.sleep(limits.retryPauseMs);
    }
  }

  function perform(
    client: Registers,
    dueAt: number,
    key: string,
    action: LiveRegisterAction,
    onEnd?: (record: LoadRecord) => void,
  ): Promise<LoadRecord> {
    const lane = idle.pop() ?? lanes++;
    const work = performOperation(client, lane, dueAt, key, action).then((record) => {
      inFlight.delete(work);
      // Do not reuse a lane whose operation may still be pending: one client's operations must not overlap.
      if (!mayBePending(record)) idle.push(lane);
      onEnd?.(record);
      return record;
    });
    inFlight.set(work, key);
    return work;
  }

  function start(client: Registers, dueAt: number, key: string, action: LiveRegisterAction): void {
    if (inFlight.size < limits.maxInFlight) return void perform(client, dueAt, key, action, config.onOwnRecord);
    dropped++;
    config.onShed?.(dueAt);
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
    perform,
    writeNow() {
      for (const client of stopped ? [] : clients) {
        const key = config.nextKey((bound) => random.int(bound));
        start(client, clock.monotonic(), key, { kind: known.has(key) ? "put" : "create", value: `x${++extraWrites}` });
      }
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

function mayBePending({ operation, untried }: LoadRecord): boolean {
  return operation.outcome.kind === "unknown" && !untried;
}

function chooseWrite(random: Prng, value: string, known: KnownValue | undefined): LiveRegisterAction {
  const roll = random.next();
  if (known === undefined) return { kind: "create", value };
  if (roll < 0.7) return { kind: "swap", expected: known.value, value };
  if (roll < 0.96) return { kind: "put", value };
  return { kind: "delete", expected: known.value };
}
