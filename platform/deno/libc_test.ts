import { notStrictEqual as notEqual, strictEqual as equal } from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { errnoOfCall, openLibc } from "./libc.ts";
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

Deno.test({
  ...skipIf(Deno.build.os === "linux" ? null : "needs Linux", "a call is repeated if a wait has overwritten its errno"),
  fn() {
    const library = openLibc();
    const libc = library.symbols;
    const badDescriptor = 9;
    const tryAgain = 11;
    const errno = new Int32Array(Deno.UnsafePointerView.getArrayBuffer(must(libc.__errno_location(), "it exists"), 4));
    const overwritten = (times: number) => () => {
      const result = libc.syncfs(-1);
      if (times-- > 0) errno[0] = tryAgain;
      return result;
    };
    try {
      equal(errnoOfCall(libc, overwritten(1)), badDescriptor);
      equal(errnoOfCall(libc, overwritten(Infinity)), tryAgain);
      equal(errnoOfCall(libc, () => 0), 0);
    } finally {
      library.close();
    }
  },
});
