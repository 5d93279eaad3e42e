import assert from "node:assert/strict";
import type { Container } from "../../api/gen/types.ts";
import { isPortClosed, portOwner, probedPort } from "./port_owner.ts";

const ports = [{ containerPort: 1 }, { name: "web", containerPort: 80 }];

Deno.test("a probe targets the pod's own port unless it names another host", () => {
  const found = ["", "localhost", "127.0.0.1", "other"].map((host) =>
    probedPort({ name: "c", ports }, { httpGet: { host, port: "web" } })
  );
  assert.deepEqual(found, [80, 80, 80, undefined]);
});

Deno.test("a port belongs to the container that declares it, else probes it, else declares no other", () => {
  const probing = { livenessProbe: { tcpSocket: { port: 80 } } };
  const cases: [Partial<Container>, winner: Partial<Container>, isAssumed: boolean][] = [
    [probing, { ports }, false],
    [{}, probing, true],
    [{ ports: [{ containerPort: 80, protocol: "UDP" }] }, {}, true],
  ];
  for (const [loser, winner, isAssumed] of cases) {
    const container = { name: "b", ...winner };
    assert.deepEqual(portOwner({ spec: { containers: [{ name: "a", ...loser }, container] } }, 80), {
      container,
      isAssumed,
    });
  }
});

Deno.test("a port is known to be closed only if every container is a plain echo server on another port", () => {
  const echo = { name: "c", image: "sauropod.dev/echo:1" };
  const changes = [{}, { image: "other" }, { args: ["a"] }, { envFrom: [{}] }, {
    env: [{ name: "PORT", value: "80" }],
  }];
  assert.deepEqual(changes.filter((it) => isPortClosed({ spec: { containers: [echo, { ...echo, ...it }] } }, 80)), [
    {},
  ]);
  assert(!isPortClosed({ spec: { containers: [echo], hostNetwork: true } }, 80));
});
