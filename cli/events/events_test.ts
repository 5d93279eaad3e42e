import assert from "node:assert/strict";
import { createLog } from "../../platform/log.ts";
import { type TimelineEvent, timelineEventOfLogLine } from "./timeline_event.ts";
import { mirroredComponentsOf, toTimelineEvent } from "./kubernetes_event.ts";
import { drawTimeLine } from "./picture.ts";

const at = Date.UTC(2026, 0, 1, 10);

/** Returns the text that a component's logger writes for these calls. */
function logged(component: string, write: (log: ReturnType<typeof createLog>) => void): string {
  const lines: string[] = [];
  write(createLog({ component, level: "info", now: () => at, sink: (line) => lines.push(line) }));
  return lines.join("");
}

Deno.test("timelineEventOfLogLine() describes exits, elections, faults and warnings, and ignores other lines", () => {
  const ended = { component: "store-1", code: 137, signal: "SIGKILL", ranMs: 2_500 };
  const cases: [string, Partial<TimelineEvent> | null][] = [
    [logged("supervisor", (log) => log.warn("component ended, restarting", ended)), {
      kind: "restart",
      source: "store-1",
      says: "ended by SIGKILL after 2.5 s",
    }],
    [logged("store-0", (log) => log.info("role changed", { role: "leader", term: 7 })), {
      kind: "election",
      source: "store-0",
      says: "leads the store in term 7",
    }],
    [logged("store-0", (log) => log.info("role changed", { role: "candidate", term: 7 })), null],
    [logged("supervisor", (log) => log.info("faults changed", { faults: ["a <-> b cut"] })), {
      kind: "fault",
      says: "broken on purpose: a <-> b cut",
    }],
    [logged("supervisor", (log) => log.info("faults changed", { faults: [] })), { says: "all faults healed" }],
    [logged("kubelet-worker-1", (log) => log.warn('it says "no"', { error: "Error: x\n    at y", n: 2 })), {
      kind: "warning",
      source: "kubelet-worker-1",
      says: 'it says "no" (error=Error: x, n=2)',
    }],
    [logged("store-0", (log) => log.info("leader changed", { leader: "store-1", term: 7 })), null],
    ["error: Uncaught (in promise) Error", null],
    ['{"time":"never","level":"warn","msg":"x"}', null],
    ['{"level":"warn","msg":"half a l', null],
  ];
  for (const [line, expected] of cases) {
    const found = timelineEventOfLogLine(line);
    assert.deepEqual(found && { ...found, ...expected }, expected && found, line);
    assert.equal(found === null, expected === null, line);
  }
  assert.equal(timelineEventOfLogLine(cases[0]?.[0] ?? "")?.at, at);
});

Deno.test("toTimelineEvent() uses an Event's last-seen time and its source", () => {
  const event = {
    metadata: { name: "e", creationTimestamp: "2026-01-01T08:00:00Z" },
    involvedObject: { kind: "Pod", namespace: "shop", name: "web" },
    type: "Warning",
    reason: "BackOff",
    message: "again",
    count: 3,
    firstTimestamp: "2026-01-01T09:00:00Z",
    lastTimestamp: "2026-01-01T10:00:00Z",
    source: { component: "kubelet", host: "worker-1" },
    reportingComponent: "",
  };
  const says = "BackOff pod shop/web: again (3 times)";
  assert.deepEqual(toTimelineEvent(event), { at, kind: "warning", source: "worker-1", says });
  const newer = {
    metadata: { name: "e" },
    involvedObject: { kind: "Node", name: "n" },
    reportingComponent: "scheduler",
  };
  assert.equal(toTimelineEvent(newer), null);
  const told = toTimelineEvent({ ...newer, eventTime: "2026-01-01T10:00:00.000000Z", reason: "Ready" });
  assert.deepEqual(told, { at, kind: "event", source: "scheduler", says: "Ready node n: " });
});

Deno.test("drawTimeLine() draws one row per component, and shows the most severe event in each time slot", () => {
  const happened: TimelineEvent[] = [
    { at, kind: "restart", source: "store-0", says: "" },
    { at: at + 1, kind: "change", source: "store-0", says: "" },
    { at: at + 500, kind: "election", source: "store-1", says: "" },
    { at: at + 1_000, kind: "change", source: "store-0", says: "" },
  ];
  assert.deepEqual(drawTimeLine(happened, 21), [
    "         10:00:00.000 +1.000 s",
    "store-0  R                   .",
    "store-1            L",
    "",
    ". change   e event   L election   ! warning   x fault   R restart",
  ]);
  assert.equal(drawTimeLine(happened.slice(0, 1), 20)[1], "store-0  R");
});

Deno.test("an Event of a mirror pod says that its component does not run on the node", () => {
  const mirrored = mirroredComponentsOf({
    version: 1,
    name: "demo",
    clusterId: "0",
    hollowNodes: 0,
    timers: "fast",
    slice: 64,
    port: 1,
    controlPlanes: 3,
    workers: 3,
    runtime: "container",
  });
  const says = (namespace: string, name: string) =>
    toTimelineEvent({
      metadata: { creationTimestamp: new Date(at).toISOString() },
      involvedObject: { kind: "Pod", namespace, name },
      reason: "NodeNotReady",
      message: "Node is not ready",
    }, mirrored)?.says ?? "";
  assert.match(says("kube-system", "etcd-worker-2"), /ready \(only a mirror pod: store-1 does not run on this node\)$/);
  assert.match(says("kube-system", "kube-proxy-worker-2"), /ready$/);
  assert.match(says("default", "etcd-worker-2"), /ready$/);
});
