import assert from "node:assert/strict";
import { generateScenario } from "./generate.ts";
import { differencesOf, readAnswers, recordedPath, type Tally } from "./outcome.ts";
import { runSauropod } from "./sauropod.ts";

Deno.test("generated Corefiles are refused, reloaded and answer queries as they did under CoreDNS", async () => {
  const tally: Tally = new Map();
  for (const [seed, theirs] of Object.entries(await readAnswers(recordedPath))) {
    const scenario = generateScenario(Number(seed));
    assert.deepEqual(differencesOf(scenario, theirs, await runSauropod(scenario), tally), [], `seed ${seed}`);
  }
  assert.ok(tally.has("queries") && tally.has("Corefiles that both refuse"));
});
