import assert from "node:assert/strict";
import { type Prng, prng } from "../../base/prng.ts";
import { storeLimits } from "../limits.ts";
import type { Operation, TxnRequest } from "../types.ts";
import { checkTxn, hasPut, isReadOnly } from "./check.ts";

type Leaf = Exclude<Operation, { kind: "txn" }>;

const key = Uint8Array.of(1);
const read: Operation = { kind: "range", request: { key } };

function drawTxn(random: Prng, depth: number): TxnRequest {
  function drawOperation(): Operation {
    const key = Uint8Array.of(random.int(4));
    const leaves: Operation[] = [read, { kind: "put", key, value: key }, { kind: "delete", key }];
    return leaves[random.int(depth === 0 ? 3 : 5)] ?? { kind: "txn", request: drawTxn(random, depth - 1) };
  }
  const drawBranch = () => Array.from({ length: random.int(3) }, drawOperation);
  return { compare: [], success: drawBranch(), failure: drawBranch() };
}

/** Returns the operations that run, for each combination of the comparisons' outcomes. */
function executionsOf({ success, failure }: TxnRequest): Leaf[][] {
  return [success, failure].flatMap((branch) => {
    let executions: Leaf[][] = [[]];
    for (const operation of branch) {
      const tails = operation.kind === "txn" ? executionsOf(operation.request) : [[operation]];
      executions = executions.flatMap((head) => tails.map((tail) => [...head, ...tail]));
    }
    return executions;
  });
}

function writesTwice(execution: readonly Leaf[]): boolean {
  const writes = execution.filter((each) => each.kind !== "range");
  return writes.some((a) => a.kind === "put" && writes.some((b) => a !== b && a.key[0] === b.key[0]));
}

Deno.test("what is known of a nested transaction beforehand is true of its possible executions", () => {
  for (let seed = 1; seed <= 1_000; seed++) {
    const txn = drawTxn(prng(seed), 2);
    const executions = executionsOf(txn);
    const kinds = new Set(executions.flat().map(({ kind }) => kind));
    assert.deepEqual([hasPut(txn), isReadOnly(txn), checkTxn(txn)?.code], [
      kinds.has("put"),
      !kinds.has("put") && !kinds.has("delete"),
      executions.some(writesTwice) ? "DuplicateKey" : undefined,
    ], `seed ${seed}`);
  }
});

Deno.test("a transaction may reach the limits of size and length exactly, with its nested transactions", () => {
  for (const excess of [0, 1]) {
    const value = new Uint8Array(storeLimits.requestBytesMax - 5 + excess);
    const large: TxnRequest = {
      compare: [{ key, op: "=", target: "value", value: key }],
      success: [{ kind: "txn", request: { compare: [], success: [read], failure: [{ kind: "put", key, value }] } }],
      failure: [{ kind: "delete", key }],
    };
    assert.equal(checkTxn(large)?.code, excess === 0 ? undefined : "TooLarge");
    const failure = Array.from({ length: storeLimits.txnOperationsMax - 2 + excess }, () => read);
    const success: Operation[] = [read, { kind: "txn", request: { compare: [], success: [], failure } }];
    assert.equal(checkTxn({ compare: [], success, failure: [] })?.code, excess === 0 ? undefined : "TooManyOperations");
  }
});
