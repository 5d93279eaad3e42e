import assert from "node:assert/strict";
import { loadParser } from "../../api/cel/parse.ts";
import { loadRegexEngine } from "../../api/cel/patterns.ts";
import { configMaps, secrets } from "../../api/resources.ts";
import { start } from "../../apiserver/testing.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { createRestClient, type Transport } from "../../client/mod.ts";
import { silentLog, testRandom } from "../../client/testing.ts";
import * as federation from "../../federation/mod.ts";
import { inProcess } from "./in_process.ts";

Deno.test("federation does not propagate an object that was deleted with the orphan policy before its ResourceBinding existed", async () => {
  await Promise.all([loadParser(), loadRegexEngine()]);
  await using server = await start();
  const { time } = server;
  await using member = await start({ time, seed: 2 });
  const hub = createRestClient(inProcess(server), { encoding: "json", userAgent: "test" });
  const namespace = "default";
  const dispatched: string[] = [];
  const transport: Transport = async (path, init) => {
    const created = init.method === "POST" && init.body !== undefined ? fromUtf8(init.body) : "";
    // An orphaning leaves no trace while there is no binding, and so is the same as this deletion.
    if (created.includes('"name":"gone-configmap"')) await hub.delete(configMaps, "gone", namespace);
    if (created !== "" && path.endsWith("/works")) dispatched.push(JSON.parse(created).metadata.name.split("-")[0]);
    return await inProcess(server)(path, init);
  };
  async function pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 100) {
      await time.advance(100);
      // The runtime settles the promises of streams.
      await new Promise((resolve) => setTimeout(resolve, 0));
    }
  }
  const connect = () => Object.assign(inProcess(member), { close() {} });
  const deps = { clock: time, timers: time, random: testRandom(1), log: silentLog };
  const leader = federation.startFederation({ ...deps, hub: transport, connect });
  await pass(500);
  const { cluster, secret } = federation.registrationObjects({
    name: "m",
    credentials: { endpoints: ["https://m"], tls: {} },
  });
  await hub.create(secrets, secret);
  await hub.create(federation.clusters, cluster);
  await pass(1_000);
  for (const name of ["gone", "stays"]) await hub.create(configMaps, { metadata: { namespace, name } });
  await hub.create<federation.PropagationPolicy>(federation.propagationPolicies, {
    metadata: { namespace, name: "all" },
    spec: { resourceSelectors: [{ apiVersion: "v1", kind: "ConfigMap" }] },
  });
  await pass(1_000);
  await leader.stop();
  assert.deepEqual(dispatched, ["stays"]);
});
