import assert from "node:assert/strict";
import type { EndpointSlice, Service } from "../../api/gen/types.ts";
import { type ServiceExport, serviceExports, type ServiceImport, serviceImports } from "../../api/multicluster.ts";
import { endpointSlices, namespaces, secrets, services } from "../../api/resources.ts";
import { start, type TestServer } from "../../apiserver/testing.ts";
import { createRestClient, type RestClient, type Transport } from "../../client/mod.ts";
import { silentLog, testRandom } from "../../client/testing.ts";
import { clusterIdOf, clusters, registrationObjects, removeImports, startFederation } from "../../federation/mod.ts";
import { inProcess } from "./in_process.ts";

const namespace = "default";
const ports = [{ name: "http", port: 80 }];

function clientOf(server: TestServer): RestClient {
  return createRestClient(inProcess(server), { encoding: "json", userAgent: "test" });
}

async function exportWeb(member: RestClient, address: string): Promise<void> {
  await member.create<Service>(services, { metadata: { name: "web", namespace }, spec: { ports } });
  await member.create<EndpointSlice>(endpointSlices, {
    metadata: { name: "web-1", namespace, labels: { "kubernetes.io/service-name": "web" } },
    addressType: "IPv4",
    ports,
    endpoints: [{ addresses: [address], conditions: { ready: true } }],
  });
  // As Karmada's manifests do.
  await member.create({ ...serviceExports, version: "v1alpha1" }, { metadata: { name: "web", namespace } });
}

async function readyAddresses(cluster: RestClient, service: string): Promise<string[]> {
  const labelSelector = `kubernetes.io/service-name=${service}`;
  const { items } = await cluster.list<EndpointSlice>(endpointSlices, { labelSelector });
  return items.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready)
    .flatMap(({ addresses }) => addresses).sort();
}

Deno.test("ServiceExports become ServiceImports in every member cluster, survive a failover, and go when their cluster leaves", async (t) => {
  await using hubServer = await start();
  const { time } = hubServer;
  await using east = await start({ time, seed: 2 });
  await using west = await start({ time, seed: 3 });
  const servers: Readonly<Record<string, TestServer>> = { east, west };
  const hub = clientOf(hubServer);
  const inEast = clientOf(east);
  const inWest = clientOf(west);
  const silent = new Set<string>();
  let writes = 0;

  function lead() {
    const deps = { clock: time, timers: time, random: testRandom(1), log: silentLog, hub: inProcess(hubServer) };
    return startFederation({
      ...deps,
      connect({ endpoints: [url = ""] }) {
        const name = new URL(url).hostname;
        const transport: Transport = (path, init) => {
          if (init.method !== "GET") writes++;
          return silent.has(name)
            ? Promise.reject(new Error("no route"))
            : inProcess(servers[name] ?? east)(path, init);
        };
        return Object.assign(transport, { close() {} });
      },
    });
  }

  async function pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 100) {
      await time.advance(100);
      // The runtime settles the promises of streams.
      await new Promise((resolve) => setTimeout(resolve, 0));
    }
  }

  const webImport = (member: RestClient) => member.get<ServiceImport>(serviceImports, "web", namespace);
  let leader = lead();
  await pass(500);
  for (const name of Object.keys(servers)) {
    const { cluster, secret } = registrationObjects({ name, credentials: { endpoints: [`https://${name}`], tls: {} } });
    await hub.create(secrets, secret);
    await hub.create(clusters, cluster);
  }
  await pass(1_500);

  await t.step("one export is imported by both members, with no further writes", async () => {
    await exportWeb(inEast, "10.1.0.2");
    await hub.create<Service>(services, {
      metadata: { name: "web", namespace },
      spec: { type: "LoadBalancer", ports },
    });
    await pass(1_000);
    const derived = await inWest.get<Service>(services, "derived-web", namespace);
    assert.deepEqual((await webImport(inWest)).spec?.ips, [derived.spec?.clusterIP]);
    assert.deepEqual(await readyAddresses(inWest, "derived-web"), ["10.1.0.2"]);
    assert.deepEqual(await readyAddresses(hub, "web"), ["10.1.0.2"]);
    const { status } = await inEast.get<ServiceExport>(serviceExports, "web", namespace);
    assert.deepEqual(status?.conditions?.map(({ reason }) => reason), ["Valid", "Exported", "NoConflicts"]);
    const before = writes;
    await leader.stop();
    leader = lead();
    await pass(1_500);
    assert.equal(writes, before);
  });

  await t.step("a namespace that is created later gets its ServiceImports", async () => {
    const metadata = { name: "late", namespace: "late" };
    await inEast.create(namespaces, { metadata: { name: "late" } });
    await inEast.create<Service>(services, { metadata, spec: { clusterIP: "None" } });
    await inEast.create(serviceExports, { metadata });
    await pass(500);
    await inWest.create(namespaces, { metadata: { name: "late" } });
    await pass(500);
    assert.equal((await inWest.get<ServiceImport>(serviceImports, "late", "late")).spec?.type, "Headless");
  });

  await t.step("a leader that never reaches the exporter withdraws its endpoints and keeps the import", async () => {
    const before = await webImport(inWest);
    await leader.stop();
    silent.add("east");
    leader = lead();
    await pass(1_500);
    assert.deepEqual(await readyAddresses(inWest, "derived-web"), ["10.1.0.2"]);
    await pass(3_000);
    assert.deepEqual(await readyAddresses(inWest, "derived-web"), []);
    assert.deepEqual(await readyAddresses(hub, "web"), []);
    assert.deepEqual(await webImport(inWest), before);
  });

  await t.step("other members keep syncing during an outage, and the member catches up on return", async () => {
    await exportWeb(inWest, "10.2.0.2");
    await pass(500);
    assert.deepEqual(await readyAddresses(hub, "web"), ["10.2.0.2"]);
    silent.clear();
    await pass(2_000);
    assert.deepEqual(await readyAddresses(hub, "web"), ["10.1.0.2", "10.2.0.2"]);
    assert.deepEqual(await readyAddresses(inEast, "derived-web"), ["10.1.0.2"]);
    assert.deepEqual((await webImport(inEast)).status?.clusters, [{ cluster: "east" }, { cluster: "west" }]);
  });

  await t.step("a leaving member's exports are withdrawn, and removeImports() keeps its own objects", async () => {
    await hub.delete(clusters, "east");
    await pass(500);
    assert.deepEqual((await inWest.list(serviceImports)).items.map(({ metadata }) => metadata?.name), ["web"]);
    assert.deepEqual((await webImport(inWest)).status?.clusters, [{ cluster: "west" }]);
    await removeImports(inEast, await clusterIdOf(hub) ?? "");
    assert.deepEqual((await inEast.list(serviceImports)).items, []);
    for (const info of [services, endpointSlices]) {
      const names = (await inEast.list(info)).items.map(({ metadata }) => metadata?.name ?? "");
      assert.deepEqual(names.filter((name) => name.includes("web")), [info === services ? "web" : "web-1"]);
    }
  });
  await leader.stop();
  await pass(500);
});
