import assert from "node:assert/strict";
import { podListsOf } from "../workload.ts";
import { type PerfOptions, readPerfConfig, withPacing } from "./config.ts";

const sample = `${import.meta.dirname}/testdata/config.yaml`;

async function read(text: string, options: PerfOptions = {}) {
  const file = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(file, text);
    return await readPerfConfig(file, options);
  } finally {
    await Deno.remove(file);
  }
}

function testCase(name: string, operations: string, workloads = "{ name: w }"): string {
  return `- name: ${name}\n  workloadTemplate: [${operations}]\n  workloads: [${workloads}]\n`;
}

const measured = "{ opcode: createPods, count: 1, collectMetrics: true }";

Deno.test("readPerfConfig() fills in parameters and templates", async () => {
  const { workloads: [turnover, claims] } = await readPerfConfig(sample, { only: ["2Nodes"] });
  const made = turnover?.operations.filter((each) => each.opcode === "createPods")
    .map(({ namespace, pods: { count, podAt } }) => `${count} ${namespace} ${podAt(0).spec?.priority}`);
  assert.deepEqual([made, turnover?.threshold], [["2 old-0 3", "2 old-1 3", "2 new 3"], 5]);
  assert.ok(claims);
  assert.deepEqual([claims.threshold, claims.resultName], [7, "BenchmarkPerfScheduling/Claims/2Nodes/gated"]);
  const gated = podListsOf(claims)[0]?.podAt(1);
  assert.deepEqual(
    [
      gated?.metadata?.name,
      gated?.spec?.containers[0]?.resources?.requests,
      gated?.spec?.volumes?.[0]?.persistentVolumeClaim,
    ],
    ["gated-1", { cpu: "150m" }, { claimName: "pvc-1" }],
  );
});

Deno.test("readPerfConfig() skips a workload that cannot run by its name, and keeps the others", async () => {
  const { workloads, skipped } = await read(
    testCase("Later", `{ opcode: createGalaxy }, ${measured}`) + testCase("Good", measured) +
      testCase("Idle", "{ opcode: startCollectingMetrics }, { opcode: stopCollectingMetrics }"),
  );
  assert.deepEqual(workloads.map(({ name }) => name), ["Good/w"]);
  assert.deepEqual(skipped, [
    { name: "Later/w", reason: "line 2: the operation createGalaxy is not supported" },
    { name: "Idle/w", reason: "it creates no pods, and only pods are measured" },
  ]);
});

Deno.test("readPerfConfig() refuses misspelt fields, missing parameters, empty choices and workloads without metrics", async () => {
  const refused = (operations: string, message: RegExp, options = {}) =>
    assert.rejects(read(testCase("A", operations), options), message);
  await refused("{ opcode: createPods, count: 1, colectMetrics: true }", /line 2: .*did you mean collectMetrics/);
  await refused("{ opcode: createPods, countParam: $pods }", /line 2: .*no parameter \$pods/);
  await refused("{ opcode: createPods, count: 1 }", /A\/w .* measures nothing/);
  await refused(measured, /No such workload: B[^]*A: w/, { only: ["A", "B"] });
  await refused(measured, /No workload matches --labels short/, { labels: ["short"] });
});

Deno.test("readPerfConfig() takes each test case's smallest workload of a large file, unless labels choose", async () => {
  const sizes = [9, 8, 2, 3, 4, 5, 6].map((n) =>
    `{ name: n${n}, params: { n: ${n} }, labels: [${n > 5 ? "performance" : ""}${n === 8 ? ", short" : ""}] }`
  );
  const operation = "{ opcode: createPods, countParam: $n, collectMetrics: true }";
  const text = ["A", "B"].map((name) => testCase(name, operation, sizes.join())).join("");
  const { workloads, notes } = await read(text);
  assert.deepEqual(workloads.map(({ name }) => name), ["A/n2", "B/n2"]);
  assert.match(notes.join(), /14 workloads, so only the smallest/);
  const labelled = await read(text, { only: ["B"], labels: ["performance", "-short"] });
  assert.deepEqual(labelled.workloads.map(({ name }) => name), ["B/n9", "B/n6"]);
});

Deno.test("readPerfConfig() passes on the feature gates that take effect, and notes the others", async () => {
  const gates = "SchedulerQueueingHints: false, DynamicResourceAllocation: true, GenericWorkload: true";
  const { workloads, notes } = await read(testCase("A", measured, `{ name: w, featureGates: { ${gates} } }`));
  assert.deepEqual(workloads[0]?.featureGates, ["GenericWorkload"]);
  assert.deepEqual(notes, ["The feature gate SchedulerQueueingHints=false cannot be set here, and has no effect."]);
});

Deno.test("withPacing() paces only the pods that are measured", async () => {
  const pods = ["a", "b"].map((namespace) => `{ opcode: createPods, count: 2, namespace: ${namespace} }`);
  const { workloads } = await read(testCase("A", `{ opcode: startCollectingMetrics, namespaces: [b] }, ${pods}`));
  const lists = workloads.flatMap((each) => podListsOf(withPacing(each, { rate: 2 }, 1)));
  assert.deepEqual(lists.map(({ arrivalAt }) => arrivalAt?.(1)), [undefined, 500]);
});
