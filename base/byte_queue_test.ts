import assert from "node:assert/strict";
import fc from "fast-check";
import { ByteQueue } from "./byte_queue.ts";

Deno.test("ByteQueue holds what an array would, after any pushes and drops", () => {
  const steps = fc.array(fc.tuple(fc.uint8Array({ maxLength: 40 }), fc.nat(50)), { maxLength: 30 });
  fc.assert(
    fc.property(steps, (all) => {
      const queue = new ByteQueue();
      const model: number[] = [];
      for (const [chunk, count] of all) {
        queue.push(chunk);
        model.push(...chunk);
        queue.drop(model.splice(0, count).length);
        assert.deepEqual([[...queue.bytes], queue.length], [model, model.length]);
      }
    }),
    { seed: 1 },
  );
});
