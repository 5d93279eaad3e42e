import assert from "node:assert/strict";
import fc from "fast-check";
import { platformLabels } from "../../../api/node_selector.ts";
import { demandOf } from "../../objects/shapes.ts";
import { csvLine } from "../../report/formats.ts";
import { inflated } from "./arrivals.ts";
import { parseColumnMapping } from "./columns.ts";
import { parseAmounts, parseLifetime } from "./flag_values.ts";
import { readNodeTable } from "./node_table.ts";
import { openTrace } from "./trace.ts";
import type { PodList } from "./workload.ts";

function read(text: string, columns?: string): PodList {
  return openTrace(text, { file: "a.csv", mapping: columns ? parseColumnMapping(columns) : {} }).read([]).pods;
}

function rowsOf({ count, nameAt, podAt, arrivalAt, lifetimeAt }: PodList): unknown[][] {
  return Array.from({ length: count }, (_, i) => {
    const { cpu, memory, gpuMilli } = demandOf(podAt(i));
    return [nameAt?.(i), cpu, memory / 2 ** 20, gpuMilli, arrivalAt?.(i), lifetimeAt?.(i)];
  });
}

Deno.test("a pod trace CSV parses the same with Alibaba openb columns, native columns, spreadsheet formats or a column map", () => {
  const expected = [["a", 1_500, 2_048, 460, 0, 90_000], ["b", 12_000, 512, 2_000, 1_200_000, Infinity]];
  for (
    const [text, columns] of [
      ["name,cpu_milli,memory_mib,num_gpu,gpu_milli,creation_time,deletion_time\na,1500,2048,1,460,0,90\nb,12000,512,2,1000,1200,\n"],
      ["name,cpu,memory,gpu,arrival,duration\na,1500m,2Gi,0.46,2026-01-31T12:00:00Z,1m30s\nb,12,512Mi,2,2026-01-31 12:20:00,"],
      ["sep=;\nPods of March\n\nName; CPU ;Memory (GiB);GPUs;Arrival;Duration;\n\na;1,5;2;0,46;0;0:01:30;\n;;;;;;\nb;12;0,5;2;1 200;n/a;\n"],
      [
        "job\tplan\tm\tgpu\tt\tduration_ms\na\t150\t2048\t.46\t0\t90000\nb\t1200\t512\t2\t20\t\n",
        "name=job,cpu=plan:percent,memory=m:MiB,arrival=t:m",
      ],
    ] as const
  ) assert.deepEqual(rowsOf(read(text, columns)), expected, text);
});

Deno.test("a trace with an ambiguous, missing or impossible value is refused with its line", () => {
  for (
    const [text, message] of [
      ["cpu;memory\n1;1Gi\n\n1,500;1Gi", /line 4: cpu "1,500" is ambiguous/],
      ["cpu_milli\n12.000", /line 2: .* ambiguous/],
      ["cpu,memory\n1,16", /line 2: memory "16" has no unit/],
      ["cpu,memory,arrival\n1,1Gi,0\n1,1G", /line 3: the row has 2 cells, and the header 3/],
      ["cpu,arrival\n1,01/02/2026", /line 2: arrival .* is not a time/],
      ["cpu,arrival\n1,2026-02-30T12:00:00Z", /line 2: arrival .* is not a time/],
      ["cpu,arrival,end\n1,5,4", /line 2: the pod ends before it arrives/],
      ["gpu\n1.5", /whole GPUs or a share of one/],
      ["cpu\n-1", /line 2: cpu "-1" is not/],
      ['name,cpu\n"a,1\nb,2', /line 2: a quote/],
      ["cpu,cpu_milli\n1,1000", /line 1: cpu and cpu_milli could both be cpu/],
      ["cpu,count\n1,3000000", /too many pods/],
      ["a,b\n1,2", /no line names a column/],
    ] as const
  ) assert.throws(() => read(text), message);
});

