import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { app, asManifests, budget, fixture } from "../testing.ts";
import { budgetSelectsNothing } from "./budget_selects_nothing.ts";

Deno.test("budgetSelectsNothing is an error only if it leaves a workload of manifests without a budget", async () => {
  const objects = [app(), budget({ maxUnavailable: 1, selector: { matchLabels: { app: "wbe" } } }, "typo")];
  assert.match(
    (await fixture(objects, asManifests)).atRest(budgetSelectsNothing),
    /^error.*web has no budget.*matchLabels:{app:web}/,
  );
  assert.match(
    (await fixture([...objects, budget()], asManifests)).atRest(budgetSelectsNothing),
    /^warning.*delete it\.$/,
  );
  assert.match((await fixture(objects)).atRest(budgetSelectsNothing), /^warning/);
  assert.equal((await fixture([app(), budget()])).atRest(budgetSelectsNothing), "");
});

Deno.test("budgetSelectsNothing only warns of a budget that names an operator's resource", async () => {
  const database = objectOf("example.com/v1", "Database", "pg", { spec: { replicas: 1 } });
  const objects = [app(), budget({ maxUnavailable: 1, selector: { matchLabels: { app: "pg" } } }, "pg")];
  assert.match((await fixture(objects, asManifests)).atRest(budgetSelectsNothing), /^error/);
  assert.match((await fixture([...objects, database], asManifests)).atRest(budgetSelectsNothing), /^warning/);
});
