/** The controllers' behaviour that is on by default from Kubernetes 1.37, against a real apiserver. */
import assert from "node:assert/strict";
import { findCondition } from "../../api/conditions.ts";
import type { Deployment, Pod, StatefulSet } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as r from "../../api/resources.ts";
import { applyAddOns, applyNewAddOnObjects } from "../../cluster/host/addons/mod.ts";
import { parseSpec } from "../../cluster/directory/mod.ts";
import { specText } from "../../cluster/testing.ts";
import { web, World } from "./controllers_world.ts";

const namespace = "default";
const containers = [{ name: "c", image: "v1" }];
const begin = () => World.begin({}, { kubernetesVersion: "1.37" });

type WithConditions = KubeObject & { status?: { conditions?: { type: string; reason?: string; message?: string }[] } };

/** Lets the controllers work, and then returns a condition of an object. */
async function conditionOf(world: World, info: r.ResourceInfo, name: string, type: string) {
  await world.pass(2_000);
  return findCondition(
    await world.client.get<WithConditions>(info, name, info.namespaced ? namespace : undefined),
    type,
  );
}

Deno.test("an HPA scales to zero and back, but does not scale up a Deployment that a user scaled to zero", async () => {
  await using world = await begin();
  const { client } = world;
  await world.addNode("n");
  await client.create(r.deployments, web(1));
  await world.rolledOut("web");
  async function withQueue(value: string) {
    world.served.set("/apis/external.metrics.k8s.io/v1beta1/namespaces/default/queue", { items: [{ value }] });
    const condition = await conditionOf(world, r.horizontalPodAutoscalers, "web", "ScaledToZero");
    return [(await client.get<Deployment>(r.deployments, "web", namespace)).spec?.replicas, condition?.reason];
  }
  await client.create(r.horizontalPodAutoscalers, {
    metadata: { name: "web", namespace },
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
      minReplicas: 0,
      maxReplicas: 3,
      behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
      metrics: [{
        type: "External",
        external: { metric: { name: "queue" }, target: { type: "AverageValue", averageValue: "10" } },
      }],
    },
  });
  assert.deepEqual(await withQueue("0"), [0, "ScaledToZero"]);
  await world.workPods();
  assert.deepEqual(await withQueue("20"), [2, "NotScaledToZero"]);
  await client.patch(r.deployments, { name: "web", namespace }, "merge", { spec: { replicas: 0 } });
  assert.deepEqual(await withQueue("20"), [0, "NotScaledToZero"]);
});

Deno.test("a StatefulSet replaces maxUnavailable pods at a time, and an unavailable one without waiting", async () => {
  await using world = await begin();
  const { client } = world;
  await world.addNode("n");
  const updateStrategy = { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "50%" } };
  const { metadata, spec } = web(5);
  const set = { metadata: { ...metadata }, spec: { ...spec, podManagementPolicy: "Parallel", updateStrategy } };
  await client.create(r.statefulSets, set);
  await world.until(async () => {
    await world.workPods();
    return (await client.get<StatefulSet>(r.statefulSets, "web", namespace)).status?.availableReplicas === 5;
  }, "five available pods");
  const terminating = async () => {
    await world.pass(1_000);
    return (await world.list<Pod>(r.pods)).flatMap(({ metadata }) => metadata?.deletionTimestamp ? metadata.name : []);
  };
  const patch = { spec: { template: { spec: { containers: [{ name: "c", image: "v2" }] } } } };
  await client.patch(r.statefulSets, { name: "web", namespace }, "merge", patch);
  assert.deepEqual(await terminating(), ["web-3", "web-4"]);
  const status = { conditions: [{ type: "Ready", status: "False" }] };
  await client.patch(r.pods, { name: "web-0", namespace, subresource: "status" }, "merge", { status });
  assert.deepEqual(await terminating(), ["web-0", "web-3", "web-4"]);
});

