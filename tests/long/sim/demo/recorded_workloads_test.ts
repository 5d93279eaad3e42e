/** tests/soak/demo_workloads_test.ts records these answers. A change to the generator needs a new recording. */
import assert from "node:assert/strict";
import type { Answers } from "../../../demo_judge/workloads/answers.ts";
import { differencesOf, playOnPage, refused } from "../../../demo_judge/workloads/page.ts";
import { generateSequence } from "../../../demo_judge/workloads/sequence.ts";

Deno.test("the page answers generated commands as real containers did", async () => {
  const recorded: Record<string, Answers[]> = JSON.parse(
    await Deno.readTextFile(new URL("../../../demo_judge/workloads/testdata/answers.json", import.meta.url)),
  );
  const sequences = Object.keys(recorded).map((seed) => generateSequence(Number(seed)));
  assert.ok(Object.values(recorded).flat().length >= 30);
  const pages = await playOnPage(sequences);
  for (const [index, { seed, rounds }] of sequences.entries()) {
    for (const [round, live] of recorded[seed]?.entries() ?? []) {
      const page = pages[index]?.[round];
      assert.ok(page !== undefined && page.warning === undefined, `seed ${seed}: ${page?.warning}`);
      assert.ok(!page.questions.includes(refused), `seed ${seed}`);
      assert.deepEqual(differencesOf(page, live, rounds[round]?.questions ?? []), [], `seed ${seed}`);
    }
  }
});
