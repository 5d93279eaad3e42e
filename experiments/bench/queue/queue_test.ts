import assert from "node:assert/strict";
import fc from "fast-check";
import { ValueError } from "../../../base/values/mod.ts";
import { parsePolicy } from "../policy_names.ts";
import { benchText } from "../report/text.ts";
import type { BenchOptions } from "../setup.ts";
import { bench, type Outcome } from "../test_run.ts";
import { sortKey } from "./ordered_set.ts";

/** Returns the rows of job-results.csv of one run, by the job's name. */
function jobsOf({ files }: Outcome, run = 1): Record<string, Record<string, string>> {
  const [titles = [], ...rows] = (files["job-results.csv"] ?? "").trim().split("\n").map((line) => line.split(","));
  return Object.fromEntries(
    rows.filter(([own]) => own === `${run}`)
      .map((cells) => [cells[1], Object.fromEntries(titles.map((title, i) => [title, cells[i] ?? ""]))]),
  );
}

function startsOf(outcome: Outcome, run = 1): Record<string, number | null> {
  const starts = Object.entries(jobsOf(outcome, run))
    .map(([name, { started_ms: ms }]) => [name, ms === "" ? null : Number(ms) / 1_000]);
  return Object.fromEntries(starts);
}

const fourCpus = { "nodes.csv": "name,cpu\nn,4" };
const fourJobs = "name,cpu,arrival,duration\nfirst,3,0,100\nwide,4,1,50\nlong,1,2,200\nshort,1,3,20";

Deno.test("fcfs, sjf and easy start the jobs of a small trace at the times worked out by hand", async () => {
  const outcome = await bench({ ...fourCpus, "pods.csv": fourJobs }, { policy: ["fcfs", "sjf", "easy", "default"] });
  assert.deepEqual([1, 2, 3, 4].map((run) => startsOf(outcome, run)), [
    { first: 0, wide: 100, long: 150, short: 150 },
    { first: 0, wide: 100, long: 150, short: 3 },
    { first: 0, wide: 100, long: 150, short: 3 },
    { first: 0, wide: 202, long: 2, short: 100 },
  ]);
  const jobs = outcome.report.summaries[0]?.jobs;
  assert.equal(jobs?.waitMs.mean, (0 + 99 + 148 + 147) / 4 * 1_000);
  assert.equal(jobs?.completionMs.mean, (100 + 149 + 348 + 167) / 4 * 1_000);
  assert.equal(jobs?.boundedSlowdown.mean, (1 + 149 / 50 + 348 / 200 + 167 / 20) / 4);
  assert.equal(jobs?.makespanMs, 350_000);
  assert.equal(jobs?.cpuUtilisation?.toFixed(9), ((300 + 200 + 200 + 20) / (4 * 350)).toFixed(9));
  assert.deepEqual(jobs?.bySize.map(({ name, jobs, waitMs }) => [name, jobs, waitMs.mean]), [
    ["1 CPU", 2, 147_500],
    ["3-4 CPUs", 2, 49_500],
  ]);
  assert.equal(jobsOf(outcome, 3).wide?.held_until_ms, "100000");
  assert.match(benchText(outcome.report), /For 4 jobs without an estimate, the queue knows the real duration/);
});

Deno.test("a job that is too large for the cluster blocks no queue, and is counted apart from the waits", async () => {
  const trace = "name,cpu,arrival,duration\nhuge,5,0,10\na,4,1,10\nb,4,2,10";
  const outcome = await bench({ ...fourCpus, "pods.csv": trace }, { policy: ["fcfs", "default"] });
  for (const [i, { jobs }] of outcome.report.summaries.entries()) {
    assert.deepEqual(startsOf(outcome, i + 1), { huge: null, a: 1, b: 11 });
    assert.deepEqual([jobs?.tooLarge, jobs?.neverStarted, jobs?.waitMs.mean, jobs?.makespanMs], [1, 0, 4_500, 20_000]);
  }
  assert.match(benchText(outcome.report), /leave out 1 job for which even the empty cluster/);
});

