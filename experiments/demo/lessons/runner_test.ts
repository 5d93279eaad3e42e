import { deepStrictEqual as equal } from "node:assert/strict";
import type { TerminalEntry } from "../../../addons/dashboard/demo_types.ts";
import { deployments } from "../../../api/resources.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import type { Model } from "../images/types.ts";
import { Narrator } from "../narrator.ts";
import { LessonRunner } from "./runner.ts";
import type { LessonPart } from "./types.ts";

/** Starts a lesson after the reader has run `kubectl get pods`. The casts leave out what these lessons do not use. */
async function play(cluster: ScriptedCluster, ...given: Partial<LessonPart>[]) {
  const { subject, view, time } = cluster;
  const parts = given.map((part) => ({ hints: [], checks: [], holdMs: 0, ...part }) as LessonPart);
  const entries: TerminalEntry[] = [];
  const type = (line: string, exitCode: number | null) =>
    entries.push({ id: entries.length + 1, line, output: "", exitCode });
  type("kubectl get pods", 0);
  const narrator = new Narrator();
  const deps = { subject, view, narrator, model: {} as Model, terminal: () => entries };
  const runner = new LessonRunner({ hasApplication: false, offered: [], files: [], parts }, deps);
  await cluster.outcomeOf(runner.start("cluster"), 0);
  async function stateAfter(ms: number): Promise<string> {
    await time.advance(ms);
    const { partIndex, isPassed, missing } = runner.view();
    return [partIndex, ...isPassed ? ["passed"] : missing.flatMap(({ sentence, values }) => [sentence, ...values])]
      .join(" ");
  }
  return { runner, narrator, type, stateAfter };
}

Deno.test("a part's command must succeed after the part began, in any of its usual spellings", async () => {
  using cluster = await ScriptedCluster.start();
  const { runner, type, stateAfter } = await play(cluster, { run: "kubectl get pods" }, {});
  runner.next();
  equal(await stateAfter(250), "0");
  const attempts = [
    ["kubectl get nodes", 0, "0 needsSameCommand"],
    ["kubectl get pods", null, "0"],
    ["kubectl get pods", 1, "0 needsCommand"],
    ["k  get pods ", 0, "0 passed"],
  ] as const;
  for (const [line, exitCode, expected] of attempts) {
    type(line, exitCode);
    equal(await stateAfter(250), expected);
  }
  equal(runner.isFinished, false);
  for (let i = 0; i < 2; i++) runner.next();
  equal([await stateAfter(0), runner.isFinished], ["1 passed", true]);
});

Deno.test("an event counts for a part only if it came after the previous part passed, and then has to hold", async () => {
  using cluster = await ScriptedCluster.start();
  const checks = [{ event: "pod-ready" }] as const;
  const { runner, narrator, stateAfter } = await play(cluster, { checks }, { checks, holdMs: 1_000 });
  const tell = () => narrator.say(0, { sentence: "podReady", values: [], tone: "warn" });
  equal(await stateAfter(250), "0 needsEvent");
  tell();
  equal(await stateAfter(250), "0 passed");
  runner.next();
  equal(await stateAfter(2_000), "1 needsEvent");
  tell();
  equal([await stateAfter(1_000), await stateAfter(250)], ["1 needsEvent", "1 passed"]);
});

Deno.test("a part that explains a component passes once that was reached, and then has it as its focus", async () => {
  using cluster = await ScriptedCluster.start();
  const { runner, stateAfter } = await play(cluster, { checks: [{ reached: "apiserver" }] }, {
    checks: [{ reached: "etcd" }],
  }, { checks: [{ reached: "etcd" }, { reached: "scheduler" }] });
  equal([await stateAfter(0), runner.view().focus], ["0 needsComponent apiserver", undefined]);
  await cluster.put(deployments, "web", {});
  equal([await stateAfter(250), runner.view().focus], ["0 passed", "apiserver"]);
  runner.next();
  equal(runner.isPassed, true);
  runner.next();
  equal(await stateAfter(250), "2 needsComponent scheduler");
  equal(runner.view().earlier.map(({ focus }) => focus), ["apiserver", "etcd"]);
});
