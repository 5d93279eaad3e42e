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

Deno.test("budgetsOverlap blames the narrowest budget wherever it is listed, and the later of two equal ones", async () => {
  const web = await fixture([
    app(),
    app({ name: "other" }),
    budget({}, "a"),
    budget({}, "b"),
    budget({ selector: {} }, "c"),
  ]);
  const { refusal } = web.refusal("several budgets");
  for (const budgets of [refusal.budgets, refusal.budgets.toReversed()]) {
    assert.match(
      web.claim(budgetsOverlap, "not evicted", {}, { refusal: { ...refusal, budgets } }),
      /^error poddisruptionbudget\/b:/,
    );
  }
});