Deno.test("drf gives the allocation of the paper's example: three tasks to one user, and two to the other", async () => {
  const rows = ["A,1,4Gi", "B,3,1Gi"].flatMap((row) => Array.from({ length: 9 }, (_, i) => `${row[0]}${i},${row},10`));
  const outcome = await bench({
    "nodes.csv": "name,cpu,memory\nn,9,18Gi",
    "pods.csv": ["name,user,cpu,memory,duration", ...rows].join("\n"),
  }, { policy: ["drf"] });
  const first = Object.entries(startsOf(outcome)).filter(([, at]) => at === 0).map(([name]) => name);
  assert.deepEqual(first, ["A0", "A1", "A2", "B0", "B1"]);
  assert.deepEqual(outcome.report.summaries[0]?.jobs?.byUser.map(({ name, jobs }) => [name, jobs]), [["B", 9], [
    "A",
    9,
  ]]);
});

interface PlainJob {
  readonly size: number;
  readonly arrival: number;
  readonly duration: number;
  readonly estimate: number;
}

/** Backfills second by second on a pool of processors, with room held for the first `depth` jobs that do not fit. */
function referenceStarts(jobs: readonly PlainJob[], processors: number, depth: number): number[] {
  const starts = new Map<PlainJob, number>();
  for (let now = 0; starts.size < jobs.length; now++) {
    const endsNow = [...starts].some(([job, at]) => at + job.duration === now);
    if (!endsNow && !jobs.some(({ arrival }) => arrival === now)) continue;
    const used: number[] = [];
    const take = ({ size }: PlainJob, from: number, until: number) => {
      for (let at = from; at < until; at++) used[at] = (used[at] ?? 0) + size;
    };
    const fitsAt = ({ size, estimate }: PlainJob, from: number) =>
      Array.from({ length: estimate }).every((_, i) => (used[from + i] ?? 0) + size <= processors);
    for (const [job, at] of starts) if (at + job.duration > now) take(job, now, at + job.estimate);
    let holds = 0;
    for (const job of jobs.filter((each) => each.arrival <= now && !starts.has(each))) {
      let at = now;
      while (!fitsAt(job, at)) at++;
      if (at === now) starts.set(job, now);
      if (at === now || holds++ < depth) take(job, at, at + job.estimate);
    }
  }
  return jobs.map((job) => starts.get(job) ?? NaN);
}

function plainJobs(seed: number, maxSize: number): PlainJob[] {
  const job = fc.record({
    size: fc.integer({ min: 1, max: maxSize }),
    gap: fc.nat(6),
    duration: fc.integer({ min: 1, max: 12 }),
    spare: fc.nat(10),
  });
  let arrival = 0;
  return fc.sample(job, { seed, numRuns: 150, unbiased: true }).map(({ size, gap, duration, spare }, i) => (
    { size, arrival: i === 0 ? 0 : arrival += gap, duration, estimate: duration + spare }
  ));
}

const conservative = `export default {
  admit(queue) {
    for (const job of queue.waiting()) if (!queue.start(job)) queue.hold(job);
  },
};`;

Deno.test("easy and a conservative plug-in start jobs when a plain reference does, on one node and as gangs on many", async () => {
  for (const seed of [1, 2, 3]) {
    const jobs = plainJobs(seed, 8);
    const table = (cells: (job: PlainJob, i: number) => string) =>
      "name,arrival,duration,estimate,cpu,count,gang\n" +
      jobs.map((job, i) => `j${i},${job.arrival},${job.duration},${job.estimate},${cells(job, i)}`).join("\n");
    const pooled = await bench(
      { "nodes.csv": "cpu\n10", "pods.csv": table(({ size }) => `${size},1,`), "conservative.ts": conservative },
      { policy: seed === 1 ? ["easy", "conservative.ts"] : ["easy"] },
    );
    const ganged = await bench(
      { "nodes.csv": "cpu,count\n1,10", "pods.csv": table(({ size }, i) => `1,${size},j${i}`) },
      { policy: ["easy"] },
    );
    const expected = referenceStarts(jobs, 10, 1);
    assert.notDeepEqual(expected, expected.toSorted((a, b) => a - b), "some job is backfilled");
    assert.deepEqual(Object.values(startsOf(pooled)), expected);
    assert.deepEqual(Object.values(startsOf(ganged)), expected);
    if (seed === 1) assert.deepEqual(Object.values(startsOf(pooled, 2)), referenceStarts(jobs, 10, Infinity));
  }
});

