import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { RequestSplitter } from "./request_splitter.ts";

const upgrade = "GET /up HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: x\r\n\r\n";
const post = "POST / HTTP/1.1\r\n";

function split(text: string, size: number): { forwarded: string; path: string | null; requests: number } {
  const splitter = new RequestSplitter();
  let forwarded = "";
  for (let at = 0; at < text.length; at += size) {
    const { forward, upgrade } = splitter.push(utf8(text.slice(at, at + size)));
    forwarded += fromUtf8(forward);
    if (upgrade !== null) return { forwarded, path: upgrade.upgrade.first[1], requests: splitter.requests };
  }
  return { forwarded, path: null, requests: splitter.requests };
}

Deno.test("an HTTP/1 Upgrade request is detected after requests whose bodies look like one, however the bytes are split", () => {
  const body = upgrade.replace("/up", "/in");
  const before = "GET / HTTP/1.1\r\n\r\n" + `${post}content-length: ${body.length}\r\n\r\n${body}` +
    `${post}Transfer-Encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n${body}\r\n0\r\n\r\n`;
  for (let size = 1; size <= before.length + upgrade.length; size++) {
    assert.deepEqual(split(before + upgrade, size), { forwarded: before, path: "/up", requests: 3 });
  }
});

Deno.test("the HTTP/1 request splitter stops looking for upgrades after a request with ambiguous framing", () => {
  for (
    const unusual of [
      `${post}Content-Length: 0\r\nContent-Length: 0\r\n\r\n`,
      `${post}Content-Length: +0\r\n\r\n`,
      `${post}Content-Length: 0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n`,
      `${post}Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n`,
      `${post}Transfer-Encoding: chunked\r\n\r\n0;x\r\n\r\n`,
      `${post}A: b\nContent-Length: 99\r\n\r\n`,
      `${post}Content-Length: 0\nA: b\r\n\r\n`,
      `${post}\nContent-Length: 0\r\n\r\n`,
    ]
  ) {
    for (const size of [1, 1000]) assert.equal(split(unusual + upgrade, size).forwarded, unusual + upgrade, unusual);
  }
});
