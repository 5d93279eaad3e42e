import { match, notStrictEqual as notEqual } from "node:assert/strict";
import { catchInCore, catchInSimulator, coreRules, simBounds } from "./mutant_table.ts";
import { mutantNames } from "./mutants.ts";

for (const mutant of mutantNames) {
  const [seeds, saying] = simBounds[mutant];
  Deno.test(`the store simulator's checkers detect the mutant ${mutant} within ${seeds} seeds`, async () => {
    const caught = await catchInSimulator(mutant);
    notEqual(caught.by, null, `${mutant} survived`);
    match(caught.saying, saying);
  });
}

for (const rule of coreRules) {
  Deno.test(`the simulator detects a Raft core without the rule ${rule[0]}`, () => {
    notEqual(catchInCore(rule).by, null);
  });
}