Deno.test("backfilling never starts a job later than its first hold, on unequal nodes with gangs, memory and GPU models", async () => {
  const job = fc.tuple(
    fc.integer({ min: 1, max: 8 }),
    fc.integer({ min: 1, max: 16 }),
    fc.constantFrom("0,", "1,", "2,", "1,T4", "4,V100"),
    fc.constantFrom(1, 1, 2, 3),
    fc.integer({ min: 1, max: 60 }),
    fc.nat(60),
  );
  const nodes = "cpu,memory,gpu,gpu_model,count\n8,32Gi,2,T4,3\n16,24Gi,4,V100,3\n12,16Gi,0,,2";
  for (const seed of [1, 2, 3]) {
    const rows = fc.sample(job, { seed, numRuns: 400, unbiased: true }).map((
      [cpu, memory, gpus, count, time, spare],
      i,
    ) => `j${i},${cpu},${memory}Gi,${gpus},${count},j${i},${5 * i},${time},${time + spare}`);
    const trace = ["name,cpu,memory,gpu,gpu_model,count,gang,arrival,duration,estimate", ...rows].join("\n");
    const outcome = await bench({ "nodes.csv": nodes, "pods.csv": trace }, { policy: ["fcfs", "easy", "easy+spread"] });
    const [plain, ...backfilled] = outcome.report.runs;
    for (const { run, jobs } of backfilled) {
      const held = Object.values(jobsOf(outcome, run)).filter(({ held_until_ms }) => held_until_ms !== "");
      assert.ok(held.length > 30, `${held.length} jobs were at the head`);
      assert.deepEqual(held.filter((each) => Number(each.started_ms) > Number(each.held_until_ms)), []);
      assert.deepEqual([jobs?.late, jobs?.neverStarted], [0, 0]);
      assert.ok((jobs?.waitMs.mean ?? NaN) < (plain?.jobs?.waitMs.mean ?? NaN));
    }
  }
});

Deno.test("a job that overruns its estimate delays the held job, and the report says so", async () => {
  const trace = "name,cpu,arrival,duration,estimate\na,3,0,100,100\nwide,4,1,10,10\nliar,1,2,500,20";
  const outcome = await bench({ ...fourCpus, "pods.csv": trace }, { policy: ["easy"] });
  assert.deepEqual(startsOf(outcome), { a: 0, wide: 502, liar: 2 });
  assert.match(benchText(outcome.report), /started later than first held +1\n[^]*1 job ran for longer than estimated/);
});

Deno.test("shares of GPUs cannot starve a held job that needs a whole device", async () => {
  const shares = Array.from({ length: 50 }, (_, i) => `s${i},0.3,${2 + 10 * i},25`);
  const trace = ["name,gpu,arrival,duration", "a,0.6,0,20", "b,0.6,0,30", "whole,1,1,5", ...shares].join("\n");
  const outcome = await bench({ "nodes.csv": "cpu,gpu\n4,2", "pods.csv": trace }, { policy: ["easy"] });
  assert.equal(startsOf(outcome).whole, 20);
});

/** Returns the mean wait of an M/M/c queue in service times, by Erlang's C formula. @param load the offered erlangs */
function erlangWait(servers: number, load: number): number {
  let blocking = 1;
  for (let k = 1; k <= servers; k++) blocking = load * blocking / (k + load * blocking);
  return blocking / (1 - load / servers * (1 - blocking)) / (servers - load);
}

