import assert from "node:assert/strict";
import type { CostBreakdownResult } from "../../bench/account/run.ts";
import type { FailoverResult } from "../../bench/failover.ts";
import type { SchedulingResult } from "../../bench/scheduling/basic.ts";
import type { SweepResult } from "../../bench/scheduling/sweep.ts";
import type { LatencySummary } from "../../experiments/report/histogram.ts";
import { escapeHtml } from "../../experiments/report/page.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { processesUnder, run } from "../e2e/harness.ts";
import { upstreamPrograms } from "../long/upstream.ts";

/** The benchmarks, tiny: that they run, that their numbers fit together, that nothing stays. Not how fast. */

function bench(...args: string[]) {
  const flags = ["run", "--allow-all", "--quiet", "--no-check", "--unstable-net", "bench/main.ts"];
  return run(Deno.execPath(), [...flags, ...args]);
}

function assertOrdered({ count, p50, p90, p99, max }: LatencySummary, expected: number): void {
  assert.equal(count, expected);
  assert.ok(0 < p50 && p50 <= p90 && p90 <= p99 && p99 <= max, JSON.stringify({ p50, p90, p99, max }));
}

async function benchHomes(): Promise<Set<string>> {
  const found = new Set<string>();
  for await (const { name } of Deno.readDir(Deno.env.get("TMPDIR") ?? "/tmp")) {
    if (name.startsWith("sauropod-bench-")) found.add(name);
  }
  return found;
}

Deno.test("the scheduling benchmark binds every pod once, reports each pod's latencies, and leaves no process behind", async () => {
  const before = await benchHomes();
  const out = await Deno.makeTempDir({ prefix: "sauropod-e2e-bench-" });
  try {
    const ran = await bench(
      ...["scheduling", "--nodes", "20", "--pods", "50", "--init-pods", "10", "--control-planes", "1"],
      ...["-o", "json", "--out", out],
    );
    assert.equal(ran.code, 0, ran.stderr);
    const result = JSON.parse(ran.stdout) as SchedulingResult; // our own program's output
    assert.equal(result.bound, 50);
    assertOrdered(result.createToBoundMs, 50);
    assertOrdered(result.createMs, 50);
    assertOrdered(result.decisionUs, 50);
    assertOrdered(result.bindMs, 50);
    assert.equal(result.queueMs.count, 50);
    // Both figures are rounded, which weighs the more the faster the machine is.
    const rate = (elapsedMs: number) => 50 / (elapsedMs / 1_000);
    assert.ok(result.podsPerSecond >= rate(result.elapsedMs + 1) - 0.1);
    assert.ok(result.podsPerSecond <= rate(result.elapsedMs - 1) + 0.1);
    assert.ok(result.createToBoundMs.max <= result.elapsedMs * 1.01 + 1);
    assert.equal(result.spread.mean, 60 / 20);
    assert.ok(result.cpu.secondsPerPod > 0);
    assert.equal(result.machine.deno, Deno.version.deno);
    assert.deepEqual(JSON.parse(await Deno.readTextFile(`${out}/scheduling.json`)), result);
    assert.match(await Deno.readTextFile(`${out}/scheduling.html`), /<figure data-plot=/);
    assert.match(await Deno.readTextFile(`${out}/scheduling.createToBound.hgrm`), /Percentile/);
  } finally {
    await Deno.remove(out, { recursive: true });
  }
  for (const home of await benchHomes()) {
    if (!before.has(home)) assert.deepEqual(await processesUnder(home), [], "left behind");
  }
});

testWith(
  upstreamPrograms(),
  "bench scheduling measures each rate on both clusters, A B B A, and plots them",
  async () => {
    await using stack = new AsyncDisposableStack();
    const out = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
    const ran = await bench(
      ...["scheduling", "--rate", "40,20", "--pods", "10", "--against", "kubernetes", "--control-planes", "1"],
      ...["--nodes", "5", "--init-pods", "5", "-o", "json", "--out", out],
    );
    assert.equal(ran.code, 0, ran.stderr);
    const { points } = JSON.parse(ran.stdout) as SweepResult; // our own program's output
    assert.deepEqual(
      points.map(({ subject, rate }) => `${subject} ${rate}`),
      ["Kubernetes", "Sauropod", "Sauropod", "Kubernetes"].flatMap((subject) => [`${subject} 20`, `${subject} 40`]),
    );
    for (const { subject, createToBoundMs, stagesMs, cpuMsPerPod } of points) {
      assertOrdered(createToBoundMs, 10);
      assert.equal(stagesMs["bind"]?.count, subject === "Sauropod" ? 10 : undefined);
      assert.ok(cpuMsPerPod > 0);
    }
    const page = await Deno.readTextFile(`${out}/scheduling.html`);
    const plots = [...page.matchAll(/data-plot="([^"]*)"/g)].map(([, data]) => data).join("\n");
    for (const part of ['"Kubernetes p99"', '"Sauropod p50"', '"bind"', '"xValues":[20,40]']) {
      assert.ok(plots.includes(escapeHtml(part)), part);
    }
  },
);

Deno.test("the cost benchmark (`bench account`) reports each process's cost per API write and per pod, beside a baseline", async () => {
  const ran = await bench(
    ...["account", "--only", "write,pod,floor-pod", "--rate", "20", "--seconds", "1", "--control-planes", "1"],
    ...["--nodes", "5", "--warm-up", "5", "-o", "json"],
  );
  assert.equal(ran.code, 0, ran.stderr);
  const { accounts, wakeUp } = JSON.parse(ran.stdout) as CostBreakdownResult; // our own program's output
  assert.deepEqual(accounts.map(({ step }) => step), ["write", "pod", "floor-pod"]);
  for (const { processes } of accounts) assert.ok((processes["store-0"]?.wakeUps ?? 0) > 0);
  assert.ok(wakeUp !== undefined && wakeUp.afterSleepUs > 0 && wakeUp.backToBackUs > 0);
  // Without perf there is no count of system calls, and then none of syncs.
  const { syncs, systemCalls } = accounts[2]?.total ?? {};
  assert.equal(syncs, systemCalls === undefined ? undefined : 2);
});

Deno.test("bench failover loses no acknowledged write when the store's leader is killed", async () => {
  const ran = await bench("failover", "--kills", "1", "-o", "json");
  assert.equal(ran.code, 0, ran.stderr);
  const result = JSON.parse(ran.stdout) as FailoverResult; // our own program's output
  assert.equal(result.kills, 1);
  assertOrdered(result.gapMs, 1);
  assertOrdered(result.writeMs, result.acknowledgedWrites);
  assert.equal(result.lostAcknowledgedWrites, 0);
});

Deno.test("bench exits with 2 for invalid flags, or for more pods than the nodes can hold", async () => {
  const full = await bench("scheduling", "--nodes", "1", "--pods", "100");
  assert.equal(full.code, 2);
  assert.match(full.stderr, /do not fit on 1 nodes: each holds 40/);
  assert.equal((await bench("scheduling", "--nodes", "0")).code, 2);
  assert.equal((await bench("scheduling", "--rate", "100,fast")).code, 2);
  assert.equal((await bench("failover", "-o", "yaml")).code, 2);
});
