import assert from "node:assert/strict";
import fc from "fast-check";
import { runBench } from "../../bench_command.ts";
import type { FinishedBenchRun } from "../analysis/run_result.ts";
import { parseLoadFactors } from "../input/flag_values.ts";
import { bench } from "../test_run.ts";
import { beginDirectory, writeHistogram } from "./directory.ts";
import { svgPlot, svgStart } from "./svg_plot.ts";
import { benchText } from "./text.ts";
import type { BenchReport } from "./types.ts";
import { warningsOf } from "./warnings.ts";

/** On one GPU, fcfs has the waits 0, 100 and 130 s, and sjf 0, 110 and 80 s. */
const trace = { "pods.csv": "user,gpu,arrival,duration\nann,1,0,140\nbob,1,40,50\nbob,1,60,10" };
const options = { nodes: 1, nodeShape: { gpuMilli: 1_000 }, policy: ["fcfs", "sjf"] };
const openingOf = (report: BenchReport) => benchText(report).split("\n\n")[0] ?? "";

Deno.test("the text and the page open with a conclusion, and have no rows for resources that no job requests", async () => {
  const { report, files } = await bench(trace, options);
  const claim = /sjf has a lower mean wait than fcfs: 63.3 s against 76.7 s/;
  assert.match(openingOf(report), claim);
  assert.match(files["report.html"]?.split("<table")[0] ?? "", claim);
  assert.doesNotMatch(benchText(report) + files["report.html"], /(CPU|memory) (allocated|stranded)/);
  assert.match(benchText(report), /GPUs allocated/);
  assert.match(files["report.json"] ?? "", /CPU stranded/);
});

Deno.test("the conclusion ranks nothing on one live run, an interval with 0, a failed run or unequal work", async () => {
  const { report } = await bench(trace, options);
  assert.match(openingOf({ ...report, clock: "live" }), /One run cannot rank/);
  const comparisons = report.comparisons.map((each) => ({ ...each, interval: [-9, 1] as const, isShown: false }));
  assert.match(openingOf({ ...report, comparisons }), /No difference is shown/);
  for (const failed of report.runs) {
    const runs = report.runs.map((run) => run === failed ? { ...run, problems: ["a node is overfull"] } : run);
    assert.doesNotMatch(openingOf({ ...report, runs }), /lower|higher/);
  }
  const lazy = 'export default { admit(queue) { for (const job of queue.waiting("ann")) queue.start(job); } };';
  const unequal = await bench({ ...trace, "lazy.ts": lazy }, {
    ...options,
    policy: ["fcfs", "lazy.ts"],
    loadFactor: [1, 2],
  });
  assert.match(openingOf(unequal.report), /finished 1 of 3 jobs.*not ranked/);
  assert.match(benchText(unequal.report), /^1 +333.33 % +76.7 s +-$/m);
});

