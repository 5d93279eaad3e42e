import assert from "node:assert/strict";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { readCorpus, replay, titleOf } from "../released/corpus.ts";
import { releaseMissing } from "./released.ts";

const corpus = readCorpus();

for (
  const [release, scenarios] of Map.groupBy(corpus.scenarios.filter((each) => each.isVirtual), (each) => each.release)
) {
  const title = `the commands of ${release} that need no cluster keep their exit codes and fields`;
  Deno.test(skipIf(await releaseMissing(release), title), async (t) => {
    for (const scenario of scenarios) {
      await t.step(titleOf(scenario), async () => assert.deepEqual(await replay(corpus, scenario), []));
    }
  });
}
