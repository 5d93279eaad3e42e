import assert from "node:assert/strict";
import fc from "fast-check";
import { bench } from "../test_run.ts";
import { parseColumnMapping } from "./columns.ts";
import { readNodeTable } from "./node_table.ts";
import { openTrace } from "./trace.ts";

const oneCpu = { nodes: 1, nodeShape: { cpu: 1_000 }, policy: ["fcfs"] };
const read = (text: string) => openTrace(text, { file: "a" }).read([]);
const daily = (title: string) => ({ "pods.csv": `cpu,duration,${title}\n1,60,0\n1,60,86400\n` });
const capital = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);
const spellings = [
  (words: string[]) => words.join("_"),
  (words: string[]) => words.join(""),
  (words: string[]) => words.join(" ").toUpperCase(),
  (words: string[]) => words.map(capital).join(""),
];

Deno.test("a column with any title of an arrival is read or refused, and never replayed as one burst", async () => {
  const titles = fc.tuple(
    fc.constantFrom("", "job"),
    fc.constantFrom("submit", "submitted", "submission", "arrived", "created", "queued", "enqueue", "release"),
    fc.constantFrom("", "time", "at", "ts", "timestamp", "sec"),
  );
  await fc.assert(
    fc.asyncProperty(titles, fc.constantFrom(...spellings), async (words, spell) => {
      const title = spell(words.filter(Boolean));
      await bench(daily(title), oneCpu).then(
        ({ report }) => assert.equal(report.runs[0]?.waited, 0),
        (error) => assert.match(error.message, new RegExp(`${title} looks like`)),
      );
    }),
    { seed: 1, numRuns: 60 },
  );
  assert.equal((await bench(daily("submission_time"), oneCpu)).report.runs[0]?.waited, 0);
  assert.match((await bench(daily("time"), oneCpu)).report.warnings.join(), /arrival=time/);
  for (const choice of [{ columns: parseColumnMapping("arrival=") }, { rate: 1 }]) {
    assert.equal((await bench(daily("queued"), { ...oneCpu, ...choice })).report.runs[0]?.waited, 1);
  }
});

Deno.test("an unread column that resembles a missing field gets a warning, in any spelling", () => {
  const fields = { duration: "execution time", gpu: "req gpus", nodes: "num workers", estimate: "time limit" };
  for (const [field, words] of Object.entries(fields)) {
    for (const title of spellings.map((spell) => spell(words.split(" ")))) {
      assert.match(read(`cpu,${title}\n1,2\n`).reading.warnings.join(), new RegExp(`${field}=${title}`));
      assert.deepEqual(read(`cpu,${title},${field}\n1,2,1\n`).reading.warnings, []);
    }
  }
  assert.match(read("cpu,Eingang\n1,2026-01-01\n1,2026-01-02\n").reading.warnings.join(), /arrival=Eingang/);
  assert.match(readNodeTable("cpu,accelerators\n1,8\n", { file: "n" }).reading.warnings.join(), /gpu=accelerators/);
  assert.deepEqual(read("cpu,colour,gpu_util,req_gpus\n1,red,5,0\n").reading.warnings, []);
  assert.equal(read("cpu,arrival,submission_time\n1,0,0\n1,1,9\n").pods.arrivalAt?.(1), 1_000);
});

Deno.test("nodes that a job may not use do not change how --split-jobs divides it", () => {
  const forbidden = fc.constantFrom("T4,a=b:NoSchedule", "T4,c:NoExecute", "V100,");
  const gpus = fc.integer({ min: 1, max: 16 });
  fc.assert(
    fc.property(gpus, gpus, fc.array(fc.tuple(gpus, forbidden)), (job, own, others) => {
      const table = ["count,gpu,model,taints", `16,${own},T4,ok`, ...others.map((each) => `1,${each}`)].join("\n");
      const trace = openTrace(`gpu,gpu_model,tolerations\n${job},T4,ok`, { file: "a" });
      assert.equal(trace.read(readNodeTable(table, { file: "n" }).nodes, true).pods.count, Math.ceil(job / own));
    }),
    { seed: 1 },
  );
});

