import assert from "node:assert/strict";
import type { PodStatus } from "../api/gen/types.ts";
import { pods } from "../api/resources.ts";
import { conflict, notFound } from "../api/status.ts";
import { defaultFeatures } from "../api/versions/mod.ts";
import { createEventRecorder } from "../client/mod.ts";
import { createFakeApi, silentLog, testRandom, VirtualTime } from "../client/testing.ts";
import { podInfo } from "./core/node_info.ts";
import * as limits from "./limits.ts";
import { createReporter } from "./report.ts";
import { pod } from "./testing.ts";

/** Each patch of this reporter takes 10 ms, and then fails with `error` if there is one. */
function setUp(error?: Error) {
  const time = new VirtualTime();
  const { client } = createFakeApi(time);
  const deps = { client, clock: time, timers: time, log: silentLog, random: testRandom(1) };
  const patchTimes: number[] = [];
  const startedAt = time.monotonic();
  const messages: string[] = [];
  const recorder = createEventRecorder({ component: "test" }, deps);
  const term = new AbortController();
  const reporter = createReporter({
    ...deps,
    features: defaultFeatures,
    stop: new AbortController().signal,
    term: () => term.signal,
    recorderOf: () => ({ ...recorder, event: (_object, _type, _reason, message) => void messages.push(message) }),
    client: {
      ...client,
      async patch() {
        patchTimes.push(time.monotonic() - startedAt);
        await time.sleep(10);
        return error === undefined ? Object.create(null) : Promise.reject(error);
      },
    },
  });
  return { time, term, reporter, patchTimes, messages };
}

Deno.test("a pod's condition is written once if any part of it differs, and otherwise not at all", async () => {
  const same = { type: "PodScheduled", status: "False", reason: "Unschedulable", message: "full" };
  const cases: [PodStatus, number][] = [
    [{ conditions: [same] }, 0],
    [{ conditions: [same], nominatedNodeName: "n" }, 1],
    [{ conditions: [{ ...same, status: "True" }] }, 1],
    [{ conditions: [{ ...same, reason: "SchedulerError" }] }, 1],
    [{ conditions: [{ ...same, message: "tainted" }] }, 1],
  ];
  for (const [status, writes] of cases) {
    const { time, reporter, patchTimes } = setUp();
    const info = podInfo({ ...pod("p"), status });
    for (let attempt = 0; attempt < 2; attempt++) {
      reporter.failed(info, "Unschedulable", "full");
      await time.advance(100);
    }
    assert.equal(patchTimes.length, writes, JSON.stringify(status));
  }
});

Deno.test("a failed write of a condition is retried with backoff, unless its pod is gone or replaced", async () => {
  const cases = [[notFound(pods, "p"), 1], [conflict(pods, "p"), 1], [
    new Error("down"),
    limits.maxConditionTries,
  ]] as const;
  for (const [error, tries] of cases) {
    const { time, reporter, patchTimes } = setUp(error);
    reporter.failed(podInfo(pod("p")), "Unschedulable", "full");
    await time.advance(600_000);
    assert.equal(patchTimes.length, tries);
    assert.deepEqual(patchTimes.slice(0, 3), [0, 210, 620].slice(0, tries));
  }
});

Deno.test("a failed write of a pod's condition is not retried after the leader's term", async () => {
  const { time, term, reporter, patchTimes } = setUp(new Error("down"));
  reporter.failed(podInfo(pod("p")), "Unschedulable", "full");
  await time.advance(100);
  term.abort();
  await time.advance(600_000);
  assert.equal(patchTimes.length, 1);
});

Deno.test("writes of conditions beyond the limit wait, and a withdrawn one is never sent", async () => {
  const { time, reporter, patchTimes } = setUp();
  const count = limits.maxConcurrentPatches + 2;
  for (let i = 1; i <= count; i++) reporter.failed(podInfo(pod(`p${i}`, { uid: `${i}` })), "Unschedulable", "full");
  reporter.withdraw(`${count}`);
  await time.advance(100);
  assert.deepEqual(patchTimes.slice(limits.maxConcurrentPatches - 1), [0, 10]);
});

Deno.test("the message of an Event is cut only beyond its limit, and then fits it", () => {
  const { reporter, messages } = setUp();
  const longest = "x".repeat(limits.maxEventMessageLength);
  for (const message of [longest, `${longest}x`]) reporter.failed(podInfo(pod("p")), "Unschedulable", message);
  assert.deepEqual(messages, [longest, `${longest.slice(4)} ...`]);
});
