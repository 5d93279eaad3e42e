import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import { runBench } from "../bench_command.ts";
import { pairedDifference } from "../report/statistics.ts";
import { benchText } from "./report/text.ts";
import type { BenchOptions } from "./setup.ts";
import { bench } from "./test_run.ts";

const oneNode = { "nodes.csv": "name,cpu,memory,gpu\nn,4,8Gi,2" };

Deno.test("the simulated benchmark binds pending pods in arrival order, and starts each pod's lifetime when it is bound", async () => {
  const { pods, report, files } = await bench({
    ...oneNode,
    "pods.csv": "name,cpu,arrival,duration\nc,4,2,10\na,4,0,10\nb,3,1,10\nd,3,3,10\nhuge,5,4,1",
  });
  const times = (name: string) => pods[name]?.split(" ").slice(0, 4).join(" ");
  assert.deepEqual(["a", "b", "c", "d", "huge"].map(times), [
    "0 0 10000 n",
    "1000 10000 20000 n",
    "2000 20000 30000 n",
    "3000 30000 40000 n",
    "4000   ",
  ]);
  const [run] = report.runs;
  assert.deepEqual([run?.unbound, run?.waited, run?.waitMs.max, run?.usage.allocated_cpu.mean], [1, 4, 36_000, 0.875]);
  assert.match(run?.unboundReason ?? "", /Insufficient cpu/);
  assert.match(files["timeline.csv"] ?? "", /^1,10000,3,1,0.75,/m);
});

Deno.test("GPU shares are tracked per device, so a pod cannot combine free fractions of two GPUs", async () => {
  const { pods, report } = await bench({
    ...oneNode,
    "pods.csv": "name,gpu,arrival\na,0.6,0\nb,0.6,1\nc,0.7,2\nd,0.4,3\ne,1,4",
  });
  assert.deepEqual(["a", "b", "c", "d", "e"].map((name) => pods[name]?.includes(" n ")), [
    true,
    true,
    false,
    true,
    false,
  ]);
  assert.equal(report.runs[0]?.usage.allocated_gpu.end, 0.8);
});

Deno.test("a higher-priority pod preempts only enough pods to free one GPU, and a gang is scheduled all or nothing", async () => {
  const preempting = await bench({
    ...oneNode,
    "pods.csv": "name,gpu,arrival,priority\nlow,0.6,0,1\nmid,0.6,1,2\nhigh,0.7,2,3",
  });
  assert.deepEqual(preempting.pods, {
    low: "0 0 2000 n 1 true",
    mid: "1000 1000  n 1 false",
    high: "2000 2000  n 2 false",
  });
  const { pods } = await bench({
    ...oneNode,
    "pods.csv": "name,cpu,arrival,duration,group,count\na,2,0,10,,1\ng,2,1,5,G,2",
  });
  assert.deepEqual([pods["g-1"]?.split(" ")[1], pods["g-2"]?.split(" ")[1]], ["10000", "10000"]);
});

Deno.test("on random overloaded traces, no node is overcommitted, and no pod stays pending while a node has room for it", async () => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = prng(seed);
    const cpus = Array.from({ length: 120 }, () => 1 + random.int(4));
    const trace = cpus.map((cpu, i) => `${i},${cpu},${i},${1 + random.int(30)}`).join("\n");
    const { pods } = await bench({ "pods.csv": `name,cpu,arrival,duration\n${trace}` }, { nodes: 3 });
    const rows = cpus.map((cpu, i) => {
      const [arrived, bound, ended, node] = pods[i]?.split(" ") ?? [];
      return { cpu, node, arrived: Number(arrived), bound: Number(bound), ended: Number(ended) };
    });
    for (const atMs of rows.flatMap(({ arrived, ended }) => [arrived, ended])) {
      const running = rows.filter(({ bound, ended }) => bound <= atMs && atMs < ended);
      const free = ["1", "2", "3"].map((n) =>
        running.reduce((left, { node, cpu }) => left - (node?.endsWith(n) ? cpu : 0), 4)
      );
      const waiting = rows.filter(({ arrived, bound }) => arrived <= atMs && atMs < bound);
      assert.ok(
        Math.min(...free) >= 0 && waiting.every(({ cpu }) => cpu > Math.max(...free)),
        `seed ${seed} at ${atMs}`,
      );
    }
  }
});

