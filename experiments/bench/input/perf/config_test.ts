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

Deno.test("readPerfConfig() substitutes a scheduler_perf workload's parameters and renders its pod templates", async () => {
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

Deno.test("readPerfConfig() skips an unsupported scheduler_perf workload with its name and reason, and keeps the others", async () => {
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

Deno.test("readPerfConfig() selects only each test case's smallest workload in a large file, unless labels are given", async () => {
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

Deno.test("withPacing() applies the arrival rate only to pods whose metrics are collected", async () => {
  const pods = ["a", "b"].map((namespace) => `{ opcode: createPods, count: 2, namespace: ${namespace} }`);
  const { workloads } = await read(testCase("A", `{ opcode: startCollectingMetrics, namespaces: [b] }, ${pods}`));
  const lists = workloads.flatMap((each) => podListsOf(withPacing(each, { rate: 2 }, 1)));
  assert.deepEqual(lists.map(({ arrivalAt }) => arrivalAt?.(1)), [undefined, 500]);
});

/** Reads a file whose pods have the template `source`. */
async function readWithTemplate(source: string, operation: (path: string) => string, workloads?: string) {
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(path, `${source}\nspec: { containers: [{ name: c, image: x }] }`);
    return (await read(testCase("A", `${operation(path)}, ${measured}`, workloads))).workloads.flatMap(podListsOf);
  } finally {
    await Deno.remove(path);
  }
}

Deno.test("a quoted scheduler_perf template parameter stays a string, and an unquoted one becomes a number or boolean", async () => {
  const params = `{ a: "1.10", b: $b, c: 1.50, d: "1", e: false }`;
  const [pods] = await readWithTemplate(
    `metadata: { name: '{{.a}}-{{.b}}-{{.c}}-{{eq .d "1"}}-{{not .e}}' }`,
    (path) => `{ opcode: createPods, count: 1, podTemplatePath: ${path}, templateParams: ${params} }`,
    "{ name: w, params: { b: '007' } }",
  );
  assert.equal(pods?.podAt(0).metadata?.name, "1.10-007-1.5-true-true");
});

Deno.test("a pod template's field names are case-insensitive, its map keys are not, and an unknown field skips the workload", async () => {
  const create = (path: string) => `{ opcode: createPods, count: 1, podTemplatePath: ${path} }`;
  const [pods] = await readWithTemplate(
    "Metadata: { Labels: { Name: A }, ownerReferences: [{ UID: u, name: o, kind: K, apiVersion: v1 }] }",
    create,
  );
  const { labels, ownerReferences } = pods?.podAt(0).metadata ?? {};
  assert.deepEqual([labels, ownerReferences?.[0]?.uid], [{ Name: "A" }, "u"]);
  assert.deepEqual(await readWithTemplate("metadata: { Lables: { a: b } }", create), []);
  assert.deepEqual(await readWithTemplate("metadata: { name: a, Name: b }", create), []);
});

Deno.test("scheduler_perf's createPodSets operation renders its pod template once, and reuses the pods for all namespaces", async () => {
  const [first, second] = await readWithTemplate(
    "metadata: { name: 'p-{{.Index}}' }",
    (path) =>
      `{ opcode: createPodSets, count: 2, namespacePrefix: n, createPodsOp: { count: 2, podTemplatePath: ${path} } }`,
  );
  assert.equal(second?.podAt(1).metadata?.name, "p-1");
  assert.equal(first, second);
});

Deno.test("a scheduler_perf node name glob supports character ranges, and a malformed glob is rejected", async () => {
  const withNodes = (pattern: string) =>
    read(
      testCase(
        "A",
        `{ opcode: createResourceDriver, driverName: d, maxClaimsPerNode: 1, nodes: "${pattern}" }, ${measured}`,
      ),
    );
  const [driver] = (await withNodes("n-[1-5]*")).workloads[0]?.operations ?? [];
  assert.ok(driver?.opcode === "createResourceDriver");
  assert.deepEqual(["n-50", "n-60"].map((name) => driver.nodes.test(name)), [true, false]);
  for (const bad of ["[5-1]", `[${"0-9".repeat(80)}!`]) await assert.rejects(withNodes(bad), /Not a pattern/);
});
