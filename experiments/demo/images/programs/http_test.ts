import assert from "node:assert/strict";
import { headersOf, headLinesOf, urlOf } from "./http.ts";

Deno.test("a URL may lack its scheme or be relative, but has no user and no pattern", () => {
  assert.deepEqual(urlOf("web:81/a")?.href, "http://web:81/a");
  assert.deepEqual(urlOf("http://web/a")?.href, "http://web/a");
  assert.deepEqual(urlOf("b", new URL("http://web/a/"))?.href, "http://web/a/b");
  for (const text of ["me@web", "web/[1-3]", "https://web"]) assert.throws(() => urlOf(text), /the (URL|protocol)/);
});

Deno.test("headers are read in any case, and written as servers spell them", () => {
  assert.deepEqual(headersOf(["X-Team: a"]), { "x-team": "a" });
  for (const line of ["Range: bytes=1-", "word"]) assert.throws(() => headersOf([line]), /the header/);
  assert.deepEqual(headLinesOf({ status: 200, body: "", headers: { etag: "1", "x-team": "a" } }), [
    "HTTP/1.1 200 OK",
    "ETag: 1",
    "X-Team: a",
  ]);
});
