import { notStrictEqual as notEqual, strictEqual as equal } from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { openLibc, resultOf } from "./libc.ts";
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
    const overwritten = (times: number, value = tryAgain) => () => {
      const result = libc.syncfs(-1);
      if (times-- > 0) errno[0] = value;
      return result;
    };
    try {
      equal(resultOf(libc, overwritten(1)), -badDescriptor);
      equal(resultOf(libc, overwritten(1, 0)), -badDescriptor);
      equal(resultOf(libc, overwritten(Infinity)), -tryAgain);
      equal(resultOf(libc, overwritten(Infinity, 0)) < 0, true);
      equal(resultOf(libc, () => 7n), 7);
    } finally {
      library.close();
    }
  },
});