Deno.test("a bound PVC reports whether an unfinished pod references it", async () => {
  await using world = await begin();
  const { client } = world;
  const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
  const reason = async () => (await conditionOf(world, r.persistentVolumeClaims, "data", "Unused"))?.reason;
  const resources = { requests: { storage: "1Gi" } };
  await client.create(r.persistentVolumeClaims, {
    metadata: { name: "data", namespace },
    spec: { ...common, resources },
  });
  assert.equal(await reason(), undefined);
  const spec = { ...common, capacity: { storage: "1Gi" }, hostPath: { path: "/data" } };
  await client.create(r.persistentVolumes, { metadata: { name: "data" }, spec });
  assert.equal(await reason(), "NoPodsUsingPVC");
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
  await client.create(r.pods, { metadata: { name: "p", namespace }, spec: { containers, volumes } });
  assert.equal(await reason(), "PodUsingPVC");
  await client.patch(r.pods, { name: "p", namespace, subresource: "status" }, "merge", { status: { phase: "Failed" } });
  assert.equal(await reason(), "NoPodsUsingPVC");
});

Deno.test("a DeviceTaintRule reports how many pods it would evict, and evicts them once its effect is NoExecute", async () => {
  await using world = await begin();
  const { client } = world;
  await world.addNode("n");
  await world.pass(1_000);
  for (const name of ["a", "b"]) {
    const metadata = { name, namespace };
    const requests = [{ name: "r", exactly: { deviceClassName: "gpu" } }];
    await client.create(r.resourceClaims, { metadata, spec: { devices: { requests } } });
    const results = [{ request: "r", driver: "gpu.example.com", pool: "p", device: name }];
    await client.patch(r.resourceClaims, { ...metadata, subresource: "status" }, "merge", {
      status: { allocation: { devices: { results } } },
    });
    await client.create(r.pods, {
      metadata,
      spec: { containers, nodeName: "n", resourceClaims: [{ name: "c", resourceClaimName: name }] },
    });
  }
  await world.pass(1_000);
  const taint = { key: "example.com/hot", effect: "None" };
  await client.create(r.deviceTaintRules, {
    metadata: { name: "none" },
    spec: { taint: { ...taint, effect: "NoExecute" } },
  });
  await client.create(r.deviceTaintRules, {
    metadata: { name: "hot" },
    spec: { deviceSelector: { device: "a" }, taint },
  });
  const progress = (name: string) => conditionOf(world, r.deviceTaintRules, name, "EvictionInProgress");
  const evicted = async () =>
    (await world.list<Pod>(r.pods)).map(({ metadata }) => "deletionTimestamp" in { ...metadata });
  assert.match((await progress("hot"))?.message ?? "", /^1 pod would be evicted in 1 namespace/);
  assert.deepEqual([(await progress("none"))?.reason, await evicted()], ["NotStarted", [false, false]]);
  await client.patch(r.deviceTaintRules, { name: "hot" }, "merge", { spec: { taint: { effect: "NoExecute" } } });
  assert.deepEqual([(await progress("hot"))?.reason, await evicted()], ["Completed", [true, false]]);
});

Deno.test("ClusterTrustBundles are published and a StorageVersionMigration succeeds through the v1 APIs", async () => {
  await using world = await begin();
  const resource = { group: "", resource: "configmaps" };
  await world.client.create(r.storageVersionMigrationsV1, { metadata: { name: "m" }, spec: { resource } });
  assert.equal(
    (await conditionOf(world, r.storageVersionMigrationsV1, "m", "Succeeded"))?.reason,
    "StorageVersionMigrationSucceeded",
  );
  assert.ok(world.writes.some((write) => write.startsWith("POST /apis/certificates.k8s.io/v1/clustertrustbundles")));
});

Deno.test("an upgrade to 1.37 registers metrics.k8s.io/v1, and restores no add-on object that a user deleted", async () => {
  await using world = await begin();
  const before = parseSpec(
    specText("a", { runtime: "process", addOns: ["metrics"], serviceCidr: "10.0.0.0/24" }),
    "cluster.json",
  );
  const names = async () =>
    (await world.list(r.apiServices)).map(({ metadata }) => metadata?.name).filter((name) =>
      /^\w+\.metrics\.k8s\.io$/.test(name ?? "")
    );
  await applyAddOns(before, world.client);
  assert.deepEqual(await names(), ["v1beta1.metrics.k8s.io"]);
  await world.client.delete(r.apiServices, "v1beta1.metrics.k8s.io");
  await applyNewAddOnObjects(before, { ...before, kubernetesVersion: "1.37" }, world.client);
  assert.deepEqual(await names(), ["v1.metrics.k8s.io"]);
});
