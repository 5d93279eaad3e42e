import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { parseRegisterLine } from "../client_pods/register_lines.ts";
import type { RegisterRecording } from "../recording/rows.ts";
import { checkRegisters } from "./registers.ts";

/** One client has printed the writes, and another one the reads. */
function check(texts: readonly string[], mayLack: RegisterRecording["mayLack"] = "none") {
  const lines = texts.map((text) => must(parseRegisterLine(text), text));
  return checkRegisters(
    ["write", "read"].map((name) => ({
      name,
      registers: { lines: lines.filter(({ word }) => word === name), mayLack },
    })),
  );
}

Deno.test("checkRegisters() says true or false only where the lines prove it", () => {
  const cases: [string, boolean | null, RegisterRecording["mayLack"]?][] = [
    ["read k a 3 4; read other - 3 4", true],
    ["read k - 3 4", false],
    ["write k b 3 4 ok; read k a 5 6", false],
    ["write k b 3 4 ok; read k a 4 4", true],
    ["write k b 3 4 unknown; read k a 5 6; read k b 7 8", true],
    ["write k b 3 4 unknown; read k b 5 6; read k a 7 8", false],
    ["write k b 3 4 fail; read k b 5 6", false],
    ["write k b 3 4 fail; write k b 5 6 ok; read k b 7 8", true],
    ["read k a 3 4; read k x 5 6", false],
    ["read k a 3 4; read k x 5 6", null, "last"],
    ["read k a 3 4", null, "any"],
    ["read k - 3 4", false, "any"],
    ["write k a 3 4 ok; read k a 5 6", null],
    ["read other - 3 4", null],
  ];
  for (const [text, expected, mayLack] of cases) {
    assert.equal(check(["write k a 1 2 ok", ...text.split(";")], mayLack)?.linearizable, expected, text);
  }
});

Deno.test("checkRegisters() reduces a long history of one key to the stale read and the write before it", () => {
  const lines = Array.from({ length: 3_000 }, (_, i) => [
    `write k v${i} ${i}.1 ${i}.2 ok`,
    `write k u${i} ${i}.3 ${i}.4 unknown`,
    `read k v${i === 2_900 ? 7 : i} ${i}.5 ${i}.6`,
  ]);
  const { failing, counterexample = "" } = check(lines.flat())?.registers ?? {};
  assert.equal(failing?.length, 2);
  assert.match(counterexample, /client 2 is read\n.*write v2900 ok.*\n.*get = v7 /);
});

Deno.test("checkRegisters() says where the values of a violation came from", () => {
  const textOf = (lines: string) => check(lines.split(";"))?.registers.counterexample ?? "";
  assert.match(textOf("write k a 1 2 ok; write k b 3 4 ok; read k a 5 6"), /^a: written by write, from 1 to 2 \(ok\)/m);
  assert.match(textOf("read k old 5 6"), /^old: written by no client of this run/m);
});

Deno.test("checkRegisters() is undecided if a client without the check printed reads", () => {
  const lines = ["write k a 1 2 ok", "read k a 3 4"].flatMap((text) => parseRegisterLine(text) ?? []);
  const result = checkRegisters([{ name: "a", registers: { lines, mayLack: "none" } }, {
    name: "b",
    lacksCheck: true,
  }]);
  assert.equal(result?.linearizable, null);
});

Deno.test("a counterexample numbers its clients from 1, and says who wrote a value that it only reads", () => {
  const stale = check(["write k a 1 2 ok", "read k - 3 4"])?.registers;
  assert.deepEqual(stale?.failing?.map(({ client }) => client), [1, 2]);
  assert.match(stale?.counterexample ?? "", /; client 1 is write, client 2 is read\n/);
  const refused = check(["write k b 1 2 fail", "write other b 3 4 ok", "read k b 5 6"])?.registers;
  assert.match(refused?.counterexample ?? "", /b: written by write, from 1 to 2 \(fail\)$/);
});
