import { checkLinearizable, type RegisterOperation, type RegisterValue } from "./check.ts";

/** The step limit of each check during reduction. A check that exceeds it counts as passing. */
const reduceStepsMax = 300_000;
/** Removing single operations is tried only if at most this many remain after trimming by time. */
const singleRemovalsMax = 400;

/**
 * Reduces one key's violating history to the shortest part that is a violation for any initial value. Every cut is
 * sound: if the remainder cannot be linearized, neither can the whole.
 */
export function reduceHistory(history: readonly RegisterOperation[]): readonly RegisterOperation[] {
  const sorted = [...history].sort((a, b) => a.calledAt - b.calledAt);
  let part = shortestFailingPrefix(sorted);
  const suffix = shortestFailingSuffix(part);
  if (suffix !== null) part = suffix;
  const anyInitialValue = suffix !== null;
  if (part.length > singleRemovalsMax) return part;
  return removeSingleOperations(part, anyInitialValue);
}

function fails(history: readonly RegisterOperation[], anyInitialValue: boolean): boolean {
  const initial = () => anyInitialValue ? possibleInitialValues(history) : [null];
  return checkLinearizable(history, { stepsMax: reduceStepsMax, initial }).verdict === "violated";
}

/** Returns the possible initial values: absent, each value that is read or expected, and one unmentioned value. */
function possibleInitialValues(history: readonly RegisterOperation[]): RegisterValue[] {
  const named = new Set<RegisterValue>([null, "a value that nobody names"]);
  for (const { action, outcome } of history) {
    if (outcome.kind === "read") named.add(outcome.value);
    if (action.kind === "swap" || action.kind === "delete") named.add(action.expected);
  }
  return [...named];
}

/** Finds the shortest failing prefix by binary search, since prefixes of a linearizable history are linearizable. */
function shortestFailingPrefix(history: readonly RegisterOperation[]): RegisterOperation[] {
  const returns = history.filter((each) => each.outcome.kind !== "unknown").map((each) => each.returnedAt)
    .sort((a, b) => a - b);
  const upTo = (time: number) =>
    history.filter((each) => each.calledAt <= time).map((each): RegisterOperation =>
      each.outcome.kind === "unknown" || each.returnedAt <= time ? each : { ...each, outcome: { kind: "unknown" } }
    );
  let low = 0;
  let high = returns.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (fails(upTo(returns[middle] ?? Infinity), false)) high = middle;
    else low = middle + 1;
  }
  const cut = upTo(returns[high] ?? Infinity);
  // Drop reads that were still pending at the cut, because they constrain nothing.
  const constraining = cut.filter((each) => !(each.outcome.kind === "unknown" && each.action.kind === "get"));
  return fails(constraining, false) ? constraining : [...history];
}

/** Returns the shortest suffix that fails for every initial value, or null if even the whole history does not. */
function shortestFailingSuffix(history: readonly RegisterOperation[]): RegisterOperation[] | null {
  const times = [-Infinity, ...history.map((each) => each.returnedAt).sort((a, b) => a - b)];
  const from = (time: number) => history.filter((each) => each.outcome.kind === "unknown" || each.returnedAt > time);
  // Each value of a suffix is tried as the initial one, which is quadratic, so the short suffixes come first.
  let high = times.length - 1;
  let low = high;
  for (let length = 1; !fails(from(times[low] ?? -Infinity), true); length *= 2) {
    if (low === 0) return null;
    high = low - 1;
    low = Math.max(0, low - length);
  }
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (fails(from(times[middle] ?? -Infinity), true)) low = middle;
    else high = middle - 1;
  }
  return from(times[low] ?? -Infinity);
}

/** Removes reads, refused writes and unobservable writes one at a time, as long as the rest still fails. */
function removeSingleOperations(history: readonly RegisterOperation[], anyInitialValue: boolean): RegisterOperation[] {
  let remaining = [...history];
  for (const candidate of history) {
    const without = remaining.filter((each) => each !== candidate);
    if (isRemovable(candidate, without) && fails(without, anyInitialValue)) remaining = without;
  }
  return remaining;
}

