import assert from "node:assert/strict";
import type { LossFailure } from "../evidence.ts";
import { app, type AppShape, fixture, service } from "../testing.ts";
import { noPreStop } from "./no_pre_stop.ts";

Deno.test("noPreStop offers a hook that outlasts proxies or DNS caches, and replaces no command", async () => {
  const failed = async (shape: AppShape, spec = {}, failure: LossFailure = "stopped") =>
    (await fixture([app(shape), service(spec)])).claim(noPreStop, "failed requests", {}, { failure });
  assert.match(await failed({}), /^warning.*proxies.*spec:{containers.*seconds:5}/);
  assert.match(await failed({}, { clusterIP: "None" }), /DNS caches.*seconds:10}/);
  assert.match(await failed({ pod: { terminationGracePeriodSeconds: 9 } }), /GracePeriodSeconds:14/);
  assert.match(
    await failed({ container: { lifecycle: { preStop: { exec: { command: ["flush"] } } } } }),
    /hook last 5 s\.$/,
  );
  assert.equal(await failed({}, {}, "starting"), "");
  assert.equal(await failed({ annotations: { "sauropod.dev/stop-time": "31s" } }), "");
});
