import { ok, strictEqual as equal } from "node:assert/strict";
import { Liveness } from "./liveness.ts";

function watching(...members: string[]): Liveness {
  const liveness = new Liveness();
  for (const member of members) liveness.add(member, true, 0);
  return liveness;
}

function answer(liveness: Liveness, members: string, fromMs: number, toMs: number): void {
  for (let now = fromMs; now <= toMs; now += 500) for (const member of members) liveness.heard(member, now, now);
}

Deno.test("the federation counts a member cluster as unreachable only while at least half of the members still respond", () => {
  const liveness = watching("a", "b", "c");
  answer(liveness, "abc", 0, 1_000);
  answer(liveness, "bc", 1_500, 5_000);
  equal(liveness.silentMs("a", 5_000), 4_000);
  // The hub may have been cut off since.
  equal(liveness.silentMs("a", 7_500), 4_000);
  equal(liveness.silentMs("a", 8_000), 0);
  ok(!liveness.hasQuorum(8_000));
});

Deno.test("a federation does not count an outage of its own control plane as a slow member cluster's downtime", () => {
  const liveness = watching("a", "b", "c");
  answer(liveness, "abc", 0, 1_000);
  answer(liveness, "bc", 60_000, 61_000);
  equal(liveness.silentMs("a", 61_000), 1_000);
  equal(liveness.readyMs("b", 61_000), 1_000);
});
