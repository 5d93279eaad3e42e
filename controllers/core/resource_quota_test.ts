import assert from "node:assert/strict";
import type { Pod, ResourceQuota } from "../../api/gen/types.ts";
import { configMaps, pods, resourceClaims, services } from "../../api/resources.ts";
import { reconcileQuota } from "./resource_quota.ts";

function pod(name: string, cpu: string, phase = "Running"): Pod {
  const container = { name: "c", image: "i", resources: { requests: { cpu } } };
  return { metadata: { name }, spec: { containers: [container] }, status: { phase } };
}

function statusOf(quota: ResourceQuota, ...counted: Parameters<typeof reconcileQuota>[1]): unknown {
  const [action] = reconcileQuota(quota, counted, 0).actions;
  return action?.kind === "updateStatus" ? (action.object as ResourceQuota).status : undefined;
}

Deno.test("reconcileQuota() counts existing objects, excludes finished pods, and writes nothing when the status is current", () => {
  const hard = { pods: "10", "requests.cpu": "4", "count/configmaps": "3", services: "1" };
  const quota: ResourceQuota = { metadata: { name: "q" }, spec: { hard } };
  const counted = [
    { info: pods, objects: [pod("a", "500m"), pod("b", "1"), pod("done", "2", "Succeeded")] },
    { info: configMaps, objects: [{ metadata: { name: "m" } }] },
    { info: services, objects: [] },
  ];
  const status = statusOf(quota, ...counted);
  const used = { pods: "2", "requests.cpu": "1500m", "count/configmaps": "1", services: "0" };
  assert.deepEqual(status, { hard, used });
  assert.equal(statusOf({ ...quota, status: { hard, used } }, ...counted), undefined);
  assert.notEqual(statusOf({ ...quota, status: { hard, used: { ...used, pods: "3" } } }, ...counted), undefined);
});

Deno.test("reconcileQuota() counts by scope, and excludes a pod past its deletion grace period", () => {
  const hard = { pods: "10" };
  const scoped: ResourceQuota = { metadata: { name: "q" }, spec: { hard, scopes: ["NotBestEffort"] } };
  const bestEffort: Pod = { metadata: { name: "x" }, spec: { containers: [{ name: "c", image: "i" }] } };
  const ended = pod("ended", "1");
  ended.metadata = { name: "ended", deletionTimestamp: "1969-12-31T23:00:00Z", deletionGracePeriodSeconds: 30 };
  const status = statusOf(scoped, { info: pods, objects: [bestEffort, pod("a", "1"), ended] });
  assert.deepEqual(status, { hard, used: { pods: "1" } });
});

Deno.test("reconcileQuota() reports no usage for a resource that it cannot count, and does not rewrite an empty status", () => {
  const hard = { pods: "1", "count/things.example.com": "1" };
  assert.deepEqual(statusOf({ spec: { hard } }, { info: pods, objects: [] }), { hard, used: { pods: "0" } });
  assert.equal(statusOf({ spec: {}, status: {} }), undefined);
});

Deno.test("reconcileQuota() counts a claim's devices toward the extended resource of their class", () => {
  const hard = { "requests.example.com/gpu": "4" };
  const requests = [{ name: "r", exactly: { deviceClassName: "gpu", count: 3 } }];
  const claim = { metadata: { name: "a" }, spec: { devices: { requests } } };
  const deviceClass = { metadata: { name: "gpu" }, spec: { extendedResourceName: "example.com/gpu" } };
  const lookups = { deviceClass: () => deviceClass, pod: () => undefined, claims: () => [] };
  const [action] = reconcileQuota({ spec: { hard } }, [{ info: resourceClaims, objects: [claim] }], 0, lookups).actions;
  assert.ok(action?.kind === "updateStatus");
  assert.deepEqual((action.object as ResourceQuota).status?.used, { "requests.example.com/gpu": "3" });
});
