import assert from "node:assert/strict";
import fc from "fast-check";
import { buildQuery, type Message, recordTypes, type ResourceRecord } from "./message.ts";
import type { Name } from "./names.ts";
import { addressRecord, cnameRecord, serviceRecord, soaRecord, textRecord } from "./records.ts";
import { decodeMessage, encodeMessage, MessageError } from "./wire.ts";

const label = fc.string({
  unit: fc.constantFrom("a", "B", "-", "_", ".", "\\", "\0", "0", "ÿ"),
  minLength: 1,
  maxLength: 12,
});
const name: fc.Arbitrary<Name> = fc.array(label, { maxLength: 6 });
const plain = { noNullPrototype: true };
const ttl = fc.nat(0xffffffff);
const record: fc.Arbitrary<ResourceRecord> = fc.oneof(
  fc.tuple(name, ttl).map(([owner, seconds]) => addressRecord(owner, "10.1.2.3", seconds) as ResourceRecord),
  fc.tuple(name, name, ttl).map(([owner, target, seconds]) => cnameRecord(owner, target, seconds)),
  fc.tuple(name, name, ttl).map(([owner, target, seconds]) =>
    serviceRecord(owner, { port: 53, target, weight: 7 }, seconds)
  ),
  fc.tuple(name, fc.string(), ttl).map(([owner, text, seconds]) => textRecord(owner, text, seconds)),
  fc.tuple(name, fc.nat(0xffff)).map(([zone, serial]) => soaRecord(zone, serial, 5)),
);
const message: fc.Arbitrary<Message> = fc.record({
  id: fc.nat(0xffff),
  isResponse: fc.boolean(),
  opcode: fc.nat(15),
  isAuthoritative: fc.boolean(),
  isTruncated: fc.constant(false),
  recursionDesired: fc.boolean(),
  recursionAvailable: fc.boolean(),
  authenticData: fc.boolean(),
  checkingDisabled: fc.boolean(),
  rcode: fc.nat(15),
  questions: fc.array(fc.record({ name, type: fc.nat(0xffff), class: fc.nat(0xffff) }, plain), { maxLength: 2 }),
  answers: fc.array(record, { maxLength: 5 }),
  authorities: fc.array(record, { maxLength: 2 }),
  additionals: fc.array(record, { maxLength: 3 }),
  edns: fc.option(fc.record({ udpBytes: fc.nat(0xffff), version: fc.nat(255), dnssecOk: fc.boolean() }, plain)),
}, plain);

Deno.test("decodeMessage() round-trips what encodeMessage() wrote, including names of arbitrary bytes", () => {
  fc.assert(fc.property(message, (each) => assert.deepEqual(decodeMessage(encodeMessage(each)), each)), { seed: 53 });
});

Deno.test("encodeMessage() stays within the datagram size limit, and marks a truncated response", () => {
  fc.assert(
    fc.property(message, fc.integer({ min: 0, max: 400 }), (each, more) => {
      const least = encodeMessage({ ...each, answers: [], authorities: [], additionals: [] }).length;
      const bytes = encodeMessage(each, least + more);
      const read = decodeMessage(bytes);
      assert.ok(bytes.length <= least + more);
      assert.deepEqual(read.answers, each.answers.slice(0, read.answers.length));
      const isShort = read.answers.length < each.answers.length || read.authorities.length < each.authorities.length;
      assert.equal(read.isTruncated, isShort);
    }),
    { seed: 53 },
  );
});

Deno.test("encodeMessage() compresses repeated names", () => {
  const owner = "web.default.svc.cluster.local".split(".");
  const answers = ["10.0.0.1", "10.0.0.2"].map((address) => addressRecord(owner, address, 5) as ResourceRecord);
  const question = { name: owner, type: recordTypes.A, class: 1 };
  assert.equal(encodeMessage({ ...buildQuery(1, question, null), answers }).length, 12 + 31 + 4 + 2 * 16);
});

Deno.test("decodeMessage() rejects compression pointer loops, and record counts beyond the data", () => {
  const header = (answers: number) => [0, 1, 0, 0, 0, 1, answers >> 8, answers & 255, 0, 0, 0, 0];
  const refuse = (bytes: number[]) => assert.throws(() => decodeMessage(Uint8Array.from(bytes)), MessageError);
  refuse([...header(0), 0xc0, 12, 0, 1, 0, 1]);
  refuse([...header(0), 1, 0x61, 0xc0, 12, 0, 1, 0, 1]);
  refuse([...header(0xffff), 0, 0, 1, 0, 1]);
});
