import assert from "node:assert/strict";
import fc from "fast-check";
import { concatBytes } from "../../base/bytes.ts";
import { decodeAttributes, decodeMessages, encodeMessage, NetlinkError, u32 } from "./netlink.ts";
import { commit, emptyTable } from "./nftables/mod.ts";

Deno.test("decodeMessages() reads what encodeMessage() wrote, and refuses it cut short", () => {
  const attributes = fc.array(fc.tuple(fc.nat(0x3fff), fc.uint8Array()));
  fc.assert(
    fc.property(fc.array(fc.record({ type: fc.nat(0xffff), attributes }), { minLength: 1 }), (messages) => {
      const bytes = concatBytes(messages.map((each) => encodeMessage({ ...each, flags: 0, head: new Uint8Array() })));
      assert.deepEqual(
        decodeMessages(bytes).map(([type, body]) => [type, decodeAttributes(body)]),
        messages.map(({ type, attributes }) => [type, new Map(attributes)]),
      );
      assert.throws(() => decodeMessages(bytes.subarray(0, -1)), NetlinkError);
    }),
    { seed: 1 },
  );
});

Deno.test("commit() of an nftables batch throws with the errno name that the kernel returned", () => {
  const exchange = () => encodeMessage({ type: 2, flags: 0, head: u32(-1), attributes: [] });
  assert.throws(() => commit({ maxBytes: 4096, exchange }, emptyTable("t")), /refuses: EPERM/);
});
