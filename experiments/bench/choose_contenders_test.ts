import assert from "node:assert/strict";
import { type ContenderOptions, contendersOf } from "./choose_contenders.ts";
import { bench } from "./test_run.ts";

Deno.test("each command gets its own --scheduler-name, or all get the only one", async () => {
  const namesOf = async (...schedulerName: string[]) =>
    (await contendersOf({ schedulerCommand: ["a", "b"], schedulerName }, undefined, [])).map((each) =>
      each.schedulerName
    );
  assert.deepEqual(await namesOf("north", "south"), ["north", "south"]);
  assert.deepEqual(await namesOf("north"), ["north", "north"]);
  await assert.rejects(namesOf("north", "south", "west"), /3 of --scheduler-name and 2 of --scheduler-command/);
});

Deno.test("a profile that no pod uses is named, and --scheduler-name measures it", async () => {
  const pluginConfig = [{ name: "NodeResourcesFit", args: { scoringStrategy: { type: "MostAllocated" } } }];
  const profiles = [{ schedulerName: "default-scheduler" }, { schedulerName: "tight", pluginConfig }];
  const config = JSON.stringify({
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles,
  });
  const run = (schedulerName?: string) => bench({ "config.yaml": config }, { pods: 8, nodes: 4, schedulerName });
  for (const [name, unused, nodes] of [[undefined, "tight", 4], ["tight", "default-scheduler", 1]] as const) {
    const { report } = await run(name);
    assert.ok(report.notes.some((note) => note.includes(`uses the profile ${unused} `)));
    assert.equal(report.runs[0]?.usage.nodes_in_use.end, nodes);
  }
  await assert.rejects(run("loose"), /has no such profile/);
});

Deno.test("a policy that needs virtual time is refused in a live run, and simulated only beside somebody's scheduler", async () => {
  await assert.rejects(contendersOf({ policy: ["spread", "fcfs"] }, undefined, []), /--policy fcfs needs --virtual/);
  await assert.rejects(contendersOf({ virtual: true, warmUp: 0 }, "--inflate", []), /--warm-up needs .* out --inflate/);
  await assert.rejects(contendersOf({ schedulerName: "a" }, undefined, []), /--scheduler-name goes with/);
  const simulatedIn = async (options: ContenderOptions) =>
    (await contendersOf({ policy: ["spread", "fcfs"], ...options }, undefined, [])).map((each) =>
      Boolean(each.isSimulated)
    );
  assert.deepEqual(await simulatedIn({ virtual: true, allInOne: false }), [false, false]);
  assert.deepEqual(await simulatedIn({ schedulerCommand: ["a"] }), [false, true, false]);
  const named = await contendersOf({ schedulerCommand: ["a", "b", "/bin/a", "a"] }, undefined, []);
  assert.deepEqual(named.map(({ name }) => name), ["a", "b", "a (2)", "a (3)"]);
});
