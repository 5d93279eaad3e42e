import assert from "node:assert/strict";
import type {
  ClusterRole,
  ConfigMap,
  DaemonSet,
  Deployment,
  EndpointSlice,
  Namespace,
  Node,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ResourceQuota,
  Service,
} from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  clusterRoles,
  configMaps,
  daemonSets,
  deployments,
  endpointSlices,
  events,
  namespaces,
  nodes,
  podDisruptionBudgets,
  pods,
  replicaSets,
  resourceQuotas,
  serviceAccounts,
  services,
} from "../../api/resources.ts";
import { checkMetrics } from "../../platform/deno/test_metrics.ts";
import { formatTime } from "../../api/time.ts";
import { web, World } from "./controllers_world.ts";

const ports = [{ name: "http", containerPort: 8080 }];
const setImage = (image: string) => ({ spec: { template: { spec: { containers: [{ name: "c", image, ports }] } } } });

Deno.test("controllers make a Deployment's pods, roll a new template out, scale, undo and clean up on delete", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await world.addNode("n2");
  await client.create<Deployment>(deployments, web());
  const first = await world.rolledOut("web");
  assert.equal(first.status?.conditions?.find((each) => each.type === "Progressing")?.reason, "NewReplicaSetAvailable");
  assert.equal(first.metadata?.generation, 1, "nobody but its user has changed what is wanted");
  const [original] = await world.list<ReplicaSet>(replicaSets);

  await client.patch(deployments, { name: "web", namespace: "default" }, "merge", setImage("v2"));
  await world.rolledOut("web");
  const sets = await world.list<ReplicaSet>(replicaSets);
  assert.equal(sets.length, 2);
  assert.equal(sets.find((each) => each.metadata?.uid === original?.metadata?.uid)?.spec?.replicas, 0);

  await client.patch(deployments, { name: "web", namespace: "default" }, "merge", { spec: { replicas: 6 } });
  await world.rolledOut("web");
  assert.equal((await world.list<Pod>(pods)).length, 6);

  await client.patch(deployments, { name: "web", namespace: "default" }, "merge", setImage("v1"));
  const undone = await world.rolledOut("web");
  assert.equal(undone.metadata?.annotations?.["deployment.kubernetes.io/revision"], "3");
  const back = await client.get<ReplicaSet>(replicaSets, original?.metadata?.name ?? "", "default");
  assert.equal(back.spec?.replicas, 6);
  const messages = (await world.list<KubeObject & { reason?: string; message?: string }>(events)).map((each) =>
    `${each.reason}: ${each.message}`
  );
  assert.ok(messages.some((each) => /^ScalingReplicaSet: Scaled up replica set web-\w+ from 0 to 3$/.test(each)));
  assert.ok(messages.some((each) => /^SuccessfulCreate: Created pod: web-\w+-\w{5}$/.test(each)), messages.join("\n"));

  await client.delete(deployments, "web", "default");
  for (let i = 0; i < 50; i++) {
    await world.workPods();
    await world.pass(100);
  }
  assert.deepEqual((await world.list(replicaSets)).length, 0);
  assert.deepEqual((await world.list(pods)).length, 0);
});

Deno.test("a Deployment counts revisions beyond the precision of a double", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await client.create<Deployment>(deployments, web(1));
  await world.rolledOut("web");
  const [set] = await world.list<ReplicaSet>(replicaSets);
  const revision = "deployment.kubernetes.io/revision";
  const annotations = { [revision]: "3546343826724305832" };
  await client.patch(replicaSets, { name: set?.metadata?.name ?? "", namespace: "default" }, "merge", {
    metadata: { annotations },
  });
  await client.patch(deployments, { name: "web", namespace: "default" }, "merge", setImage("v2"));
  assert.equal((await world.rolledOut("web")).metadata?.annotations?.[revision], "3546343826724305833");
});

Deno.test("idle controllers make no API writes except renewing the leader's Lease", async () => {
  await using world = await World.begin();
  await world.addNode("n1");
  await world.client.create<Service>(services, {
    metadata: { name: "web", namespace: "default" },
    spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
  });
  await world.client.create<Deployment>(deployments, web(3));
  await world.rolledOut("web");
  await world.pass(1_000);
  world.writes.length = 0;
  await world.pass(10_000);
  const others = world.writes.filter((each) => !each.endsWith("/leases/kube-controller-manager"));
  assert.deepEqual(others, []);
  assert.ok(world.writes.length > 20, "the Lease is renewed");
});

