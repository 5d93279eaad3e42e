/** These tests check that an object which is refused, held or terminating does not hold up the controllers' other work. */
import assert from "node:assert/strict";
import type { CronJob, EndpointSlice, Job, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as r from "../../api/resources.ts";
import { web, World } from "./controllers_world.ts";

const containers = [{ name: "c", image: "i" }];
const { selector, template } = web().spec ?? assert.fail();
const jobSpec = { template: { spec: { containers, restartPolicy: "Never" } } };

function make(world: World, info: r.ResourceInfo, name: string, fields: object = {}, metadata: object = {}) {
  const object = { metadata: { name, ...info.namespaced && { namespace: "default" }, ...metadata }, ...fields };
  return world.client.create<KubeObject>(info, object);
}

function change(world: World, info: r.ResourceInfo, name: string, patch: object, subresource?: string) {
  const target = { name, ...info.namespaced && { namespace: "default" }, ...subresource && { subresource } };
  return world.client.patch(info, target, "merge", patch);
}

/** Has a policy refuse an operation on the objects, of any kind, whose name begins with `prefix`. */
async function refuse(world: World, operation: string, prefix: string): Promise<void> {
  const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: [operation], resources: ["*"] }];
  const validations = [{
    expression: `!(oldObject == null ? object : oldObject).metadata.name.startsWith("${prefix}")`,
  }];
  const base = "/apis/admissionregistration.k8s.io/v1";
  const metadata = { name: "policy" };
  const policy = { metadata, spec: { matchConstraints: { resourceRules }, validations } };
  assert.equal((await world.server.post(`${base}/validatingadmissionpolicies`, policy)).code, 201);
  const binding = { metadata, spec: { policyName: "policy", validationActions: ["Deny"] } };
  assert.equal((await world.server.post(`${base}/validatingadmissionpolicybindings`, binding)).code, 201);
  await world.pass(1_000);
}

/** Returns the names of the objects, with a `!` after those that are terminating. */
async function names(world: World, info: r.ResourceInfo, namespace = "default"): Promise<string[]> {
  const all = await world.list(info, namespace);
  return all.map(({ metadata }) => `${metadata?.name}${metadata?.deletionTimestamp === undefined ? "" : "!"}`);
}

function ownedBy({ apiVersion, kind, metadata }: KubeObject, more: object = {}): object {
  return {
    ownerReferences: [{
      apiVersion,
      kind,
      name: metadata?.name,
      uid: metadata?.uid,
      blockOwnerDeletion: true,
      ...more,
    }],
  };
}

Deno.test("a pod that cannot be deleted keeps no other from being evicted, or collected with its Node", async () => {
  await using world = await World.begin();
  await refuse(world, "DELETE", "a");
  for (const name of ["n1", "n2"]) await world.addNode(name);
  for (const name of ["a", "b"]) await make(world, r.pods, name, { spec: { containers, nodeName: "n1" } });
  await change(world, r.nodes, "n1", { spec: { taints: [{ key: "broken", effect: "NoExecute" }] } });
  await world.pass(500);
  assert.deepEqual(await names(world, r.pods), ["a", "b!"]);
  await world.client.delete(r.nodes, "n1");
  await world.pass(7_000);
  assert.deepEqual(await names(world, r.pods), ["a"]);
});

Deno.test("a pod that cannot be deleted does not keep the other kinds of a deleted namespace", async () => {
  await using world = await World.begin();
  await refuse(world, "DELETE", "a");
  await make(world, r.namespaces, "doomed");
  await world.pass(200);
  await make(world, r.pods, "a", { spec: { containers } }, { namespace: "doomed" });
  await make(world, r.secrets, "s", {}, { namespace: "doomed" });
  await world.client.delete(r.namespaces, "doomed");
  await world.pass(1_000);
  assert.deepEqual([await names(world, r.pods, "doomed"), await names(world, r.secrets, "doomed")], [["a"], []]);
});

Deno.test("a dependent that cannot be changed keeps no other from being orphaned, or adopted", async () => {
  await using world = await World.begin();
  await refuse(world, "UPDATE", "a");
  const owner = await make(world, r.secrets, "owner");
  for (const name of ["a", "b"]) {
    await make(world, r.pods, name, { spec: { containers } }, { ...template.metadata, ...ownedBy(owner) });
  }
  await world.client.delete(r.secrets, "owner", "default", { propagationPolicy: "Orphan" });
  await make(world, r.replicaSets, "web", { spec: { replicas: 2, selector, template } });
  await world.pass(1_000);
  const owners = (await world.list<Pod>(r.pods)).map(({ metadata }) =>
    metadata?.ownerReferences?.map(({ name }) => name)
  );
  assert.deepEqual(owners, [["owner"], ["web"]]);
});

Deno.test("a Job counts its other pods and creates more while one keeps its finalizer", async () => {
  await using world = await World.begin();
  await refuse(world, "UPDATE", "work-0");
  await make(world, r.jobs, "work", {
    spec: { ...jobSpec, completionMode: "Indexed", completions: 3, parallelism: 2 },
  });
  await world.pass(500);
  for (const name of await names(world, r.pods)) {
    await change(world, r.pods, name, { status: { phase: "Succeeded" } }, "status");
  }
  await world.pass(1_000);
  const tracked = (await world.list<Pod>(r.pods)).map(({ metadata }) => metadata?.finalizers?.length ?? 0);
  assert.deepEqual(tracked, [1, 0, 1]);
});

