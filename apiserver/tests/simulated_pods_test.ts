import assert from "node:assert/strict";
import { featuresOf, type VersionSettings } from "../../api/versions/mod.ts";
import { start, until } from "../testing.ts";

/** Uses every way by which the server reaches a pod at `ip`. Nothing is sent: returns the ways that asked to dial. */
async function dialsTo(ip: string, settings: VersionSettings = {}, hosts = new Set<string>()): Promise<string[]> {
  const dialled = new Set<string>();
  function note(url: string): Promise<never> {
    hosts.add(new URL(url).hostname);
    dialled.add(new URL(url).pathname.split("/")[1] ?? "");
    return Promise.reject(new Error("this test has no network"));
  }
  await using server = await start({
    config: {
      features: featuresOf(settings),
      simulatedCidr: "100.64.0.0/10",
      frontProxy: { ca: "", cert: "", key: "", clientCa: "" },
    },
    postHttps: ({ url }) => note(url),
    callHttps: ({ url }) => note(url),
    backends: { fetch: note, webSocket: note, close() {} },
  });
  async function make(path: string, name: string, object: object): Promise<void> {
    const { code, body } = await server.post(path, {
      metadata: { name, labels: { "kubernetes.io/service-name": "s" } },
      ...object,
    });
    assert.equal(code, 201, body.message);
    await server.get(path);
  }
  const core = "/api/v1/namespaces/default";
  const service = { namespace: "default", name: "s" };
  const ports = [{ port: 443 }];
  await make(`${core}/serviceaccounts`, "default", {});
  await make(`${core}/pods`, "p", { spec: { containers: [{ name: "c", image: "i" }] } });
  await server.patch(`${core}/pods/p/status`, { status: { podIP: ip } });
  await make(`${core}/services`, "s", { spec: { ports } });
  await make("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", "s", {
    addressType: "IPv4",
    ports,
    endpoints: [{ addresses: [ip] }],
  });
  assert.equal((await server.get(`${core}/pods/p/proxy/pod`)).code, 503);
  assert.equal((await server.get(`${core}/services/s/proxy/service`)).code, 503);

  await make("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", "w", {
    webhooks: [{
      name: "w.example.com",
      clientConfig: { service: { ...service, path: "/admit" } },
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["secrets"] }],
    }],
  });
  assert.equal((await server.post(`${core}/secrets`, { metadata: { name: "s" } })).code, 500);

  const schema = { openAPIV3Schema: { type: "object" } };
  const webhook = { conversionReviewVersions: ["v1"], clientConfig: { service: { ...service, path: "/convert" } } };
  await make("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "figs.example.com", {
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { plural: "figs", kind: "Fig" },
      conversion: { strategy: "Webhook", webhook },
      versions: ["v1", "v2"].map((name) => ({ name, served: true, storage: name === "v1", schema })),
    },
  });
  const fig = { apiVersion: "example.com/v2", kind: "Fig", metadata: { name: "f" } };
  await until(() => server.post("/apis/example.com/v2/figs", fig), ({ code }) => code === 500);

  const apiServices = "/apis/apiregistration.k8s.io/v1/apiservices";
  await make(apiServices, "v1.far.example.com", {
    spec: { group: "far.example.com", version: "v1", service, groupPriorityMinimum: 1, versionPriority: 1 },
  });
  await until(
    () => server.get(`${apiServices}/v1.far.example.com`),
    ({ body }) => body.status?.conditions?.[0]?.reason === "FailedDiscoveryCheck",
  );
  return [...dialled].sort();
}

Deno.test("the apiserver never connects to a simulated pod's IP, for webhooks, conversion, aggregation or proxying", async () => {
  assert.deepEqual(await dialsTo("127.9.0.1"), ["admit", "apis", "convert", "pod", "service"]);
  assert.deepEqual(await dialsTo("100.64.0.1"), []);
});

Deno.test("the apiserver dials an endpoint IP with leading zeros as decimal, the same way that it was validated", async () => {
  const lenient = { kubernetesVersion: "1.35" } as const;
  for (const ip of ["0100.64.0.1", "::ffff:100.64.0.1"]) assert.deepEqual(await dialsTo(ip, lenient), []);
  const hosts = new Set<string>();
  await dialsTo("127.9.0.010", lenient, hosts);
  assert.deepEqual([...hosts].filter((host) => !host.endsWith(".svc")), ["127.9.0.10"]);
});
