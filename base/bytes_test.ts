import assert from "node:assert/strict";
import { truncateUtf8 } from "./bytes.ts";

Deno.test("truncateUtf8() counts bytes and cuts between characters", () => {
  assert.equal(truncateUtf8("abc", 3), "abc");
  assert.equal(truncateUtf8("abcd", 3), "abc");
  assert.equal(truncateUtf8("a€€", 6), "a€");
  assert.equal(truncateUtf8("a𝄞", 4), "a");
});
