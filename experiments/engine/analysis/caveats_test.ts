import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { RunRecording, StepReach, StepRow, TrafficRecording } from "../recording/rows.ts";
import { caveatsOf } from "./caveats.ts";
import { recordingOf } from "./testing.ts";

const service: TrafficRecording = { name: "web", kind: "service", rate: 1, requests: [], isFailing: false };
const modelled = { ...service, isModelled: true };
const client: TrafficRecording = { ...service, name: "client", kind: "pod" };
const step = (kind: StepRow["kind"], atMs = 10_000): StepRow => ({ kind, atMs, line: 1, text: kind });

function fault(reach: Partial<StepReach> = {}, fields: Partial<StepRow> = {}): StepRow {
  return {
    ...step("fault"),
    reach: { unaffected: [], sides: 1, sidesWithPods: 1, servingPods: 1, otherPods: 0, ...reach },
    ...fields,
  };
}

/** Matches one pattern against each caveat, which is followed by its inconclusive traffic in angle brackets. */
function expect(steps: StepRow[], traffic: TrafficRecording[], ...patterns: RegExp[]): void {
  const timeline = [{ event: "fault", atMs: 10_000, tookMs: 200, object: "", cause: "" }] as const;
  const recording: Partial<RunRecording> = { steps, traffic, timeline, faultProblems: [] };
  // The cast is safe, because caveats depend on no other required field.
  const texts = caveatsOf(recording as RunRecording).map(({ text, inconclusive }) => `${text} <${inconclusive}>`);
  equal(texts.length, patterns.length, texts.join("\n"));
  patterns.forEach((pattern, i) => match(texts[i] ?? "", pattern));
}

Deno.test("a fault that misses a Service's pods is inconclusive, unless something else may have reached them", () => {
  const missed = fault({ servingPods: 0 });
  const nearby = fault({ servingPods: 0, otherPods: 2 });
  const requests = ["", "timeout"].map((error) => ({ dueMs: 0, latencyMs: 1, pod: "", error }));
  expect([fault()], [service]);
  expect([missed], [service], /no pod behind web\. <web>/);
  expect([missed, step("restart")], [service], /<>/);
  expect([missed], [{ ...service, requests }, service], /<>/);
  expect([nearby, missed], [service], /but 2 that those may depend on\. <>/, /<>/);
  expect([nearby], [modelled], /<web>/);
  expect([fault({ servingPods: 0, sidesWithPods: 0 })], [service], /hit components.*<>/);
});

Deno.test("requests from outside do not cross a partition", () => {
  const partition = fault({ sides: 2, sidesWithPods: 2 });
  expect([partition], [modelled], /did not cross.*<web>/);
  expect([fault({ sides: 2 })], [modelled], /did not cross.*<>/);
  expect([partition], [modelled, { ...service, isInside: true }]);
});

Deno.test("a fault without effect is inconclusive for all traffic that depends on pods", () => {
  const others: TrafficRecording[] = [{ ...service, name: "api", kind: "api" }, {
    ...service,
    name: "lease",
    kind: "lease",
    isHeldByPod: true,
  }];
  expect([fault({ unaffected: [..."abc"] })], [service, client, ...others], /a\. b\. c\. <web,client,lease>/);
  expect([fault({ unaffected: [..."abcde"] })], [service], /c\. The same holds for 2 more/);
});

Deno.test("a fault of unrelated pods has reached a client only if its outage overlaps the 5 s after the fault", () => {
  const unrelated = fault({}, { unrelated: "It hit others" });
  const blocked = (dueMs: number) => ({
    ...client,
    requests: [0, dueMs].map((dueMs) => ({ dueMs, latencyMs: 1_000, blockedMs: 1_000, pod: "", error: "" })),
  });
  for (const fromMs of [9_000, 15_200]) expect([unrelated], [blocked(fromMs)], /It hit others\. <client>/);
  for (const fromMs of [9_001, 15_199]) expect([unrelated], [blocked(fromMs)], /others\. <>/, /No fault hit client/);
  expect([unrelated, step("apply"), step("scale")], [client], /<>/, /No fault hit client/);
  expect([unrelated, fault()], [client], /<>/);
  expect([step("apply")], [client]);
  expect([fault({}, { missedClients: ["client"] })], [client], /No fault hit client/);
  expect([fault({ separatesNothing: true })], [client], /between no two pods.*<client>/);
  expect([fault({ servingPods: 0, sidesWithPods: 0 })], [client], /no client\. <>/);
});

Deno.test("a pass says so if every fault hit a database that was only inferred", () => {
  const inferred = fault({}, { inferred: [{ client: "other", object: "x" }, { client: "client", object: "db" }] });
  expect([inferred], [client], /not seen to connect to db.*<>/);
  expect([inferred, fault()], [client]);
});

Deno.test("a client must have succeeded before the last fault, and read after it was in effect", () => {
  const steps = [fault(), step("apply", 20_000), step("scale", 20_000)];
  expect(steps, [{ ...client, firstOkAtMs: 10_000, lastReadAtMs: 10_700 }]);
  expect(steps, [{ ...client, firstOkAtMs: 10_001 }], /no operation that succeeded.*<client>/);
  expect(steps, [{ ...client, lastReadAtMs: 10_699 }], /printed no read.*<client>/);
});

Deno.test("a loss of power risks no writes if volumes keep them", () => {
  expect(
    [fault({ podsWithKeptWrites: ["a"] }), fault({ podsWithKeptWrites: [..."abc"] })],
    [],
    /of a kept/,
    /of a and 2 more kept/,
  );
});

Deno.test("outages that the requests cannot show have a caveat", () => {
  const cutOff = (nodes: string) => ({ ...service, cutOff: { nodes: [...nodes], durationMs: 1_500 } });
  expect([], [cutOff("abc"), cutOff("abcde")], /1\.5 s.* a, b, c and every/, /a, b, c and 2 more nodes/);
  expect([], [{ ...client, finalSilenceMs: 3_000 }], /last 3\.0 s/);
  expect([step("sleep"), fault()], [{ ...service, hidesLostPods: true }], /userspace proxy.*<web>/);
  expect([fault({}, { kind: "drain" })], [{ ...service, hidesLostPods: true }]);
});

Deno.test("a fault of a dependency has reached a client only if an outage of it ended after the first step", () => {
  const timeline = (["fault", "affected"] as const).map((event) => ({ event, atMs: 10_000, object: "", cause: "" }));
  const inconclusiveWith = (endMs: number) => {
    const requests = [500, endMs].map((dueMs) => ({ dueMs, latencyMs: 0, blockedMs: 100, pod: "", error: "failed" }));
    return caveatsOf({
      ...recordingOf(0),
      timeline,
      steps: [fault({ servingPods: 0 })],
      traffic: [{ ...client, requests }],
    }).flatMap(({ inconclusive }) => inconclusive);
  };
  equal([10_000, 10_001].map(inconclusiveWith), [["client"], []]);
});
