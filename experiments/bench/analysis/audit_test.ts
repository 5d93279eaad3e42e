import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import { nodeWith, podWith } from "../../objects/shapes.ts";
import { JobLog } from "../job_log.ts";
import { PodLog } from "../pod_log.ts";
import { conclusionsOf } from "../report/conclusion.ts";
import { bench } from "../test_run.ts";
import { finishedRun } from "./run_result.ts";
import { summarize } from "./summary.ts";

const cheats = {
  overfill: /too little cpu/,
  "run half a gang": /gang was not whole/,
  "invent a node": /no node of the workload/,
  "ignore the GPU model": /although its node selector, node affinity or GPU model/,
  "ignore a taint": /although it does not tolerate reserved/,
  "end early": /before it had run/,
  "drop a victim": /not submitted again/,
  "finish twice": /were submitted, but/,
} as const;
type Conduct = keyof typeof cheats | "honest" | "starve" | "hold half a gang" | "preempt";

/** Logs gangs that run one after the other on nodes of one CPU. One of them is treated as `conduct` says. */
function generatedRun(seed: number, conduct: Conduct) {
  const random = prng(seed);
  const amounts = { cpu: 1_000, memory: 0, gpuMilli: 0 };
  const pod = podWith(amounts, conduct === "ignore the GPU model" ? { models: ["A100"] } : {});
  const log = new PodLog({ name: "", operations: [] });
  const jobs = new JobLog(0);
  const taints = conduct === "ignore a taint" ? [{ key: "reserved", effect: "NoSchedule" }] : [];
  for (let i = 0; i < 5; i++) log.addNode({ ...nodeWith(`n${i}`, amounts), spec: { taints } });
  const gangs = Array.from({ length: 2 + random.int(6) }, (_, job) => {
    const durationMs = 1_000 * (2 + random.int(50));
    const minimum = 2 + random.int(4);
    const rows = Array.from({ length: minimum }, () => {
      jobs.addPod({ name: `j${job}`, group: `j${job}`, priority: 0, pod }, undefined, { durationMs, minimum });
      return log.arrive(`j${job}`, pod, 0, true);
    });
    return { durationMs, rows };
  });
  const chosen = random.int(gangs.length);
  let nowMs = 0;
  for (let [job, { durationMs, rows }] of gangs.entries()) {
    const does = (...some: Conduct[]) => job === chosen && some.includes(conduct);
    const run = (some: readonly number[], ms: number, isPreempted: boolean) => {
      for (const [i, row] of some.entries()) {
        if (i === 1 && does("hold half a gang")) nowMs += 7_000;
        log.bind(row, does("overfill") ? "n0" : does("invent a node") ? "other" : `n${i}`, nowMs);
      }
      nowMs += ms;
      for (const row of some) log.end(row, nowMs, isPreempted);
    };
    if (does("preempt", "drop a victim")) run(rows, 1_000, true);
    if (does("finish twice")) run(rows, durationMs, false);
    if (does("preempt", "finish twice")) rows = rows.map((row) => log.submitAgain(jobs, row, nowMs));
    if (does("starve", "drop a victim")) continue;
    run(rows.slice(does("run half a gang") ? 1 : 0), durationMs - (does("end early") ? 1 : 0), false);
  }
  log.finish(nowMs);
  const identity = { run: 1, workload: "w", scheduler: conduct, seed };
  return {
    ...finishedRun(identity, { log, jobs, problems: [], isExternal: true }, { mayLeavePods: true }),
    chosen: { name: `j${chosen}`, size: gangs[chosen]?.rows.length },
  };
}

Deno.test("the audit finds each way of cheating in generated logs, and passes the honest ones", () => {
  for (let seed = 1; seed <= 50; seed++) {
    assert.deepEqual(generatedRun(seed, "honest").result.problems, []);
    for (const [cheat, expected] of Object.entries(cheats)) {
      assert.match(generatedRun(seed, cheat as Conduct).result.problems.join(), expected, `seed ${seed}`);
    }
  }
});

