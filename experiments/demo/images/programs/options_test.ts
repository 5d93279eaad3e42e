import { deepStrictEqual as equal, throws } from "node:assert/strict";
import { NotModelled } from "../not_modelled.ts";
import { Options } from "./options.ts";

const read = (line: string, endsAtOperand = false) =>
  new Options({ name: "wget", args: line.split(" ") }, "q|quiet T|timeout=", { endsAtOperand });

Deno.test("options may be joined, long, or after operands, until two dashes end them", () => {
  for (const line of ["-qT2 a", "a -q -T 2", "--quiet --timeout=2 a", "-T1 --timeout 2 -q -- a"]) {
    const options = read(line);
    equal([options.has("q"), options.timeoutMs("T"), options.operands], [true, 2_000, ["a"]], line);
  }
  equal([read("-- -q").operands, read("a -q", true).operands, read("-T0").timeoutMs("T")], [
    ["-q"],
    ["a", "-q"],
    Infinity,
  ]);
  for (const line of ["-x", "--q", "-T", "--quiet=q", "-Tx"]) {
    throws(() => read(line).timeoutMs("T"), NotModelled, line);
  }
});