function isRemovable(operation: RegisterOperation, others: readonly RegisterOperation[]): boolean {
  if (operation.outcome.kind === "read" || operation.outcome.kind === "refused") return true;
  if (operation.outcome.kind !== "unknown") return false;
  // A write can be observed by a refusal, or by an operation that names its value or its absence. Without these it can
  // be removed from an order only if nothing came in between, so unconditional writes keep it too.
  const { action } = operation;
  if (action.kind === "get") return true;
  return others.every((each) =>
    each.outcome.kind !== "refused" && each.action.kind !== "put" &&
    !(each.action.kind === "delete" && each.action.expected === null) &&
    (action.kind === "delete" ? !namesAbsence(each) : !names(each, action.value))
  );
}

function names(operation: RegisterOperation, value: string): boolean {
  const { action, outcome } = operation;
  return (outcome.kind === "read" && outcome.value === value) ||
    ((action.kind === "swap" || action.kind === "delete") && action.expected === value);
}

function namesAbsence(operation: RegisterOperation): boolean {
  return operation.action.kind === "create" || (operation.outcome.kind === "read" && operation.outcome.value === null);
}

/** Draws one row per client, with time from left to right. Order is exact, but lengths are not to scale. */
export function drawHistory(history: readonly RegisterOperation[]): string {
  const events = history.flatMap((operation) => [
    { operation, isCall: true, time: operation.calledAt },
    ...(operation.outcome.kind === "unknown" ? [] : [{ operation, isCall: false, time: operation.returnedAt }]),
  ]).sort((a, b) => a.time - b.time || Number(b.isCall) - Number(a.isCall));
  const start = new Map<RegisterOperation, number>();
  const end = new Map<RegisterOperation, number>();
  let column = 0;
  for (const { operation, isCall } of events) {
    column++;
    if (isCall) {
      start.set(operation, column);
      // An operation that never returned needs room for its label before the next one of its client.
      continue;
    }
    column = Math.max(column, (start.get(operation) ?? 0) + describeOperation(operation).length + 3);
    end.set(operation, column);
  }
  const clients = [...new Set(history.map((each) => each.client))].sort((a, b) => a - b);
  const width = Math.max(...clients.map((client) => `client ${client}`.length), 0);
  const lines = clients.flatMap((client) => {
    const rows: string[] = [];
    for (const operation of history.filter((each) => each.client === client)) {
      const from = start.get(operation) ?? 0;
      const until = end.get(operation);
      const words = describeOperation(operation);
      const bar = until === undefined
        ? `├ ${words} ┄┄>`
        : `├ ${words} ${"─".repeat(Math.max(0, until - from - words.length - 3))}┤`;
      const free = rows.findIndex((row) => row.length < from);
      if (free === -1) rows.push(" ".repeat(from) + bar);
      else rows[free] = (rows[free] ?? "").padEnd(from) + bar;
    }
    return rows.map((row, i) => `${(i === 0 ? `client ${client}` : "").padEnd(width)} ${row}`);
  });
  return lines.join("\n");
}

/** Describes an operation and its outcome briefly: `put v1 ok`, `get = v1`, `v1 -> v2 ?`. */
export function describeOperation({ action, outcome }: RegisterOperation): string {
  const answer = outcome.kind === "read"
    ? ` = ${outcome.value ?? "nothing"}`
    : outcome.kind === "done"
    ? " ok"
    : outcome.kind === "refused"
    ? " refused"
    : " ?";
  switch (action.kind) {
    case "get":
      return `get${answer}`;
    case "create":
      return `create ${action.value}${answer}`;
    case "write":
    case "put":
      return `${action.kind} ${action.value}${answer}`;
    case "swap":
      return `${action.expected} -> ${action.value}${answer}`;
    case "delete":
      return `delete ${action.expected ?? ""}${answer}`.replace("  ", " ");
  }
}
