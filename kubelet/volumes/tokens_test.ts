import assert from "node:assert/strict";
import { formatTime } from "../../api/time.ts";
import type { RestClient } from "../../client/mod.ts";
import { createTokens } from "./tokens.ts";

const hourMs = 3_600_000;
const pod = { metadata: { name: "p", namespace: "ns", uid: "u" } };

/** Returns a cache whose tokens are numbered, with the offsets of the node's clock and the API server's. */
function setUp() {
  const offsets = { nodeMs: 0, serverMs: 0 };
  const startMs = Date.parse("2030-01-01T00:00:00Z");
  let issued = 0;
  const createSubresource = async <T>() =>
    ({
      metadata: { creationTimestamp: formatTime(startMs + offsets.serverMs) },
      status: { token: String(++issued), expirationTimestamp: formatTime(startMs + offsets.serverMs + hourMs) },
    }) as T;
  const client: Pick<RestClient, "createSubresource"> = { createSubresource };
  const tokens = createTokens(client as RestClient, { now: () => startMs + offsets.nodeMs, monotonic: () => 0 });
  return { offsets, tokens, get: async () => (await tokens.get(pod, "", 3_600)).token };
}

Deno.test("a token that was issued while the clock was ahead or behind is issued again once the clock is right", async () => {
  for (const stepMs of [2 * hourMs, -2 * hourMs]) {
    const { offsets, tokens, get } = setUp();
    offsets.nodeMs = offsets.serverMs = stepMs;
    assert.deepEqual([await get(), await get(), tokens.forgetInvalidated("u")], ["1", "1", false]);
    offsets.nodeMs = offsets.serverMs = 0;
    assert.deepEqual([tokens.forgetInvalidated("u"), tokens.forgetInvalidated("u")], [true, false]);
    assert.deepEqual([await get(), await get()], ["2", "2"]);
  }
});

Deno.test("a token of an API server whose clock alone is ahead is replaced at each refresh, and hastens none", async () => {
  const { offsets, tokens, get } = setUp();
  offsets.serverMs = 2 * hourMs;
  assert.deepEqual([await get(), tokens.forgetInvalidated("u")], ["1", false]);
  offsets.serverMs = 0;
  assert.deepEqual([await get(), await get()], ["2", "2"]);
});
