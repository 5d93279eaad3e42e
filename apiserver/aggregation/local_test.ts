import assert from "node:assert/strict";
import { pods } from "../../api/resources.ts";
import { defaultApiServices, localApiService } from "./local.ts";

Deno.test("a built-in APIService is rewritten only if its spec or its managed label differs", () => {
  const [entry] = defaultApiServices(0, [pods]);
  const current = localApiService({ group: "", version: "v1", dynamic: false }, 0);
  assert.equal(entry?.wanted(current), null);
  for (const stale of [null, { ...current, spec: {} }, { ...current, metadata: { name: "v1." } }]) {
    assert.deepEqual(entry?.wanted(stale), current);
  }
});
