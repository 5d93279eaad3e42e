/** The judge of the probe `controller`: its column must agree with what the example operator logs about itself. */
import assert from "node:assert/strict";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { root, run, succeeded, TestHome } from "../e2e/harness.ts";
import { upstreamPrograms } from "../long/upstream.ts";

const example = `${root}examples/operator`;

/** Returns the times at which the operator says that it has finished a Site, by its own clock. */
async function publishedAtMs(files: readonly string[]): Promise<number[]> {
  const lines = (await Promise.all(files.map((file) => Deno.readTextFile(file)))).join("\n").split("\n");
  // A line begins with the seconds since the fault, and the run is measured from a second before that.
  return lines.filter((line) => line.includes("Published the site") && parseFloat(line) > -2)
    .map((line) => Date.parse(JSON.parse(line.slice(line.indexOf("{"))).ts)).sort((a, b) => a - b);
}

for (const subject of ["sauropod", "kubernetes"]) {
  const programs = ["go", ...subject === "kubernetes" ? upstreamPrograms() : []];
  testWith(programs, `on ${subject}, the controller's column agrees with its log in each of its cases`, async () => {
    await using test = await TestHome.make();
    const { home } = test;
    succeeded(
      await run(`${root}.ci/go`, ["build", "-o", `${home}/operator`, "."], { cwd: example, timeoutMs: 600_000 }),
    );
    succeeded(await run("cp", ["-r", "controller.yaml", "site.yaml", "config", home], { cwd: example }));
    const flags = ["--subject", subject, "--timers", "upstream", "--cases", "controller", "--load", "1"];
    const ran = await test.cluster(
      ["chaos", "run", "control-plane", ...flags, "--controller", `${home}/controller.yaml`, "--out", `${home}/out`],
      { timeoutMs: 600_000 },
    );
    console.log(succeeded(ran));
    const { runs }: ExperimentReport = JSON.parse(await Deno.readTextFile(`${home}/out/report.json`));
    const wrong: string[] = [];
    for (const { variant, availability, logs } of runs) {
      const { downMs, intervalMs, lateMs } = availability?.controller ?? assert.fail(`${variant} was not measured`);
      const times = await publishedAtMs(logs.map(({ file }) => `${home}/out/${file}`));
      const gaps = times.slice(1).map((atMs, i) => atMs - (times[i] ?? atMs));
      const loggedMs = gaps.filter((ms) => ms > intervalMs + lateMs).reduce((sum, ms) => sum + ms, 0);
      const figures = `${variant}: the column has ${downMs} ms, and the log ${loggedMs} ms`;
      console.log(figures);
      // The log's resolution is the time between two objects. No standby takes over much before the Lease's 15 s.
      if (Math.abs(downMs - loggedMs) > 2 * intervalMs + lateMs || loggedMs < 12_000) wrong.push(figures);
    }
    assert.deepEqual(wrong, []);
    assert.deepEqual(
      runs.map(({ case: own, controller }) => [own?.fault, controller?.restarts, controller?.twoWriters.length !== 0]),
      [["kill", 1, false], ["pause", 1, true], ["partition", 1, false], ["shutdown", 1, false]],
    );
  });
}
