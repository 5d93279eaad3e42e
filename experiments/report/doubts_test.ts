import assert from "node:assert/strict";
import { acceptanceHint, canChangeAnswer, doubtCodes, doubtGroups, openDoubts, parseDoubtCode } from "./doubts.ts";

Deno.test("each code has one row, a plain spelling and whole sentences", () => {
  const rows = Object.values(doubtGroups).flatMap(Object.entries);
  assert.deepEqual(rows.map(([code]) => code), doubtCodes);
  for (const [code, { meaning, harmless = "None." }] of rows) {
    assert.match(code, /^[a-z]+(-[a-z]+)*$/);
    for (const text of [meaning, harmless]) assert.match(text, /^([A-Z`]|etcd).*\.$/, code);
  }
});

Deno.test("a doubt stays open until its own code is accepted, unless its row calls it harmless", () => {
  const doubts = [{ code: "fault-missed" }, { code: "timers-too-short" }, { code: "without-a-row" }];
  assert.deepEqual(doubts.map(({ code }) => canChangeAnswer(code)), [true, false, true]);
  assert.deepEqual(openDoubts(doubts, []), [doubts[0], doubts[2]]);
  assert.deepEqual(openDoubts(doubts, ["fault-missed", "client-absent"]), [doubts[2]]);
});

Deno.test("parseDoubtCode() takes every code, and refuses anything else with the closest spelling", () => {
  assert.deepEqual(doubtCodes.map(parseDoubtCode), doubtCodes);
  assert.throws(() => parseDoubtCode("fault-mised"), /Did you mean fault-missed\?/);
  for (const text of ["", "all", "constructor"]) assert.throws(() => parseDoubtCode(text), /No such code/);
});

Deno.test("acceptanceHint() names each code once", () => {
  assert.match(acceptanceHint([{ code: "a" }, { code: "b" }, { code: "a" }]), /`--accept a --accept b`/);
  assert.equal(acceptanceHint([]), "");
});