Deno.test("a Deployment of 500 replicas needs one create per pod, and few other writes", async () => {
  await using world = await World.begin();
  await world.addNode("n1");
  await world.client.create<Deployment>(deployments, web(500));
  await world.rolledOut("web", 10_000);
  const of = (pattern: RegExp) => world.writes.filter((each) => pattern.test(each)).length;
  assert.equal(of(/^POST .*\/pods$/), 500);
  assert.ok(of(/replicasets|deployments/) < 100, `${of(/replicasets|deployments/)} writes to the owners`);
});

Deno.test("a Deployment deleted in the foreground is removed after its dependents", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await client.create<Deployment>(deployments, web(2));
  await world.rolledOut("web");
  await client.delete(deployments, "web", "default", { propagationPolicy: "Foreground" });
  await world.pass(1_000);
  assert.equal((await world.list(deployments)).length, 1, "waits for its pods");
  assert.ok((await world.list<Pod>(pods)).every((pod) => pod.metadata?.deletionTimestamp !== undefined));
  for (let i = 0; i < 30; i++) {
    await world.workPods();
    await world.pass(100);
  }
  assert.deepEqual([(await world.list(deployments)).length, (await world.list(replicaSets)).length], [0, 0]);
});

Deno.test("a Deployment deleted with orphaned dependents leaves its ReplicaSet and pods running, without an owner", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await client.create<Deployment>(deployments, web(2));
  await world.rolledOut("web");
  await client.delete(deployments, "web", "default", { propagationPolicy: "Orphan" });
  await world.pass(2_000);
  assert.equal((await world.list(deployments)).length, 0);
  const [left] = await world.list<ReplicaSet>(replicaSets);
  assert.deepEqual(left?.metadata?.ownerReferences ?? [], []);
  assert.equal((await world.list<Pod>(pods)).filter((pod) => pod.metadata?.deletionTimestamp === undefined).length, 2);
  // The same Deployment adopts what it finds.
  await client.create<Deployment>(deployments, web(2));
  const adopted = await world.rolledOut("web");
  const [only, ...more] = await world.list<ReplicaSet>(replicaSets);
  assert.equal(more.length, 0);
  assert.equal(only?.metadata?.ownerReferences?.[0]?.uid, adopted.metadata?.uid);
});

Deno.test("a node that stops sending heartbeats becomes Unknown and tainted, and its pods are replaced on other nodes", async () => {
  await using world = await World.begin();
  const { client } = world;
  for (const name of ["n1", "n2", "n3"]) await world.addNode(name);
  await client.create<Deployment>(deployments, web(3));
  await world.rolledOut("web");
  world.living.delete("n2");
  const died = world.server.time.monotonic();
  await world.pass(4_600);
  const node = await client.get<Node>(nodes, "n2");
  const ready = node.status?.conditions?.find((each) => each.type === "Ready");
  assert.deepEqual([ready?.status, ready?.reason, ready?.message], [
    "Unknown",
    "NodeStatusUnknown",
    "Kubelet stopped posting node status.",
  ]);
  assert.deepEqual(node.spec?.taints?.map((taint) => `${taint.key}:${taint.effect}`), [
    "node.kubernetes.io/unreachable:NoSchedule",
    "node.kubernetes.io/unreachable:NoExecute",
  ]);
  const samples = await checkMetrics(world.managers.get("cm-1")?.metrics.text() ?? "");
  const zone = (name: string) => samples.get(`node_collector_${name}`)?.get('zone=""');
  assert.deepEqual([zone("zone_size"), zone("unhealthy_nodes_in_zone"), zone("evictions_total")], [3, 1, 1]);
  assert.equal(samples.get("leader_election_master_status")?.get('name="kube-controller-manager"'), 1);
  for (
    const name of ["deployment", "replicaset", "replicationmanager", "endpoint_slice", "node_lifecycle_controller"]
  ) {
    assert.ok(samples.get("workqueue_adds_total")?.has(`name="${name}"`), name);
  }
  assert.ok((samples.get("workqueue_work_duration_seconds_count")?.get('name="replicaset"') ?? 0) > 0);
  const lost = (await world.list<Pod>(pods)).find((pod) => pod.spec?.nodeName === "n2");
  assert.equal(lost?.status?.conditions?.find((each) => each.type === "Ready")?.status, "False");
  await world.pass(2_500);
  await world.rolledOut("web");
  const all = await world.list<Pod>(pods);
  const active = all.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
  assert.equal(active.length, 3);
  assert.ok(active.every((pod) => pod.spec?.nodeName !== "n2"));
  assert.ok(world.server.time.monotonic() - died < 9_000);
  assert.equal((await client.get<Node>(nodes, "n1")).spec?.taints, undefined);

  // The kubelet comes back: no taint stays.
  world.living.add("n2");
  const conditions = (node.status?.conditions ?? []).map((each) => ({
    ...each,
    status: each.type === "Ready" ? "True" : "False",
    lastHeartbeatTime: formatTime(world.server.time.now()),
  }));
  await client.patch(nodes, { name: "n2", subresource: "status" }, "merge", { status: { conditions } });
  await world.pass(1_000);
  assert.deepEqual((await client.get<Node>(nodes, "n2")).spec?.taints ?? [], []);
});

