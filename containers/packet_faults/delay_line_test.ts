import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import { DelayLine } from "./delay_line.ts";
import { decodePacket } from "./queue_messages.ts";
import { NetlinkError } from "../network/netlink.ts";

Deno.test("DelayLine releases each packet in order, between its delay and its delay plus the jitter", () => {
  const random = prng(1);
  const line = new DelayLine(1_000);
  line.configure({ queue: 7, delayMs: 20, jitterMs: 10 });
  const arrivalsMs: number[] = [];
  let released = 0;
  for (let nowMs = 0; nowMs < 2_100; nowMs++) {
    if (nowMs < 2_000 && random.int(4) === 0) line.hold({ queue: 7, id: arrivalsMs.push(nowMs) }, nowMs, random.next());
    for (const { id } of line.takeDue(nowMs)) {
      assert.ok(id > released);
      for (const atMs of arrivalsMs.slice(released, id)) assert.ok(nowMs - atMs >= 20 && nowMs - atMs <= 30);
      released = id;
    }
  }
  assert.equal(released, arrivalsMs.length);
  assert.equal(line.nextDueAtMs, Infinity);
  assert.equal(line.overflowCount, 0);
});

Deno.test("DelayLine counts the packets that it never heard of, and those that it released early when full", () => {
  const line = new DelayLine(2);
  line.configure({ queue: 1, delayMs: 100, jitterMs: 0 });
  for (const id of [1, 2, 5]) line.hold({ queue: 1, id }, 0, 0);
  assert.equal(line.overflowCount, 2);
  assert.deepEqual(line.takeDue(1), [{ queue: 1, id: 1 }]);
  assert.equal(line.overflowCount, 3);
  assert.equal(line.nextDueAtMs, 100);
});

Deno.test("decodePacket() reads a packet's queue and ID, and throws only NetlinkError for damaged messages", () => {
  const packetType = 0x300;
  const body = Uint8Array.of(2, 0, 0x40, 1, 11, 0, 1, 0, 0, 0, 1, 2, 8, 0, 2, 0);
  assert.deepEqual(decodePacket(packetType, body), { queue: 0x4001, id: 0x102 });
  assert.equal(decodePacket(2, body), null);
  const random = prng(2);
  for (let round = 0; round < 2_000; round++) {
    const damaged = body.with(random.int(body.length), random.int(256)).slice(0, random.int(body.length + 1));
    try {
      decodePacket(packetType, damaged);
    } catch (error) {
      assert.ok(error instanceof NetlinkError, String(error));
    }
  }
});
