import assert from "node:assert/strict";
import { scriptLimits } from "../../../addons/dashboard/demo_types.ts";
import { readSitePlan } from "../site.ts";
import { DemoSession } from "./session.ts";

Deno.test("a session is busy while a command runs, keeps 30 commands, and ends at its limit of actions", async () => {
  const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 1 }, () => {});
  const session = await DemoSession.start(plan, { seed: 1, step: -1, isCourse: true, actions: [] });
  async function act(action: Parameters<DemoSession["add"]>[0], ms = 1): Promise<void> {
    session.add(action);
    await session.advance(session.atMs + ms);
  }
  for (let i = 0; i < 30; i++) await act({ kind: "command", line: "" }, 10);
  assert.deepEqual(session.isBusy, false);
  await act({ kind: "command", line: "vi notes" }, 100);
  assert.deepEqual([session.isBusy, session.terminal.length, session.editing?.name], [true, 30, "notes"]);
  await act({ kind: "closeEditor" }, 100);
  assert.deepEqual([session.isBusy, session.editing], [false, undefined]);
  session.story.narrator.disturb(session.subject.platform.clock.monotonic());
  assert.deepEqual(session.isBusy, true);

  const rest = Array.from({ length: scriptLimits.actions - 33 }, () => ({ kind: "next", atMs: session.atMs } as const));
  session.script = { ...session.script, actions: [...session.script.actions, ...rest] };
  await session.advance(session.atMs + 1);
  await act({ kind: "next" });
  assert.throws(() => session.add({ kind: "next" }), /A run ends after 1000 actions/);
});
