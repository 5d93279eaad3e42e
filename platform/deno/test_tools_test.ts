import { deepStrictEqual as deepEqual, match, strictEqual as equal, throws } from "node:assert/strict";
import { requires, skipIf } from "./test_tools.ts";

Deno.test("requires() skips a test whose tool is missing, and fails it in CI", () => {
  const before = Deno.env.get("CI");
  try {
    Deno.env.delete("CI");
    deepEqual(skipIf(requires("sh", Deno.execPath()), "a"), { name: "a", ignore: false });
    const { name, ignore } = skipIf(requires("sh", "no-such-tool"), "a");
    match(name, /^a \(skipped: no-such-tool not found/);
    equal(ignore, true);
    Deno.env.set("CI", "true");
    equal(requires("sh"), null);
    throws(() => requires("no-such-tool"), /no-such-tool not found: CI must run this test/);
  } finally {
    if (before === undefined) Deno.env.delete("CI");
    else Deno.env.set("CI", before);
  }
});