Deno.test("pods of a deleted node are removed", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await world.addNode("n2");
  await client.create<Deployment>(deployments, web(4));
  await world.rolledOut("web");
  world.living.delete("n2");
  await client.delete(nodes, "n2");
  await world.pass(7_000);
  await world.rolledOut("web");
  const all = await world.list<Pod>(pods);
  assert.ok(all.every((pod) => pod.spec?.nodeName === "n1"), JSON.stringify(all.map((pod) => pod.spec?.nodeName)));
  assert.equal(all.length, 4);
});

Deno.test("a Service's EndpointSlice follows readiness, deletion and named ports", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await client.create<Service>(services, {
    metadata: { name: "web", namespace: "default" },
    spec: { selector: { app: "web" }, ports: [{ name: "http", port: 80, targetPort: "http" }] },
  });
  const slice = async () => {
    const all = await world.list<EndpointSlice>(endpointSlices, "default");
    return all.filter((each) => each.metadata?.labels?.["kubernetes.io/service-name"] === "web");
  };
  await world.pass(500);
  assert.deepEqual((await slice()).map((each) => each.endpoints ?? []), [[]], "a placeholder");
  await client.create<Deployment>(deployments, web(2));
  await world.rolledOut("web");
  const [full] = await slice();
  assert.deepEqual(full?.ports, [{ name: "http", port: 8080, protocol: "TCP" }]);
  assert.equal(full?.endpoints?.length, 2);
  const ready = { ready: true, serving: true, terminating: false };
  assert.deepEqual(full?.endpoints?.map((each) => [each.nodeName, each.conditions]), [["n1", ready], ["n1", ready]]);
  const gone = full?.endpoints?.[0]?.targetRef?.name ?? "";
  await client.delete(pods, gone, "default");
  await world.pass(300);
  const terminating = (await slice())[0]?.endpoints?.find((each) => each.targetRef?.name === gone);
  assert.deepEqual(terminating?.conditions, { ready: false, serving: true, terminating: true });
  await client.delete(services, "web", "default");
  await world.pass(1_000);
  assert.deepEqual(await slice(), []);
});

Deno.test("the namespace controller waits briefly before it empties a deleted namespace, so kubectl delete -f gets no 404", async () => {
  await using world = await World.begin({}, {}, { namespaceDelayMs: 2_000 });
  const { client } = world;
  await client.create<Namespace>(namespaces, { metadata: { name: "team" } });
  await client.create<ConfigMap>(configMaps, { metadata: { name: "settings", namespace: "team" } });
  await client.delete(namespaces, "team");
  await world.pass(900);
  await client.delete(configMaps, "settings", "team");
  await world.until(() => client.get(namespaces, "team").then(() => false, () => true), "the namespace is gone");
});

