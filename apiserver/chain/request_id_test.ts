import assert from "node:assert/strict";
import type { Exchange } from "../exchange.ts";
import { warningHeaders } from "./request_id.ts";

const headers = (warnings: string[]) => warningHeaders({ warnings } as Exchange);

Deno.test("warnings are quoted and sent once, and those with a control character are dropped", () => {
  assert.deepEqual(headers(['a"b', "c\n", 'a"b']), ['299 - "a\\"b"']);
});

Deno.test("warnings beyond 4,096 characters in total are cut to 256 each, and stop at that total", () => {
  const lengths = (count: number, length: number) =>
    headers(Array.from({ length: count }, (_, i) => `${i}`.padEnd(length, "x"))).map((each) =>
      each.length - '299 - ""'.length
    );
  assert.deepEqual(lengths(2, 2048), [2048, 2048]);
  assert.deepEqual(lengths(2, 2049), [256, 256]);
  assert.deepEqual(lengths(20, 300), Array(16).fill(256));
});
