import assert from "node:assert/strict";
import { createWorld } from "../../platform/sim/mod.ts";
import type { TourStep } from "./plan.ts";
import { Tour, type TourDeps } from "./tour.ts";

for (const isClosed of [false, true]) {
  Deno.test(`an abandoned step is silent, and a failed one is reported only by an open tour (closed: ${isClosed})`, async () => {
    const world = createWorld({ seed: 1 });
    const { platform } = world.host("demo");
    const pass = () => world.complete(platform.timers.sleep(1_000), 10_000);
    const said: unknown[] = [];
    const story = {
      isHeld: false,
      conclude: () => [],
      narrator: { say: (_: number, what: unknown) => said.push(what) },
    };
    const ready = Promise.withResolvers<void>();
    // A step uses nothing else until the control plane is ready.
    const deps = { subject: { platform }, story, ready: ready.promise } as unknown as TourDeps;
    await using tour = new Tour([{}, {}] as TourStep[], deps);
    assert.deepEqual([0, 1, 2].map((index) => tour.play(index)), [true, true, false]);
    await pass();
    assert.deepEqual([said, story.isHeld], [[], true]);
    if (isClosed) await tour[Symbol.asyncDispose]();
    ready.reject(new Error("no store"));
    await pass();
    const expected = isClosed ? [] : [{ sentence: "stepFailed", values: ["no store"], tone: "bad" }];
    assert.deepEqual([said, story.isHeld], [expected, false]);
  });
}
