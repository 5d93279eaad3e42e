import assert from "node:assert/strict";
import type { PodStatus } from "../../api/gen/types.ts";
import { type ComponentState, componentStatus } from "./component_status.ts";

function next(before: PodStatus, state: Partial<ComponentState>, restartsBefore: number | null): PodStatus {
  const facts = {
    container: "etcd",
    image: "i",
    podIP: "10.0.239.30",
    hostIP: "10.0.1.1",
    now: 90_000,
    restartsBefore,
  };
  return componentStatus(before, { process: null, problem: null, restarts: 0, ...state }, facts);
}

const first = next({}, { process: { id: "a", startedAtMs: 1_000 } }, null);

Deno.test("a control-plane pod's status is unchanged while the same process keeps running", () => {
  assert.deepEqual(next(first, { process: { id: "a", startedAtMs: 999 } }, 0), first);
});

Deno.test("a control-plane pod's status shows CrashLoopBackOff after a crash, and counts restarts between two polls", () => {
  const lastExit = { atMs: 5_000, code: 3 };
  const down = next(first, { problem: "gone", restarts: 1, lastExit }, 0);
  assert.equal(down.conditions?.find(({ type }) => type === "Ready")?.status, "False");
  assert.equal(down.containerStatuses?.[0]?.state?.waiting?.reason, "CrashLoopBackOff");
  const [up] = next(down, { process: { id: "d", startedAtMs: 9_000 }, restarts: 3, lastExit }, 0).containerStatuses ??
    [];
  assert.deepEqual([up?.ready, up?.restartCount, up?.lastState?.terminated?.exitCode], [true, 3, 3]);
});

Deno.test("a control-plane pod's restartCount keeps increasing after the supervisor itself restarts", () => {
  const crashed = next(first, { process: { id: "b", startedAtMs: 2_000 }, restarts: 2 }, 0);
  const [restarted] = next(crashed, { process: { id: "c", startedAtMs: 8_000 } }, null).containerStatuses ?? [];
  assert.deepEqual([restarted?.restartCount, restarted?.lastState?.terminated?.reason], [3, "Unknown"]);
});
