import { deepStrictEqual as deepEqual, throws } from "node:assert/strict";
import fc from "fast-check";
import { utf8 } from "../base/bytes.ts";
import { BatchError } from "./batch.ts";
import { decodeReply, decodeWrite, encodeReply, encodeWrite } from "./write_stream.ts";

const text = fc.string({ unit: "binary" });
const body = fc.uint8Array();
const plain = { noNullPrototype: true };

Deno.test("requests and replies of the protocol that multiplexes API writes on one connection round-trip through their encoding", () => {
  const write = fc.record({
    method: text,
    path: text,
    contentType: text,
    accept: text,
    ignoresResult: fc.boolean(),
    body,
  }, plain);
  fc.assert(fc.property(write, (it) => deepEqual(decodeWrite(encodeWrite(it)), it)), { seed: 1 });
  const status = fc.integer({ min: 200, max: 599 });
  const whole = fc.record({ status, contentType: text, retryAfter: text, warnings: fc.array(text), body }, plain);
  const reply = fc.record({ number: fc.maxSafeNat(), response: fc.oneof(fc.constant(null), status, whole) }, plain);
  fc.assert(fc.property(reply, (it) => deepEqual(decodeReply(encodeReply(it)), it)), { seed: 1 });
});

Deno.test("the protocol that multiplexes API writes on one connection rejects malformed messages", () => {
  for (const frame of ["", "[1,200]", "{}\n", "[]\n", '[1,200,"",1,[]]\n', '["POST","/",1,""]\n']) {
    throws(() => decodeWrite(utf8(frame)), BatchError, frame);
    throws(() => decodeReply(utf8(frame)), BatchError, frame);
  }
});
