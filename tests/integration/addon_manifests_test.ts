import assert from "node:assert/strict";
import type { Manifest } from "../../addons/common/mod.ts";
import { dnsObjects } from "../../addons/dns/mod.ts";
import { ingressObjects } from "../../addons/ingress/mod.ts";
import { loggingObjects } from "../../addons/logging/mod.ts";
import { metricsObjects } from "../../addons/metrics/mod.ts";
import { snapshotObjects } from "../../addons/snapshots/mod.ts";
import { vpaObjects } from "../../addons/vpa/mod.ts";
import { apiVersionOf } from "../../api/resources.ts";
import { start, until } from "../../apiserver/testing.ts";

const pair = { cert: "certificate", key: "key" };

Deno.test("the apiserver accepts every object of every add-on", async () => {
  await using server = await start();
  const manifests: readonly Manifest[] = [
    ...dnsObjects({ clusterIP: "", replicas: 2, byTcp: false }),
    ...ingressObjects(pair),
    ...loggingObjects(pair),
    ...metricsObjects(pair),
    ...snapshotObjects(),
    ...vpaObjects(),
  ];
  for (const [info, object] of manifests) {
    const root = `/${info.group === "" ? "api" : "apis"}/${apiVersionOf(info)}`;
    const path = `${root}${info.namespaced ? `/namespaces/${object.metadata?.namespace}` : ""}/${info.resource}`;
    const body = { apiVersion: apiVersionOf(info), kind: info.kind, ...object };
    // A custom resource is served once its CRD is established.
    const created = await until(() => server.post(`${path}?fieldValidation=Strict`, body), ({ code }) => code !== 404);
    assert.equal(created.code, 201, created.body.message);
  }
});
