import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { app, budget, fixture, threeNodes } from "../testing.ts";
import { belowBudget } from "./below_budget.ts";

Deno.test("belowBudget claims too few pods for a budget, unless preemption took them", async () => {
  const web = await fixture([app({ on: threeNodes }), budget({ minAvailable: 2 })]);
  const details = { needs: 2, budget: must(web.workload.budgets[0], "it has one") };
  assert.match(
    web.claim(belowBudget, "too few", { lowest: 1 }, details),
    /^error: One lost node leaves 1 of its 3 .* asks for 2\..*maxSkew:1/,
  );
  assert.equal(web.claim(belowBudget, "too few", {}, { needs: 2 }), "");
  assert.equal(web.claim(belowBudget, "too few", { preemptedBy: web.workload, spared: 2 }, details), "");
  assert.match(web.claim(belowBudget, "too few", { preemptedBy: web.workload, spared: 1 }, details), /^error/);
});
