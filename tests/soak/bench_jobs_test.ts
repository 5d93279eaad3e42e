import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { prng } from "../../base/prng.ts";
import type { BenchReport } from "../../experiments/bench/api.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { TestHome } from "../e2e/harness.ts";
import { numberVariable } from "../kit/seeds.ts";

const header = "name,user,cpu,nodes,arrival,duration";
const shared = ["--nodes=3", "--node-shape=cpu=1", "--all-in-one", "--warm-up=0", "--output=json"];

function fileFlag(name: string): string {
  return `--scheduler-file=${import.meta.dirname}/../job_schedulers/${name}.yaml`;
}

async function bench(test: TestHome, lines: readonly string[], ...flags: string[]) {
  await Deno.writeTextFile(`${test.home}/jobs.csv`, lines.join("\n"));
  const { code, stdout, stderr } = await test.cluster(
    ["bench", `${test.home}/jobs.csv`, ...shared, `--out=${test.home}/out`, ...flags],
    { timeoutMs: 400_000, env: { DENO: Deno.execPath() } },
  );
  assert.ok(stdout.startsWith("{"), stderr);
  const report: BenchReport = JSON.parse(stdout);
  return { code, report, read: (name: string) => Deno.readTextFileSync(`${test.home}/out/${name}`) };
}

Deno.test("a scheduler file with a CRD, a webhook and queues finishes the same work as a simulated policy", async () => {
  await using test = await TestHome.make();
  const trace = [header, "a,Ann B.,2,2,0,0.2", "huge,root,4,4,0,1", "b,root,3,3,0,0.2"];
  const { code, report, read } = await bench(test, trace, "--policy=easy", fileFlag("small_queue"));
  const [simulated, live] = report.runs;
  assert.deepEqual([code, live?.problems, simulated?.live, live?.jobs?.tooLarge], [0, [], null, 1]);
  assert.equal(live?.audit.finishedDigest, simulated?.audit.finishedDigest);
  assert.ok(report.comparisons.some(({ figure, mean }) => figure === "makespan" && mean > 0));
  assert.deepEqual(Object.keys(live?.stagesMs ?? {}), ["admission", "podCreation", "binding"]);
  assert.match(read("job-results.csv"), /^2,a,Ann B\.,0,2,2,0,finished,/m);
  assert.match(read("pods.csv"), /,admission_ms,pod_creation_ms,binding_ms,path_[^]*^2,a-1,.*(,[\d.]+){8},\S+\/\S+$/m);
  assert.match(read("logs/run-2-admission.log"), /admitted job-000003/);
  assert.match(report.notes.join(), /installed without Deployment hook/);
  assert.doesNotMatch(read("report.json"), /small_scheduler|ever matched/);
});

Deno.test("a live scheduler gains nothing by splitting a gang, by ending its pod early or by deleting a job", async () => {
  await using test = await TestHome.make();
  const trace = [header, "pair,end-early,2,2,0,3600", "long,drop,1,1,0,7200"];
  const { report: { runs: [, run], comparisons } } = await bench(test, trace, "--policy=fcfs", fileFlag("cheat"));
  const { finished = 0, remaining, destroyed = 0, wasted = 0 } = run?.audit.work?.cpu ?? {};
  assert.deepEqual([run?.problems, Math.round(finished), remaining, run?.jobs?.neverStarted], [[], 7_200, 7_200, 1]);
  assert.ok(destroyed > 0 && wasted > 0);
  assert.deepEqual(comparisons.map(({ figure }) => figure), ["pods preempted"]);
});

Deno.test("a scheduler that overfills a node fails, and one that does not start is reported with its log", async () => {
  await using test = await TestHome.make();
  await Deno.writeTextFile(
    `${test.home}/mute.yaml`,
    "name: mute\ncommands: { a: sleep 600, b: echo no licence; exit 7 }",
  );
  const flags = ["--policy=fcfs", fileFlag("cheat"), `--scheduler-file=${test.home}/mute.yaml`];
  const { code, report: { runs, comparisons } } = await bench(test, [header, "pair,overfill,2,2,0,0.1"], ...flags);
  assert.deepEqual([code, comparisons], [4, []]);
  assert.match(String(runs[1]?.audit.violations), /has too little cpu for pair/);
  assert.deepEqual(runs[2]?.problems, ["the scheduler's command b ended with code 7: no licence"]);
});

Deno.test("the built-in scheduler finishes all work of a generated live trace with priorities and minimums", async () => {
  await using test = await TestHome.make();
  const random = prng(numberVariable("JOB_SEED", 1));
  const rows = Array.from({ length: 8 }, (_, job) => {
    const size = 1 + random.int(3);
    const cells = `${job / 10},${random.int(3)},g${job},${1 + random.int(size)}`;
    return Array.from({ length: size }, (_, i) => `j${job}-${i},1,${(1 + random.int(4)) / 10},${cells}`);
  }).flat();
  const { report: { runs: [run] } } = await bench(test, ["name,cpu,duration,arrival,priority,group,min_pods", ...rows]);
  assert.deepEqual([run?.problems, run?.audit.work?.cpu.remaining, run?.jobs?.completionMs.count], [[], 0, 8]);
});

testWith(["setsid"], "a killed benchmark leaves no process or file of its scheduler, not even a daemon", async () => {
  await using test = await TestHome.make();
  const record = (name: string) => `sh -c 'echo $$ "$RUN_DIR" >${test.home}/${name}; exec sleep 600'`;
  const commands = { plain: record("plain"), daemon: `(setsid ${record("daemon")} &); sleep 600` };
  await Deno.writeTextFile(`${test.home}/file.yaml`, JSON.stringify({ name: "idle", commands }));
  const child = test.start(["bench", ...shared, "--pods=1", `--scheduler-file=${test.home}/file.yaml`]);
  const records = () =>
    Promise.all(Object.keys(commands).map((name) => Deno.readTextFile(`${test.home}/${name}`).catch(() => "")));
  await test.until("both commands run", async () => !(await records()).includes(""), 180_000).finally(() =>
    child.kill("SIGKILL")
  );
  await child.status;
  for (const [pid, directory = ""] of (await records()).map((line) => line.trim().split(" "))) {
    await test.until("the command is gone", async () => !existsSync(`/proc/${pid}/exe`) && !existsSync(directory));
  }
  await test.until("the cluster is gone", async () => (await test.clusterOk("list", "-o", "json")).trim() === "[]");
});
