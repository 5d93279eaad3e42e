import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { utf8 } from "../../../../base/bytes.ts";
import { allocatableOf } from "../../../../scheduler/core/node_info.ts";
import { generatedNodes } from "../../../objects/nodes.ts";
import { demandOf } from "../../../objects/shapes.ts";
import { readingHtml, readingText } from "../../report/reading.ts";
import { parseColumnMapping } from "../columns.ts";
import { readInput } from "../mod.ts";
import { readNodeTable } from "../node_table.ts";
import type { InputOptions } from "../options.ts";
import { openTrace, type TraceOptions } from "../trace.ts";
import { type PodList, podListsOf } from "../workload.ts";

const nodes = generatedNodes(4, { cpu: 64_000, memory: 256 * 2 ** 30, gpuMilli: 8_000 });

function read(lines: readonly string[], columns?: string, options: Partial<TraceOptions> = {}) {
  const mapping = columns === undefined ? {} : parseColumnMapping(columns);
  return openTrace(lines.join("\n"), { file: "a", mapping, ...options }).read(nodes);
}

/** Returns a line for each pod: its name, cores, MiB, GPUs, arrival and duration in seconds, and whether it has a gang. */
function podsOf({ pods: { count, nameAt, podAt, arrivalAt, lifetimeAt } }: { pods: PodList }): string[] {
  return Array.from({ length: count }, (_, i) => {
    const { cpu, memory, gpuMilli } = demandOf(podAt(i));
    const times = [arrivalAt?.(i) ?? 0, lifetimeAt?.(i) ?? 0].map((ms) => ms / 1_000);
    const gang = podAt(i).spec?.schedulingGroup ? ["gang"] : [];
    return [nameAt?.(i), cpu / 1_000, memory / 2 ** 20, gpuMilli / 1_000, ...times, ...gang].join(" ");
  });
}

function leftOutOf({ reading }: ReturnType<typeof read>): string[] {
  return reading.leftOut.map(({ reason, rows, firstLine }) => `${reason} ${rows} ${firstLine}`);
}

