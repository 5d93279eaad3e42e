import assert from "node:assert/strict";
import { damagesOf } from "./damage.ts";
import type { Evidence } from "./evidence.ts";
import {
  allDown,
  app,
  blocked,
  budget,
  fixture,
  lossOf,
  type Objects,
  quorum,
  service,
  threeNodes,
} from "./testing.ts";

async function kindsIn(objects: Objects): Promise<(facts?: Partial<Evidence>) => string> {
  const web = await fixture(objects);
  return (facts) => damagesOf(web.evidence(facts)).map(({ kind }) => kind).join();
}

Deno.test("damagesOf() judges the worst moment, and the end of either fate of a machine", async () => {
  const kinds = await kindsIn([app()]);
  assert.equal(kinds(), "");
  assert.equal(kinds(allDown), "down");
  assert.equal(kinds({ ...allDown, before: 0 }), "");
  assert.equal(kinds({ ...allDown, loss: lossOf("webhook") }), "");
  assert.equal(kinds({ ...allDown, loss: lossOf("upgrade") }), "several evicted");
  assert.equal(kinds({ loss: lossOf("upgrade") }), "");
  for (const kind of ["node", "zone", "drain", "upgrade"] as const) assert.equal(kinds(blocked("room", kind)), "short");
  assert.equal(kinds({ ifDeleted: { after: 1, obstacle: null } }), "short");
  assert.equal(kinds({ after: 1, loss: lossOf("node", { isInRollout: true }) }), "");
  assert.equal(kinds({ after: 1, loss: lossOf("node", { isWorstPlacement: true }) }), "");
});

Deno.test("damagesOf() wants a majority of a quorum, and of a budget at most half", async () => {
  const declared = await kindsIn([app(quorum)]);
  assert.deepEqual([declared({ lowest: 2 }), declared({ lowest: 1 })], ["", "too few"]);
  assert.equal((await kindsIn([app({ ...quorum, annotations: {} }), budget()]))({ lowest: 1 }), "too few");
  const on = [...threeNodes, "n0"];
  assert.equal((await kindsIn([app({ kind: "StatefulSet", on }), budget()]))({ lowest: 1 }), "");
  const kinds = await kindsIn([app({ on }), budget({ minAvailable: 3 })]);
  assert.deepEqual([kinds({ lowest: 2 }), kinds({ lowest: 1 })], ["", "too few"]);
  assert.equal(kinds({ lowest: 1, loss: lossOf("rollout") }), "");
});

Deno.test("damagesOf() does not pass a quorum that had no majority even before the loss", async () => {
  assert.equal((await kindsIn([app({ ...quorum, on: [...threeNodes, "n0", "n1"], unready: 3 })]))(), "too few");
});

Deno.test("damagesOf() drops no other fact of the evidence", async () => {
  const web = await fixture([app({ annotations: { "sauropod.dev/stop-time": "31s" } }), service()]);
  const { services } = web.workload;
  const figures = { requests: 9, failed: 2, outageMs: 1, gapMs: 1, hasRecovered: true };
  const requests = services.map((each) => ({ service: each, figures, failures: ["late", "other"] as const }));
  const times = { downMs: 0, requests, hasStoppedPod: true, isEstimate: false };
  const evidence = web.evidence({
    isStuck: true,
    fillsZone: true,
    refusals: [web.refusal("unknown").refusal],
    emptied: services,
    times,
  });
  assert.equal(
    damagesOf(evidence).map(({ kind }) => kind).join(),
    "stuck,fills zone,not evicted,endpoints lost,failed requests,failed requests,killed",
  );
  assert.deepEqual(damagesOf(web.evidence()), []);
});

Deno.test("a label that the template lacks does damage only once a pod is replaced", async () => {
  const labels = { live: "true" };
  const kinds = await kindsIn([app().slice(0, 1), app({ labels }).slice(1), service({ selector: labels })]);
  assert.deepEqual([kinds(), kinds({ lowest: 2 })], ["deselected", ""]);
});

Deno.test("a workload that only just met its budget falls below it with one lost pod", async () => {
  const kinds = await kindsIn([app({ on: threeNodes, unready: 1 }), budget({ minAvailable: 2 })]);
  assert.equal(kinds(), "too few");
});