Deno.test("the mean wait of a generated M/M/c workload has Erlang's value within its interval", async () => {
  for (const [servers, load, policy] of [[1, 0.5, "default"], [4, 3, "fcfs"]] as const) {
    const options: BenchOptions = {
      policy: [policy],
      nodes: servers,
      nodeShape: { cpu: 1_000 },
      requests: { cpu: 1_000 },
      pods: 3_000,
      rate: load / 100,
      arrivals: "poisson",
      lifetime: { meanMs: 100_000 },
      repeat: 8,
    };
    const [low = NaN, high = NaN] = (await bench({}, options)).report.summaries[0]?.jobs?.meanWaitIntervalMs ?? [];
    const expected = 100_000 * erlangWait(servers, load);
    assert.ok(low < expected && expected < high && high < 1.5 * low, `${expected} is not within ${low} to ${high}`);
  }
});

Deno.test("a plug-in reads the parsed requests, the user, the estimate, the row's columns and the virtual clock", async () => {
  const plugin = `export default {
    filter(_pod, _node, _state, { requests, user, estimateMs, columns, arrivedMs, nowMs }) {
      return user === "" ? null : JSON.stringify([requests, user, estimateMs, columns.team, arrivedMs, nowMs]);
    },
  };`;
  const trace = "name,cpu,memory,user,team,arrival,duration,estimate\nfirst,1,1Gi,,,0,7,\na,2000m,1Mi,ann,maps,5,60,90";
  const { report } = await bench(
    { "nodes.csv": "cpu,memory\n4,8Gi", "pods.csv": trace, "mine.ts": plugin },
    { policy: ["mine.ts"] },
  );
  assert.match(report.runs[0]?.unboundReason ?? "", /\[\{"cpu":2000,"memory":1048576\},"ann",90000,"maps",5000,7000\]/);
});

Deno.test("a queue policy orders by a column of the trace, and one that throws fails its run", async () => {
  const outcome = await bench({
    ...fourCpus,
    "pods.csv": "name,cpu,duration,rank\na,4,10,3\nb,4,10,1\nc,4,10,2",
    "ranked.ts": "export default { jobOrder: (job) => Number(job.columns.rank) };",
    "twice.ts":
      "export default { admit(queue) { for (const job of queue.waiting()) queue.start(job), queue.start(job); } };",
  }, { policy: ["ranked.ts", "twice.ts"] });
  assert.deepEqual(startsOf(outcome), { a: 20, b: 0, c: 10 });
  assert.match(outcome.report.runs[1]?.problems[0] ?? "", /"twice.ts" failed: admit: a is not a waiting job/);
  assert.deepEqual([outcome.report.green, outcome.report.comparisons], [false, []]);
});

Deno.test("a queue policy is refused for a live run, and a policy's word is parsed in its usual spellings", async () => {
  await assert.rejects(bench({}, { policy: ["easy"], virtual: false }), /--policy easy needs --virtual/);
  assert.deepEqual(["FIFO", "EASY + Spread", "c++/my.ts+pack", "MostAllocated"].map((word) => parsePolicy(word).name), [
    "fcfs",
    "easy+least-allocated",
    "c++/my.ts+most-allocated",
    "most-allocated",
  ]);
  for (const word of ["easy+", "easy+fcfs", "pack+spread", ""]) assert.throws(() => parsePolicy(word), ValueError);
});

Deno.test("sortKey() orders as its number does, and then as its sequence number", () => {
  const pair = fc.tuple(fc.double({ noNaN: true }), fc.nat(2 ** 32 - 1));
  fc.assert(
    fc.property(pair, pair, ([a, i], [b, k]) => sortKey(a, i) < sortKey(b, k) === (a === b ? i < k : a < b)),
    { seed: 1, examples: [[[0, 1], [-0, 2]], [[-Infinity, 1], [-1, 0]]] },
  );
});

