import { deepStrictEqual as deepEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import { getPath, items } from "../../../api/json_value.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { startTestServer, type TestServerOptions } from "./server.ts";
import { createTestKeys } from "./standalone.ts";

const core = "/api/v1/namespaces/default";

async function start(mode: TestServerOptions["mode"], config: Partial<TestServerOptions["config"]>) {
  const keys = await createTestKeys("test");
  const server = await startTestServer(
    { ...keys, mode, host: "127.0.0.1", port: 0, config: { ...keys.config, ...config } },
    createDenoPlatform({ component: "test", logSink() {} }),
  );
  await server.ready;
  async function call(path: string, body?: object): Promise<unknown> {
    const init = { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json" } };
    const response = await server.admin.fetch(server.url + path, body === undefined ? {} : init);
    const object = await response.json();
    ok(response.ok, object.message);
    return object;
  }
  return { call, [Symbol.asyncDispose]: () => server.stop() };
}

Deno.test("the envtest server with controllers on creates default objects, binds PVCs, and assigns IPv4 and IPv6 addresses", async () => {
  await using server = await start("full", { serviceCidr: "10.0.0.0/24,fd00:10::/64" });
  const { call } = server;
  await call("/api/v1/namespaces/kube-system/configmaps/kube-root-ca.crt");
  ok(items(getPath(await call("/apis/rbac.authorization.k8s.io/v1/clusterroles/admin"), "rules")).length > 0);

  const metadata = { name: "a", labels: { app: "a" } };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  await call(`${core}/persistentvolumeclaims`, { metadata, spec: claim });
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "a" } }];
  await call(`${core}/pods`, { metadata, spec: { volumes, containers: [{ name: "c", image: "i" }] } });
  const spec = {
    type: "LoadBalancer",
    ipFamilyPolicy: "RequireDualStack",
    selector: { app: "a" },
    ports: [{ port: 80 }],
  };
  const service = await call(`${core}/services`, { metadata, spec });
  match(String(getPath(service, "spec", "clusterIPs")), /^10\.0\.0\.\d+,fd00:10::[\da-f:]+$/);

  const endpoints = await until(async () => {
    const path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=app%3Da";
    const all = items(getPath(await call(path), "items")).flatMap((slice) => items(getPath(slice, "endpoints")));
    return all.filter((each) => getPath(each, "conditions", "ready")).length === 2 && all;
  });
  const podIps = items(getPath(await call(`${core}/pods/a`), "status", "podIPs")).map((each) => getPath(each, "ip"));
  match(podIps.join(), /^100\.64\.[\d.]+,fd00:64::6440:[\da-f]+$/);
  deepEqual(endpoints.map((each) => String(getPath(each, "addresses"))).sort(), podIps);
  equal(getPath(await call(`${core}/persistentvolumeclaims/a`), "status", "phase"), "Bound");
  const ingress = await until(async () =>
    getPath(await call(`${core}/services/a`), "status", "loadBalancer", "ingress")
  );
  match(JSON.stringify(ingress), /"ip":"198\.18\./);
});

Deno.test("envtest with admission plug-ins disabled creates objects in a missing namespace, and calls no mutating webhook", async () => {
  await using server = await start("api", {
    admissionPlugins: { disable: ["NamespaceLifecycle", "MutatingAdmissionWebhook"] },
  });
  const webhook = {
    name: "absent.example.com",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    clientConfig: { service: { name: "absent", namespace: "default" } },
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
  };
  const metadata = { name: "a" };
  const webhooks = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";
  await server.call(webhooks, { metadata, webhooks: [webhook] });
  // A consistent list makes the server's cache, which admission reads, hold the webhook.
  await server.call(webhooks);
  equal(
    getPath(await server.call("/api/v1/namespaces/absent/configmaps", { metadata }), "metadata", "namespace"),
    "absent",
  );
});
