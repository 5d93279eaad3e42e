import assert from "node:assert/strict";
import type { Damage } from "./damage.ts";
import { explain } from "./explain.ts";
import { allDown, app, blocked, budget, Fixture, fixture, lossOf, service } from "./testing.ts";
import type { Cause } from "./weakness.ts";

function verdictOn(web: Fixture, damage: Damage, list?: readonly Cause[]): string {
  return explain(damage, web.scene, list).map(({ severity, cause }) => `${severity}: ${cause}`).join();
}

Deno.test("explain() makes an error of what neither a cause nor an excuse claims", async () => {
  const web = await fixture();
  assert.equal(verdictOn(web, web.damage("down", allDown)), "error: replicas on one node");
  assert.equal(verdictOn(web, web.damage("down", allDown), []), "error: unexplained");
  assert.equal(verdictOn(web, web.damage("short", blocked("other"))), "error: unexplained");
  assert.equal(verdictOn(web, web.damage("short", blocked("own node"))), "");
});

Deno.test("explain() lowers a worst placement only in a running cluster", async () => {
  for (const isRunning of [true, false]) {
    const web = await fixture([app()], { isRunning });
    assert.match(
      verdictOn(web, web.damage("down", { ...allDown, loss: lossOf("node", { isWorstPlacement: true }) })),
      isRunning ? /^warning/ : /^error/,
    );
  }
});

Deno.test("explain() lowers the damage of a negative priority, unless it has clients or blocks a drain", async () => {
  const objects = [app({ pod: { priority: -1 } }), budget()];
  const idle = await fixture(objects);
  const called = await fixture([...objects, service()]);
  assert.match(verdictOn(idle, idle.damage("down", allDown)), /^warning/);
  assert.match(verdictOn(idle, idle.damage("not evicted", {}, idle.refusal("exhausted"))), /^error/);
  assert.match(verdictOn(called, called.damage("down", allDown)), /^error/);
});

Deno.test("explain() offers no patch of what an operator manages", async () => {
  const web = await fixture([app({ kind: "Database" })]);
  const [found] = explain(web.damage("down", allDown), web.scene);
  assert.deepEqual(found?.remedy.patches, []);
  assert.match(found?.remedy.advice ?? "", /Make that change in database\/web\.$/);
});
