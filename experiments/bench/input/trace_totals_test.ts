import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { Node } from "../../../api/gen/types.ts";
import { prng } from "../../../base/prng.ts";
import { between } from "../../../tests/kit/random.ts";
import { nodeWith } from "../../objects/shapes.ts";
import { readNodeTable } from "./node_table.ts";
import { openTrace } from "./trace.ts";
import { capacityOf, splitSizeOf } from "./trace_totals.ts";

const nodeOf = (cpus: number, gpus = 0) =>
  nodeWith("n", { cpu: 1_000 * cpus, memory: 2 ** 30, gpuMilli: 1_000 * gpus });
const twoNodes = [nodeOf(4, 1), nodeOf(2)];
const readingOf = (text: string, nodes: readonly Node[] = twoNodes) =>
  openTrace(text, { file: "a" }).read(nodes).reading;

Deno.test("the load is the work over the span of arrivals, in which an endless pod runs until the last", () => {
  const { jobs } = readingOf("cpu,nodes,count,arrival,duration\n2,2,3,1h,1h\n3,1,1,2h,\n0,1,1,3h,0\n", [nodeOf(9)]);
  equal(jobs && { ...jobs, cluster: jobs.cluster.cpus }, {
    jobs: 5,
    pods: 8,
    gangs: 3,
    cpuHours: 6,
    gpuHours: 0,
    endlessPods: 1,
    spanMs: 7_200_000,
    cluster: 9,
    load: { cpu: 0.5, memory: 0, gpu: null },
    oversizedJobs: 0,
  });
  equal(readingOf("cpu,count,duration\n1,3,10\n").jobs?.load.cpu, 0.5);
});

Deno.test("a job is too large if a pod exceeds the largest node, or the pods that it needs exceed all nodes", () => {
  const cases: [string, number][] = [
    ["cpu,memory,gpu\n4,1Gi,1", 0],
    ["cpu,memory,gpu\n4001m,,\n,1025Mi,\n,,2", 3],
    ["cpu,nodes\n6,2\n7,2", 1],
    ["cpu,nodes,min_pods\n7,2,1", 0],
    ["cpu,nodes,min_pods\n7,2,2", 1],
    ["cpu,nodes,min_pods\n9,2,1", 1],
    ["cpu,gang\n3,a\n3,a\n4,b\n3,b", 1],
    ["cpu,gang,min_pods\n4,a,1\n4,a,1", 0],
  ];
  for (const [text, count] of cases) equal(readingOf(text).jobs?.oversizedJobs, count, text);
  match(readingOf("cpu,duration\n5,1\n1,15\n5,").notes.join(), /never run: 2, with 25.0 % of the CPU hours\. --split/);
  match(readingOf("gpu,nodes,duration\n2,1,1\n1,1,2").notes.join(), /never run: 1, with 50.0 % of the GPU hours\.$/);
  match(readingOf("cpu\n5").notes.join(), /never run: 1\. --split/);
});

Deno.test("a named gang is one job, and gets a note if it waits for a pod that arrives later", () => {
  const { jobs, notes } = readingOf(
    "cpu,gang,min_pods,arrival\n1,a,,0\n1,a,,1\n1,b,,0\n1,b,,0\n1,c,1,0\n1,c,1,1\n1,,,0",
  );
  equal([jobs?.jobs, jobs?.gangs], [4, 3]);
  match(notes.join(), /wait for the last: 1\./);
});

Deno.test("splitSizeOf() gives the fewest pods that the empty nodes hold, as trying each number does", () => {
  const random = prng(1);
  for (let i = 0; i < 300; i++) {
    const cpus = Array.from({ length: between(random, 1, 4) }, () => between(random, 1, 8));
    const job = between(random, 1, cpus.reduce((sum, each) => sum + each));
    const holds = (size: number) =>
      cpus.reduce((sum, each) => sum + Math.floor(each / Math.ceil(job / size)), 0) >= size;
    const expected = Array.from({ length: job }, (_, size) => size + 1).find(holds);
    const amounts = { size: 1, cpu: 1_000 * job, memory: 0, gpuMilli: 0, sharesGpus: false };
    equal(splitSizeOf(amounts, capacityOf(cpus.map((each) => nodeOf(each)))), expected, `${job} on ${cpus}`);
  }
  const job = { size: 1, cpu: 5_000, memory: 0, gpuMilli: 0, sharesGpus: false };
  equal(splitSizeOf(job, capacityOf([nodeOf(2.5), nodeOf(2.5)])), 3);
});

Deno.test("taints that divide the nodes get a note, and those that leave nodes or jobs idle a warning", () => {
  function remarksOf(trace: string, ...taints: string[]): string[] {
    const table = ["cpu,taints", ...taints.map((key) => `4,${key && `${key}:NoSchedule`}`)].join("\n");
    const { notes, warnings } = readingOf(trace, readNodeTable(table, { file: "n" }).nodes);
    return [notes.join(), warnings.join()];
  }
  equal(remarksOf("cpu\n1", ""), ["", ""]);
  equal(remarksOf("cpu,tolerations\n1,\n1,\n1,a", "", "a"), [
    "Taints keep the jobs of 2 rows off nodes: a:NoSchedule. A column tolerations can admit them.",
    "",
  ]);
  match(remarksOf("cpu\n1", "", "a", "b", "c")[1] ?? "", /c:NoSchedule\. .*utilisation: 3\.$/);
  match(remarksOf("cpu\n1", "", "a", "b", "c", "d")[1] ?? "", /c:NoSchedule and others\./);
  match(remarksOf("cpu,a.io/b\n1,\n1,1", "")[1] ?? "", /^No node will do for 1 row,/);
});
