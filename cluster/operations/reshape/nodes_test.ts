import assert from "node:assert/strict";
import { scaleHollowNodes, scaleWorkers } from "./nodes.ts";
import type { ReconfigureContext } from "./reshaping.ts";

Deno.test("adding nodes with custom resources is refused before any change if the running supervisor is too old for them", async () => {
  // The cast is safe, because the refusal comes before the other members are used.
  const reshaping = {
    spec: { name: "old", controlPlanes: 1, workers: 1, hollowNodes: 0 },
    status: () => Promise.resolve({ components: [], versions: { sauropod: "0.1.0" } }),
  } as unknown as ReconfigureContext;
  const refusal = /runs an older version, which would ignore/;
  await assert.rejects(scaleHollowNodes(reshaping, 1, { force: false }, { cpuMillis: 96_000 }), refusal);
  await assert.rejects(scaleWorkers(reshaping, 2, { force: false }, { resources: { "a.io/gpu": "8" } }), refusal);
});
