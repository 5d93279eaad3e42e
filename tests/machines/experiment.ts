/** `chaos run machine-loss`, and what it leaves when it is ended early. */
import assert from "node:assert/strict";
import { exists, listDirectory } from "../../cluster/system/files.ts";
import type { ScenarioReport } from "../../experiments/chaos/scenario_json.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { processesUnder, TestHome } from "../e2e/harness.ts";

export function defineExperimentTests(): void {
  Deno.test("experiment: machine-loss passes, and cleans up however it ends", async (t) => {
    await using test = await TestHome.make();
    const directory = `${test.home}/clusters/.machine-loss`;
    const command = ["chaos", "run", "machine-loss", "--repeat", "1", "--load", "20"];
    const waiting = { timeoutMs: 180_000, intervalMs: 100 };
    const untilRuns = (name: string) =>
      until(() => exists(`${directory}/${name}/clusters/${name}/run/state.json`), waiting);
    const untilClean = () =>
      until(async () => !exists(directory) && (await processesUnder(test.home)).length === 0, waiting);
    await t.step("a second concurrent run is refused, and Ctrl-C cleans up", async () => {
      const running = test.start(command);
      await untilRuns("b");
      assert.match((await test.cluster(command)).stderr, /Another machine-loss experiment is running/);
      running.kill("SIGINT");
      assert.equal((await running.status).code, 130);
      assert.deepEqual([await listDirectory(directory), await processesUnder(test.home)], [null, []]);
    });
    await t.step("the experiment is cleaned up after its command is killed", async () => {
      const running = test.start(command);
      await untilRuns("a");
      running.kill("SIGKILL");
      await running.status;
      await untilClean();
    });
    await t.step("the next run cleans up after both of the experiment's processes are killed", async () => {
      const running = test.start(command);
      await untilRuns("a");
      running.kill("SIGSTOP");
      const own = (await processesUnder(test.home)).filter((line) => line.includes(" chaos run "));
      assert.equal(own.length, 2);
      for (const line of own) Deno.kill(parseInt(line), "SIGKILL");
      await running.status;
      const { code, stdout, stderr } = await test.cluster([...command, "-o", "json"], { timeoutMs: 400_000 });
      assert.equal(code, 0, stdout + stderr);
      const report: ScenarioReport = JSON.parse(stdout);
      assert.deepEqual([report.conclusion, report.kills, report.newLeaderMs.count], ["green", 1, 1]);
      await untilClean();
    });
  });
}
