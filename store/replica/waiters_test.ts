import assert from "node:assert/strict";
import { ProposalWaiters } from "./waiters.ts";
import type { StoreError } from "../types.ts";

function waiter(term: number) {
  const outcomes: string[] = [];
  return {
    outcomes,
    proposal: {
      term,
      deadlineTick: 100,
      resolve: (value: number) => void outcomes.push(`resolved ${value}`),
      reject: (error: StoreError) => void outcomes.push(error.code),
    },
  };
}

Deno.test("ProposalWaiters resolves a Raft proposal by index and term, and rejects one that another term's entry replaced", () => {
  const waiters = new ProposalWaiters<number>();
  const mine = waiter(2);
  const replaced = waiter(2);
  waiters.add(7, mine.proposal);
  waiters.add(8, replaced.proposal);
  waiters.applied(7, 2, { value: 42 });
  waiters.applied(8, 3, { value: 43 });
  assert.deepEqual(mine.outcomes, ["resolved 42"]);
  assert.deepEqual(replaced.outcomes, ["NoLeader"], "applied in another term: it never took effect, safe to retry");
  assert.equal(waiters.size, 0);
});

Deno.test("ProposalWaiters.expire() says in a sentence that the write's outcome is unknown", () => {
  const waiters = new ProposalWaiters<number>();
  const messages: string[] = [];
  waiters.add(7, { ...waiter(2).proposal, reject: ({ message }) => void messages.push(message) });
  waiters.expire(101);
  assert.match(messages.join("\n"), /^Cannot tell whether the write took effect: /);
});

Deno.test("ProposalWaiters.add() reports an unknown outcome for a proposal whose entry was truncated from the local log", () => {
  const waiters = new ProposalWaiters<number>();
  const cut = waiter(2);
  const next = waiter(4);
  waiters.add(7, cut.proposal);
  waiters.add(7, next.proposal);
  assert.deepEqual(cut.outcomes, ["Unavailable"], "two of five members may still commit it");
  assert.deepEqual(next.outcomes, []);
});
