import assert from "node:assert/strict";
import type { LossFailure } from "../evidence.ts";
import { app, type AppShape, fixture, metricsOnly, probed, service } from "../testing.ts";
import { noReadinessProbe } from "./no_readiness_probe.ts";

Deno.test("noReadinessProbe claims requests to a starting pod that has no probe", async () => {
  const failed = async (shape: AppShape, spec = {}, failure: LossFailure = "starting") =>
    (await fixture([app(shape), service(spec)])).claim(noReadinessProbe, "failed requests", {}, { failure });
  assert.match(
    await failed({}, { ports: [{ port: 81, targetPort: 80 }] }),
    /^error.*gets requests.*tcpSocket:{port:80}/,
  );
  assert.match(await failed({}, metricsOnly), /^warning.*scraped/);
  assert.match(await failed({}, { ports: [{ port: 53, protocol: "UDP" }] }), /readinessProbe\.$/);
  assert.equal(await failed(probed), "");
  assert.equal(await failed({}, {}, "stopped"), "");
});

Deno.test("noReadinessProbe doubts a sidecar's probe, unless that asks the server's port", async () => {
  const server = { name: "server", image: "a", ports: [{ containerPort: 80 }] };
  const probing = (port: number) =>
    fixture([
      app({ pod: { containers: [server, { name: "side", image: "b", readinessProbe: { tcpSocket: { port } } }] } }),
      service(),
    ]);
  assert.match((await probing(81)).atRest(noReadinessProbe), /^warning.*container server.*side is ready/);
  assert.equal((await probing(80)).atRest(noReadinessProbe), "");
});
