/** A live demo plays one step after another on the same cluster. These tests do that on a simulated one. */
import assert from "node:assert/strict";
import { englishOf } from "../../addons/dashboard/mod.ts";
import { isDisturbed } from "./balance.ts";
import { readSitePlan } from "./site.ts";
import { Tour } from "./tour.ts";
import { DemoSession } from "./virtual/session.ts";

const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});

Deno.test("each step of the tour starts from the same cluster, whatever the one before it has left", async () => {
  const session = await DemoSession.start(plan, { seed: 1, step: -1, actions: [] });
  const { subject, story } = session;
  const tour = new Tour(plan.steps, { subject, story, ready: Promise.resolve() });
  const account = new Map<number, string>();
  async function wait(seconds: number, isOver = () => false): Promise<void> {
    await session.advance(session.atMs + 1_000 * seconds, isOver);
    for (const line of story.narrator.lines) account.set(line.id, englishOf(line));
  }
  function play(title: string): void {
    account.clear();
    const index = plan.steps.findIndex((each) => each.title.en === title);
    assert.ok(index >= 0, title);
    subject.world.schedule(0, () => void tour.play(index));
  }
  const zonesOfWeb = () =>
    story.view.podsOf({ resource: "deployments", namespace: "default", name: "web" })
      .map(({ spec }) => story.view.zoneOf(spec?.nodeName ?? "")).sort();
  const told = () => [...account.values()].join("\n");

  await wait(2);
  const spread = zonesOfWeb();
  assert.deepEqual([isDisturbed(story), new Set(spread).size], [false, 3]);
  session.add({ kind: "command", line: "kubectl drain worker-1 --ignore-daemonsets --delete-emptydir-data" });
  await wait(15);
  session.add({ kind: "command", line: "chaos partition worker-2" });
  await wait(1);
  assert.deepEqual([isDisturbed(story), new Set(zonesOfWeb()).size], [true, 2]);

  play("A bad update is rolled back");
  await wait(120, () => tour.view().command.includes("apply"));
  assert.deepEqual([story.view.faults.faults, zonesOfWeb()], [[], spread]);
  assert.ok(story.view.nodes.list().every(({ spec }) => !spec?.unschedulable));

  // The presenter leaves before the rollback, which the next step then makes up for.
  await wait(3);
  play("A bad update is rolled back");
  await wait(5);
  assert.match(told(), /kubectl rollout undo deployment\/web/);
  assert.equal(tour.view().state, "running");
  await wait(120, () => tour.view().state !== "running");
  assert.equal(tour.view().state, "done");
  assert.match(`${tour.view().conclusion.map(englishOf)}`, /^web: (none|0|all)/);
  assert.equal(tour.play(plan.steps.length), false);
});