Deno.test("the benchmark is deterministic per seed, and finds that bin-packing uses fewer nodes than spreading", async () => {
  const options = { pods: 200, nodes: 20, arrivals: "poisson", lifetime: [100, 900], repeat: 3 } as const;
  const policy = ["least-allocated", "most-allocated", "least-allocated"] as const;
  const { report, files } = await bench({}, { ...options, policy });
  assert.deepEqual((await bench({}, { ...options, policy })).files, files);
  assert.notEqual((await bench({}, { ...options, policy, seed: 9 })).files["pods.csv"], files["pods.csv"]);
  const shown = report.comparisons.filter(({ isShown }) => isShown);
  assert.ok(shown.some(({ figure, mean }) => figure.startsWith("nodes in use") && mean < 0));
  assert.ok(shown.every(({ scheduler }) => scheduler === "most-allocated"));
});

Deno.test("the text and the page call a policy by the word that was typed, and the data files by its long name", async () => {
  const { report, files } = await bench({}, { pods: 20, nodes: 4, policy: ["spread", "pack", "most-allocated"] });
  assert.match(benchText(report), /^ +spread +pack +most-allocated\n[^]*^against spread .*\npack /m);
  assert.doesNotMatch(files["report.html"]?.split("What was run")[0] ?? assert.fail(), /least-allocated|\(2\)/);
  const names = ["least-allocated", "most-allocated", "most-allocated (2)"];
  assert.deepEqual(report.summaries.map(({ scheduler }) => scheduler), names);
  assert.deepEqual(report.schedulers.map(({ label }) => label), ["spread", "pack", "most-allocated"]);
  assert.deepEqual(report.options.policy, ["least-allocated", "most-allocated", "most-allocated"]);
  assert.doesNotMatch(files["runs.csv"] ?? assert.fail(), /spread|pack/);
});

Deno.test("the fragmentation-aware policy schedules more fractional-GPU pods than best fit on a trace that fragments GPUs", async () => {
  const trace = { "nodes.csv": "cpu,gpu\n8,1\n8,1", "pods.csv": "gpu,arrival,count\n0.4,0,1\n0.3,1,1\n0.6,2,20" };
  const { report } = await bench(trace, { policy: ["best-fit", "fragmentation-aware"] });
  assert.deepEqual(report.runs.map(({ bound }) => bound), [3, 4]);
});

const pluginConfig = JSON.stringify({
  apiVersion: "kubescheduler.config.k8s.io/v1",
  kind: "KubeSchedulerConfiguration",
  profiles: [{
    plugins: { multiPoint: { enabled: [{ name: "Mine" }] } },
    pluginConfig: [{ name: "Mine", args: { module: "plugin.ts" } }],
  }],
});

Deno.test("a custom scheduler plugin filters nodes in the simulated benchmark, and one that throws fails the run", async () => {
  const inputs = (body: string) => ({
    "plugin.ts": `export default { filter(pod, node) { ${body} } };`,
    "config.yaml": pluginConfig,
    "pods.csv": "name,cpu\na,1\nb,1",
  });
  const { pods } = await bench(
    inputs('return pod.metadata.name === "b" && node.name === "node-00002" ? null : "no";'),
    { nodes: 3 },
  );
  assert.deepEqual([pods.a, pods.b], ["0    2 false", "0 0  node-00002 1 false"]);
  const { report } = await bench(inputs('throw new Error("broken");'), { nodes: 3 });
  assert.deepEqual([report.green, /broken/.test(report.runs[0]?.problems[0] ?? "")], [false, true]);
});

Deno.test("a plug-in whose permit virtual time does not call is a doubt", async () => {
  const inputs = { "plugin.ts": "export default { permit() { return null; } };", "config.yaml": pluginConfig };
  const greenWith = async (options: BenchOptions) =>
    (await bench(inputs, { nodes: 1, pods: 1, ...options })).report.green;
  assert.deepEqual([await greenWith({}), await greenWith({ accept: ["plugin-not-called"] })], [false, true]);
});

