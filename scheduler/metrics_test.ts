import assert from "node:assert/strict";
import type { Plugin } from "./core/plugin.ts";
import { plugins } from "./plugins/mod.ts";
import { setUp } from "./test_cluster.ts";

/** Starts a scheduler with one node of 4 CPUs. Its first filter takes 3 ms, and throws for a pod named `broken`. */
async function startTimed(onBind?: Parameters<typeof setUp>[0]) {
  const it = setUp(onBind);
  let spentMs = 0;
  const slow: Plugin = {
    name: "Slow",
    filter: {
      prepare({ key }) {
        spentMs += 3;
        if (key === "default/broken") throw new Error("The filter is broken");
        return null;
      },
    },
  };
  const pausesMs: number[] = [];
  const scheduler = it.start("a", { plugins: [slow, ...plugins] }, {
    clock: { ...it.time.clock, now: () => it.time.clock.now(), monotonic: () => it.time.clock.monotonic() + spentMs },
    reportPause: (_cause, ms) => void pausesMs.push(ms),
  });
  await it.addNode("n");
  await it.time.advance(1_000);
  return {
    ...it,
    pausesMs,
    spend: (ms: number) => spentMs += ms,
    spentSeconds: () => spentMs / 1000,
    async attempt(...pod: Parameters<typeof it.addPod>) {
      await it.addPod(...pod);
      await it.time.advance(100);
    },
    /** Returns the sum of the metric's series that have the label. */
    value: (name: string, label = "") =>
      it.metrics.text().split("\n").filter((line) => line.startsWith(`scheduler_${name}`) && line.includes(label))
        .reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0),
    [Symbol.asyncDispose]: () => it.stop(scheduler),
  };
}

const attempts = [["scheduled", "small", "1"], ["unschedulable", "large", "5"], ["error", "broken", "1"]] as const;
for (const [result, name, cpu] of attempts) {
  Deno.test(`the scheduler's metrics count and time an attempt with the result ${result}`, async () => {
    await using it = await startTimed();
    await it.attempt(name, { requests: { cpu } });
    const label = `result="${result}"`;
    assert.deepEqual([it.value("schedule_attempts_total", label), it.value("schedule_attempts_total")], [1, 1]);
    assert.ok(it.spentSeconds() > 0);
    assert.equal(it.value("scheduling_attempt_duration_seconds_sum", label), it.spentSeconds());
    assert.equal(it.value("scheduling_algorithm_duration_seconds_sum"), result === "error" ? 0 : it.spentSeconds());
    assert.equal(it.value("unschedulable_pods", "NodeResourcesFit"), Number(result === "unschedulable"));
    assert.equal(it.value("pending_pods", "backoff"), Number(result === "error"));
    assert.equal(it.value("cache_size", '"pods"'), Number(result === "scheduled"));
  });
}

Deno.test("the time of a bind counts for its extension point, but not as a pause of the scheduler", async () => {
  await using it = await startTimed((): null => {
    it.spend(40);
    return null;
  });
  await it.attempt("p");
  assert.equal(it.value("framework_extension_point_duration_seconds_sum", '"Bind"'), 0.04);
  assert.deepEqual(it.pausesMs.filter((ms) => ms !== 0), [3]);
});

Deno.test("a search for victims is counted, and its victims only if it has found some", async () => {
  await using it = await startTimed();
  for (const name of ["a", "b"]) await it.attempt(name, { requests: { cpu: "2" } });
  await it.attempt("equal", { requests: { cpu: "4" } });
  assert.deepEqual([it.value("preemption_attempts_total"), it.value("preemption_victims_count")], [1, 0]);
  await it.attempt("higher", { requests: { cpu: "4" }, spec: { priority: 1 } });
  assert.deepEqual([it.value("preemption_victims_count"), it.value("preemption_victims_sum")], [1, 2]);
});