Deno.test("a taint that keeps a job from running is named, and the job is not called too large", async () => {
  const files = { "pods.csv": "cpu,duration\n1,5\n8,5\n99,5", "nodes.csv": "cpu,taints\n1,\n32,kwok=fake:NoSchedule" };
  const { report } = await bench(files, { policy: ["fcfs", "default"] });
  assert.match(report.tables[0]?.warnings.join() ?? "", /kwok=fake:NoSchedule/);
  assert.match(report.runs[0]?.unboundReason ?? "", /kwok=fake:NoSchedule/);
  assert.deepEqual(report.runs.map(({ jobs }) => [jobs?.tooLarge, jobs?.unplaceable]), [[1, 1], [1, 1]]);
});

Deno.test("sacct's suspended time is no work, and each attempt of a heterogeneous job is one gang", () => {
  const small = fc.integer({ min: 1, max: 3 });
  const job = fc.record({ parts: small, attempts: small, hours: small, suspended: fc.nat(5) });
  const at = (hours: number) => 1_700_000_000 + 3_600 * hours;
  fc.assert(
    fc.property(fc.array(job, { minLength: 1 }), fc.boolean(), (jobs, hasElapsed) => {
      const rows = jobs.flatMap(({ parts, attempts, hours, suspended }, id) =>
        Array.from({ length: parts * attempts }, (_, i) => {
          const start = 10 * Math.floor(i / parts);
          const times = `${at(start)}|${at(start)}|${at(start + hours + suspended)}|0${suspended}:00:00`;
          return `${id}${parts > 1 ? `+${i % parts}` : ""}|${times}|cpu=1,node=1|0${hours}:00:00`;
        })
      );
      const head = `JobID|Submit|Start|End|Suspended|AllocTRES|${hasElapsed ? "Elapsed" : "Other"}`;
      const { reading } = read([head, ...rows, ...rows].join("\n"));
      assert.equal(
        reading.jobs?.cpuHours,
        jobs.reduce((sum, each) => sum + each.parts * each.attempts * each.hours, 0),
      );
      assert.equal(reading.jobs?.jobs, jobs.reduce((sum, { attempts }) => sum + attempts, 0));
      assert.equal(/requeued/.test(reading.notes.join()), jobs.some(({ attempts }) => attempts > 1));
    }),
    { seed: 1, numRuns: 40 },
  );
  const { reading } = read(`JobID|Start|End|Timelimit|Restarts|NCPUS\n1|${at(0)}|${at(9)}|01:00:00|2|1`);
  assert.match(reading.warnings.join(), /Elapsed.*--duplicates/);
});

Deno.test("under a queue policy a gang starts at its minimum, and its other pods never before it", async () => {
  const trace = "name,cpu,duration,group,min_pods,count\nfirst,1,10,,,1\ng,1,5,g,2,3";
  const { pods } = await bench({ "pods.csv": trace }, { nodes: 1, nodeShape: { cpu: 2_000 }, policy: ["easy"] });
  assert.deepEqual(["g-1", "g-2", "g-3"].map((name) => pods[name]?.split(" ")[1]), ["10000", "10000", "15000"]);
});

Deno.test("a Job of Volcano is drawn as a gang, and one for another scheduler goes to the scheduler under test", async () => {
  const spec = { restartPolicy: "Never", containers: [{ name: "a", image: "a", resources: { requests: { cpu: 1 } } }] };
  async function boundOf(apiVersion: string, spec: object) {
    const job = JSON.stringify({ apiVersion, kind: "Job", metadata: { generateName: "a-" }, spec });
    return (await bench({ "pods.yaml": job }, { nodes: 1, nodeShape: { cpu: 5_000 }, pods: 6 })).report.runs[0]?.bound;
  }
  const tasks = [1, 2].map((replicas) => ({ replicas, template: { spec } }));
  assert.equal(await boundOf("batch.volcano.sh/v1alpha1", { tasks }), 3);
  assert.equal(await boundOf("batch.volcano.sh/v1alpha1", { tasks, minAvailable: 2 }), 5);
  assert.equal(await boundOf("batch/v1", { suspend: true, template: { spec: { ...spec, schedulerName: "x" } } }), 5);
});

