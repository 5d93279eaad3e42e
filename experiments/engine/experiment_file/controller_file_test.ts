import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { requireSound } from "../pipeline.ts";
import { groupsOf } from "../plan/runs.ts";
import type { System } from "../recording/rows.ts";
import { whyNotMet } from "../setup/conditions.ts";
import { contextProblems } from "../subjects/context_limits.ts";
import { readControllerFile } from "./controller_file.ts";
import { readExperiment } from "./read.ts";
import { withProbes } from "./traffic.ts";
import type { Experiment } from "./types.ts";
import { parseWaitCondition } from "./wait_condition.ts";

const example = fileURLToPath(new URL("../../../examples/operator", import.meta.url));
const item = "{ controller: controller.yaml }";

async function checked(traffic: string, step: string, system: System = "live"): Promise<Experiment> {
  const body = `cluster: { workers: 1 }\ntraffic: [${traffic}]\nsteps: [${step}]\n`;
  const experiment = await readExperiment(
    `apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\n${body}`,
    `${example}/a.yaml`,
  );
  await requireSound(experiment, groupsOf(experiment, [system]));
  return experiment;
}

Deno.test("the item controller is a sixth probe, with or without the item controlPlane", async () => {
  for (const [traffic, rate] of [[item, 20], [`${item}, { controlPlane: 5rps }`, 5]] as const) {
    const { variants: [variant] } = await checked(traffic, "{ kill: controller }");
    const all = withProbes(variant?.traffic ?? []);
    assert.deepEqual([all.length, all.at(-1)?.name, all[0]?.rate], [7, "control-plane/controller", rate]);
  }
  await assert.rejects(checked(`${item}, ${item}`, "{ sleep: 1s }"), /only one item with controller/);
});

Deno.test("virtual time and an existing cluster refuse the item controller by name", async () => {
  await assert.rejects(checked(item, "{ sleep: 1s }", "virtual"), /the traffic controller needs a live cluster/);
  assert.match(contextProblems((await checked(item, "{ sleep: 1s }")).variants).join(), /^line 4: controller: /);
});

Deno.test("a step for the replicas is checked before anything starts", async () => {
  const sound = "{ pause: controller }, { resume: controller }, { restart: controller }, " +
    "{ partition: follower-of/controller }, { shutdown: controller-1 }, { kill: leader-of/controller-manager }";
  await checked(item, sound, "kubernetes");
  const refusals = {
    "{ kill: controller-2 }": /the last replica is controller-1/,
    "{ partition: [controller, apiserver-0] }": /cannot also take apiserver-0/,
    "{ partition: controller, oneWay: true }": /leave out oneWay/,
    "{ delay: controller, by: 1s }": /takes only kill, pause/,
    "{ drain: controller }": /takes only kill, pause/,
  };
  for (const [step, message] of Object.entries(refusals)) await assert.rejects(checked(item, step), message);
  await assert.rejects(checked("{ api: true }", "{ kill: controller }"), /needs the traffic \{ controller: FILE \}/);
});

Deno.test("readControllerFile() takes a file from Windows, and names each mistake", async () => {
  await using stack = new AsyncDisposableStack();
  const directory = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  const read = (text: string) =>
    Deno.writeTextFile(`${directory}/c.yaml`, text).then(() => readControllerFile(`${directory}/c.yaml`));
  await Deno.copyFile(`${example}/site.yaml`, `${directory}/site.yaml`);
  const probe = "probe: { create: site.yaml, until: condition=Ready }";
  const file = await read(`\uFEFFcommand: ./manager --x\r\n${probe}\r\n`);
  assert.deepEqual([file.command, file.directory, file.replicas], [["sh", "-c", "./manager --x"], directory, 1]);
  const refusals = {
    "": /is empty/,
    [probe]: /needs command/,
    "command: a": /needs probe/,
    [`command: a\nreplica: 2\n${probe}`]: /line 2.*replicas/,
    [`command: a\nreplicas: 0\n${probe}`]: /line 2/,
    [`command: a\nmanifests: [gone]\n${probe}`]: /gone/,
    "command: a\nprobe: { create: site.yaml, until: Ready }": /such as condition=Ready/,
    "command: a\nprobe: { create: site.yaml, until: jsonpath={.a} }": /line 2/,
    [`command: a\nprobe: { create: ${example}/../hello.yaml, until: condition=Ready }`]: /takes one object/,
  };
  for (const [text, message] of Object.entries(refusals)) await assert.rejects(read(text), message, text);
});

Deno.test("a probe's until is met as that of kubectl wait is", () => {
  const object = { metadata: {}, status: { n: 3, conditions: [{ type: "Ready", status: "True" }] } };
  const isMet = (text: string) => whyNotMet(object, parseWaitCondition(text)) === null;
  const filter = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}';
  const met = [
    "condition=ready",
    "jsonpath={.status.n}",
    "jsonpath='{.status.n}'=3",
    "jsonpath=status.n=3",
    `${filter}=True`,
  ];
  assert.deepEqual(met.filter((text) => !isMet(text)), []);
  assert.deepEqual(["condition=Ready=false", "jsonpath={.status.m}", "jsonpath={.status.n}=4"].filter(isMet), []);
  for (const text of ["delete", "condition=", "jsonpath=", "jsonpath={.a}=", "jsonpath={.a}=1=2", "jsonpath={.a[}"]) {
    assert.throws(() => parseWaitCondition(text), { name: "ValueError" }, text);
  }
});
