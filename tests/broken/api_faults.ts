/** Faults of those whom the apiserver calls, and of its clients. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import type { ConfigMap } from "../../api/gen/types.ts";
import {
  apiServices,
  configMaps,
  endpointSlices,
  services,
  validatingWebhookConfigurations,
} from "../../api/resources.ts";
import { utf8 } from "../../base/bytes.ts";
import { apiPort, subnet } from "../../experiments/engine/subjects/machines.ts";
import { createTestAuthority } from "../../platform/deno/test_certificates.ts";
import { type Broken, keepDoing, localCluster, namespace, type Setting, writeTo } from "./setting.ts";

/** Allows every AdmissionReview, and serves an API without resources. */
async function respond(request: Request): Promise<Response> {
  if (request.method === "POST") {
    const { apiVersion, kind, request: { uid } } = await request.json();
    return Response.json({ apiVersion, kind, response: { uid, allowed: true } });
  }
  const groupVersion = /^\/apis\/([^/]+\/v1)$/.exec(new URL(request.url).pathname)?.[1];
  if (groupVersion === undefined) return new Response(null, { status: 404 });
  return Response.json({ apiVersion: "v1", kind: "APIResourceList", groupVersion, resources: [] });
}

/** Two webhooks and two aggregated APIs, each called every second: one refuses connections, the other is silent. */
export async function deadWebhook(setting: Setting): Promise<Broken> {
  const [, client] = await localCluster(setting);
  const { cert, key, ca } = await (await createTestAuthority("webhooks")).issue("webhook");
  const ports = { refusing: 9001, silent: 9002 };
  const silent = createServer((socket) => socket.on("error", () => {}).resume());
  await once(silent.listen(ports.silent, "0.0.0.0"), "listening");
  const servicePorts = Object.entries(ports).map(([name, port]) => ({ name, port }));
  const service = { metadata: { name: "dead", namespace }, spec: { ports: servicePorts } };
  await client.create(services, service);
  await client.create(endpointSlices, {
    metadata: { ...service.metadata, labels: { "kubernetes.io/service-name": "dead" } },
    addressType: "IPv4",
    // This namespace's own address: an endpoint may not be on the loopback.
    endpoints: [{ addresses: [`${subnet}.254`] }],
    ports: servicePorts,
  });
  for (const [name, port] of Object.entries(ports)) {
    const group = `${name}.example.com`;
    const webhooks = [{
      name: group,
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      timeoutSeconds: 2,
      clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle: btoa(ca) },
      objectSelector: { matchLabels: { webhook: name } },
      rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
    }];
    await client.create(validatingWebhookConfigurations, { metadata: { name }, webhooks });
    const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
    const spec = {
      group,
      version: "v1",
      ...priorities,
      insecureSkipTLSVerify: true,
      service: { ...service.metadata, port },
    };
    await client.create(apiServices, { metadata: { name: `v1.${group}` }, spec });
  }
  const names = Object.keys(ports);
  const writes = () => names.map((webhook) => writeTo(client, { webhook }));
  const reads = () =>
    names.map(async (name) =>
      assert.match(await (await client.raw(`/apis/${name}.example.com/v1`)).text(), /"resources"/)
    );
  const calls = setting.cleanUp.use(keepDoing(1_000, () => Promise.allSettled([...writes(), ...reads()])));
  return {
    assertBroken: () => Promise.all([...writes(), ...reads()].map((call) => assert.rejects(call))),
    async heal() {
      calls[Symbol.dispose]();
      silent.close();
      for (const port of Object.values(ports)) {
        Deno.serve({ hostname: "0.0.0.0", port, cert, key, onListen() {} }, respond);
      }
    },
    write: () => Promise.all(writes()),
    assertRecovered: () => Promise.all(reads()),
  };
}

/** Watches over HTTP/1.1 and HTTP/2 that are never read, of a ConfigMap that keeps changing. */
export async function stalledReader(setting: Setting): Promise<Broken> {
  const [machine, client] = await localCluster(setting);
  const { ca, cert, key } = machine.tls();
  const path = `/api/v1/namespaces/${namespace}/configmaps?watch=1`;
  const stalled: Disposable[] = [];
  async function stall(): Promise<void> {
    const tls = { caCerts: [ca], cert, key };
    const connection = await Deno.connectTls({ hostname: machine.address, port: apiPort, ...tls });
    await connection.write(utf8(`GET ${path} HTTP/1.1\r\nHost: ${machine.address}\r\n\r\n`));
    const http2 = Deno.createHttpClient({ ...tls, http1: false });
    const options: RequestInit & { client: Deno.HttpClient } = { client: http2 };
    const response = await fetch(`https://${machine.address}:${apiPort}${path}`, options);
    assert.equal(response.status, 200);
    stalled.push(connection, { [Symbol.dispose]: () => void response.body?.cancel().catch(() => {}) }, http2);
  }
  for (let i = 0; i < 5; i++) await stall();
  const target = { name: "changing", namespace };
  await client.create<ConfigMap>(configMaps, { metadata: target });
  let changes = 0;
  const change = async () => {
    await client.patch(configMaps, target, "merge", { data: { text: crypto.randomUUID().repeat(500) } });
    changes++;
  };
  setting.cleanUp.use(keepDoing(200, change));
  return {
    assertBroken: async () => assert.ok(changes > 100, `only ${changes} changes were made`),
    heal: async () => stalled.forEach((each) => each[Symbol.dispose]()),
    write: () => writeTo(client),
    async assertRecovered() {
      for await (const { type } of client.watch(configMaps, { namespace, timeoutSeconds: 5 })) {
        if (type === "MODIFIED") return;
      }
      assert.fail("a new watch sees no change");
    },
  };
}
