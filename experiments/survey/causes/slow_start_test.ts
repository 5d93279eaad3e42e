import assert from "node:assert/strict";
import { app, asManifests, fixture } from "../testing.ts";
import { slowStart } from "./slow_start.ts";

const livenessProbe = { tcpSocket: { port: 80 } };

Deno.test("slowStart claims a container that its probe has restarted, and copies no token into a patch", async () => {
  const started = async (probe: object, restartCount: number) => {
    const web = await fixture([
      app({ container: { livenessProbe: probe }, annotations: { "sauropod.dev/start-time": "60s" } }),
    ]);
    const containerStatuses = [{ name: "c", image: "", imageID: "", ready: false, restartCount }];
    return web.claim(slowStart, "not started", {}, {
      pod: { ...web.workload.template, status: { containerStatuses } },
    });
  };
  assert.match(
    await started(livenessProbe, 1),
    /^error.*needs 60 s.*allows 120 s.*periodSeconds:5,failureThreshold:24/,
  );
  assert.match(
    await started({ httpGet: { port: 80, path: "/?token=secret" } }, 1),
    /name:c,livenessProbe:{initialDelaySeconds:120}}/,
  );
  assert.equal(await started(livenessProbe, 0), "");
});

Deno.test("slowStart doubts a liveness probe of manifests that gives up before the readiness probe begins", async () => {
  const doubt = async (initialDelaySeconds: number, changes = asManifests) =>
    (await fixture(
      [app({ container: { livenessProbe, readinessProbe: { ...livenessProbe, initialDelaySeconds } } })],
      changes,
    )).atRest(slowStart);
  assert.match(await doubt(60), /^warning.*waits 60 s/);
  assert.equal(await doubt(20), "");
  assert.equal(await doubt(60, {}), "");
});

Deno.test("slowStart delays a probe with a command or a header, which a patch must not copy", async () => {
  const readinessProbe = { ...livenessProbe, initialDelaySeconds: 60 };
  for (
    const probe of [{ exec: { command: ["a"] } }, { httpGet: { port: 80, httpHeaders: [{ name: "a", value: "b" }] } }]
  ) {
    const web = await fixture([app({ container: { livenessProbe: probe, readinessProbe } })], asManifests);
    assert.match(web.atRest(slowStart), /name:c,livenessProbe:{initialDelaySeconds:120}}/);
  }
});

Deno.test("slowStart warns only if the liveness probe restarts the container before the readiness probe begins", async () => {
  const probe = (initialDelaySeconds: number) => ({
    tcpSocket: { port: 80 },
    initialDelaySeconds,
    failureThreshold: 1,
  });
  // The liveness probe runs every 10 s, so it first fails after 30 s.
  const doubtWith = async (seconds: number) =>
    (await fixture([app({ container: { livenessProbe: probe(25), readinessProbe: probe(seconds) } })], asManifests))
      .atRest(
        slowStart,
      );
  assert.deepEqual(await doubtWith(30), "");
  assert.match(await doubtWith(31), /waits 31 s .* after 30 s/);
});