Deno.test("the benchmark fails if the user's pods stay unschedulable, and rejects flags that do not apply to the input", async () => {
  const containers = [{ name: "c", image: "x", resources: { limits: { cpu: 1 } } }];
  const manifest = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "a" },
    spec: { template: { spec: { containers } } },
  };
  const { report, pods } = await bench({ "pods.yaml": JSON.stringify(manifest) }, { pods: 20, nodes: 1 });
  assert.deepEqual(Object.keys(pods).slice(0, 2), ["a-1", "a-2"]);
  assert.equal(report.green, false);
  assert.match(report.runs[0]?.problems[0] ?? "", /16 of 20 pods never got a node: .*Insufficient cpu/);
  await assert.rejects(bench({}, { speed: 2 }), /--speed is for a trace/);
  await assert.rejects(bench({ "pods.csv": "cpu\n1" }), /A trace needs nodes/);
  await assert.rejects(
    bench({ "pods.csv": "cpu\n1" }, { nodes: 1, columns: { gpu: { column: "g", unit: "" } } }),
    /no file has a column g/,
  );
  await assert.rejects(
    bench({ "pods.csv": "cpu,arrival\n1,0\n1,9000000" }, { nodes: 1, virtual: false }),
    /104.2 days; use --virtual/,
  );
});

Deno.test("a pod whose PriorityClass has preemptionPolicy Never stays pending instead of preempting", async () => {
  const spec = { containers: [{ name: "c", image: "x", resources: { requests: { cpu: 4 } } }] };
  const pod = (name: string, more: object) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec: { ...spec, ...more },
  });
  const objects = [
    pod("low", { schedulerName: "default-scheduler" }),
    pod("high", { priorityClassName: "polite" }),
    {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name: "polite" },
      value: 9,
      preemptionPolicy: "Never",
    },
  ];
  const { report } = await bench({ "pods.yaml": objects.map((each) => JSON.stringify(each)).join("\n---\n") }, {
    pods: 3,
    nodes: 1,
  });
  assert.deepEqual([report.runs[0]?.bound, report.runs[0]?.preempted], [1, 0]);
});

/** Returns a scheduler_perf file with a test case for each list of operations, which run on one node. */
function perfFile(cases: Readonly<Record<string, readonly object[]>>): Record<string, string> {
  const containers = [{ name: "c", image: "x", resources: { requests: { cpu: "9999" } } }];
  return {
    "huge.yaml": JSON.stringify({ spec: { containers } }),
    "pods.yaml": JSON.stringify(
      Object.entries(cases).map(([name, operations]) => ({
        name,
        workloadTemplate: [
          { opcode: "createNodes", count: 1 },
          ...operations,
          { opcode: "createPods", count: 1, collectMetrics: true },
        ],
        workloads: [{ name: "w" }],
      })),
    ),
  };
}

const hugePods = { opcode: "createPods", count: 3, podTemplatePath: "huge.yaml" };

Deno.test("unschedulable setup pods fail a simulated scheduler_perf run only if the workload waits for them", async () => {
  const unawaited = { ...hugePods, skipWaitToCompletion: true };
  const barrier = { opcode: "barrier" };
  const { report } = await bench(perfFile({ A: [hugePods, barrier], B: [unawaited, barrier], C: [unawaited] }));
  assert.deepEqual(report.runs.map(({ problems }) => problems.length), [1, 1, 0]);
  assert.match(report.runs[0]?.problems[0] ?? "", /^3 unmeasured pods never got a node: .*Insufficient cpu/);
});

Deno.test("failed benchmark runs are left out of comparisons, and summarized only if the workload has no successful run", async () => {
  const { report } = await bench(perfFile({ Bad: [hugePods], Good: [] }), { policy: ["default", "most-allocated"] });
  assert.deepEqual(report.summaries.map(({ workload }) => workload), ["Bad/w", "Bad/w", "Good/w", "Good/w"]);
  assert.deepEqual([...new Set(report.comparisons.map(({ workload }) => workload))], ["Good/w"]);
  assert.match(report.notes.join(), /Bad\/w: no run was complete/);
  const partly = await bench({
    "plugin.ts": 'export default { filter() { throw new Error("broken"); } };',
    "config.yaml": pluginConfig,
  }, { pods: 1, nodes: 1, policy: ["default"] });
  assert.deepEqual([partly.report.summaries.length, partly.report.comparisons], [1, []]);
  assert.match(partly.report.notes.join(), /leave out 1 of 2 runs/);
});