Deno.test("a new namespace gets its default ServiceAccount and root CA ConfigMap; a deleted one is emptied, then removed", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  await client.create<Namespace>(namespaces, { metadata: { name: "team" } });
  await world.pass(500);
  assert.equal((await client.get(serviceAccounts, "default", "team")).metadata?.name, "default");
  const ca = await client.get<ConfigMap>(configMaps, "kube-root-ca.crt", "team");
  assert.deepEqual(ca.data, { "ca.crt": "CA" });
  await client.create<Deployment>(deployments, { ...web(2), metadata: { name: "web", namespace: "team" } });
  await world.pass(500);
  await world.workPods();
  assert.equal((await world.list(pods, "team")).length, 2);
  await client.delete(namespaces, "team");
  await world.pass(1_000);
  const terminating = await client.get<Namespace>(namespaces, "team");
  assert.equal(terminating.status?.phase, "Terminating");
  const remaining = terminating.status?.conditions?.find((each) => each.type === "NamespaceContentRemaining");
  assert.equal(remaining?.message, "Some resources are remaining: pods. has 2 resource instances");
  for (let i = 0; i < 30; i++) {
    await world.workPods(false);
    await world.pass(100);
  }
  const left = (await world.list<Namespace>(namespaces)).map((each) => each.metadata?.name);
  assert.ok(!left.includes("team"), left.join());
  assert.equal((await world.list(configMaps, "team")).length, 0);
});

Deno.test("a namespace that cannot be emptied counts the finalizers of its objects", async () => {
  await using world = await World.begin();
  const { client } = world;
  await client.create<Namespace>(namespaces, { metadata: { name: "team" } });
  for (const [name, ...finalizers] of [["one", "example.com/a"], ["two", "example.com/a", "example.com/b"]] as const) {
    await client.create<ConfigMap>(configMaps, { metadata: { name, namespace: "team", finalizers } });
  }
  await client.delete(namespaces, "team");
  await world.pass(1_000);
  const conditions = (await client.get<Namespace>(namespaces, "team")).status?.conditions ?? [];
  assert.deepEqual(conditions.filter(({ status }) => status === "True").map(({ message }) => message?.split(": ")[1]), [
    "configmaps. has 2 resource instances",
    "example.com/a in 2 resource instances, example.com/b in 1 resource instances",
  ]);
});

Deno.test("another controller-manager takes over when the leader is cut off, and finishes the rollout", async () => {
  await using world = await World.begin();
  const { client, managers } = world;
  await world.startManager("cm-2");
  await world.addNode("n1");
  await world.until(() => managers.get("cm-1")?.role === "leader", "cm-1 leads");
  assert.equal(managers.get("cm-2")?.role, "standby");
  const leader = managers.get("cm-1");
  assert.ok(leader !== undefined);
  leader.cut = true;
  await client.create<Deployment>(deployments, web(3));
  await world.until(() => managers.get("cm-2")?.role === "leader", "cm-2 leads", 4_000);
  await world.rolledOut("web");
  assert.equal(leader.role, "standby");
});

Deno.test("the ClusterRoles view, edit and admin aggregate labelled roles as those are added and removed", async () => {
  await using world = await World.begin();
  const verbsOn = async (name: string, resource: string): Promise<string[]> => {
    const role = await world.client.get<ClusterRole>(clusterRoles, name);
    return (role.rules ?? []).filter((rule) => rule.resources?.includes(resource)).flatMap((rule) => rule.verbs).sort();
  };
  await world.until(async () => (await verbsOn("admin", "rolebindings")).includes("create"), "admin grants roles");
  await world.until(async () => (await verbsOn("admin", "configmaps")).includes("get"), "admin has what view has");
  assert.deepEqual(await verbsOn("view", "configmaps"), ["get", "list", "watch"]);
  assert.deepEqual(await verbsOn("view", "secrets"), []);
  await world.client.create<ClusterRole>(clusterRoles, {
    metadata: { name: "widgets", labels: { "rbac.authorization.k8s.io/aggregate-to-view": "true" } },
    rules: [{ verbs: ["get"], apiGroups: ["acme.com"], resources: ["widgets"] }],
  });
  await world.until(async () => (await verbsOn("admin", "widgets")).length === 1, "admin has the new rule");
  await world.client.delete(clusterRoles, "widgets");
  await world.until(async () => (await verbsOn("admin", "widgets")).length === 0, "the rule went with its role");
});

