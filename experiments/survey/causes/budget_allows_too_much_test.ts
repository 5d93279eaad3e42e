import assert from "node:assert/strict";
import { allDown, app, budget, fixture, quorum, threeNodes } from "../testing.ts";
import { budgetAllowsTooMuch } from "./budget_allows_too_much.ts";

Deno.test("budgetAllowsTooMuch blames the budget, with an error if no pod or no quorum is left", async () => {
  const loose = budget({ minAvailable: 0 });
  const web = await fixture([app({ on: threeNodes }), loose]);
  assert.match(
    web.claim(budgetAllowsTooMuch, "several evicted", allDown),
    /^error poddisruptionbudget.*minAvailable 0 allows that\..*minAvailable:null,maxUnavailable:1/,
  );
  assert.match(web.claim(budgetAllowsTooMuch, "several evicted", { lowest: 1 }), /^warning.*1 of 3 .*no majority/);
  const store = await fixture([app(quorum), loose]);
  assert.match(store.claim(budgetAllowsTooMuch, "several evicted", { lowest: 1 }), /^error/);
  assert.match(store.claim(budgetAllowsTooMuch, "several evicted", { lowest: 2 }), /^warning.*allows that\./);
  assert.equal((await fixture()).claim(budgetAllowsTooMuch, "several evicted"), "");
});