Deno.test("a scheduler gains nothing by starving a job, by destroying work or by holding half a gang", () => {
  for (let seed = 1; seed <= 20; seed++) {
    const honest = generatedRun(seed, "honest");
    const starving = summarize([honest, generatedRun(seed, "starve")], ["honest", "starve"]);
    assert.deepEqual(starving.comparisons.map(({ figure }) => figure), ["pods without a node"]);
    for (const conduct of ["preempt", "hold half a gang"] as const) {
      const run = generatedRun(seed, conduct);
      const { audit: { work, splitGangs }, problems, jobs } = run.result;
      assert.deepEqual(
        [problems, work?.cpu.destroyed, work?.cpu.wasted, splitGangs],
        conduct === "preempt" ? [[], run.chosen.size, 0, []] : [[], 0, 7, [run.chosen.name]],
      );
      assert.ok(Number(jobs?.cpuUtilisation) < Number(honest.result.jobs?.cpuUtilisation));
      const { comparisons } = summarize([honest, run], ["honest", conduct]);
      const worse = comparisons.filter(({ mean }) => mean > 0).map(({ figure }) => figure);
      assert.ok(worse.includes("makespan") && worse.includes("mean wait"));
      assert.ok(comparisons.every(({ figure }) => !figure.includes("allocated")));
    }
  }
});

Deno.test("every policy finishes exactly the work of generated traces with gangs and priorities", async () => {
  let destroyed = 0;
  for (const seed of seedsOfVariable("AUDIT_SEEDS", 15)) {
    const random = prng(seed);
    let cpuSeconds = 0;
    const rows = Array.from({ length: 20 }, (_, job) => {
      const size = 1 + random.int(3);
      const cpu = 1 + random.int(4);
      const arrival = random.int(200);
      const priority = random.int(3);
      const minimum = 1 + random.int(size);
      return Array.from({ length: size }, (_, i) => {
        const duration = random.int(60);
        cpuSeconds += cpu * duration;
        return [
          `j${job}-${i}`,
          cpu,
          arrival + random.int(i < minimum ? 3 : 300),
          duration,
          priority,
          ...size > 1 ? [`g${job}`, minimum] : ["", ""],
        ];
      });
    }).flat();
    const { report } = await bench({
      "pods.csv": ["name,cpu,arrival,duration,priority,group,min_pods", ...rows].join("\n"),
      "nodes.csv": "name,cpu\na,4\nb,4\nc,4",
    }, { policy: ["default", "pack", "easy"] });
    for (const { scheduler, problems, audit: { work }, jobs } of report.runs) {
      assert.deepEqual(
        [problems, work?.cpu.finished, work?.cpu.remaining, jobs?.completionMs.count],
        [[], cpuSeconds, 0, 20],
        `seed ${seed}, ${scheduler}: ${JSON.stringify([problems, work?.cpu])}`,
      );
      destroyed += work?.cpu.destroyed ?? 0;
    }
  }
  assert.ok(destroyed > 0);
});

Deno.test("--speed changes no slowdown, and the wait of pods beyond a gang's minimum is no running time", async () => {
  for (let seed = 1; seed <= 5; seed++) {
    const random = prng(seed);
    const size = 2 + random.int(7);
    const files = {
      "pods.csv": `name,cpu,nodes,min_pods,arrival,duration\na,${size},${size},1,0,${10 + random.int(500)}`,
    };
    const options = { nodes: 1, nodeShape: { cpu: 1_000 }, policy: ["fcfs", "sjf"], speed: 1 + random.int(2_000) };
    const { report } = await bench(files, options);
    assert.equal(report.runs[0]?.jobs?.boundedSlowdown.mean?.toFixed(2), size.toFixed(2), `seed ${seed}`);
    assert.match(conclusionsOf(report)[0]?.sentences[0] ?? "", /mean completion time/);
  }
});

Deno.test("a gang's pod that arrives late and does not wait is no slowdown", async () => {
  const rows = "cpu,group,min_pods,arrival,duration\n1,g,1,0,10\n1,g,1,1000,10";
  assert.equal((await bench({ "pods.csv": rows }, { nodes: 2 })).report.runs[0]?.jobs?.boundedSlowdown.mean, 1);
});