Deno.test("the benchmark report shows each scheduler's run length, and adds a note when the lengths differ", async () => {
  const { report } = await bench({ "pods.csv": "cpu,arrival,duration\n2,0,10\n2,0,10\n4,0,10" }, {
    nodes: 2,
    policy: ["least-allocated", "most-allocated"],
  });
  const lengths = report.summaries.map(({ figures }) => figures.find(({ name }) => name === "length of a run")?.value);
  assert.deepEqual(lengths, [20_000, 10_000]);
  assert.match(report.notes.join(), /runs differ in length/);
});

Deno.test("a trace's GPU pods fit on Nodes that advertise only nvidia.com/gpu, and its missing requests get a note", async () => {
  const status = { allocatable: { cpu: 3, "nvidia.com/gpu": 2 } };
  const { report } = await bench({
    "nodes.yaml": JSON.stringify({ apiVersion: "v1", kind: "Node", metadata: { name: "w" }, status }),
    "pods.csv": "cpu,gpu\n1,1\n,0.5\nNaN,0.5\n1,0.5",
  });
  assert.deepEqual([report.runs[0]?.bound, report.runs[0]?.usage.allocated_gpu.end], [3, 1]);
  assert.match(report.notes.join(), /pods.csv with no value for cpu, which counts as 0: 2\./);
});

Deno.test("runs.csv is written as each benchmark run finishes, not only at the end", async () => {
  const out = await Deno.makeTempDir();
  try {
    const seen: string[] = [];
    const onFinished = () => seen.push(Deno.readTextFileSync(`${out}/runs.csv`));
    const hooks = { signal: new AbortController().signal, onStatus: () => {}, onFinished };
    await runBench({ virtual: true, pods: 1, nodes: 1, out }, hooks);
    onFinished();
    assert.deepEqual(seen, Array(2).fill("run,workload,scheduler,seed\n1,plain pods,default,1\n"));
  } finally {
    await Deno.remove(out, { recursive: true });
  }
});

Deno.test("benchmark comparisons use Student's t intervals, and report a false difference in about 5 % of equal-data trials", () => {
  const margin = (count: number) => {
    const { interval, mean = 0 } =
      pairedDifference(Array.from({ length: count }, (_, i) => [0, i === 0 ? count : 0])) ?? {};
    return Number(((interval?.[1] ?? 0) - mean).toFixed(3));
  };
  assert.deepEqual([2, 3, 5, 10].map(margin), [12.706, 4.303, 2.776, 2.262]);
  const random = prng(1);
  const noise = () => random.next() + random.next() + random.next();
  const claims = Array.from(
    { length: 400 },
    () =>
      Array.from({ length: 6 }, () => pairedDifference(Array.from({ length: 5 }, () => [noise(), noise()]), 6)?.isShown)
        .includes(true),
  );
  assert.ok(claims.filter(Boolean).length <= 32, `${claims.filter(Boolean).length}`);
});

Deno.test("the benchmark's --out directory has earlier results overwritten, but never an input trace with a result file's name", async () => {
  const out = await Deno.makeTempDir();
  const hooks = { signal: new AbortController().signal, onStatus: () => {}, onFinished: () => {} };
  const run = () => runBench({ virtual: true, pods: 1, nodes: 1, out }, hooks);
  try {
    await run();
    await run();
    await Deno.writeTextFile(`${out}/pods.csv`, "name,cpu\na,1\n");
    await assert.rejects(run, /pods.csv exists/);
    assert.equal(await Deno.readTextFile(`${out}/pods.csv`), "name,cpu\na,1\n");
    await Deno.rename(`${out}/pods.csv`, `${out}/runs.csv`);
    await assert.rejects(run, /runs.csv exists/);
  } finally {
    await Deno.remove(out, { recursive: true });
  }
});

