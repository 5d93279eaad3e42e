import assert from "node:assert/strict";
import { getPath } from "../../api/json_value.ts";
import { conditionsWithDisruption, expireDisruption } from "./disruption_target.ts";

Deno.test("expireDisruption() clears a stale DisruptionTarget condition after two minutes, unless the pod is terminating", () => {
  const marked = (reason: string, metadata = {}) => ({
    metadata,
    status: { conditions: conditionsWithDisruption({}, { reason, message: "" }, 0) ?? [] },
  });
  assert.deepEqual(expireDisruption(marked("Eviction"), 20_000), { actions: [], requeueAfterMs: 100_000 });
  const afterStep = expireDisruption(marked("Eviction"), 3_620_000, (timeMs) => timeMs + 3_600_000);
  assert.deepEqual(afterStep, { actions: [], requeueAfterMs: 100_000 }, "a step of the clock does not count");
  const [action] = expireDisruption(marked("Eviction"), 120_000).actions;
  assert.match(JSON.stringify(getPath(action, "patch")), /"type":"DisruptionTarget","status":"False"/);
  assert.deepEqual(expireDisruption(marked("TerminationByKubelet"), 120_000), { actions: [] });
  assert.deepEqual(expireDisruption(marked("Eviction", { deletionTimestamp: "now" }), 120_000), { actions: [] });
});
