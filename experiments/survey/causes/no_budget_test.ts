import assert from "node:assert/strict";
import { allDown, app, budget, fixture } from "../testing.ts";
import { noBudget } from "./no_budget.ts";

Deno.test("noBudget offers a budget, unless there is one or the input may have left it out", async () => {
  const web = await fixture([app()], { knowsBudgets: true });
  assert.match(
    web.claim(noBudget, "several evicted", allDown),
    /^error.*0 of 2 .*maxUnavailable:1,selector:{matchLabels:{app:web/,
  );
  assert.match(web.claim(noBudget, "several evicted"), /^warning/);
  assert.match((await fixture()).claim(noBudget, "several evicted", allDown), /^warning.*budgets in the input\.$/);
  assert.equal((await fixture([app(), budget()])).claim(noBudget, "several evicted"), "");
});
