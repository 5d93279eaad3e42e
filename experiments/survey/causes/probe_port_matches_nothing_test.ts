import assert from "node:assert/strict";
import { app, asManifests, fixture, probed } from "../testing.ts";
import { probePortMatchesNothing } from "./probe_port_matches_nothing.ts";

Deno.test("probePortMatchesNothing claims a running container whose probe names a port that it lacks", async () => {
  const web = await fixture([app({ container: { readinessProbe: { tcpSocket: { port: "http" } } } })]);
  const status = { name: "c", image: "", imageID: "", ready: false, restartCount: 0, state: { running: {} } };
  const pod = { status: { containerStatuses: [status] } };
  assert.match(
    web.claim(probePortMatchesNothing, "not started", {}, { pod }),
    /^error.*port http.*readinessProbe:{tcpSocket:{port:80/,
  );
  assert.equal(web.claim(probePortMatchesNothing, "not started", {}, { pod: {} }), "");
  assert.equal((await fixture([app(probed)])).claim(probePortMatchesNothing, "not started", {}, { pod }), "");
});

Deno.test("probePortMatchesNothing doubts other stray probes of manifests, and patches no number", async () => {
  const doubt = async (port: number | string, changes = asManifests) =>
    (await fixture([app({ container: { livenessProbe: { httpGet: { port } } } })], changes)).atRest(
      probePortMatchesNothing,
    );
  assert.match(await doubt(90), /^warning.*port 90.*this one\.$/);
  assert.match(await doubt("http"), /^warning.*never has a result.*port:80/);
  assert.equal(await doubt(80), "");
  assert.equal(await doubt(90, {}), "");
});
