import assert from "node:assert/strict";
import { bootIdOf } from "./boot_id.ts";

const facts = { node: "worker-1", hostBootId: "1d0c6f0e-host", powerLostAtMs: undefined };

Deno.test("bootIdOf() gives a UUID that differs by node, by the host's boot and by each loss of power", () => {
  const changes = [{}, { node: "worker-2" }, { hostBootId: "other" }, { powerLostAtMs: 1 }, { powerLostAtMs: 2 }];
  const ids = changes.map((change) => bootIdOf({ ...facts, ...change }, bootIdOf(facts)));
  assert.equal(new Set(ids).size, changes.length);
  for (const id of ids) assert.match(id, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/);
});

Deno.test("bootIdOf() keeps the reported ID through an upgrade, which forgets the losses of power", () => {
  for (const reported of [bootIdOf({ ...facts, powerLostAtMs: 1 }), facts.hostBootId]) {
    assert.equal(bootIdOf(facts, reported), reported);
  }
});