Deno.test("each point of a curve of load factors equals a benchmark of that factor alone, and has the replay's load", async () => {
  const { report, files } = await bench(trace, { ...options, loadFactor: parseLoadFactors("3,0.3") });
  assert.deepEqual(report.loads.map(({ load }) => load.gpu?.toFixed(3)), ["1.000", "10.000"]);
  for (const { workload, factor } of report.loads) {
    const alone = (await bench(trace, { ...options, loadFactor: factor })).report;
    assert.deepEqual(
      report.runs.filter((run) => run.workload === workload).map(({ jobs }) => jobs),
      alone.runs.map(({ jobs }) => jobs),
    );
    assert.match(benchText(alone), /replay's load at factor .*: GPUs 1000?.0 %/);
  }
  assert.equal(files["plot-load-wait.svg"]?.match(/<circle/g)?.length, 4);
  assert.deepEqual([parseLoadFactors("1,5"), parseLoadFactors("1,2,3"), parseLoadFactors("2", 1)], [1.5, [1, 2, 3], [
    1,
    2,
  ]]);
});

Deno.test("the plot of shares gives each user the cluster for the time that their jobs run, in the mean of the runs", async () => {
  const { files } = await bench(trace, { ...options, repeat: 2 });
  const bands = files["plot-shares-1.svg"]?.split("\n").filter((line) => line.endsWith('Z"/>')) ?? [];
  // Each band has 100 steps. Ann's is at the top of the frame for 140 of the 200 s, and with Bob's it always is.
  assert.deepEqual(bands.map((band) => band.match(/[ V]10H/g)?.length), [100, 70]);
});

Deno.test("a busy machine and a period that --speed makes long get warnings, and their opposites none", async () => {
  const { report } = await bench(trace, options);
  const live = { schedulerCpuMs: 0, clusterCpuMs: 0, warmUp: { pods: 0, isLevel: true } };
  const warnings = (busyTime: number, speed: number, periodMs: number) =>
    warningsOf({
      tables: [],
      machine: { cores: 2, loadAverage: 30, otherLoad: { mean: 0.1, peak: 0.9, busyTime } },
      options: { speed },
      schedulers: [{ name: "fcfs", periodMs }],
      runs: report.runs.map((run) => ({ ...run, live })),
    }).map(({ text }) => text);
  assert.deepEqual([...warnings(0, 1, 10_000), ...warnings(0, 60, 100)], []);
  assert.match(
    benchText({ ...report, warnings: warnings(0.5, 60, 10_000) }),
    /^In this replay.*\n.*\n\nWarning: .* busy.*\nWarning: --speed 60 .*10.0 min of the trace/,
  );
});

Deno.test("svgPlot() keeps every point inside its frame and every name as text", () => {
  const value = fc.oneof(fc.nat(9), fc.double({ min: 1e-6, max: 1e12 }), fc.constant(NaN));
  const series = fc.record({
    name: fc.string({ unit: fc.constantFrom("<b>", "& ", '"', "\0", "😀"), maxLength: 60, size: "max" }),
    points: fc.array(fc.tuple(fc.nat(), value)),
  });
  fc.assert(
    fc.property(fc.array(series), fc.constantFrom("log", "linear"), (series, scale) => {
      const axis = { label: "a", unit: "" };
      const svg = svgPlot({
        id: "a",
        title: series[0]?.name ?? "",
        shape: "lines",
        series,
        x: axis,
        y: { ...axis, scale },
      });
      assert.doesNotMatch(svg, /NaN|Infinity|<b|&(?!\w+;)/);
      assert.ok(svg.isWellFormed() && !svg.includes("\0"));
      for (const [, x, y] of svg.matchAll(/cx="(.*?)" cy="(.*?)"/g)) {
        assert.ok(Number(x) >= 58 && Number(x) <= 404 && Number(y) >= 10 && Number(y) <= 220);
      }
    }),
    { seed: 1 },
  );
});

Deno.test("beginDirectory() removes an earlier benchmark's plots, and no other picture", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const files = { "plot-old.svg": svgStart, "plot-mine.svg": "<svg/>", "kept.svg": svgStart };
    for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${directory}/${name}`, text);
    await beginDirectory(directory, { isLive: false, hasLiveJobs: false });
    const left = Array.from(Deno.readDirSync(directory), ({ name }) => name).filter((name) => name in files);
    assert.deepEqual(left.sort(), ["kept.svg", "plot-mine.svg"]);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("two benchmarks with one --out take turns, so that its files are those of one of them", async () => {
  const out = await Deno.makeTempDir();
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  try {
    await Promise.all([20, 30].map((pods) => runBench({ virtual: true, nodes: 2, pods, out }, hooks)));
    const report: BenchReport = JSON.parse(await Deno.readTextFile(`${out}/report.json`));
    const rows = (await Deno.readTextFile(`${out}/pods.csv`)).trim().split("\n").slice(1);
    assert.equal(rows.length, report.runs[0]?.pods);
    assert.deepEqual([...Deno.readDirSync(out)].filter(({ name }) => name.startsWith(".")), []);
  } finally {
    await Deno.remove(out, { recursive: true });
  }
});

Deno.test("a histogram of the user's is kept with a warning, and an earlier benchmark's is removed", async () => {
  const directory = await Deno.makeTempDir();
  const run = (run: number) => ({ result: { run, latencyMs: {} }, waitsMs: Float64Array.of(5) }) as FinishedBenchRun;
  try {
    assert.equal(await writeHistogram(directory, run(1)), null);
    const ours = await Deno.readTextFile(`${directory}/latency-run-1.hgrm`);
    const theirs = ours.replace(/^#\[Milliseconds.*\n/m, "");
    await Deno.writeTextFile(`${directory}/latency-run-2.hgrm`, theirs);
    await beginDirectory(directory, { isLive: true, hasLiveJobs: false });
    assert.equal(await Deno.readTextFile(`${directory}/latency-run-2.hgrm`), theirs);
    assert.equal(await writeHistogram(directory, run(1)), null);
    assert.match(await writeHistogram(directory, run(2)) ?? "", /not written, because latency-run-2.hgrm exists/);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("the plot of shares follows the pods of a gang that runs in two parts", async () => {
  const inputs = { "pods.csv": "user,cpu,nodes,min_pods,arrival,duration\nann,3,3,1,0,100\nbob,1,1,1,1,100" };
  const { files } = await bench(inputs, { nodes: 2, nodeShape: { cpu: 1_000 }, policy: ["fcfs"] });
  const bands = files["plot-shares-1.svg"]?.split("\n").filter((line) => line.endsWith('Z"/>')) ?? [];
  assert.deepEqual(bands.map((band) => band.match(/[ V]10H/g)?.length), [100, 50]);
});

Deno.test("a simulated policy is not set beside a live scheduler on shares of GPUs", async () => {
  const live = { virtual: false, policy: ["fcfs"], schedulerCommand: ["false"], nodeShape: { gpuMilli: 8_000 } };
  await assert.rejects(bench({ "pods.csv": "gpu,duration\n0.6,1" }, live), /cannot be compared/);
});
