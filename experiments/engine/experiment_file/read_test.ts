import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { faultKinds } from "../../../cluster/host/faults/mod.ts";
import { CliError } from "../../../cluster/system/mod.ts";
import { requireSound } from "../pipeline.ts";
import { groupsOf, planRuns } from "../plan/runs.ts";
import type { System } from "../recording/rows.ts";
import { readExperiment } from "./read.ts";
import { experimentJsonSchema } from "./schema.ts";
import type { Experiment } from "./types.ts";

const examples = new URL("../../../examples/experiments/", import.meta.url).pathname;
const header = "apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\n";

async function checked(body: string, system: System = "live"): Promise<Experiment> {
  const experiment = await readExperiment(header + body, `${examples}a.yaml`);
  await requireSound(experiment, groupsOf(experiment, [system]));
  return experiment;
}

const sound = `cluster: { workers: 3, zones: 3, timers: upstream, manifests: [../hello.yaml] }
traffic:
  - { service: hello, port: 8080, path: /, rate: 50rps, timeout: 1s }
  - { api: 10rps }
steps:
  - { kill: worker-2, for: 2m }
  - { delay: [store-0, [store-1, store-2]], by: 75ms }
  - heal
  - { wait: deploy/hello }
vary: { cluster.timers.nodeMonitorGrace: [20s, 50s], "steps[0].for": [1s, 2s] }
repeat: 2
expect: { outage: 60s, failed: 0% }
`;

Deno.test("an experiment file's parameter sweep expands to every combination, with runs interleaved and one seed per repetition", async () => {
  const experiment = await checked(sound);
  const values = experiment.variants.map(({ cluster, steps: [step] }) => [
    cluster?.request.timers,
    cluster?.request.timerOverrides?.join(),
    step?.kind === "fault" && step.request.options.for,
  ]);
  assert.deepEqual(
    values,
    [20, 50].flatMap((grace) => [1_000, 2_000].map((ms) => ["upstream", `nodeMonitorGrace=${grace}s`, ms])),
  );
  assert.deepEqual(experiment.variants[0]?.expect, { outage: 60_000, failed: 0 });
  const runs = planRuns(groupsOf(experiment, ["live"]), experiment);
  assert.deepEqual(runs.map(({ seed }) => seed), [1, 1, 1, 1, 2, 2, 2, 2]);
  assert.equal(runs[4]?.group.name, "cluster.timers.nodeMonitorGrace=20s, steps[0].for=1s");
});

Deno.test("an invalid experiment file is rejected with the line number and the cause", async () => {
  const cases: [from: string, to: string, message: RegExp, system?: System][] = [
    ["workers: 3", "worker: 3", /line 3: cluster.worker: there is no such field; did you mean workers\?/],
    ["../hello.yaml", "missing.yaml", /line 3: cluster.manifests: There is no file/],
    ["50rps", "fast", /line 5: traffic\[0\].rate: "fast": Not a rate/],
    [
      "service: hello",
      "service: helo",
      /line 5: service\/helo: cluster.manifests has no Service default\/helo, but default\/hello/,
    ],
    ["path: /,", "path: x,", /line 5: traffic\[0\].path/],
    ["kill: worker-2", "kill: worker-9", /line 8: kill worker-9: No component "worker-9"/],
    ["kill: worker-2", "kill: zone=zone-x", /line 8: .*Nothing is in zone "zone-x"/],
    ["kill: worker-2", "kil: worker-2", /line 8: steps\[0\]: needs one of these fields: kill/],
    ["kill: worker-2", "kill: worker-2, pause: store", /line 8: steps\[0\]: has kill and pause/],
    ["kill: worker-2", "kill: node-of/deploy/helo", /line 8: .*has no Deployment default\/helo/],
    ["kill: worker-2", "kill: proxy", /line 8: kill proxy: No component "proxy"/, "virtual"],
    [", by: 75ms", "", /line 9: steps\[1\]: needs by/],
    ["deploy/hello", "ingress/hello", /line 11: .*Not one of deployment\/NAME/],
    ["[20s, 50s]", "[20s, 5s]", /nodeMonitorGrace \(5s\) must be at least 2 times nodeHeartbeat/],
    ["[20s, 50s]", "[20s, 20s]", /line 12: .*has a value twice/],
    ["- heal", "- apply: missing.yaml", /line 10: apply: There is no file/],
    ["- heal", "- apply: ../hello.yaml\n  - sleep: x", /^[^\n]*line 11: steps\[3\].sleep/],
    ["nodeMonitorGrace:", "nodeGrace:", /line 12: .*there is no such field/],
    ["steps[0]", "steps[7]", /line 12: .*numbered from 0 to 3/],
    ["repeat: 2", "repeat: 500", /exceed 1000 runs/],
    ["failed: 0%", "failed: 1", /line 14: expect.failed: "1": Not a share/],
    ["zones: 3,", "zones: 3, hollowNodes: 5,", /line 3: cluster: the simulator has no hollowNodes/, "virtual"],
  ];
  for (const [from, to, message, system] of cases) {
    await assert.rejects(checked(sound.replace(from, to), system), (error) => {
      assert.ok(error instanceof CliError && error.code === 2, `${to}: ${error}`);
      assert.match(error.message, message);
      return true;
    });
  }
});

