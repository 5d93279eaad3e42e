import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert";
import { maxElectionTimeoutFactor, silenceWindowTicks } from "./limits.ts";
import { ElectionTimer } from "./election_timer.ts";

function silence(electionTimer: ElectionTimer, ticks: number): void {
  for (let i = 0; i < ticks; i++) electionTimer.tick();
}

Deno.test("ElectionTimer lengthens the election timeout after late heartbeats, up to a bound, and later shortens it again", () => {
  const electionTimer = new ElectionTimer(6);
  equal(electionTimer.limitTicks, 6);
  for (let i = 0; i < 10; i++) {
    silence(electionTimer, 1);
    electionTimer.heard();
  }
  equal(electionTimer.limitTicks, 6, "the usual silence is short");
  silence(electionTimer, 4);
  equal(electionTimer.limitTicks, 6);
  electionTimer.heard();
  equal(electionTimer.limitTicks, 12, "a silence of 4 was nothing");
  silence(electionTimer, 11);
  deepEqual([electionTimer.missing, electionTimer.exhausted], [true, false]);
  silence(electionTimer, 1);
  equal(electionTimer.exhausted, true);
  electionTimer.heard();
  silence(electionTimer, 90);
  electionTimer.heard();
  equal(electionTimer.limitTicks, 6 * maxElectionTimeoutFactor, "bounded");
  for (let i = 0; i < 2 * silenceWindowTicks; i++) {
    electionTimer.tick();
    electionTimer.heard();
  }
  equal(electionTimer.limitTicks, 6);
});

Deno.test("ElectionTimer lengthens its timeout when a suspected leader returns, but not when it was replaced", () => {
  const electionTimer = new ElectionTimer(6);
  silence(electionTimer, 8);
  electionTimer.begin();
  electionTimer.heard();
  equal(electionTimer.limitTicks, 6, "another one is heard");
  silence(electionTimer, 8);
  electionTimer.restart();
  deepEqual([electionTimer.silentTicks, electionTimer.limitTicks], [0, 6]);
  silence(electionTimer, 2);
  electionTimer.heard();
  equal(electionTimer.limitTicks, 30, "10 ticks of silence, and then it was there again");
});
