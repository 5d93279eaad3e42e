import { match, strictEqual as equal } from "node:assert/strict";
import { whyUnmet } from "./conditions.ts";

function why(condition: object, observedGeneration?: number): string | null {
  const conditions = [{ type: "Other", status: "False" }, { type: "Ready", status: "True", ...condition }];
  const object = { metadata: { generation: 2 }, status: { observedGeneration, conditions } };
  return whyUnmet(object, { type: "ready", status: "true" });
}

Deno.test("a condition holds in any letter case, unless it describes an earlier generation", () => {
  for (const met of [why({}), why({}, 2), why({ observedGeneration: 2 }, 1)]) equal(met, null);
  for (const outdated of [why({}, 1), why({ observedGeneration: 1 }, 2)]) match(outdated ?? "", /has not seen/);
  equal(why({ status: "False", reason: "Syncing" }), "ready is False: Syncing");
  equal(why({ type: "Synced" }), "it has no condition ready");
});