Deno.test("commands, client pods and the fields of a request are refused where they are wrong or cannot run", async () => {
  const file = (fields: string) => `cluster: { manifests: [../hello.yaml] }\n${fields}`;
  const step = (text: string) => file(`steps: [${text}]`);
  const traffic = (text: string) => file(`traffic: [${text}]\nsteps: [{ sleep: 1s }]`);
  const cases: [string, RegExp, System?][] = [
    [step("{ run: [./check.sh] }"), /run needs a live cluster.*leave out --virtual/, "virtual"],
    [step("{ exec: deploy/hello, command: [id] }"), /exec needs a live cluster/, "virtual"],
    [traffic("{ pod: { image: a } }"), /a client pod needs a live cluster/, "virtual"],
    [traffic("{ service: hello, from: worker-1 }"), /from needs a live cluster/, "virtual"],
    [step("{ run: [] }"), /needs a program/],
    [step("{ exec: deploy/hello }"), /needs command/],
    [step("{ kill: node-of/found/primary }"), /targets has no primary/],
    [step("{ wait: job/check }"), /has no Job default\/check/],
    [traffic("{ pod: { command: [id] } }"), /needs image/],
    [traffic("{ pod: { image: a, files: [missing.sh] } }"), /Cannot read .*missing.sh/],
    [traffic("{ pod: { image: a }, from: worker-9 }"), /No component or kind "worker-9"/],
    [traffic('{ service: hello, headers: { a: "b\\r\\nc: d" } }'), /a must be one line/],
    [traffic("{ service: hello, method: GET / }"), /Not a method/],
    [traffic("{ service: hello, protocol: tcp, body: a }"), /protocol tcp sends no request/],
    [`${traffic("{ service: hello }")}\nexpect: { lost: 0 }`, /lost needs traffic with pod/],
  ];
  for (const [body, message, system] of cases) await assert.rejects(checked(body, system), message, body);
});

Deno.test("every example of a database passes validation", async () => {
  for (
    const name of [
      "sentinel/partition",
      "patroni/partition",
      "postgres/power-loss",
      "etcd/zones",
      "etcd/stalled-disk",
      "wrk/rollout",
    ]
  ) {
    const file = `${examples}../databases/${name}.yaml`;
    const experiment = await readExperiment(await Deno.readTextFile(file), file);
    await requireSound(experiment, groupsOf(experiment, ["live"]));
    assert.ok(experiment.variants.every(({ traffic }) => traffic[0]?.kind === "pod"));
  }
});

Deno.test("the path and host of an HTTP request in an experiment file cannot inject a header", async () => {
  const { variants } = await checked(sound.replace("path: /,", 'path: "/é a\\r\\nx: y",'));
  assert.deepEqual(variants[0]?.traffic.map((each) => "path" in each && each.path), ["/%C3%A9%20a%0D%0Ax:%20y", false]);
  await assert.rejects(checked(sound.replace("path: /,", 'host: "a\\r\\nx: y",')), /Not like shop.example/);
});

