import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { app, asManifests, fixture, service, updateInputOf } from "../testing.ts";
import { portMatchesNothing } from "./port_matches_nothing.ts";

Deno.test("portMatchesNothing is an error if no port of a Service of manifests has endpoints", async () => {
  const stray = { name: "a", port: 81, targetPort: "http" };
  const objects = [app(), service({ ports: [stray] })];
  assert.match(
    (await fixture(objects, asManifests)).atRest(portMatchesNothing),
    /^error: Its port 81 leads to http.*port:81,targetPort:80/,
  );
  assert.match((await fixture(objects)).atRest(portMatchesNothing), /^warning/);
  assert.match(
    (await fixture([app(), service({ ports: [stray, { name: "b", port: 80 }] })], asManifests)).atRest(
      portMatchesNothing,
    ),
    /^warning.*container\.$/,
  );
});

Deno.test("portMatchesNothing doubts a number that nothing else mentions", async () => {
  const doubt = async (container: object, spec = {}) =>
    (await fixture([app({ container }), service({ ports: [{ port: 90 }], ...spec })], asManifests)).atRest(
      portMatchesNothing,
    );
  assert.match(await doubt({ args: ["--port=9090"] }), /^warning service.*leads to 90/);
  assert.equal(await doubt({ args: ["--port=90"] }), "");
  assert.equal(await doubt({ livenessProbe: { tcpSocket: { port: 90 } } }), "");
  assert.equal(await doubt({ ports: [] }), "");
  assert.equal(await doubt({}, { clusterIP: "None" }), "");
});

Deno.test("portMatchesNothing looks for the number only in the workload's own ConfigMaps", async () => {
  const objects = [
    app({ container: { envFrom: [{ configMapRef: { name: "own" } }] } }),
    service({ ports: [{ port: 90 }] }),
  ];
  const doubt = async (name: string) =>
    (await fixture([...objects, objectOf("v1", "ConfigMap", name, { data: { PORT: "90" } })], asManifests)).atRest(
      portMatchesNothing,
    );
  assert.equal(await doubt("own"), "");
  assert.match(await doubt("other"), /^warning/);
});

Deno.test("portMatchesNothing is an error if an update removes a port, even beside one that works", async () => {
  const ports = [{ name: "a", port: 1, targetPort: "http" }, { name: "b", port: 2, targetPort: "none" }, {
    name: "c",
    port: 80,
  }];
  const { updates } = await updateInputOf([app({ container: { ports: [{ name: "http", containerPort: 80 }] } })], [
    app(),
  ]);
  assert.match(
    (await fixture([app(), service({ ports })], { ...asManifests, updates })).atRest(portMatchesNothing),
    /^error/,
  );
});

Deno.test("portMatchesNothing patches nothing unless the pod declares exactly one port", async () => {
  for (const ports of [[], [{ containerPort: 1 }, { containerPort: 2 }]]) {
    const web = await fixture([app({ container: { ports } }), service({ ports: [{ port: 1, targetPort: "http" }] })]);
    assert.match(web.atRest(portMatchesNothing), /declare that port in the container\.$/);
  }
});

Deno.test("a port's number raises no doubt if one of the Service's workloads declares it", async () => {
  const labels = { tier: "front" };
  const other = app({ name: "other", labels, container: { ports: [{ containerPort: 81 }] } });
  const front = service({ selector: labels });
  assert.match((await fixture([other, front], asManifests)).atRest(portMatchesNothing), /^warning/);
  assert.equal((await fixture([app({ labels }), other, front], asManifests)).atRest(portMatchesNothing), "");
});
