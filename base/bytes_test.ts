import assert from "node:assert/strict";
import { clipUtf8 } from "./bytes.ts";

Deno.test("clipUtf8() counts bytes and cuts between characters", () => {
  assert.equal(clipUtf8("abc", 3), "abc");
  assert.equal(clipUtf8("abcd", 3), "abc");
  assert.equal(clipUtf8("a€€", 6), "a€");
  assert.equal(clipUtf8("a𝄞", 4), "a");
});
