import assert from "node:assert/strict";
import { BytePool } from "./byte_pool.ts";
import { concatBytes, utf8 } from "./bytes.ts";
import { prng } from "./prng.ts";

Deno.test("BytePool never changes a buffer that it has handed out, whatever is allocated and written later", () => {
  const random = prng(1);
  const pool = new BytePool();
  const units = ["a", "é", "語", "🦕", "\ud800"];
  const handed: { got: Uint8Array; wanted: Uint8Array }[] = [];
  for (let i = 0; i < 2_000; i++) {
    const length = random.int(random.int(20) === 0 ? 40_000 : 300);
    const text = (units[random.int(units.length)] ?? "").repeat(length);
    const bytes = new Uint8Array(length).fill(1 + random.int(255));
    const taken = pool.take(length);
    assert.ok(taken.every((byte) => byte === 0));
    taken.set(bytes);
    handed.push(
      { got: taken, wanted: bytes },
      { got: pool.utf8(text), wanted: utf8(text) },
      { got: pool.copy(bytes), wanted: bytes },
      { got: pool.concat([bytes, utf8("|"), bytes]), wanted: concatBytes([bytes, utf8("|"), bytes]) },
    );
  }
  for (const { got, wanted } of handed) assert.deepEqual(got, wanted);
});

Deno.test("BytePool packs small allocations into one shared buffer, and gives a large allocation its own", () => {
  const pool = new BytePool();
  const first = pool.take(100);
  const long = pool.take(20_000);
  const second = pool.utf8("text");
  assert.equal(first.buffer, second.buffer);
  assert.equal(long.buffer.byteLength, long.length);
});
