/** Runs the judge of tests/demo_judge/commands, with CONSOLE_SEEDS seeds from CONSOLE_SEED on. */
import { ok } from "node:assert/strict";
import { fetchedTool, kubectlTool } from "../../cli/npm_tools.ts";
import { requireSpec } from "../../cluster/directory/mod.ts";
import { adminTransport, cliPlatform } from "../../cluster/host/access/mod.ts";
import { liveSubject } from "../../experiments/engine/subjects/live.ts";
import { CommandJudge } from "../demo_judge/commands/judge.ts";
import { TestHome } from "../e2e/harness.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";

const firstSeed = numberVariable("CONSOLE_SEED", 1);
const seeds = seedsOfVariable("CONSOLE_SEEDS", 3, firstSeed);

Deno.test("the console prints what kubectl prints, exits as it does, and leaves the same objects", async (t) => {
  const tool = await fetchedTool(kubectlTool);
  await using home = await TestHome.make();
  // kubectl quotes the name of its own file in some messages.
  const program = `${home.home}/kubectl`;
  await Deno.symlink(tool, program);
  await home.clusterOk("up", "--all-in-one", "--workers=2", "--runtime=hollow");
  Deno.env.set("SAUROPOD_HOME", `${home.home}/clusters`);
  const spec = await requireSpec("default");
  const platform = cliPlatform();
  await using subject = liveSubject(spec, platform);
  // A subject leaves its connections open, so the test brings a transport that it can close.
  const transport = adminTransport(spec, platform);
  using _connections = { [Symbol.dispose]: () => transport.close() };
  using judge = new CommandJudge({ ...subject, transport }, {
    program,
    env: { ...home.env, TZ: "UTC" },
    cwd: home.home,
  });
  const step = (name: string, work: () => Promise<void>) =>
    t.step(name, async () => {
      await work();
      const differences = judge.differences.splice(0);
      ok(differences.length === 0, differences.join("\n"));
    });
  await step("the fixed lines", () => judge.runFixedLines());
  for (const seed of seeds) await step(`seed ${seed}`, () => judge.runSeed(seed));
  console.log(judge.counts);
});
