import assert from "node:assert/strict";
import { englishOf, type WorkerMessage } from "../../../../addons/dashboard/mod.ts";
import { readSitePlan } from "../../../../experiments/demo/site.ts";
import { Player } from "../../../../experiments/demo/virtual/player.ts";
import { DemoSession } from "../../../../experiments/demo/virtual/session.ts";
import { programFile } from "../../../../platform/program/mod.ts";
import { pressAtRandom } from "../../../sim/demo/presses.ts";

const plan = JSON.parse(JSON.stringify(await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {})));

Deno.test("every sentence of the demo is true after a seeded sequence of its buttons", async () => {
  const { sentenceCount, falsehoods } = await pressAtRandom(plan, 3);
  assert.deepEqual(falsehoods, []);
  assert.ok(sentenceCount > 20);
});

Deno.test("going back in the virtual demo replays the same moment, and the API is not said to work without a quorum", async () => {
  const stop = new AbortController();
  let onView = (_: WorkerMessage & { kind: "view" }) => {};
  // The clock makes each slice of the simulation end at another task.
  let realMs = 0;
  const player = new Player(plan, {
    now: () => realMs += 0.37,
    sleep: async () => {},
    post: (message) =>
      message.kind === "error" ? assert.fail(message.message) : message.kind === "view" && onView(message),
  });
  const running = player.run(stop.signal);
  const ask = (request: Parameters<Player["request"]>[0]) =>
    new Promise<WorkerMessage & { kind: "view" }>((resolve) => {
      onView = resolve;
      player.request(request);
    });
  await ask({ kind: "open", script: { seed: 1, step: -1, actions: [] }, atMs: 1_000, isPaused: true });
  await ask({ kind: "act", action: { kind: "command", line: "chaos partition zone=zone-a" } });
  await ask({ kind: "act", action: { kind: "command", line: "chaos kill zone=zone-b" } });
  const first = await ask({ kind: "seek", atMs: 8_000 });
  const earlier = await ask({ kind: "seek", atMs: 500 });
  const again = await ask({ kind: "seek", atMs: 8_000 });
  stop.abort();
  await running;
  assert.deepEqual(earlier.plane.lostNodes, {});
  assert.deepEqual(again, first);
  assert.deepEqual(first.plane.lostNodes, { "worker-1": "cut off", "worker-2": "off" });
  assert.equal(first.plane.story?.stage?.isApiWorking, false);
  assert.doesNotMatch(`${first.plane.story?.account.map(englishOf)}`, /API works/);
});

Deno.test("the demo counts the first requests beside a finished Job, and waits for a slow pod before its summary", async () => {
  const file = [programFile("tests/sim/demo/testdata/with_job.yaml")];
  const own = await readSitePlan({ file, tour: undefined, workers: 3 }, () => {});
  const actions = [{ kind: "command", line: "kubectl delete pods -l app=shop --wait=false", atMs: 1_000 }] as const;
  const session = await DemoSession.start(own, { seed: 1, step: -1, actions });
  await session.advance(20_000);
  const summary = session.story.narrator.lines.filter(({ isSummary }) => isSummary).map(englishOf).join(" ");
  assert.match(summary, /^shop: \d+ of \d+ requests failed, within \d+ s\. New pods that became ready: 1\.$/);
});

Deno.test("a step of a tour lets its own traffic succeed before its fault, so that the whole outage is counted", async () => {
  const file = [programFile("tests/sim/demo/testdata/with_job.yaml")];
  const tour = programFile("tests/sim/demo/testdata/kill_at_once.yaml");
  const own = await readSitePlan({ file, tour, workers: 3 }, () => {});
  const session = await DemoSession.start({ ...own, traffic: [] }, { seed: 1, step: 0, actions: [] });
  await session.advance(25_000);
  assert.match(
    `${session.view().story?.tour?.conclusion.map(englishOf)}`,
    /^shop: \d{3} of \d{3} requests have failed/,
  );
});

Deno.test("a step of a tour waits for an object's condition", async () => {
  const tour = programFile("tests/sim/demo/testdata/wait_for_condition.yaml");
  const own = await readSitePlan({ file: undefined, tour, workers: 3 }, () => {});
  const session = await DemoSession.start({ ...own, objects: [], traffic: [] }, { seed: 1, step: 0, actions: [] });
  await session.advance(4_000);
  assert.match(`${session.story.narrator.lines.map(englishOf)}`, /kubectl uncordon worker-1/);
});
