import { deepStrictEqual as equal } from "node:assert/strict";
import { eventAge, inOrder } from "./events.ts";

const at = (seconds: number) => new Date(seconds * 1_000).toISOString();
const event = (reason: string, seconds: number, resourceVersion: string) => ({
  metadata: { resourceVersion },
  involvedObject: {},
  reason,
  firstTimestamp: at(0),
  lastTimestamp: at(seconds),
});

Deno.test("within one second, the scheduler's event comes first, and then the order of writing decides", () => {
  const ordered = [
    event("Early", 1, "20"),
    event("Scheduled", 2.9, "11"),
    event("Pulled", 2, "9"),
    event("Started", 2, "10"),
  ];
  for (const given of [ordered, ordered.toReversed()]) equal(inOrder(given), ordered);
});

Deno.test("the age of a repeated event has its count and its first time", () => {
  const repeats = [{ count: 1 }, { count: 2 }, { series: { count: 3, lastObservedTime: at(9) } }];
  equal(repeats.map((each) => eventAge({ ...event("A", 6, "1"), ...each }, 10_000)), [
    "10s",
    "4s (x2 over 10s)",
    "1s (x3 over 10s)",
  ]);
});
