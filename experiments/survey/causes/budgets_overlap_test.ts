import assert from "node:assert/strict";
import { app, budget, fixture } from "../testing.ts";
import { budgetsOverlap } from "./budgets_overlap.ts";

Deno.test("budgetsOverlap offers to delete the budget that covers the fewest workloads", async () => {
  const web = await fixture([app(), app({ name: "other" }), budget(), budget({ selector: {} }, "all")]);
  assert.match(
    web.claim(budgetsOverlap, "not evicted", {}, web.refusal("several budgets")),
    /^error poddisruptionbudget\/web: .*several budgets.*patch:delete/,
  );
  assert.equal(web.claim(budgetsOverlap, "not evicted", {}, web.refusal("exhausted")), "");
});
