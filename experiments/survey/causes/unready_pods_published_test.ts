import assert from "node:assert/strict";
import type { LossFailure } from "../evidence.ts";
import { app, fixture, metricsOnly, probed, service } from "../testing.ts";
import { unreadyPodsPublished } from "./unready_pods_published.ts";

Deno.test("unreadyPodsPublished claims the requests to pods that were known not to be ready", async () => {
  const failed = async (failure: LossFailure, shape = {}, spec = {}) =>
    (await fixture([app(shape), service({ publishNotReadyAddresses: true, ...spec })])).claim(
      unreadyPodsPublished,
      "failed requests",
      {},
      { failure },
    );
  assert.match(await failed("late"), /^error service.*lost node.*publishNotReadyAddresses:false/);
  assert.match(await failed("starting", probed, metricsOnly), /^warning/);
  assert.equal(await failed("starting"), "");
  assert.equal(await failed("stopped", probed), "");
  assert.equal(await failed("late", {}, { publishNotReadyAddresses: false }), "");
});
