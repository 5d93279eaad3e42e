import { notStrictEqual as notEqual, strictEqual as equal } from "node:assert/strict";
import { openLibc } from "./libc.ts";
import { skipIf } from "./test_tools.ts";

Deno.test({
  ...skipIf(
    Deno.build.os === "linux" ? null : "needs Linux",
    "openLibc() loads the library once for all concurrent users",
  ),
  fn() {
    const first = openLibc();
    const second = openLibc();
    equal(first.symbols, second.symbols);
    first.close();
    equal(second.symbols.close(-1), -1); // still loaded
    second.close();
    const third = openLibc();
    notEqual(third.symbols, first.symbols);
    third.close();
  },
});
