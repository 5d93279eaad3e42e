import { notStrictEqual as notEqual, strictEqual as equal } from "node:assert/strict";
import { openLibc } from "./libc.ts";

Deno.test({
  name: "openLibc() loads the library once for all concurrent users",
  ignore: Deno.build.os !== "linux",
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
