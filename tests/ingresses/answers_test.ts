import assert from "node:assert/strict";
import { readRecording, recordedAnswers, recordedPath } from "./answers.ts";
import { Comparison } from "./compare.ts";
import { generateConfiguration } from "./generate.ts";
import { plannedAnswers } from "./planned.ts";

Deno.test("generated sets of Ingresses route each request as they did under ingress-nginx", async () => {
  const recorded = Object.entries(await readRecording(recordedPath));
  assert.ok(recorded.length > 0);
  const comparison = new Comparison();
  const differences = recorded.flatMap(([number, answers]) => {
    const sets = generateConfiguration(Number(number));
    return comparison.add(sets, recordedAnswers(answers, sets), plannedAnswers(sets));
  });
  assert.equal(differences.join("\n"), "");
});