Deno.test("a ResourceQuota limits a Deployment and is recounted as pods are deleted, and a PDB tracks ready pods", async () => {
  await using world = await World.begin();
  await world.addNode("n1");
  const quota = { metadata: { name: "q", namespace: "default" }, spec: { hard: { pods: "2" } } };
  await world.client.create<ResourceQuota>(resourceQuotas, quota);
  const usedPods = async () =>
    (await world.client.get<ResourceQuota>(resourceQuotas, "q", "default")).status?.used?.["pods"];
  await world.until(async () => await usedPods() === "0", "the quota is counted");
  await world.client.create<PodDisruptionBudget>(podDisruptionBudgets, {
    metadata: { name: "b", namespace: "default" },
    spec: { maxUnavailable: 2, selector: { matchLabels: { app: "web" } } },
  });
  await world.client.create<Deployment>(deployments, web(3));
  await world.until(async () => {
    await world.workPods();
    return await usedPods() === "2" && (await world.list<Pod>(pods, "default")).length === 2;
  }, "two of three pods are let in");
  const allowed = async () =>
    (await world.client.get<PodDisruptionBudget>(podDisruptionBudgets, "b", "default")).status?.disruptionsAllowed;
  // Two of three are healthy, one may be missing: one more may go.
  await world.until(async () => {
    await world.workPods();
    return await allowed() === 1;
  }, "the budget counts what is ready");
  await world.client.delete(deployments, "web", "default", { propagationPolicy: "Background" });
  await world.until(async () => {
    await world.workPods();
    return await usedPods() === "0";
  }, "the quota gives back what went");
});

Deno.test("a DaemonSet follows nodes and quotas, replaces failed pods with back-off, and writes nothing in steady state", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  const labels = { app: "log" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "v1" }] } };
  await client.create<ResourceQuota>(resourceQuotas, {
    metadata: { name: "few", namespace: "default" },
    spec: { hard: { pods: "1" } },
  });
  await client.create<DaemonSet>(daemonSets, {
    metadata: { name: "log", namespace: "default" },
    spec: { selector: { matchLabels: labels }, template },
  });
  const available = async (count: number) => {
    await world.workPods();
    const { status } = await client.get<DaemonSet>(daemonSets, "log", "default");
    return status?.numberAvailable === count && status.desiredNumberScheduled === count;
  };
  const said = async () =>
    (await world.list<KubeObject & { reason?: string; message?: string }>(events)).map((each) =>
      `${each.reason}: ${each.message}`
    );
  await world.until(() => available(1), "a pod on the only node");
  await world.addNode("n2");
  await world.until(
    async () => (await said()).some((each) => /^FailedCreate: Error creating: .*exceeded quota: few/.test(each)),
    "the quota is felt",
  );
  await client.delete(resourceQuotas, "few", "default");
  await world.pass(1_000);
  await world.until(() => available(2), "a pod on the new node");

  const replacedAfterMs: number[] = [];
  for (let i = 0; i < 3; i++) {
    await world.pass(1_000); // the nodes' hearts beat
    const pod = (await world.list<Pod>(pods)).find((each) => each.spec?.nodeName === "n2");
    const { name = "", uid } = pod?.metadata ?? {};
    await client.patch(pods, { name, namespace: "default", subresource: "status" }, "merge", {
      status: { phase: "Failed" },
    });
    const failedAt = world.server.time.now();
    await world.until(
      async () => (await world.list<Pod>(pods)).every((each) => each.metadata?.uid !== uid),
      "replaced",
    );
    replacedAfterMs.push(world.server.time.now() - failedAt);
    await world.until(() => available(2), "a pod instead of the failed one");
  }
  assert.ok((await said()).some((each) => /^FailedDaemonPod: Found failed daemon pod default\/log-/.test(each)));
  const [first = 0, , third = 0] = replacedAfterMs;
  assert.ok(first < 500 && third > 500, `${replacedAfterMs}`);
  await world.pass(2_000);
  world.writes.length = 0;
  await world.pass(5_000);
  assert.deepEqual(world.writes.filter((each) => !each.endsWith("/leases/kube-controller-manager")), []);
  await client.delete(daemonSets, "log", "default", { propagationPolicy: "Foreground" });
  await world.until(async () => {
    await world.workPods();
    return (await world.list(pods)).length === 0 && (await world.list(daemonSets)).length === 0;
  }, "it goes after its pods");
});