Deno.test("a CronJob starts its next Job although an old one cannot be deleted", async () => {
  await using world = await World.begin();
  await refuse(world, "DELETE", "old");
  const spec = { schedule: "0 0 1 7 *", jobTemplate: { spec: jobSpec }, successfulJobsHistoryLimit: 0 };
  const cron = await make(world, r.cronJobs, "cron", { spec });
  await make(world, r.jobs, "old", { spec: { ...jobSpec, completions: 0 } }, ownedBy(cron, { controller: true }));
  await world.pass(1_000);
  await change(world, r.cronJobs, "cron", { status: { lastScheduleTime: "2020-07-01T00:00:00Z" } }, "status");
  await world.pass(1_000);
  const jobs = (await world.list<Job>(r.jobs)).map(({ status }) =>
    status?.completionTime === undefined ? "running" : "done"
  );
  assert.deepEqual(jobs, ["running", "done"]);
});

Deno.test("a CronJob keeps an orphaned Job among its active ones until that is deleted", async () => {
  await using world = await World.begin();
  await make(world, r.cronJobs, "cron", { spec: { schedule: "0 0 1 7 *", jobTemplate: { spec: jobSpec } } });
  await change(world, r.cronJobs, "cron", { status: { lastScheduleTime: "2020-07-01T00:00:00Z" } }, "status");
  await world.pass(500);
  const [job = ""] = await names(world, r.jobs);
  const active = async () => (await world.list<CronJob>(r.cronJobs))[0]?.status?.active?.map(({ name }) => name);
  await change(world, r.jobs, job, { metadata: { ownerReferences: null } });
  await change(world, r.cronJobs, "cron", { metadata: { labels: { changed: "yes" } } });
  await world.pass(500);
  assert.deepEqual(await active(), [job]);
  await world.client.delete(r.jobs, job, "default");
  await world.pass(500);
  assert.equal(await active(), undefined);
});

Deno.test("a Parallel StatefulSet creates its other pods although one is refused", async () => {
  await using world = await World.begin();
  await refuse(world, "CREATE", "db-1");
  const spec = { replicas: 4, selector, template, serviceName: "db", podManagementPolicy: "Parallel" };
  await make(world, r.statefulSets, "db", { spec });
  await world.pass(1_000);
  assert.deepEqual(await names(world, r.pods), ["db-0", "db-2", "db-3"]);
});

Deno.test("a namespace gets the root CA although its ServiceAccount is refused", async () => {
  await using world = await World.begin();
  await refuse(world, "CREATE", "default");
  await make(world, r.namespaces, "new");
  await world.pass(500);
  assert.deepEqual([await names(world, r.serviceAccounts, "new"), await names(world, r.configMaps, "new")], [[], [
    "kube-root-ca.crt",
  ]]);
});

Deno.test("a second deletion, in the foreground, deletes the dependents of an object that a finalizer holds", async () => {
  await using world = await World.begin();
  const owner = await make(world, r.secrets, "owner", {}, { finalizers: ["example.com/hold"] });
  await make(world, r.secrets, "child", {}, ownedBy(owner));
  for (const propagationPolicy of ["Background", "Foreground"] as const) {
    await world.client.delete(r.secrets, "owner", "default", { propagationPolicy });
    await world.pass(500);
  }
  assert.deepEqual(await names(world, r.secrets), ["owner!"]);
});

Deno.test("a pod that is deleted in the foreground and its ephemeral claim do not wait for each other", async () => {
  await using world = await World.begin();
  await world.addNode("n1");
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
  const volumes = [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec } } }];
  await make(world, r.pods, "p", { spec: { containers, nodeName: "n1", volumes } });
  await world.pass(500);
  await world.client.delete(r.pods, "p", "default", { propagationPolicy: "Foreground" });
  await world.pass(500);
  assert.deepEqual(await names(world, r.persistentVolumeClaims), ["p-scratch!"]);
  await world.workPods();
  await world.pass(500);
  assert.deepEqual([await names(world, r.pods), await names(world, r.persistentVolumeClaims)], [[], []]);
});

Deno.test("a pod that stays Terminating on a lost node leaves a full quota at the next periodic recount", async () => {
  await using world = await World.begin({}, {}, { quotaResyncMs: 4_000 });
  await world.addNode("n1");
  await make(world, r.resourceQuotas, "q", { spec: { hard: { pods: "1" } } });
  await world.pass(200);
  const spec = { containers, nodeName: "n1", terminationGracePeriodSeconds: 4 };
  await make(world, r.pods, "stuck", { spec });
  await world.client.delete(r.pods, "stuck", "default");
  await world.pass(6_000);
  await assert.rejects(make(world, r.pods, "next", { spec }), /exceeded quota/);
  await world.pass(7_000);
  await make(world, r.pods, "next", { spec });
});

Deno.test("EndpointSlices drop the pods of a deleted Node, unless the Service publishes unready addresses", async () => {
  await using world = await World.begin();
  for (const name of ["n1", "n2"]) await world.addNode(name);
  await world.client.create(r.deployments, web(2));
  await world.rolledOut("web");
  for (const [name, publishNotReadyAddresses] of [["all", true], ["ready", false]] as const) {
    await make(world, r.services, name, {
      spec: { selector: selector.matchLabels, ports: [{ port: 80 }], publishNotReadyAddresses },
    });
  }
  await world.pass(200);
  await world.client.delete(r.nodes, "n1");
  await world.pass(300);
  const slices = await world.list<EndpointSlice>(r.endpointSlices, "default");
  const placed = slices.filter(({ metadata }) => metadata?.name !== "kubernetes").map(({ endpoints }) =>
    endpoints?.map(({ nodeName }) => nodeName).sort()
  );
  assert.deepEqual(placed, [["n1", "n2"], ["n2"]]);
});
