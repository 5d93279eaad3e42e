import assert from "node:assert/strict";
import type { Log, Timers } from "../../../platform/mod.ts";
import { standbyDelayMs } from "../../model/supervision.ts";
import { processesOf } from "../../model/topology.ts";
import { specText } from "../../testing.ts";
import { InstancePool } from "./pool.ts";

const standbys = ["controller-manager-1", "controller-manager-2", "scheduler-1", "scheduler-2"];

function deferringPool() {
  const pending: { delayMs: number; run: () => void }[] = [];
  const timers: Timers = {
    schedule(delayMs, run) {
      pending.push({ delayMs, run });
      return { cancel() {} };
    },
    sleep: () => assert.fail("the pool does not sleep"),
  };
  const log: Log = { debug() {}, info() {}, warn() {}, error: assert.fail, with: () => log };
  let nowMs = 0;
  const clock = { now: () => nowMs, monotonic: () => nowMs };
  let lastPid = 0;
  const pool: InstancePool = new InstancePool({
    spawn: () => ++lastPid,
    end: async () => {},
    async kill(instances) {
      for (const { name, pid } of pool.statuses()) {
        if (pid !== null && instances.some((each) => each.name === name)) pool.exited(name, { pid });
      }
    },
  }, { clock, timers, log });
  pool.start(processesOf(JSON.parse(specText("demo", { controlPlanes: 3, workers: 1 }))), [], true);
  const names = (isWanted: Parameters<ReturnType<typeof pool.statuses>["filter"]>[0]) =>
    pool.statuses().filter(isWanted).map(({ name }) => name);
  return {
    pool,
    advance: (ms: number) => void (nowMs += ms),
    unstarted: () => names(({ pid }) => pid === null),
    imminent: () => names(({ imminent }) => imminent),
    fire(isDue: (delayMs: number) => boolean): void {
      for (const { delayMs, run } of [...pending]) if (isDue(delayMs)) run();
    },
    /** Reports every running instance as ready, wave after wave. */
    settle(): void {
      for (let wave = 0; wave < 3; wave++) {
        for (const { name, pid } of pool.statuses()) {
          if (pid !== null) pool.report({ name, pid, ready: true, role: "", detail: "" });
        }
      }
    },
  };
}

Deno.test("the supervisor starts standby replicas shortly after all else is ready, and lists them as pending until ready", () => {
  const { unstarted, imminent, fire, settle } = deferringPool();
  assert.deepEqual(imminent(), []);
  settle();
  assert.deepEqual([unstarted(), imminent()], [standbys, standbys]);
  fire((delayMs) => delayMs === standbyDelayMs(0));
  assert.deepEqual([unstarted(), imminent()], [[], standbys]);
  settle();
  assert.deepEqual(imminent(), []);
});

Deno.test("the supervisor delays the start of standby replicas longer when the other components were slow to start", () => {
  const { advance, unstarted, fire, settle } = deferringPool();
  advance(8_000);
  settle();
  fire((delayMs) => delayMs < 2_000);
  assert.deepEqual(unstarted(), standbys);
  fire((delayMs) => delayMs === 2_000);
  assert.deepEqual(unstarted(), []);
});

Deno.test("the supervisor eventually starts standby replicas even if no component becomes ready, and does not wait for them", () => {
  const { unstarted, imminent, fire } = deferringPool();
  fire(() => true);
  fire((delayMs) => delayMs === standbyDelayMs(0));
  assert.deepEqual([unstarted(), imminent()], [[], []]);
});

Deno.test("the supervisor waits for a hanging standby replica only as long as the other components took to start", () => {
  const { imminent, advance, settle } = deferringPool();
  advance(20_000);
  settle();
  advance(standbyDelayMs(20_000) + 19_999);
  assert.deepEqual(imminent(), standbys);
  advance(1);
  assert.deepEqual(imminent(), []);
});

Deno.test("the supervisor does not start delayed standby replicas once the cluster has been stopped", async () => {
  const { pool, unstarted, imminent, fire, settle } = deferringPool();
  settle();
  await pool.stopAll();
  fire(() => true);
  assert.deepEqual([unstarted(), imminent()], [standbys, []]);
});

Deno.test("the supervisor stops waiting for a standby replica that crashed during start-up", () => {
  const { pool, imminent, fire, settle } = deferringPool();
  settle();
  fire((delayMs) => delayMs === standbyDelayMs(0));
  pool.exited("scheduler-1", { pid: pool.statuses().find(({ name }) => name === "scheduler-1")?.pid ?? 0, code: 1 });
  assert.deepEqual(imminent(), standbys.filter((name) => name !== "scheduler-1"));
});

Deno.test("the process supervisor keeps a component that was switched off down, even on a restart request, until it is released", async () => {
  const { pool, settle, fire } = deferringPool();
  settle();
  const kubelet = () => pool.statuses().find(({ kind }) => kind === "kubelet");
  await pool.hold({ down: new Set(["kubelet-worker-1"]) });
  fire(() => true);
  await pool.replace("kubelet-worker-1");
  assert.deepEqual([kubelet()?.pid, kubelet()?.state], [null, "off"]);
  await pool.hold({ down: new Set() });
  assert.equal(kubelet()?.state, "starting");
});
