import assert from "node:assert/strict";
import { readSitePlan } from "../site.ts";
import { DemoSession } from "./session.ts";
import { isAbridgeable } from "./simulation_kind.ts";

const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});
const scriptOf = (line: string, step = -1) => ({
  seed: 1,
  step,
  actions: [{ kind: "command", line, atMs: 1 } as const],
});

Deno.test("only a fault that may reach the control plane needs the full simulation", () => {
  const isAbridged = (line: string, step?: number) => isAbridgeable(plan, scriptOf(line, step));
  assert.deepEqual(plan.steps.map((_, step) => isAbridged("", step)), [
    true,
    true,
    true,
    true,
    true,
    false,
    false,
    false,
  ]);
  assert.ok(isAbridged("sauropod chaos pause worker-1 --for 30s; chaos heal"));
  for (
    const targets of [
      "leader",
      "zone=zone-a; chaos kill zone=zone-b",
      "worker-1,store-0",
      "$target",
      "control-plane-0 --for 5s",
    ]
  ) {
    assert.equal(isAbridged(`chaos status; chaos kill ${targets}`), false, targets);
  }
});

Deno.test("Services keep their addresses and node ports in the replay that a fault of the store asks for", async () => {
  const specsOf = ({ story }: DemoSession) => story.view.services.list().map(({ spec }) => spec);
  const abridged = await DemoSession.start(plan, scriptOf("kubectl expose deployment web --name=own --type=NodePort"));
  await abridged.advance(500);
  abridged.add({ kind: "command", line: "chaos kill leader" });
  assert.ok(abridged.needsReplay);
  const full = await DemoSession.start(plan, abridged.script);
  await full.advance(1_000);
  assert.deepEqual(full.terminal.map(({ exitCode }) => exitCode), [0, 0]);
  assert.deepEqual(full.terminal.map(({ output }) => output.includes("was replayed")), [false, true]);
  assert.deepEqual(specsOf(full), specsOf(abridged));
});

Deno.test("the loss of one zone needs no replay, so the reader's pods stay where they were", async () => {
  const session = await DemoSession.start(plan, {
    ...scriptOf("kubectl create deployment n --image=nginx --replicas=3"),
    isCourse: true,
  });
  await session.advance(5_000);
  session.add({ kind: "command", line: "sauropod chaos kill zone=zone-a" });
  assert.equal(session.needsReplay, false);
  await session.advance(100_000);
  const { isApiWorking, workloads } = session.story.stage();
  assert.deepEqual([isApiWorking, workloads.map(({ ready }) => ready)], [true, [2]]);
});

Deno.test("one target, traffic or command that may reach the control plane is enough for the full simulation", () => {
  const fault = (verb: string, ...targets: string[]) => ({
    steps: [{ kind: "fault", request: { verb, targets, options: {} } }],
  });
  const cases: [object, boolean][] = [
    [fault("partition", "worker-1", "worker-2"), true],
    [fault("partition", "worker-1", "store-0"), false],
    [fault("disk-full", "worker-1"), false],
    [{ traffic: [{ kind: "api" }] }, false],
    [{ traffic: [{ kind: "store" }] }, false],
  ];
  for (const [fields, expected] of cases) {
    const steps = plan.steps.slice(0, 1).map((step) => ({ ...step, ...fields }));
    assert.deepEqual(isAbridgeable({ ...plan, steps }, scriptOf("", 0)), expected, JSON.stringify(fields));
  }
  for (
    const line of [
      "echo leader | xargs chaos kill",
      "chaos partition worker-1 store-0",
      "chaos kill zone=a; chaos pause zone=a",
    ]
  ) {
    const actions = ["ls", line].flatMap((each) => scriptOf(each).actions);
    assert.deepEqual(isAbridgeable(plan, { ...scriptOf(""), actions }), false, line);
  }
});