Deno.test("a randomly mutated experiment file either parses or fails with a CliError, never a crash", async () => {
  const random = prng(1);
  const words = sound.split(/([\s,:{}[\]]+)/);
  const others = ["", "[]", "{}", "null", "-1", "1e99", "__proto__", "*a", "node-of/", "a|b", "\u0000", ...words];
  let refused = 0;
  for (let i = 0; i < 150; i++) {
    const damaged = words.with(2 * random.int(words.length >> 1), others[random.int(others.length)] ?? "").join("");
    await checked(damaged).catch((error) => {
      assert.ok(error instanceof CliError, `${error.stack}\n${damaged}`);
      refused++;
    });
  }
  assert.ok(refused > 50);
});

Deno.test("every example experiment file passes validation, for both live and simulated clusters", async () => {
  const texts = [examples, `${examples}scenarios/`].flatMap((at) =>
    [...Deno.readDirSync(at)].filter(({ isFile }) => isFile).map(({ name }) => Deno.readTextFileSync(at + name))
  ).filter((text) => text.includes(header));
  assert.ok(texts.length >= 13);
  for (const text of texts) {
    for (const system of ["live", "virtual"] as const) await checked(text.replace(header, ""), system);
  }
});

Deno.test("the experiment file's JSON schema has a step for every fault kind, with that fault's options", () => {
  const { properties } = JSON.parse(JSON.stringify(experimentJsonSchema()));
  for (const [verb, { options }] of Object.entries(faultKinds)) {
    const step = properties.steps.items.anyOf.find(({ required }: { required?: string[] }) => required?.[0] === verb);
    assert.deepEqual(Object.keys(step.properties), [...Object.keys(options), verb]);
  }
});

Deno.test("a list in vary gives each variant its own fields, and needs variants that differ", async () => {
  const listed = (list: string) => checked(sound.replace(/^vary: .*$/m, `vary: ${list}`));
  const { variants } = await listed("[{ steps.0.for: 1s, expect: {} }, { steps.0.for: 2s, expect.gap: 5s }]");
  assert.deepEqual(variants.map(({ name, expect }) => [name, expect]), [
    ["steps.0.for=1s", {}],
    ["steps.0.for=2s", { outage: 60_000, failed: 0, gap: 5_000 }],
  ]);
  await assert.rejects(listed("[]"), /needs a list of variants/);
  await assert.rejects(listed("[3]"), /must set a field other than expect/);
  await assert.rejects(listed("[{ expect.gap: 1s }]"), /must set a field other than expect/);
  await assert.rejects(listed("[{ seed: 1 }]"), /must begin with cluster/);
  await assert.rejects(listed("[{ steps.0.for: 1s }, { steps.0.for: 1s, expect.gap: 1s }]"), /same variant twice/);
});

Deno.test("setup steps are checked and redacted as other steps are", async () => {
  const steps = "cluster: {}\nsteps: [{ sleep: 1s }]\n";
  const { source, variants } = await checked(`${steps}setup: [{ run: [login, hunter2] }]`);
  assert.doesNotMatch(`${source} ${variants[0]?.setup?.[0]?.text}`, /hunter2/);
  await assert.rejects(checked(`${steps}setup: [{ run: a }]`, "virtual"), /run needs a live cluster/);
  await assert.rejects(checked(`${steps}setup: [{ wait: cluster/pg }]`), /Other kinds need condition/);
  await assert.rejects(checked(`${steps}traffic: [{ pod: { image: a, envFrom: [{ prefix: A }] } }]`), /secretRef/);
});

Deno.test("a nemesis, a random target or a check of registers that cannot work is refused", async () => {
  const cases = [
    ["[{ nemesis: 1m, faults: [kill] }]", /faults needs on/],
    ["[{ nemesis: 1m, on: deploy/hello, faults: [] }]", /faults needs some of/],
    ["[{ nemesis: 1m, on: deploy/hello, faults: [clock] }]", /kill, pause, partition/],
    ["[{ nemesis: 1m, on: deploy/hello, faults: [pause] }]", /cannot be paused/],
    ["[{ nemesis: 1m, on: sts/db }]", /has no StatefulSet/],
    ["[{ drain: one-of/node-of/deploy/hello }]", /only a fault takes one-of/],
    ["[{ sleep: 1s }]\ntraffic: [{ api: true }]\nexpect: { linearizable: true }", /check: registers/],
  ] as const;
  for (const [steps, message] of cases) {
    await assert.rejects(checked(`cluster: { manifests: [../hello.yaml] }\nsteps: ${steps}`, "virtual"), message);
  }
});