Deno.test("a trace that csvLine() has written reads back with the same names and amounts", () => {
  const row = fc.tuple(
    fc.stringMatching(/^[a-s][a-z ,";|ä]{0,8}x$/),
    fc.nat(1e6),
    fc.nat(1e6),
    fc.nat(1_000),
    fc.nat(1e9),
    fc.nat(1e9),
  );
  const head = csvLine(["name", "cpu_milli", "memory_mib", "gpu_milli", "arrival_ms", "duration_ms"]);
  fc.assert(
    fc.property(fc.array(row, { minLength: 1 }), (rows) => {
      const firstMs = Math.min(...rows.map((each) => each[4]));
      const expected = rows.map((each) => each.with(4, each[4] - firstMs));
      assert.deepEqual(rowsOf(read(head + rows.map(csvLine).join(""))), expected);
    }),
    { seed: 1 },
  );
});

Deno.test("readNodeTable() builds Nodes with GPUs, model, zone and extended resources from CSV, and rejects duplicate names", () => {
  const nodesOf = (text: string) => readNodeTable(text, { file: "n.csv" }).nodes;
  const [first, second] = nodesOf("sn,cpu,memory,gpu,model,zone,count,example.com/fpga\nBig One,8,1Gi,2,T4,a,2,3");
  assert.deepEqual([first?.metadata?.name, second?.metadata?.name], ["big-one-1", "big-one-2"]);
  assert.deepEqual(Object.values(first?.metadata?.labels ?? {}), [
    ...Object.values(platformLabels()),
    "big-one-1",
    "T4",
    "a",
  ]);
  assert.deepEqual(first?.status?.allocatable, {
    pods: "110",
    cpu: "8000m",
    memory: "1073741824",
    "nvidia.com/gpu": "2",
    "sauropod.dev/gpu-milli": "2000",
    "example.com/fpga": "3",
  });
  assert.throws(() => nodesOf("name,cpu\na,1\na,2"), /line 3: there is already a node named a/);
});

Deno.test("scaling up a workload trace keeps every pod, and adds copies until GPU demand reaches the target share of capacity", () => {
  const list = inflated(read("name,gpu\na,1\nb,0.5\nc,0"), 1.3, { cpu: 0, gpuMilli: 100_000 }, 1);
  const rows = rowsOf(list);
  const asked = rows.reduce((sum, row) => sum + Number(row[3]), 0);
  assert.ok(asked > 129_000 && asked <= 130_000, `${asked}`);
  assert.deepEqual(rows.slice(0, 3).map(([name]) => name).sort(), ["a", "b", "c"]);
  assert.equal(new Set(rows.map(([name]) => name)).size, rows.length);
});

Deno.test("parseAmounts() and parseLifetime() accept fractional GPUs and duration ranges, and reject impossible values", () => {
  assert.deepEqual(parseAmounts("cpu=0.5, gpu=0.25,a.b/c=1", "pod"), {
    cpu: 500,
    gpuMilli: 250,
    others: { "a.b/c": "1" },
  });
  assert.deepEqual(parseLifetime("10s-2m"), [10_000, 120_000]);
  assert.throws(() => parseAmounts("gpu=0.5", "node"), /whole GPUs/);
  assert.throws(() => parseAmounts("pods=5", "pod"), /not a resource/);
  assert.throws(() => parseLifetime("2m-10s"), /range/);
});

Deno.test("each limit of a trace's field takes its last value, and refuses the next", () => {
  for (
    const [header, last, next, message] of [
      ["cpu,priority", "1,1000000000", "1,1000000001", /priority 1000000001 is out of range/],
      ["cpu,priority", "1,-2147483648", "1,-2147483649", /priority -2147483649 is out of range/],
      ["cpu,count", "1,0", "1,-1", /count/],
      ["cpu,group,min_pods", "1,a,0", "1,a,-1", /min/],
      ["cpu,arrival,end", "1,5,5", "1,5,4.999", /ends before it arrives/],
      ["cpu,arrival,start,end", "1,0,5,5", "1,0,5,4", /ends before it starts/],
      ["cpu,arrival", "1,0", "1,", /arrival is empty/],
      ["gpu,nodes", "1.5,3", "2.5,2", /whole GPUs or a share of one, not 1.25/],
    ] as const
  ) {
    const sound = header.replace(/\w+/g, "1");
    assert.ok(read(`${header}\n${sound}\n${last}`).count > 0, last);
    assert.throws(() => read(`${header}\n${sound}\n${next}`), message, next);
  }
  const suspendedFor = (seconds: number) => read(`cpu,start,end,paused\n1,10,30,${seconds}`, "suspended=paused");
  assert.deepEqual([5, 20].map((seconds) => suspendedFor(seconds).lifetimeAt?.(0)), [15_000, 0]);
  assert.throws(() => suspendedFor(21), /suspended for longer than it lasts/);
});