Deno.test("a gang of unequal pods starts under a queue policy, because its largest pods are placed first", async () => {
  const trace = "name,cpu,gang,duration\na,1,g,10\nb,1,g,10\nc,3,g,10\nd,3,g,10";
  const outcome = await bench({ "nodes.csv": "cpu,count\n4,2", "pods.csv": trace }, { policy: ["fcfs"] });
  assert.deepEqual(startsOf(outcome), { g: 0 });
});

Deno.test("shares of GPUs that fit only in sum neither stop backfilling nor block the queue", async () => {
  const nodes = { "nodes.csv": "cpu,gpu\n4,2" };
  const held = "name,gpu,arrival,duration\na,0.6,0,100\nb,0.6,0,100\nhead,0.6,1,10\nshort,0.3,2,5";
  const backfilled = await bench({ ...nodes, "pods.csv": held }, { policy: ["easy"] });
  assert.deepEqual(startsOf(backfilled), { a: 0, b: 0, head: 100, short: 2 });
  assert.equal(backfilled.report.runs[0]?.jobs?.late, 0);
  const large = "name,gpu,count,gang,arrival,duration\na,0.1,1,,0,1000\nbig,0.6,3,big,1,10\nb,0.1,1,,2,10";
  const refused = await bench({ ...nodes, "pods.csv": large }, { policy: ["fcfs"] });
  assert.deepEqual([startsOf(refused).b, jobsOf(refused).big?.outcome], [2, "too large"]);
});

Deno.test("a job that is held behind one without an end has no time of its hold, and is not late", async () => {
  const outcome = await bench({ ...fourCpus, "pods.csv": "name,cpu,duration\na,3,\nb,4,10" }, { policy: ["easy"] });
  assert.deepEqual([jobsOf(outcome).b?.held_until_ms, jobsOf(outcome).b?.outcome], ["", "never started"]);
  assert.equal(outcome.report.runs[0]?.jobs?.late, 0);
});

Deno.test("backfilling keeps its holds when pods share GPUs, under every placement", async () => {
  const job = fc.tuple(
    fc.constantFrom(0, 0.2, 0.3, 0.5, 0.6, 0.7, 1, 2),
    fc.constantFrom(1, 1, 1, 2),
    fc.nat(60),
    fc.nat(30),
  );
  const rows = fc.sample(job, { seed: 1, numRuns: 400, unbiased: true })
    .map(([gpu, count, time, spare], i) => `j${i},1,${gpu},${count},j${i},${3 * i},${time + 1},${time + 1 + spare}`);
  const trace = ["name,cpu,gpu,count,gang,arrival,duration,estimate", ...rows].join("\n");
  const { report } = await bench(
    { "nodes.csv": "cpu,gpu,count\n6,2,2\n6,4,1", "pods.csv": trace },
    { policy: ["easy", "easy+spread", "easy+fgd", "easy+best-fit"] },
  );
  for (const { jobs } of report.runs) {
    assert.ok((jobs?.held ?? 0) > 50);
    assert.deepEqual([jobs?.late, jobs?.neverStarted], [0, 0]);
  }
});

Deno.test("the manual's conservative backfilling starts no job later than its first hold", async () => {
  const page = await Deno.readTextFile(new URL("../../../docs/queues.md", import.meta.url));
  const [, policy = ""] = /```ts\n([^]*?)```/.exec(page) ?? [];
  const rows = plainJobs(4, 8).map(({ size, arrival, duration, estimate }) => [size, arrival, duration, estimate]);
  const trace = ["cpu,arrival,duration,estimate", ...rows].join("\n");
  const { report } = await bench({ "nodes.csv": "cpu\n10", "pods.csv": trace, "own.ts": policy }, {
    policy: ["own.ts"],
  });
  assert.ok((report.runs[0]?.jobs?.held ?? 0) > 100);
  assert.equal(report.runs[0]?.jobs?.late, 0);
});

