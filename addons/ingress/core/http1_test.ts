import assert from "node:assert/strict";
import fc from "fast-check";
import { formatRequestHead, formatResponseHead, parseChunkSize, parseResponseHead, readRequest } from "./http1.ts";
import { HttpError } from "./message.ts";

const request = (lines: string) => readRequest(`POST / HTTP/1.1\r\nHost: a\r\n${lines}\r\n\r\n`);

Deno.test("readRequest() and parseChunkSize() reject ambiguous input that allows request smuggling", () => {
  const twoWays = [
    "Content-Length: 1\r\nTransfer-Encoding: chunked",
    "Content-Length: 1\r\nContent-Length: 2",
    "Content-Length: +1",
    "Content-Length : 1",
    "Transfer-Encoding: chunked, identity",
    "Transfer-Encoding:\r\n chunked",
    "A: b\rContent-Length: 1",
    "A: \0",
    "Host: b",
  ];
  for (const lines of twoWays) assert.throws(() => request(lines), HttpError, lines);
  for (const size of ["", "-1", "0x1", " 1", "1;a\r", "f".repeat(17)]) {
    assert.throws(() => parseChunkSize(`${size}\r\n`), HttpError);
  }
  assert.equal(parseChunkSize("1F;a=b\r\n"), 31);
});

Deno.test("readRequest() strips headers listed in Connection except Content-Length, and ignores an h2c upgrade", () => {
  const { fields, length } = request("Connection: A, Content-Length\r\nA: 1\r\nB: \t2\xa0 \r\nContent-Length: 3");
  assert.deepEqual([fields, length], [[["b", "2\xa0"]], 3]);
  assert.equal(request("Connection: Upgrade\r\nUpgrade: h2c").upgrade, "");
  assert.equal(request("Connection: keep-alive, Upgrade\r\nUpgrade: websocket").upgrade, "websocket");
  const { authority, target } = readRequest("GET http://b?c HTTP/1.1\r\nHost: a\r\n\r\n");
  assert.deepEqual([authority, target], ["b", "/?c"]);
});

Deno.test("HTTP/1 request and response headers round-trip through formatting and parsing", () => {
  const fields = fc.array(fc.tuple(fc.stringMatching(/^x[a-z_-]*$/), fc.string().map((it) => it.trim())));
  fc.assert(
    fc.property(fields, fc.option(fc.nat()), fc.webPath(), (fields, length, path) => {
      const common = { fields, length, upgrade: "", isChunked: length === null, keepsAlive: true };
      const asked = {
        ...common,
        method: "PUT",
        authority: "a:1",
        target: `/${path}`,
        isOld: false,
        expectsContinue: false,
      };
      assert.deepEqual(readRequest(formatRequestHead(asked, asked.isChunked)), asked);
      const answered = { ...common, status: 299 };
      assert.deepEqual(parseResponseHead(formatResponseHead(answered, answered.isChunked, "")), answered);
    }),
    { seed: 1, numRuns: 300 },
  );
});