async function readFile(name: string, content: Uint8Array, options: InputOptions = {}) {
  const directory = await Deno.makeTempDir();
  try {
    await Deno.writeFile(`${directory}/${name}`, content);
    return await readInput({ input: `${directory}/${name}`, ...options });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

const sacct = [
  "JobID|JobName|User|Group|Priority|Submit|Start|End|Timelimit|State|AllocTRES",
  '7|"a|ann|physics|900|2026-01-05T08:00:00|2026-01-05T13:00:00|2026-01-05T14:00:00|1-02:00:00|COMPLETED|cpu=4,mem=16G,node=1',
  "7.batch|batch||||2026-01-05T13:00:00|2026-01-05T13:00:00|2026-01-05T14:00:00||COMPLETED|cpu=4,mem=16G,node=1",
  "8_3|b|c|bob|physics|5|2026-01-05T08:01:00|2026-01-05T08:01:00|2026-01-05T08:02:00|UNLIMITED|FAILED|" +
  "cpu=5,gres/gpu:a100=3,gres/gpu=3,gres/gpumem=80G,mem=1.50G,node=2",
  "9|d|bob|physics|5|2026-01-05T09:00:00|None|2026-01-05T09:30:00|Partition_Limit|CANCELLED by 12|",
  "10_[1-9]|e|bob|physics|5|2026-01-05T09:00:00|Unknown|Unknown|10:00|PENDING|",
  "11|f|bob|physics|5|2026-01-05T09:00:00|2026-01-05T09:00:00|Unknown|10:00|RUNNING|cpu=1,node=1",
];

Deno.test("sacct's jobs run from Start to End, several nodes are a gang, and Group and Priority mean nothing", () => {
  for (const lines of [sacct, sacct.map((line) => `${line}|`)]) {
    const trace = read(lines);
    assert.deepEqual(podsOf(trace), ["7 4 16384 0 0 3600", "8_3-1 3 768 2 60 60 gang", "8_3-2 2 768 1 60 60 gang"]);
    assert.equal(trace.pods.podAt(0).spec?.priority, undefined);
    assert.deepEqual(leftOutOf(trace), ["steps of jobs 1 3", "jobs that never ran 2 5", "jobs that had not ended 1 7"]);
    const rows = [0, 2].map((i) => trace.pods.rowAt?.(i));
    assert.deepEqual(
      rows.map((row) => [row?.job, row?.user, row?.estimateMs, row?.recordedWaitMs, row?.columns().JobName]),
      [["7", "ann", 26 * 3_600_000, 5 * 3_600_000, '"a'], ["8_3", "bob", undefined, 0, "b|c"]],
    );
  }
  assert.equal(read(sacct, "priority=Priority").pods.podAt(0).spec?.priority, 900);
});

Deno.test("the report of a reading names each column, the rows that were left out, the work and the load", () => {
  const { reading } = read(sacct);
  assert.deepEqual(readingText(reading).split("\n"), [
    "a: 6 rows, read as the output of Slurm's sacct by its titles",
    "  columns   JobID = name; User = user; Submit = arrival (date); Start = recorded start (date); End = end (date)",
    "            Timelimit = estimate (D-HH:MM:SS); AllocTRES = CPU (cores), memory (M is MiB), GPUs, pods of a gang",
    "            State = which rows to leave out",
    "  not used  JobName; Group; Priority",
    "  empty     1 without estimate",
    "  left out  steps of jobs (1 row, from line 3); jobs that never ran (2 rows, from line 5)",
    "            jobs that had not ended (1 row, from line 7)",
    "  work      2 jobs of 3 pods; 1 gang; 4.1 CPU hours; 0.05 GPU hours; arrivals over 60.0 s",
    "  nodes     4 with 256 CPUs, 1024 GiB of memory, 32 GPUs in all",
    "  load      CPU 95.7 %, memory 93.9 %, GPUs 9.4 % of the nodes, over the time of the arrivals",
    "  note      A duration is the end minus the start.",
  ]);
  assert.doesNotMatch(readingHtml(read(["cpu,<script>", "1,2"]).reading), /<script>/);
});

Deno.test("sacct is read with memory for each CPU or node, counts in K, times since 1970, and fixed widths", () => {
  assert.deepEqual(
    podsOf(read([
      "JobID|Submit|Eligible|Elapsed|NCPUS|NNodes|ReqMem",
      "1|1700000000|1700000100|1-00:00:01|4|1|500Mc",
      "2|1700000000|1700000160|01:30|4|2|2Gn",
      "3|1700000200|Unknown|00:00:05|1.50K|1|3000",
    ])),
    ["1 4 2000 0 0 86401", "2-1 2 2048 0 60 90 gang", "2-2 2 2048 0 60 90 gang", "3 1536 3000 0 100 5"],
  );
  const fixed = [
    "JobID           JobName      User              Submit    Elapsed  AllocCPUS  AllocTRES ",
    "------------ ---------- --------- ------------------- ---------- ---------- ---------- ",
    "12345678_123    my name       ann 2026-01-05T08:00:00   00:01:00          2 billing=2+ ",
    "12345678_12+      batch           2026-01-05T08:00:00   00:01:00          2 cpu=2,mem+ ",
  ];
  assert.throws(() => read(fixed), /line 3: AllocTRES "billing=2\+" is cut off/);
  assert.deepEqual(podsOf(read(fixed, "gpu=")), ["12345678_123 2 0 0 0 60"]);
  assert.throws(() => read(["JobID|AllocCPUS|State", "1|2|COMPLETED"]), /it has no column Eligible or Submit or Start/);
});

const swf = [
  ...Array.from({ length: 80 }, () => "; Note: cpu; memory"),
  "; MaxNodes: 50",
  "; MaxProcs: 200",
  "  1  10   5  60  130 -1 -1 128 90 1024  1 7 3 -1 1 -1 -1 -1",
  "  2  15  -1   0   -1 -1 -1   2 -1   -1  1 8 3 -1 1 -1 -1 -1",
  "  2  15  -1   9    2 -1 -1   2 -1   -1  2 8 3 -1 1 -1 -1 -1",
  "  3  20   4  -1   -1 -1 -1   2 -1   -1  5 8 3 -1 1 -1 -1 -1",
];

Deno.test("an SWF job that is larger than a node is split into a gang, and memory is read only on request", () => {
  const trace = read(swf);
  assert.deepEqual(podsOf(trace), [
    "1-1 44 0 0 0 60 gang",
    "1-2 43 0 0 0 60 gang",
    "1-3 43 0 0 0 60 gang",
    "2 2 0 0 5 0",
  ]);
  assert.deepEqual(leftOutOf(trace), ["parts of jobs that were swapped out 1 85", "jobs that never ran 1 86"]);
  const { user, estimateMs, recordedWaitMs } = trace.pods.rowAt?.(1) ?? {};
  assert.deepEqual([user, estimateMs, recordedWaitMs], ["7", 90_000, 5_000]);
  assert.equal(podsOf(read(swf, "memory=requested_memory"))[0], "1-1 44 44 0 0 60 gang");
});

Deno.test("a compressed SWF log runs on the machine of its header, without a limit of pods, and --pods counts jobs", async () => {
  const bytes = gzipSync(utf8(swf.join("\n")));
  const workload = (await readFile("a.swf.gz", bytes)).cases[0]?.workloadFor(1);
  const [creation] = workload?.operations ?? [];
  assert.ok(creation?.opcode === "createNodes");
  const { cpu, pods } = allocatableOf(creation.template(0));
  assert.deepEqual([creation.count, cpu, pods > 200, workload?.hasGangs], [1, 200_000, true, false]);

  const twice = utf8([swf.at(-3), swf.at(-4)?.replace("10", "20")].join("\n"));
  const cut = (await readFile("a", twice, { nodes: 4, nodeShape: { cpu: 64_000 }, pods: 3 })).cases[0]?.workloadFor(1);
  assert.equal(cut && podListsOf(cut)[0]?.count, 4);
  await assert.rejects(readFile("a.gz", bytes.subarray(0, 60)), /damaged or incomplete/);
  const member = gzipSync(new Uint8Array(2 ** 24));
  const bomb = new Uint8Array(await new Blob(Array(1_000).fill(member)).arrayBuffer());
  await assert.rejects(readFile("a.gz", bomb), /unpacks to more than 256 MiB/);
});

Deno.test("the traces of Helios, Acme, Philly and Alibaba are recognised, and read in their own units", () => {
  const attempt = (start: string, end: string | null, ...gpus: number[]) => ({
    start_time: `2017-10-07 01:${start}`,
    end_time: end && `2017-10-07 01:${end}`,
    detail: gpus.map((count) => ({ ip: "m1", gpus: Array(count).fill("gpu0") })),
  });
  const job = (jobid: string, ...attempts: object[]) => ({ jobid, submitted_time: "2017-10-07 01:00:00", attempts });
  const philly = [job("a", attempt("01:00", "02:00", 8, 8), attempt("05:00", "05:30", 8, 8)), job("b")];
  const cases: Record<string, [lines: string[], pods: string[]]> = {
    "helios": [[
      "job_id,user,vc,gpu_num,cpu_num,node_num,state,submit_time,start_time,end_time,duration,queue",
      "5,u,vcA,16,9,2,FAILED,2020-06-09 18:00:00,2020-06-09 18:01:00,2020-06-09 18:03:00,120,60",
    ], ["5-1 5 0 8 0 120 gang", "5-2 4 0 8 0 120 gang"]],
    "acme": [[
      "job_id,user,node_num,gpu_num,cpu_num,mem_per_pod_GB,type,state,submit_time,start_time,end_time,duration,gpu_time",
      "d,u,2,16,8,1.048576,Other,FAILED,2023-05-17 11:00:00+00:00,2023-05-17 19:00:10+08:00,2023-05-17 11:00:18+00:00,18,288",
    ], ["d-1 4 1000 8 0 8 gang", "d-2 4 1000 8 0 8 gang"]],
    "philly": [
      [JSON.stringify([...philly, job("c", attempt("01:00", null, 1))], null, 2)],
      ["a-1 0 0 8 0 90 gang", "a-2 0 0 8 0 90 gang"],
    ],
    "alibaba-2018": [
      ["M1,2,j_1,1,Terminated,100,130,50,0.25", "R2_1,1,j_1,1,Running,130,0,100,0.5"],
      ["j_1/M1-1 0.5 256 0 0 30", "j_1/M1-2 0.5 256 0 0 30"],
    ],
    "alibaba-2020": [
      ["f3,worker,2.0,Terminated,70.0,90.0,600.0,29.296875,50.0,MISC", "f4,ps,1.0,Failed,80.0,,600.0,2.0,,"],
      ["f3/worker-1 6 30000 0.5 0 20 gang", "f3/worker-2 6 30000 0.5 0 20 gang"],
    ],
    "alibaba-2025": [[
      "instance_sn,app_name,cpu_request,gpu_request,memory_request,creation_time,scheduled_time,deletion_time",
      "i0,app_0,12,1,120.0,,,",
      "i1,app_0,8,0,0.5,100.0,104.0,110.0",
    ], ["i0 12 122880 1 0 Infinity", "i1 8 512 0 100 6"]],
    "alibaba-spot": [[
      "job_name,organization,gpu_model,cpu_request,gpu_request,worker_num,submit_time,duration,job_type",
      "4,57,A10,15,1,2,9,41,Spot",
    ], ["4-1 15 0 1 0 41 gang", "4-2 15 0 1 0 41 gang"]],
  };
  for (const [format, [lines, pods]] of Object.entries(cases)) {
    assert.equal(read(lines).reading.format, format);
    assert.deepEqual(podsOf(read(lines)), pods, format);
    assert.deepEqual(podsOf(read(lines, undefined, { format })), pods, format);
  }
});

Deno.test("the published tables of machines are recognised", () => {
  for (
    const [text, expected] of [
      ["machineId,number of GPUs,single GPU mem\nm31,8, 24GB", "m31 0 0 8"],
      ["m31,8, 24GB", "m31 0 0 8"],
      ["m_1,0,219,17,96,100,USING\nm_1,148984,219,17,96,100,USING", "m-1 96 100 0"],
      ["82e5af,T4,96,512,2", "82e5af 96 512 2"],
      ["gpu_model,gpu_capacity_num,cpu_num,node_name\nA10,4,192,0", "0 192 0 4"],
    ] as const
  ) {
    const found = readNodeTable(text, { file: "n" }).nodes.map((node) => {
      const { cpu, memory, extended } = allocatableOf(node);
      return [node.metadata?.name, cpu / 1_000, memory / 2 ** 30, extended.get("nvidia.com/gpu") ?? 0].join(" ");
    });
    assert.deepEqual(found, [expected]);
  }
});

Deno.test("a table's Priority is read and its Nodes is not, each with a note, unless --columns decides", () => {
  const lines = ["Name,CPU,Priority,Nodes", "a,2,5,2"];
  const { pods, reading } = read(lines);
  assert.deepEqual([pods.count, reading.unusedColumns], [1, ["Nodes"]]);
  assert.ok(reading.columns.some(({ title, field }) => title === "Priority" && field === "priority"));
  assert.deepEqual(reading.notes.filter((note) => note.startsWith("The column")), [
    "The column Nodes is not used. --columns nodes=Nodes reads it as nodes.",
    "The column Priority is read as priority. If it means something else, --columns priority= ignores it.",
  ]);
  assert.equal(read(["CPU,Nodes,Count", "1,2,3"]).pods.count, 3);
  const decided = read(lines, "priority=,nodes=Nodes");
  assert.deepEqual([decided.pods.count, decided.reading.unusedColumns], [2, ["Priority"]]);
  assert.deepEqual(decided.reading.notes.filter((note) => note.startsWith("The column")), []);
});

Deno.test("a title that could change the meaning is refused until --columns takes or ignores it", () => {
  for (const title of ["Group", "End", "Count"]) {
    const lines = [`cpu,queue,${title}`, "2,short,1"];
    const field = title.toLowerCase();
    assert.throws(() => read(lines), new RegExp(`the title ${title} is ambiguous: --columns ${field}=${title} reads`));
    assert.deepEqual(read(lines, `${field}=`).reading.unusedColumns, ["queue", title]);
    assert.deepEqual(read(lines, `${field}=${title}`).reading.unusedColumns, ["queue"]);
  }
  assert.equal(read(["CPU,Count", "1,3"]).pods.count, 3);
  assert.deepEqual(read(["cpu,model", "1,resnet"]).reading.unusedColumns, ["model"]);
  assert.match(read(["cpu,group,arrival", "1,a,0", "1,a,9"]).reading.notes.join(), /arrive at different times.*: 1\./);
  assert.throws(() => read(["cpu,mem", "1,4096"]), /has no unit/);
  assert.throws(() => read(["cpu,arrival", "1,1700000000000"]), /too large for seconds/);
  assert.throws(() => read(["cpu,arrival", "1,46027.33333"]), /a spreadsheet's dates/);
  for (const row of [",-,-", "text,m,Mi", ",[cores],(GiB)"]) {
    assert.throws(() => read(["name,cpu,memory", row, "a,1,1Gi"]), /line 2: this looks like a row of units/);
  }
});

Deno.test("a generic table's time starts at its first arrival, and a start gives the recorded wait", () => {
  const trace = read(["name,user,cpu,nodes,arrival,start,end,estimate", "a,u,3,2,-50,-20,10,1m", "b,u,1,,5,,9,"]);
  assert.deepEqual(podsOf(trace), ["a-1 2 0 0 0 30 gang", "a-2 1 0 0 0 30 gang"]);
  assert.deepEqual([trace.pods.rowAt?.(1).recordedWaitMs, trace.pods.rowAt?.(1).estimateMs], [30_000, 60_000]);
  assert.deepEqual(leftOutOf(trace), ["jobs that never ran 1 3"]);
});

Deno.test("a table without a header is read by the numbers of its columns, or by given titles", () => {
  const expected = ["a 2 0 0 0 30", "b 1 0 0 4 9"];
  for (const delimiter of [",", "\t", "  "]) {
    const lines = ["a,2,100,30", "b,1,104,9"].map((line) => line.replaceAll(",", delimiter));
    assert.deepEqual(podsOf(read(lines, "name=1,cpu=2,arrival=3,duration=4")), expected);
    assert.deepEqual(podsOf(read(lines, undefined, { titles: ["name", "cpu", "arrival", "duration"] })), expected);
  }
  assert.deepEqual(podsOf(read(["w,x,y,z", "a,2,100,30", "b,1,104,9"], "name=1,cpu=2,arrival=3,duration=4")), expected);
});

Deno.test("bad rows are refused with a hint, or skipped and counted by their fault, but an open quote never is", () => {
  const lines = ["name,cpu,memory", "a,x,1Gi", "b,1,", "c,y,1Gi", "d,1"];
  assert.throws(() => read(lines), (error: Error) => /--skip-bad-rows/.test(Reflect.get(error, "hint")));
  const { pods, reading } = read(lines, undefined, { skipBadRows: true });
  assert.equal(pods.count, 1);
  assert.deepEqual(reading.leftOut.map(({ rows, firstLine }) => [rows, firstLine]), [[2, 2], [1, 5]]);
  assert.deepEqual(reading.columns.map(({ emptyCells }) => emptyCells), [0, 0, 1]);
  assert.throws(() => read([...lines, '"e,1,', "f,1,"], undefined, { skipBadRows: true }), /line 6: a quote/);
});

Deno.test("--skip-bad-rows is refused without a table, but only if it is given", async () => {
  assert.equal((await readInput({ skipBadRows: false })).cases.length, 1);
  await assert.rejects(readInput({ skipBadRows: true }), /--skip-bad-rows is for a table/);
});

Deno.test("a file of another format is refused by that format's name", async () => {
  for (
    const [name, content, message] of [
      ["a.parquet", utf8("PAR1\0"), /a Parquet file/],
      ["a.xlsx", utf8("PK\x03\x04\0xl/workbook.xml"), /an Excel workbook/],
      ["a.tar.gz", gzipSync(utf8(`${"a".padEnd(257, "\0")}ustar\0`)), /a tar archive/],
      ["a.bz2", utf8("BZh91AY&SY"), /bzip2/],
      ["a.sqlite", utf8("SQLite format 3\0"), /an SQLite database/],
      ["a.csv", utf8("0,,3418309,0,4155527081,0,70s3v5qR=,3,9,0.125,0.07,0.0004,0"), /Google's cluster trace of 2011/],
      ["a.json", utf8('{"time":"0","type":"0","collection_id":"3"}'), /Google's cluster trace of 2019/],
      ["a.csv", utf8("vmId,tenantId,vmTypeId,priority,starttime,endtime\n0,0,15,0,-1.5,"), /Azure's packing trace/],
      ["a.gwf", utf8("# JobID SubmitTime WaitTime RunTime\n" + "1 ".repeat(29)), /Grid Workloads Format/],
    ] as const
  ) await assert.rejects(readFile(name, content, { nodes: 1 }), message);
});

Deno.test("the pods of any sacct job add up to the job, form a gang of their own, and give back its cells", () => {
  const job = fc.record({
    name: fc.stringMatching(/^[a-z"|, ]{0,6}x$/),
    nodes: fc.integer({ min: 1, max: 9 }),
    cpus: fc.integer({ min: 1, max: 500 }),
    mib: fc.nat(1e6),
    gpus: fc.nat(20),
  });
  fc.assert(
    fc.property(fc.array(job, { minLength: 1 }), (jobs) => {
      // All jobs have the same ID, as the runs of a requeued job have.
      const lines = jobs.map(({ name, nodes, cpus, mib, gpus }, i) =>
        `1|${name}|${1_700_000_000 + i}|01:00:00|cpu=${cpus},gres/gpu=${gpus},mem=${mib}M,node=${nodes}`
      );
      const { pods, reading } = read(["JobID|JobName|Submit|Elapsed|AllocTRES", ...lines]);
      const indexes = Array.from({ length: pods.count }, (_, i) => i);
      const gangs = Map.groupBy(indexes, (i) => pods.podAt(i).spec?.schedulingGroup?.podGroupName ?? i);
      const found = [...gangs.values()].map((own) => {
        const demands = own.map((i) => demandOf(pods.podAt(i)));
        assert.ok(demands.every(({ gpuMilli }) => gpuMilli % 1_000 === 0));
        const sum = (key: "cpu" | "memory" | "gpuMilli") => demands.reduce((total, each) => total + each[key], 0);
        return {
          name: pods.rowAt?.(own[0] ?? 0).columns().JobName,
          nodes: own.length,
          cpus: sum("cpu") / 1_000,
          mib: sum("memory") / 2 ** 20,
          gpus: sum("gpuMilli") / 1_000,
        };
      });
      assert.deepEqual(found, jobs.map((each) => ({ ...each, name: each.name.trim() })));
      assert.equal(reading.jobs?.cpuHours, jobs.reduce((sum, { cpus }) => sum + cpus, 0));
    }),
    { seed: 1 },
  );
});

Deno.test("a job that Slurm recorded as starting when it was cancelled never ran", () => {
  const trace = read([
    "JobID|Submit|Start|End|State|AllocTRES",
    "1|2026-03-02T08:00:00|2026-03-02T08:00:00|2026-03-02T08:00:00|FAILED|cpu=8,node=1",
    "2|2026-03-02T08:01:00|2026-03-04T08:00:00|2026-03-04T08:00:00|CANCELLED by 1000|cpu=8,node=1",
    "3|2026-03-02T08:02:00|2026-03-02T08:02:00|2026-03-02T08:03:00|CANCELLED by 1000|cpu=8,node=1",
  ]);
  assert.deepEqual(podsOf(trace), ["1 8 0 0 0 0", "3 8 0 0 120 60"]);
  assert.deepEqual(leftOutOf(trace), ["jobs that never ran 1 3"]);
});

Deno.test("a generic table stays readable if some of its titles are Slurm's, or a column of a known title holds something else", () => {
  const expected = ["a 2 1024 0 0 10"];
  assert.deepEqual(
    podsOf(read(["JobID,NCPUS,memory,arrival,duration", "a,2,1Gi,0,10"], "name=JobID,cpu=NCPUS")),
    expected,
  );
  assert.deepEqual(podsOf(read(["name,cpu,mem,arrival,duration", "a,2,1073741824,40000.25,10"])), expected);
  const foreign = read(["name,cpu,memory,nodes,Estimate,start,duration", "a,2,1Gi,node-1,high,31/01/2026,10"]);
  assert.deepEqual([podsOf(foreign), foreign.reading.unusedColumns], [expected, ["nodes", "Estimate", "start"]]);
  assert.throws(() => read(["cpu,estimate", "1,60", "1,high"]), /line 3: estimate "high" is not a time/);
  assert.throws(() => read(["cpu,estimate", "1,high", "1,60"]), /line 2: estimate "high" is not a time/);
  assert.throws(() => read(["cpu,estimate", "1,high"], "estimate=estimate"), /line 2: estimate "high"/);
});

Deno.test("a cell of AllocTRES that is no list of resources is a bad row, and not a job without CPUs", () => {
  const lines = ["JobID|Submit|Elapsed|AllocTRES", "1|2026-03-31T08:00:00|10:00|a comment"];
  assert.throws(() => read(lines), /line 2: AllocTRES "a comment" is not a list of resources/);
});

Deno.test("a job that two joined exports of sacct both list is read once, and a requeued one twice", () => {
  const header = "JobID|Submit|Start|Elapsed|NCPUS";
  const row = (start: string) => `1|2026-03-31T08:00:00|2026-03-31T${start}:00:00|10:00|1`;
  const trace = read([header, row("09"), header, row("09"), row("10")]);
  assert.deepEqual([trace.pods.count, leftOutOf(trace)], [2, ["repetitions of an earlier row's job 1 4"]]);
  assert.equal(read([header, row("09"), row("09").replace(/^1/, "2")], "name=NCPUS").pods.count, 2);
  assert.equal(read([header, row("09"), row("09")].map((line) => line.replace(/^1/, "12345678_1+"))).pods.count, 2);
});