Deno.test("a PDB takes its expected pod count from the Deployment during a rollout, and from a custom resource's scale", async () => {
  await using world = await World.begin();
  const { client } = world;
  await world.addNode("n1");
  const budget = async (name: string, app: string) => {
    const spec = { maxUnavailable: 1, selector: { matchLabels: { app } } };
    await client.create<PodDisruptionBudget>(podDisruptionBudgets, { metadata: { name, namespace: "default" }, spec });
  };
  const expected = async (name: string) =>
    (await client.get<PodDisruptionBudget>(podDisruptionBudgets, name, "default")).status?.expectedPods;
  await client.create<Deployment>(deployments, web(3));
  await world.rolledOut("web");
  await budget("b", "web");
  await world.until(async () => await expected("b") === 3, "three are expected");
  await client.patch(deployments, { name: "web", namespace: "default" }, "merge", setImage("v2"));
  await world.workPods(false);
  await world.pass(1_000);
  assert.ok((await world.list<Pod>(pods, "default")).length > 3, "the rollout is under way");
  assert.equal(await expected("b"), 3);

  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  const names = { plural: "crews", kind: "Crew" };
  const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { scale } }];
  const crews = "/apis/example.com/v1/namespaces/default/crews";
  await world.server.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "crews.example.com" },
    spec: { group: "example.com", scope: "Namespaced", names, versions },
  });
  await world.until(async () => (await world.server.get(crews)).code === 200, "crews are served");
  const { body } = await world.server.post(crews, {
    apiVersion: "example.com/v1",
    kind: "Crew",
    metadata: { name: "c" },
    spec: { replicas: 7 },
  });
  const owner = { apiVersion: "example.com/v1", kind: "Crew", name: "c", uid: body.metadata.uid, controller: true };
  await client.create<Pod>(pods, {
    metadata: { name: "hand", namespace: "default", labels: { app: "crew" }, ownerReferences: [owner] },
    spec: { containers: [{ name: "c", image: "v1" }] },
  });
  await budget("crew", "crew");
  await world.until(async () => await expected("crew") === 7, "as many as the scale says");
});

Deno.test("a Deployment whose ReplicaSet is rejected reports it in a condition and an Event", async () => {
  await using world = await World.begin();
  const { client } = world;
  await client.create<ResourceQuota>(resourceQuotas, {
    metadata: { name: "none", namespace: "default" },
    spec: { hard: { "count/replicasets.apps": "0" } },
  });
  await world.pass(1_000);
  await client.create<Deployment>(deployments, web(1));
  const refused =
    /^Failed to create new replica set "web-\w+": replicasets.apps "web-\w+" is forbidden: exceeded quota: none/;
  await world.until(async () => {
    const { status } = await client.get<Deployment>(deployments, "web", "default");
    const condition = status?.conditions?.find((each) => each.type === "Progressing");
    return condition?.reason === "ReplicaSetCreateError" && refused.test(condition.message ?? "");
  }, "the condition");
  const all = await world.list<KubeObject & { reason?: string; message?: string; type?: string }>(events);
  assert.ok(
    all.some((each) =>
      each.type === "Warning" && each.reason === "ReplicaSetCreateError" && refused.test(each.message ?? "")
    ),
  );
});

Deno.test("a simulated node with slow heartbeats gets a longer grace period than a real node in the same cluster", async () => {
  await using world = await World.begin();
  for (const name of ["hollow", "real", "well"]) await world.addNode(name);
  await world.client.patch(nodes, { name: "hollow" }, "merge", {
    metadata: { labels: { "sauropod.dev/hollow": "true" } },
  });
  await world.pass(2_000);
  world.living.delete("hollow");
  world.living.delete("real");
  const states = async () =>
    (await world.list<Node>(nodes)).map(({ status }) =>
      status?.conditions?.find(({ type }) => type === "Ready")?.status
    );
  await world.pass(10_000);
  assert.deepEqual(await states(), ["True", "Unknown", "True"]);
  await world.pass(3_000);
  assert.deepEqual(await states(), ["Unknown", "Unknown", "True"]);
});

Deno.test("one failed read of a lost node's Lease does not restart the grace periods", async () => {
  await using world = await World.begin();
  for (const name of ["lost", "well"]) await world.addNode(name);
  await world.pass(2_000);
  world.failing.add("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/lost");
  world.living.delete("lost");
  await world.pass(5_000);
  assert.equal(world.failing.size, 0);
  const { status } = await world.client.get<Node>(nodes, "lost");
  assert.equal(status?.conditions?.find(({ type }) => type === "Ready")?.status, "Unknown");
});
