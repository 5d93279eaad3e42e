import assert from "node:assert/strict";
import { decode, encode, ExtData } from "@msgpack/msgpack";
import fc from "fast-check";
import { concatBytes } from "../../../base/bytes.ts";
import { entriesOf } from "./forward.ts";
import { decodeValues, encodeReply, ValueSplitter } from "./msgpack.ts";

Deno.test("the msgpack reader decodes the reference library's output, however the stream is split", () => {
  const sized = fc.constantFrom(20, 300).chain((n) =>
    fc.constantFrom<unknown>("é".repeat(n), Array(n).fill(-n), { ...Array(n).fill(n) })
  );
  const records = fc.array(
    fc.record({ a: fc.oneof(fc.jsonValue({ maxDepth: 3 }), fc.integer(), fc.maxSafeInteger(), sized) }),
  );
  fc.assert(
    fc.property(records, fc.integer({ min: 1, max: 200 }), (values, step) => {
      const bytes = concatBytes(values.map((each) => encode(each)));
      const splitter = new ValueSplitter();
      const whole: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += step) whole.push(...splitter.push(bytes.subarray(at, at + step)));
      assert.equal(JSON.stringify(whole.map(decodeValues)), JSON.stringify(values.map((each) => [each])));
      assert.equal(splitter.heldBytes, 0);
    }),
    { seed: 1 },
  );
  const reply = ["PONG", true, { ack: "x".repeat(300) }];
  assert.deepEqual(decode(encodeReply(reply)), reply);
});

Deno.test("the msgpack reader rejects an oversized length before its bytes arrive", () => {
  for (const first of [0xc6, 0xdb, 0xdd, 0xdf]) {
    assert.throws(() => new ValueSplitter().push(Uint8Array.of(first, 9, 0, 0, 0)), /may have/);
  }
  assert.throws(() => decodeValues(new Uint8Array(100_000).fill(0x91)), /cut off/);
});

Deno.test("forwarded log records keep nanosecond timestamps, and an untrusted sender's kubernetes.* fields are renamed", () => {
  const time = new ExtData(0, Uint8Array.of(0, 0, 0, 2, 0, 0x0f, 0x42, 0x47));
  const events = decodeValues(encode([[time, {}], { kubernetes: {}, "kubernetes.namespace_name": "web" }]));
  const [open, trusted] = [false, true].map((isTrusted) =>
    entriesOf(events, { tag: "t", id: "c", isTrusted, nowMs: 0 })[0]
  );
  assert.deepEqual([open?.timeMs, open?.nanos], [2001, 7]);
  assert.deepEqual(open?.fields, { sent_kubernetes: {}, "sent_kubernetes.namespace_name": "web" });
  assert.equal(trusted?.fields["kubernetes.namespace_name"], "web");
});

Deno.test("an invalid forwarded record is kept as text, and the rest of its chunk is unharmed", () => {
  const deep = concatBytes([Uint8Array.of(0x92, 1, 0x81, 0xa1, 0x61), new Uint8Array(100).fill(0x91), encode(1)]);
  const nilKey = Uint8Array.of(0x92, 1, 0x81, 0xc0, 7);
  const events = [[1, "text"], [1, null], [1.7e12, { a: 1 }], ["noon", { a: 2 }], "bare", [1, { a: 3 }]];
  const decoded = decodeValues(concatBytes([deep, nilKey, ...events.map((each) => encode(each))]));
  const [first, ...rest] = entriesOf(decoded, { tag: "t", id: "c", isTrusted: false, nowMs: 9 });
  assert.match(first?.text ?? "", /\["\(nested too deeply\)"\]/);
  assert.deepEqual(rest.map(({ timeMs, fields }) => [timeMs, fields]), [
    [1000, { null: 7 }],
    [1000, { message: "text" }],
    [1000, { message: "null" }],
    [9, { sent_time: "1700000000000", a: 1 }],
    [9, { sent_time: "noon", a: 2 }],
    [9, { message: "bare" }],
    [1000, { a: 3 }],
  ]);
});
