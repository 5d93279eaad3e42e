import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { start } from "../testing.ts";

const core = "/api/v1/namespaces/default";

Deno.test("a resize is refused for a static pod, a Windows pod, an init container, and a running container that reports no resources", async () => {
  await using server = await start();
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default" } });
  const containers = (cpu: string) => [{ name: "c", image: "i", resources: { requests: { cpu } } }];
  async function resize(status: Json, metadata: Json = {}, spec: Json = {}, change: Json = {}): Promise<string> {
    const { body } = await server.post(`${core}/pods`, {
      metadata: { generateName: "p-", ...metadata },
      spec: { nodeName: "n", containers: containers("1"), ...spec },
    });
    const path = `${core}/pods/${body.metadata.name}`;
    await server.patch(`${path}/status`, { status: { containerStatuses: [{ name: "c", ...status }] } });
    const response = await server.patch(`${path}/resize`, { spec: { containers: containers("2"), ...change } });
    return response.code === 200 ? "resized" : response.body.message;
  }
  assert.match(await resize({ state: { running: {} } }), /spec: Forbidden: Pod running on node without support/);
  assert.equal(await resize({ state: { running: {} }, resources: {} }), "resized");
  assert.equal(await resize({ state: { waiting: {} } }), "resized");
  assert.match(await resize({}, { annotations: { "kubernetes.io/config.mirror": "a" } }), /static pods cannot/);
  assert.match(await resize({}, {}, { os: { name: "windows" } }), /windows pods cannot/);
  const init = (cpu: string) => ({ initContainers: [{ ...containers(cpu)[0], name: "init" }] });
  assert.match(await resize({}, {}, init("1"), init("2")), /spec: Forbidden: resources for non-sidecar init/);
});

Deno.test("in 1.33, a memory limit added to an init container is refused only as immutable", async () => {
  await using server = await start({ config: { features: featuresOf({ kubernetesVersion: "1.33" }) } });
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default" } });
  const init = { name: "init", image: "i" };
  const spec = { containers: [{ name: "c", image: "i" }], initContainers: [init] };
  await server.post(`${core}/pods`, { metadata: { name: "p" }, spec });
  const initContainers = [{ ...init, resources: { limits: { memory: "1Gi" } } }];
  const { message } = (await server.patch(`${core}/pods/p/resize`, { spec: { initContainers } })).body;
  assert.match(message, /non-sidecar init containers are immutable/);
  assert.doesNotMatch(message, /memory limits cannot/);
});
