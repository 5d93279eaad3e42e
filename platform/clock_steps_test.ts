import { deepStrictEqual as deepEqual, strictEqual as equal } from "node:assert/strict";
import { ClockSteps } from "./clock_steps.ts";

const hourMs = 3_600_000;

function setUp() {
  const time = { monotonicMs: 0, offsetMs: 1_000 * hourMs };
  const now = () => time.monotonicMs + time.offsetMs;
  const steps = new ClockSteps({ now, monotonic: () => time.monotonicMs });
  const change = (field: keyof typeof time) => (hours: number) => {
    time[field] += hours * hourMs;
    steps.totalMs();
  };
  const ageInHours = (owner: string, timeMs: number) => (now() - steps.rebase(owner, timeMs)) / hourMs;
  return { steps, now, pass: change("monotonicMs"), step: change("offsetMs"), ageInHours };
}

Deno.test("rebase() keeps a timestamp's age correct across forward and backward jumps of the wall clock", () => {
  const { steps, now, pass, step, ageInHours } = setUp();
  const early = now() - hourMs;
  step(500);
  pass(1);
  const ahead = now();
  pass(1);
  step(-500);
  pass(1);
  deepEqual([ageInHours("a", early), ageInHours("b", ahead), ageInHours("c", now())], [4, 2, 0]);
  deepEqual(steps.last(), { byMs: -500 * hourMs, agoMs: hourMs });
});

Deno.test("rebase() keeps a timestamp's age correct when the wall clock is set back and passes that time again", () => {
  const { now, pass, step, ageInHours } = setUp();
  const stamped = now();
  pass(1);
  step(-3);
  equal(ageInHours("old", stamped), 1);
  pass(3);
  deepEqual([ageInHours("old", stamped), ageInHours("new", stamped)], [4, 1]);
});

Deno.test("rebase() treats a timestamp in the future as if it were taken when it was first seen", () => {
  const { now, pass, ageInHours } = setUp();
  const stamped = now() + 100 * hourMs;
  equal(ageInHours("a", stamped), 0);
  pass(2);
  equal(ageInHours("a", stamped), 2);
});
