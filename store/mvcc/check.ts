import { storeLimits } from "../limits.ts";
import type { Operation, RangeRequest, TxnRequest } from "../types.ts";
import { type CommandRejection, commandRejection } from "./command.ts";
import { contains, type Interval, intervalOf, keyText } from "./interval.ts";

/** Validates a transaction's sizes, empty keys and duplicate keys without reading data. Returns null if it is valid. */
export function checkTxn(request: TxnRequest): CommandRejection | null {
  const bytes = txnBytes(request);
  if (bytes > storeLimits.requestBytesMax) {
    return commandRejection(
      "TooLarge",
      `Cannot run transaction: ${bytes} bytes, at most ${storeLimits.requestBytesMax} are allowed`,
    );
  }
  const shape = checkShape(request, storeLimits.txnOperationsMax);
  if (shape !== null) return shape;
  return checkKeys(request.success) ?? checkKeys(request.failure);
}

export function checkRange(request: RangeRequest): CommandRejection | null {
  if (request.key.length === 0) return emptyKey();
  if (!isCount(request.limit ?? 0) || !isCount(request.revision ?? 0)) {
    return commandRejection("InvalidArgument", "Cannot range: limit and revision must be non-negative integers");
  }
  return null;
}

/** Whether neither branch writes at any depth, so that the transaction can be served as a read. */
export function isReadOnly(request: TxnRequest): boolean {
  const reads = (operation: Operation): boolean =>
    operation.kind === "range" || (operation.kind === "txn" && isReadOnly(operation.request));
  return request.success.every(reads) && request.failure.every(reads);
}

export function hasPut(request: TxnRequest): boolean {
  const puts = (operation: Operation): boolean =>
    operation.kind === "put" || (operation.kind === "txn" && hasPut(operation.request));
  return request.success.some(puts) || request.failure.some(puts);
}

/** Returns the total size of the keys and values, excluding encoding overhead. */
function txnBytes(request: TxnRequest): number {
  let bytes = 0;
  for (const compare of request.compare) {
    bytes += compare.key.length + (compare.target === "value" ? compare.value.length : 0);
  }
  for (const branch of [request.success, request.failure]) {
    for (const operation of branch) {
      if (operation.kind === "txn") bytes += txnBytes(operation.request);
      else if (operation.kind === "range") bytes += operation.request.key.length;
      else bytes += operation.key.length + (operation.kind === "put" ? operation.value.length : 0);
    }
  }
  return bytes;
}

function checkShape(request: TxnRequest, budget: number): CommandRejection | null {
  const maxBranchLength = Math.max(request.compare.length, request.success.length, request.failure.length);
  if (maxBranchLength > budget) {
    return commandRejection(
      "TooManyOperations",
      `Cannot run transaction: ${maxBranchLength} operations, at most ${storeLimits.txnOperationsMax} are allowed`,
    );
  }
  for (const compare of request.compare) if (compare.key.length === 0) return emptyKey();
  for (const operation of [...request.success, ...request.failure]) {
    const refusal = checkOperation(operation, budget - maxBranchLength);
    if (refusal !== null) return refusal;
  }
  return null;
}

function checkOperation(operation: Operation, budget: number): CommandRejection | null {
  switch (operation.kind) {
    case "range":
      return checkRange(operation.request);
    case "txn":
      return checkShape(operation.request, budget);
    case "put":
      if (operation.key.length === 0) return emptyKey();
      if (operation.ignoreValue === true && operation.value.length > 0) {
        return commandRejection("InvalidArgument", "Cannot put: a value is given and ignoreValue is set");
      }
      if (operation.ignoreLease === true && (operation.lease ?? 0n) !== 0n) {
        return commandRejection("InvalidArgument", "Cannot put: a lease is given and ignoreLease is set");
      }
      return null;
    case "delete":
      return operation.key.length === 0 ? emptyKey() : null;
  }
}

/** Checks a branch for duplicate keys, with a fast path for the common case of a single operation. */
function checkKeys(operations: readonly Operation[]): CommandRejection | null {
  if (operations.length === 0 || (operations.length === 1 && operations[0]?.kind !== "txn")) return null;
  const touched = touchedKeys(operations);
  return "ok" in touched ? touched : null;
}

interface Touched {
  readonly puts: Map<string, number>;
  readonly deletes: Interval[];
}

/**
 * Collects the keys that a branch puts and deletes. A transaction may write a key only once, since all its writes share
 * a revision. The two branches of a nested transaction are exclusive, so both may write the same key.
 */
function touchedKeys(operations: readonly Operation[]): Touched | CommandRejection {
  const deletes: Interval[] = [];
  const puts = new Map<string, number>();
  for (const operation of operations) {
    if (operation.kind === "delete") deletes.push(intervalOf(operation.key, operation.rangeEnd));
  }
  let group = 0;
  const nestedDeletes: Interval[] = [];
  for (const operation of operations) {
    if (operation.kind !== "txn") continue;
    group++;
    for (const branch of [operation.request.success, operation.request.failure]) {
      const touched = touchedKeys(branch);
      if ("ok" in touched) return touched;
      for (const key of touched.puts.keys()) {
        const owner = puts.get(key);
        const clash = (owner !== undefined && owner !== group) || deletes.some((interval) => contains(interval, key));
        if (clash) return duplicateKey();
        puts.set(key, group);
      }
      nestedDeletes.push(...touched.deletes);
    }
    // Checked after both branches, because a delete in one does not conflict with a put in the other.
    for (const interval of nestedDeletes) {
      for (const [key, owner] of puts) if (owner !== group && contains(interval, key)) return duplicateKey();
    }
    deletes.push(...nestedDeletes.splice(0));
  }
  for (const operation of operations) {
    if (operation.kind !== "put") continue;
    const key = keyText(operation.key);
    if (puts.has(key) || deletes.some((interval) => contains(interval, key))) return duplicateKey();
    puts.set(key, 0);
  }
  return { puts, deletes };
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

function emptyKey(): CommandRejection {
  return commandRejection("InvalidArgument", "Cannot use an empty key: a key has at least one byte");
}

function duplicateKey(): CommandRejection {
  return commandRejection("DuplicateKey", "Cannot run transaction: a key is written more than once");
}