Deno.test("the files of other benchmarks are named when they are refused", async () => {
  const profiles = JSON.stringify({ a: { type: "delay", note: "x".repeat(70_000) } });
  for (
    const [name, text] of [
      ["kube-burner", "jobs:\n- name: a\n  jobIterations: {{.N}}\n  objects:\n  - objectTemplate: pod.yml"],
      ["kube-burner", "jobs:\n- jobType: delete\n  objects:\n  - {kind: Pod, apiVersion: v1}"],
      ["ClusterLoader2", "{{$n := DefaultParam .N 1}}\nname: a\ntuningSets: []\nsteps: []"],
      ["ClusterLoader2", "steps:\n- measurements:\n  - Identifier: a\n    Params: {apiVersion: apps/v1, kind: Job}"],
      ["Batsim", `{"profiles": ${profiles}, "jobs": [{"subtime": 0, "res": 1}], "nb_res": 4}`],
      ["Batsim", '<?xml version="1.0"?>\n<platform version="4.1"></platform>'],
    ] as const
  ) {
    for (const file of ["pods.yaml", "pods.csv"]) await assert.rejects(bench({ [file]: text }, oneCpu), RegExp(name));
  }
});

Deno.test("a gang of manifests keeps the minimum of its PodGroup", async () => {
  const manifests = `
{apiVersion: scheduling.k8s.io/v1alpha2, kind: PodGroup, metadata: {name: g}, spec: {schedulingPolicy: {gang: {minCount: 2}}}}
---
apiVersion: v1
kind: Pod
metadata: {name: a}
spec: {schedulingGroup: {podGroupName: g}, containers: [{name: a, image: a, resources: {requests: {cpu: 2}}}]}`;
  assert.equal((await bench({ "pods.yaml": manifests }, { nodes: 1, pods: 3 })).report.runs[0]?.bound, 2);
});

Deno.test("a scheduler_perf file that enables the gates of gangs and waits for its PodGroups runs in virtual time", async () => {
  const { report } = await bench({
    "group.yaml": "{kind: PodGroup, metadata: {name: g}, spec: {schedulingPolicy: {gang: {minCount: 2}}}}",
    "pod.yaml": "{spec: {schedulingGroup: {podGroupName: g}, containers: [{name: a, image: a}]}}",
    "pods.yaml": `
- name: Pair
  featureGates: {GenericWorkload: true, GangScheduling: true}
  workloads: [{name: one, params: {gangs: 1}}]
  workloadTemplate:
  - {opcode: createNodes, count: 1}
  - {opcode: createAny, namespace: a, templatePath: group.yaml}
  - {opcode: waitForPodGroups, namespace: a, countParam: $gangs}
  - {opcode: createPods, namespace: a, count: 2, podTemplatePath: pod.yaml, collectMetrics: true}`,
  });
  assert.equal(report.runs[0]?.bound, 2);
});

Deno.test("a minimum that a gang cannot reach, or on which its rows disagree, gets a warning", () => {
  const warningsOf = (rows: string) => read(`cpu,group,min_pods\n${rows}`).reading.warnings.join();
  assert.match(warningsOf("1,a,5\n1,a,5"), /^Gangs with fewer pods[^:]*: 1\./);
  assert.match(warningsOf("1,a,1\n1,a,2"), /^Gangs whose rows differ[^:]*: 1\./);
  assert.equal(warningsOf("1,a,2\n1,a,"), "");
});
