/** These are the boundaries of the log. A simulation of correct members never crosses most of them. */
import assert from "node:assert/strict";
import { LostLogError, RaftLog } from "./log.ts";
import type { Entry } from "./messages.ts";

function entry(index: number, term: number): Entry {
  return { index, term, kind: index === 12 ? "config" : "command", data: new Uint8Array(10) };
}

/** The log has the entries 11 to 14, of which two are committed. */
function restoredLog(): RaftLog {
  return new RaftLog({ index: 10, term: 1 }, [entry(11, 1), entry(12, 2), entry(13, 2), entry(14, 4)], 12);
}

const indexesOf = (entries: readonly Entry[]) => entries.map(({ index }) => index);

Deno.test("RaftLog replaces the first uncommitted entry, but never the last committed one", () => {
  const log = restoredLog();
  assert.throws(() => log.merge({ index: 11, term: 1 }, [entry(12, 5)]), /committed entry is never replaced/);
  assert.equal(log.merge({ index: 11, term: 1 }, [entry(12, 2), entry(13, 5)]), 13);
  log.markStable([entry(13, 2)]);
  assert.deepEqual([log.lastIndex, log.lastTerm, indexesOf(log.unstable())], [13, 5, [13]]);
  assert.throws(() => log.commitTo(14), LostLogError);
});

Deno.test("RaftLog.slice() fills its size limit exactly, and returns one entry even beyond it", () => {
  const slices = [0, 19, 20, 99].map((maxBytes) => indexesOf(restoredLog().slice(12, maxBytes)));
  assert.deepEqual(slices, [[12], [12], [12, 13], [12, 13, 14]]);
});

Deno.test("RaftLog.lastIndexWithin() skips later terms, and stops at the snapshot", () => {
  assert.deepEqual([0, 1, 2, 3, 4].map((term) => restoredLog().lastIndexWithin(term, 99).index), [10, 11, 13, 13, 14]);
});

Deno.test("RaftLog compacts only applied entries, and reports a configuration until it is applied", () => {
  const log = restoredLog();
  assert.deepEqual([indexesOf(log.takeCommitted(1)), log.unappliedConfiguration()], [[11], 12]);
  assert.throws(() => log.compactTo(12), /only applied entries/);
  assert.deepEqual([indexesOf(log.takeCommitted(9)), log.unappliedConfiguration()], [[12], null]);
  log.compactTo(12);
  assert.deepEqual([log.firstIndex, log.termAt(11), log.termAt(12)], [13, null, 2]);
  assert.throws(() => log.slice(12, 99), /not compacted/);
});
