import assert from "node:assert/strict";
import { readResponse } from "../servers.ts";
import { compareOutcomes, firstPass } from "./outcomes.ts";
import type { Outcome } from "./player.ts";

async function outcome(operation: string, hooks: string, message = ""): Promise<Outcome> {
  const response = await readResponse(Response.json({ kind: "Status", message }, { status: 403 }));
  return { response, reviews: hooks.split(" ").map((hook) => ({ hook, request: { operation } })) };
}

Deno.test("only Kubernetes may repeat its calls of webhooks, and only for an update or a deletion", async () => {
  async function differs(operation: string, theirHooks: string, ourHooks: string): Promise<boolean> {
    const ours = await outcome(operation, ourHooks);
    return compareOutcomes(firstPass(await outcome(operation, theirHooks), ours), ours).length > 0;
  }
  assert.equal(await differs("DELETE", "m0 v1 v0 m0 v0 v1", "m0 v0 v1"), false);
  assert.equal(await differs("UPDATE", "m0 v0", "m0 v0 v0"), true);
  assert.equal(await differs("CREATE", "v0 v0", "v0"), true);
  assert.equal(await differs("CONNECT", "m0 m0", "m0"), true);
});

Deno.test("refusals by different quotas are a difference", async () => {
  const refusal = (quota: string) => outcome("CREATE", "v0", `exceeded quota: ${quota}`);
  assert.notDeepEqual(compareOutcomes(await refusal("a"), await refusal("b")), []);
});