Deno.test("sjf lets a short job pass and blocks behind the shortest, and a job that a filter rules out leaves the queue", async () => {
  const trace = "name,cpu,arrival,duration\na,3,0,100\nlong,4,1,50\nshort,4,2,20\nsmall,1,3,30";
  const sorted = await bench({ ...fourCpus, "pods.csv": trace }, { policy: ["sjf"] });
  assert.deepEqual(startsOf(sorted), { a: 0, long: 150, short: 100, small: 120 });
  const picky = 'export default { jobOrder: () => 0, filter: (pod) => pod.metadata.name === "long" ? "no" : null };';
  const filtered = await bench({ ...fourCpus, "pods.csv": trace, "picky.ts": picky }, { policy: ["picky.ts"] });
  assert.deepEqual(startsOf(filtered), { a: 0, long: null, short: 100, small: 120 });
});

Deno.test("a gang that the scheduler cannot place even on the empty cluster blocks no queue, and is not in the waits", async () => {
  const trace = "name,cpu,nodes,arrival,duration\na,1,1,0,100\nuneven,65,2,1,10\nb,1,1,2,10";
  const outcome = await bench({ "nodes.csv": "cpu\n64\n16", "pods.csv": trace }, { policy: ["fcfs", "default"] });
  for (const { run, jobs } of outcome.report.runs) {
    assert.deepEqual([jobsOf(outcome, run).uneven?.outcome, jobs?.unplaceable, jobs?.waitMs.max], [
      "unplaceable",
      1,
      0,
    ]);
  }
});

Deno.test("a job that is split for unequal nodes gets pods that those nodes can hold", async () => {
  const inputs = { "nodes.csv": "cpu,count\n64,1\n16,4", "pods.csv": "name,cpu,duration\na,64,1\nb,65,1\nc,128,1" };
  const jobs = Object.values(jobsOf(await bench(inputs, { splitJobs: true, policy: ["fcfs"] })));
  assert.deepEqual(jobs.map(({ pods, outcome }) => `${pods} ${outcome}`), ["1 finished", "5 finished", "8 finished"]);
});

Deno.test("waits are not compared if some jobs never start, because a run that is stuck ends early", async () => {
  const trace = "name,cpu,arrival,duration\nservice,2,0,\nbig,4,1,10\nsmall,1,2,100000";
  const { report } = await bench({ ...fourCpus, "pods.csv": trace }, { policy: ["fcfs", "easy"] });
  assert.deepEqual(report.runs.map(({ jobs }) => [jobs?.neverStarted, jobs?.waitMs.count, jobs?.waitMs.mean]), [[
    2,
    1,
    0,
  ], [1, 2, 0]]);
  assert.deepEqual(report.comparisons.filter(({ figure }) => /(mean|longest) wait|slowdown|makespan/.test(figure)), []);
  assert.match(benchText(report), /Some jobs never started/);
  const uneven = { "nodes.csv": "cpu,count\n10,2", "pods.csv": "cpu,nodes,duration\n20,8,100\n1,1,5" };
  const { report: unequal } = await bench(uneven, { policy: ["fcfs", "default"] });
  assert.deepEqual(unequal.runs.map(({ jobs }) => jobs?.unplaceable), [1, 0]);
  assert.ok(!unequal.comparisons.some(({ figure }) => figure === "mean wait"));
});

Deno.test("--pods and --rate count the jobs of a trace, and not the pods that a job is divided into", async () => {
  const trace = "name,cpu,nodes,duration\na,3,3,1\nb,2,2,1\nc,1,1,1\nd,1,1,1";
  const jobs = Object.values(jobsOf(await bench({ ...fourCpus, "pods.csv": trace }, { pods: 3, rate: 0.1 })));
  assert.deepEqual(jobs.map(({ pods, arrived_ms }) => `${pods} ${arrived_ms}`), ["3 0", "2 10000", "1 20000"]);
});