Deno.test("an inflated trace is plotted against the demand that has arrived, and its made-up waits are not shown", async () => {
  const { report, files } = await bench({ ...oneNode, "pods.csv": "name,gpu\na,1" }, { inflate: 1.5 });
  const plots = [...(files["report.html"] ?? "").matchAll(/data-plot="([^"]*)"/g)]
    .map(([, data = ""]) => JSON.parse(data.replace(/&quot;|&#34;/g, '"').replace(/&#(39|x27);/g, "'")));
  const { xValues, series: [{ values }] } = plots.find(({ title }) => title === "GPUs allocated");
  assert.deepEqual([xValues, values], [[50, 100, 150], [50, 100, 100]]);
  assert.doesNotMatch(benchText(report), /wait, /);
});

Deno.test("a trace's recorded waits stand beside the replay's, unless a flag changes the trace's times", async () => {
  const trace = "name,cpu,priority,arrival,start,end\na,4,0,0,30,130\nb,4,-1,10,130,150";
  const jobsWith = async (options: BenchOptions) =>
    (await bench({ ...oneNode, "pods.csv": trace }, options)).report.summaries[0]?.jobs;
  const jobs = await jobsWith({});
  assert.deepEqual([jobs?.waitMs.mean, jobs?.recorded?.waitMs.mean], [45_000, 75_000]);
  assert.deepEqual(jobs?.byPriority.map(({ name, recorded }) => [name, recorded?.boundedSlowdown.mean]), [["-1", 7], [
    "0",
    1.3,
  ]]);
  assert.equal((await jobsWith({ speed: 10 }))?.recorded, null);
  const denser = await jobsWith({ loadFactor: 2 });
  assert.deepEqual([denser?.waitMs.mean, denser?.makespanMs, denser?.recorded], [47_500, 120_000, null]);
  assert.equal((await jobsWith({ rate: 1 }))?.recorded, null);
});

Deno.test("an inflated trace copies a gang as a whole, and each copy starts together or not at all", async () => {
  const { report, pods } = await bench(
    { "nodes.csv": "cpu,gpu,count\n4,2,5", "pods.csv": "name,gpu,nodes\nj,4,2" },
    { inflate: 1.3 },
  );
  assert.deepEqual([report.runs[0]?.pods, report.runs[0]?.bound, Object.keys(pods).length], [6, 4, 6]);
});

Deno.test("a virtual run lasts until a preempted job has run again for its whole duration", async () => {
  const trace = "name,cpu,arrival,duration,priority\nlow,4,0,1000,0\nhigh,4,100,100,10";
  const { report: { runs: [run] } } = await bench({ ...oneNode, "pods.csv": trace });
  assert.deepEqual([run?.durationMs, run?.usage.allocated_cpu.mean], [1_200_000, 1]);
});

Deno.test("an interrupted run has a problem, and its unfinished jobs are not blamed on the policy", async () => {
  const stop = new AbortController();
  const stopper = 'export default { admit: () => dispatchEvent(new Event("stop-the-benchmark")) };';
  addEventListener("stop-the-benchmark", () => stop.abort(), { once: true });
  const { report, files } = await bench(
    { ...oneNode, "pods.csv": "name,cpu,duration\na,1,10", "stopper.ts": stopper },
    { policy: ["stopper.ts"] },
    stop.signal,
  );
  assert.deepEqual([report.runs[0]?.problems, report.runs[0]?.unboundReason], [["the run was interrupted"], null]);
  assert.match(files["job-results.csv"] ?? "", /^1,a,.*,interrupted,/m);
});

Deno.test("the account of a trace names the nodes, their defaults, and the work of jobs that are too large, which can be split", async () => {
  const trace = { "pods.csv": "name,cpu,memory,duration\nbig,16,1Gi,3600\nsmall,4,1Gi,3600" };
  const text = benchText((await bench(trace, { nodeShape: { cpu: 8_000 } })).report);
  assert.match(text, /nodes +100 with 800 CPUs, 3200 GiB of memory in all/);
  assert.match(text, /The nodes have these defaults: --nodes 100, memory=32Gi\./);
  assert.match(text, /too large for these nodes, and can never run: 1, with 80.0 % of the CPU hours.*--split-jobs/);
  const { report } = await bench(trace, { nodeShape: { cpu: 8_000 }, splitJobs: true });
  assert.deepEqual([report.runs[0]?.bound, report.runs[0]?.jobs?.jobs], [3, 2]);
});

Deno.test("a waiting gang is tried again only when the nodes together have room for it", async () => {
  const singles = Array.from({ length: 4 }, (_, i) => `s${i},4,1,0,${10 * (i + 1)}`);
  const trace = ["name,cpu,nodes,arrival,duration", ...singles, "wide,12,3,1,100", "pair,8,2,2,5"].join("\n");
  const { pods } = await bench({ "nodes.csv": "cpu,count\n4,4", "pods.csv": trace });
  const startAndAttempts = (name: string) => pods[name]?.split(" ").filter((_, i) => i === 1 || i === 4);
  assert.deepEqual(["pair-1", "wide-1"].map(startAndAttempts), [["20000", "2"], ["30000", "2"]]);
});
