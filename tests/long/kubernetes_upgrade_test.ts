import assert from "node:assert/strict";
import { asRecord, items } from "../../api/json_value.ts";
import { configMaps } from "../../api/resources.ts";
import { createRestClient, createTransport } from "../../client/mod.ts";
import { readKubeconfig } from "../../client/read_kubeconfig.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { TestHome } from "../e2e/harness.ts";
import { releasedCli, releaseMissing } from "./released.ts";
import { skipIf } from "../../platform/deno/test_tools.ts";

const missing = await releaseMissing("ac49c45b");

const objects = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 2
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      hostnameOverride: db
      containers: [{name: c, image: pause, restartPolicy: Never, restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: pause}]}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}], trafficDistribution: PreferSameNode}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: gpu}
spec: {devices: {requests: [{name: r, exactly: {deviceClassName: gpu, tolerations: [{operator: Exists}]}}]}}
---
apiVersion: scheduling.k8s.io/v1alpha2
kind: PodGroup
metadata: {name: gang}
spec: {schedulingPolicy: {gang: {minCount: 2}}}
`;
const kinds =
  "statefulsets,deployments,replicasets,controllerrevisions,pods,services,resourceclaims,podgroups,clustertrustbundles";

/** Returns `path=value` for every field that is set, except for those that name a version or a revision. */
function fieldsOf(value: unknown, path = ""): string[] {
  if (value === null) return [];
  if (typeof value !== "object") return [`${path}=${value}`];
  return Object.entries(value).flatMap(([key, child]) =>
    ["apiVersion", "resourceVersion"].includes(key) ? [] : fieldsOf(child, `${path}.${key}`)
  );
}

const title = "a cluster of ac49c45b is upgraded to Kubernetes 1.37 while it serves, and loses no field";
Deno.test(skipIf(missing, title), async () => {
  await using test = await TestHome.make();
  const released = await releasedCli(test, "ac49c45b");
  await released(
    "up",
    "--workers=1",
    "--runtime=hollow",
    "--timers=network",
    "--feature-gates=GangScheduling,ClusterTrustBundle",
  );
  await test.apply(objects);
  for (const name of ["statefulset/db", "deployment/web"]) await test.ok("rollout", "status", name);
  async function storedFields(): Promise<string[]> {
    // kubectl would otherwise ask for the removed API, which it has cached.
    const cache = await Deno.makeTempDir({ dir: test.home });
    const list = asRecord(JSON.parse(await test.ok("get", kinds, "-o", "json", "--cache-dir", cache)));
    return items(list["items"]).flatMap((each) => fieldsOf(each, String(asRecord(asRecord(each)["metadata"])["uid"])));
  }
  const before = await storedFields();
  for (const field of ["hostnameOverride=db", "values.0=42", "=PreferSameNode", "exactly.tolerations", "minCount=2"]) {
    assert.ok(before.some((each) => each.includes(field)), `${field} is stored before the upgrade`);
  }
  const upgrade = (...args: string[]) =>
    test.cluster(["upgrade", "--wait=120s", "--kubernetes-version", ...args], { timeoutMs: 400_000 });
  const serverVersion = async () => JSON.parse(await test.ok("get", "--raw", "/version")).gitVersion;

  const { stdout: listed } = await upgrade("1.37", "--dry-run");
  assert.match(listed, /GangScheduling.*GenericWorkload has taken its place/);
  assert.match(
    listed,
    /scheduling.k8s.io\/v1alpha2 +PodGroup +scheduling.k8s.io\/v1beta1 +default\/gang +kubectl\S* +\S*POST/,
  );
  assert.equal(await serverVersion(), "v1.36.0");

  const transport = createTransport(
    { ...readKubeconfig(await Deno.readTextFile(test.kubeconfig)), remote: false },
    cliPlatform(),
  );
  const client = createRestClient(transport, { encoding: "json", userAgent: "writer" });
  const written: string[] = [];
  let failures = 0;
  let isUpgrading = true;
  const upgraded = upgrade("v1.37.3").finally(() => isUpgrading = false);
  while (isUpgrading) {
    const name = `c${written.length + failures}`;
    await client.create(configMaps, { metadata: { name, namespace: "default" } }).then(
      () => written.push(name),
      () => failures++,
    );
    await cliPlatform().timers.sleep(250);
  }
  transport.close();
  const { code, stderr } = await upgraded;
  assert.equal(code, 0, stderr);
  // Only the one restart of the earlier release's balancer may fail a write.
  assert.ok(failures < written.length / 4, `${failures} writes failed, and ${written.length} succeeded`);
  const names = (await test.ok("get", "configmaps", "-o", "jsonpath={.items[*].metadata.name}")).split(" ");
  assert.deepEqual(written.filter((name) => !names.includes(name)), []);

  const after = new Set(await storedFields());
  assert.deepEqual(before.filter((field) => !after.has(field)), []);
  const nodeVersion = await test.ok("get", "nodes", "-o", "jsonpath={.items[*].status.nodeInfo.kubeletVersion}");
  assert.deepEqual(
    [await serverVersion(), nodeVersion, (await test.status()).kubernetesVersion],
    Array(3).fill("v1.37.0"),
  );
  assert.match((await upgrade("1.36")).stderr, /cannot go down to 1.36/);
});

Deno.test("a backup is restored at its own Kubernetes version, which ac49c45b refuses to run (an older Sauropod release)", async (t) => {
  await using test = await TestHome.make();
  const backup = `${test.home}/1.33.backup`;
  const created = await test.clusterOk(
    "up",
    "--all-in-one",
    "--workers=1",
    "--runtime=hollow",
    "--kubernetes-version=1.29",
  );
  assert.match(created, /using the nearest, 1.33/);
  await test.clusterOk("backup", "save", backup);
  assert.match((await test.cluster(["upgrade", "--kubernetes-version=1.35"])).stderr, /cannot skip a version/);
  const schedulerRole = () => test.ok("get", "clusterrole", "system:kube-scheduler", "-o", "jsonpath={.rules}");
  assert.doesNotMatch(await schedulerRole(), /resourceclaims/);
  await test.clusterOk("upgrade", "--kubernetes-version=1.34");
  assert.match(await schedulerRole(), /resourceclaims/);
  await test.ok("get", "resourceclaims");
  await test.clusterOk("backup", "restore", backup);
  assert.equal(JSON.parse(await test.ok("get", "--raw", "/version")).gitVersion, "v1.33.0");
  await t.step({
    ...skipIf(missing, "ac49c45b refuses to start the restored 1.33 cluster"),
    async fn() {
      await test.clusterOk("stop");
      await assert.rejects((await releasedCli(test, "ac49c45b"))("start"), /not a cluster of this version/);
    },
  });
});
