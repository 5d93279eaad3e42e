/** The leader's side of the hash check, with responses that no correct member sends in the simulator. */
import assert from "node:assert/strict";
import { VirtualTime } from "../platform/testing.ts";
import { HashCheck } from "./hash_check.ts";
import { hashKeyRange } from "./mvcc/hash_kv.ts";
import { Mvcc } from "./mvcc/mvcc.ts";
import { decodePeerNote, peerNoteKind } from "./notes.ts";

const intervalMs = 1_000;

interface Response {
  readonly from: string;
  readonly agrees: boolean;
  /** The index of a field in which the response's copy of the request differs. */
  readonly staleField?: number;
}

/** Returns the members for which the leader `a` of `a` to `d` raises an alarm in a round with these responses. */
async function alarmsAfter(...responses: Response[]): Promise<string[]> {
  const time = new VirtualTime();
  const mvcc = new Mvcc();
  const alarms: string[] = [];
  let request: readonly unknown[] = [];
  const check = new HashCheck({
    id: "a",
    mvcc,
    members: () => ["a", "b", "c", "d"],
    connected: () => true,
    appliedIndex: () => 1,
    sendNote: (_member, note) => request = decodePeerNote(note).fields,
    raise: (member) => alarms.push(member),
    timers: time,
    log: { debug() {}, info() {}, warn() {}, error() {}, with: () => assert.fail() },
    intervalMs,
  });
  check.setLeading(true);
  await time.advance(intervalMs);
  const { hash } = hashKeyRange(mvcc, mvcc.revision, { from: "", to: null }, Infinity);
  for (const { from, agrees, staleField } of responses) {
    const copy = request.map((value, i) => i !== staleField ? value : typeof value === "number" ? value + 1 : "other");
    check.heard(from, peerNoteKind.hashAnswer, [agrees ? hash : hash + 1, ...copy]);
  }
  await time.advance(intervalMs);
  check.close();
  return alarms;
}

Deno.test("a member is blamed for its hash only against more than half of all members", async () => {
  const split = [{ from: "b", agrees: true }, { from: "c", agrees: false }];
  assert.deepEqual(await alarmsAfter(...split), [""]);
  assert.deepEqual(await alarmsAfter(...split, { from: "d", agrees: true }), ["c"]);
});

Deno.test("a hash is ignored if its member was not asked, or if any field of its request differs", async () => {
  assert.deepEqual(await alarmsAfter({ from: "b", agrees: false }), [""]);
  assert.deepEqual(await alarmsAfter({ from: "removed", agrees: false }), []);
  for (let staleField = 0; staleField < 6; staleField++) {
    assert.deepEqual(await alarmsAfter({ from: "b", agrees: false, staleField }), [], `field ${staleField}`);
  }
});
