import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { textWithLogs, withoutLogs } from "./logs.ts";

const marker = (word: string) => `==== ${word} logs for container c of pod shop/a ====`;
const text = `before\n${marker("START")}\none\ntwo${marker("END")}\nafter`;

Deno.test("textWithLogs() reads UTF-8 and both orders of UTF-16, with or without a byte order mark", () => {
  for (const each of [text, `\ufeff${text}`]) {
    for (const bytes of [Buffer.from(each), Buffer.from(each, "utf16le"), Buffer.from(each, "utf16le").swap16()]) {
      assert.equal(textWithLogs(bytes), text);
    }
  }
  assert.equal(textWithLogs(Buffer.from("kind: List\n")), null);
});

Deno.test("withoutLogs() keeps the line numbers of what follows a log", () => {
  assert.deepEqual(withoutLogs(text), { text: "before\n\n\n\nafter", pods: new Set(["shop/a"]), isCutOff: false });
});
