import assert from "node:assert/strict";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { differencesOf, readCorpus, titleOf } from "../released/corpus.ts";
import { type Outcome, outcomesOf } from "../released/outcomes.ts";
import type { Scenario } from "../released/scenarios.ts";
import { releaseMissing } from "./released.ts";

const corpus = readCorpus();
/** Releases often show the same command with the same examples, which today's code then runs only once. */
const outcomesByInput = new Map<string, Promise<Outcome[]>>();

/** Identifies the commands and the examples that they name. Experiments may also read the manifests in `examples/`. */
async function inputOf({ release, commands }: Scenario): Promise<string> {
  const entries = succeeded(await run("git", ["ls-tree", release, "examples/"])).trim().split("\n");
  const read = entries.filter((entry) => {
    const [, path = ""] = entry.split("\t");
    return path.endsWith(".yaml") || commands.flat().some((arg) => arg.includes(path));
  });
  return JSON.stringify([commands, read]);
}

for (
  const [release, scenarios] of Map.groupBy(corpus.scenarios.filter((each) => each.isVirtual), (each) => each.release)
) {
  const title = `the commands of ${release} that need no cluster keep their exit codes and fields`;
  Deno.test(skipIf(await releaseMissing(release), title), async (t) => {
    for (const scenario of scenarios) {
      await t.step(titleOf(scenario), async () => {
        const input = await inputOf(scenario);
        const outcomes = await outcomesByInput.getOrInsertComputed(input, () => outcomesOf(scenario, "current"));
        assert.deepEqual(differencesOf(corpus, scenario, outcomes), []);
      });
    }
  });
}
