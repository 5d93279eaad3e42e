import assert from "node:assert/strict";
import { enabledPlugins } from "../admission/plugins.ts";
import { start, type TestServer } from "../testing.ts";

const core = "/api/v1/namespaces/default";

async function withAccount(): Promise<TestServer> {
  const server = await start();
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default" } });
  return server;
}

function pod(server: TestServer, spec: Record<string, unknown> = {}, resources: Record<string, unknown> = {}) {
  return server.post(`${core}/pods`, {
    metadata: { name: "p" },
    spec: { containers: [{ name: "c", image: "i", resources }], ...spec },
  });
}

Deno.test("LimitRanger applies and annotates container defaults, and enforces minimum, maximum and ratio", async () => {
  await using server = await withAccount();
  const made = await server.post(`${core}/limitranges`, {
    metadata: { name: "l" },
    spec: {
      limits: [
        {
          type: "Container",
          min: { cpu: "50m" },
          max: { cpu: "1" },
          default: { cpu: "500m" },
          maxLimitRequestRatio: { cpu: "4" },
        },
        { type: "Pod", max: { cpu: "1500m" } },
      ],
    },
  });
  assert.equal(made.code, 201, JSON.stringify(made.body));
  assert.deepEqual(made.body.spec.limits[0].defaultRequest, { cpu: "500m" });
  const defaulted = (await pod(server)).body;
  assert.deepEqual(defaulted.spec.containers[0].resources, { requests: { cpu: "500m" }, limits: { cpu: "500m" } });
  assert.equal(
    defaulted.metadata.annotations["kubernetes.io/limit-ranger"],
    "LimitRanger plugin set: cpu request for container c; cpu limit for container c",
  );
  const refused = async (resources: Record<string, unknown>, containers?: unknown[]) =>
    (await pod(server, containers === undefined ? {} : { containers }, resources)).body.message
      .replace('pods "p" is forbidden: ', "");
  assert.equal(
    await refused({ requests: { cpu: "1" }, limits: { cpu: "2" } }),
    "[maximum cpu usage per Container is 1, but limit is 2, maximum cpu usage per Pod is 1500m, but limit is 2]",
  );
  assert.equal(
    await refused({ requests: { cpu: "10m" }, limits: { cpu: "30m" } }),
    "minimum cpu usage per Container is 50m, but request is 10m",
  );
  assert.equal(
    await refused({ requests: { cpu: "100m" }, limits: { cpu: "500m" } }),
    "cpu max limit to request ratio per Container is 4, but provided ratio is 5.000000",
  );
  const two = ["a", "b"].map((name) => ({ name, image: "i", resources: { limits: { cpu: "1" } } }));
  assert.equal(await refused({}, two), "maximum cpu usage per Pod is 1500m, but limit is 2");
});

Deno.test("LimitRanger enforces the maximum on a pod resize", async () => {
  await using server = await withAccount();
  const limits = [{ type: "Container", max: { cpu: "1" } }];
  await server.post(`${core}/limitranges`, { metadata: { name: "l" }, spec: { limits } });
  const { spec } = (await pod(server)).body;
  const resize = (cpu: string) =>
    server.patch(`${core}/pods/p/resize`, {
      spec: { containers: [{ ...spec.containers[0], resources: { requests: { cpu }, limits: { cpu } } }] },
    });
  assert.match((await resize("2")).body.message ?? "", /maximum cpu usage per Container is 1, but limit is 2/);
  assert.equal((await resize("500m")).code, 200);
});

Deno.test("a LimitRange limits the storage of PVCs, and an inconsistent LimitRange is 422", async () => {
  await using server = await withAccount();
  await server.post(`${core}/limitranges`, {
    metadata: { name: "l" },
    spec: { limits: [{ type: "PersistentVolumeClaim", min: { storage: "1Gi" }, max: { storage: "5Gi" } }] },
  });
  const claim = (storage: string) =>
    server.post(`${core}/persistentvolumeclaims`, {
      metadata: { name: "c" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } },
    });
  assert.equal(
    (await claim("10Gi")).body.message,
    'persistentvolumeclaims "c" is forbidden: maximum storage usage per PersistentVolumeClaim is 5Gi, but request is 10Gi',
  );
  assert.match((await claim("500Mi")).body.message, /minimum storage usage .* is 1Gi, but request is 500Mi$/);
  assert.equal((await claim("2Gi")).code, 201);
  const odd = await server.post(`${core}/limitranges`, {
    metadata: { name: "odd" },
    spec: { limits: [{ type: "Container", min: { cpu: "2" }, max: { cpu: "1" } }] },
  });
  assert.equal(odd.code, 422);
  assert.match(odd.body.message, /spec\.limits\[0\]\.min\[cpu\]: Invalid value: "2": min value 2 is greater than max/);
});

Deno.test("Priority admission resolves a pod's priority from the system, named or default PriorityClass", async () => {
  await using server = await withAccount();
  const classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
  const names = (await server.get(classes)).body.items.map((it: { metadata: { name: string } }) => it.metadata.name);
  assert.deepEqual(names, ["system-cluster-critical", "system-node-critical"]);
  assert.equal((await pod(server)).body.spec.priority, 0);
  await server.delete(`${core}/pods/p`);
  await server.post(classes, { metadata: { name: "high" }, value: 1000, preemptionPolicy: "Never" });
  await server.post(classes, { metadata: { name: "usual" }, value: 10, globalDefault: true });
  const high = (await pod(server, { priorityClassName: "high" })).body;
  assert.equal(high.spec.priority, 1000);
  const nameless = {
    metadata: { generateName: "web-" },
    spec: { priorityClassName: "none", containers: high.spec.containers },
  };
  assert.match(
    (await server.post("/api/v1/namespaces/default/pods", nameless)).body.message,
    /^pods "web-" is forbidden/,
  );
  const path = `/api/v1/namespaces/default/pods/${high.metadata.name}`;
  assert.equal((await server.patch(path, { spec: { priority: null } })).body.spec.priority, 1000);
  assert.equal(high.spec.preemptionPolicy, "Never");
  await server.delete(`${core}/pods/p`);
  const usual = (await pod(server)).body;
  assert.deepEqual([usual.spec.priority, usual.spec.priorityClassName], [10, "usual"]);
  const nope = await pod(server, { priorityClassName: "nope" });
  assert.equal(nope.body.message, 'pods "p" is forbidden: no PriorityClass with name nope was found');
  const second = await server.post(classes, { metadata: { name: "other" }, value: 20, globalDefault: true });
  assert.match(second.body.message, /PriorityClass usual is already marked as default\. Only one default can exist$/);
});

Deno.test("RuntimeClass admission adds overhead, node selector and tolerations, and rejects overhead set by the pod", async () => {
  await using server = await withAccount();
  const toleration = { key: "k", operator: "Exists", effect: "NoSchedule" };
  await server.post("/apis/node.k8s.io/v1/runtimeclasses", {
    metadata: { name: "kata" },
    handler: "kata",
    overhead: { podFixed: { cpu: "250m" } },
    scheduling: { nodeSelector: { sandbox: "yes" }, tolerations: [toleration] },
  });
  const { spec } = (await pod(server, { runtimeClassName: "kata" })).body;
  assert.deepEqual(spec.overhead, { cpu: "250m" });
  assert.deepEqual(spec.nodeSelector, { sandbox: "yes" });
  assert.deepEqual(spec.tolerations, [toleration]);
  const refused = async (more: Record<string, unknown>) =>
    (await pod(server, more)).body.message.replace('pods "p" is forbidden: ', "");
  assert.equal(await refused({ runtimeClassName: "nope" }), 'pod rejected: RuntimeClass "nope" not found');
  assert.equal(
    await refused({ overhead: { cpu: "1" } }),
    "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead",
  );
  assert.equal(
    await refused({ runtimeClassName: "kata", overhead: { cpu: "1" } }),
    "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead",
  );
  assert.match(
    await refused({ runtimeClassName: "kata", nodeSelector: { sandbox: "no" } }),
    /^conflict: runtimeClass\.scheduling\.nodeSelector\[sandbox\] = yes; pod\.spec\.nodeSelector\[sandbox\] = no$/,
  );
});

Deno.test("a PVC without a StorageClass gets the newest default class, unless it explicitly requests none", async () => {
  await using server = await withAccount();
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const claim = async (name: string, more: Record<string, unknown> = {}) =>
    (await server.post(`${core}/persistentvolumeclaims`, {
      metadata: { name },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...more },
    })).body.spec.storageClassName;
  assert.equal(await claim("before"), undefined);
  for (const name of ["old", "new"]) {
    const metadata = { name, annotations };
    await server.post("/apis/storage.k8s.io/v1/storageclasses", { metadata, provisioner: "p" });
    await server.time.advance(2_000);
  }
  assert.equal(await claim("a"), "new");
  assert.equal(await claim("b", { storageClassName: "" }), "");
});

Deno.test("admission plug-ins are toggled by upstream's names; DenyServiceExternalIPs is off by default, and new nodes are tainted", async () => {
  const service = { metadata: { name: "s" }, spec: { ports: [{ port: 80 }], externalIPs: ["203.0.113.1"] } };
  const node = { metadata: { name: "n" }, spec: { taints: [{ key: "mine", effect: "NoExecute" }] } };
  const notReady = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };
  {
    await using server = await start();
    assert.equal((await server.post(`${core}/services`, service)).code, 201);
    assert.deepEqual((await server.post("/api/v1/nodes", node)).body.spec.taints, [...node.spec.taints, notReady]);
  }
  const disable = ["TaintNodesByCondition", "ServiceAccount"];
  await using server = await start({ config: { admissionPlugins: { disable } } });
  assert.deepEqual((await server.post("/api/v1/nodes", node)).body.spec.taints, node.spec.taints);
  const pod = { metadata: { name: "p" }, spec: { containers: [{ name: "c", image: "i" }] } };
  assert.equal((await server.post(`${core}/pods`, pod)).code, 201, "no ServiceAccount is asked for");
  assert.throws(() => enabledPlugins({ enable: ["Nope"] }), /enable-admission-plugins plugin "Nope" is unknown/);
  const both = { enable: ["Priority"], disable: ["Priority"] };
  assert.throws(
    () => enabledPlugins(both),
    /\[Priority\] in enable-admission-plugins and disable-admission-plugins overlapped/,
  );
});

Deno.test("DenyServiceExternalIPs rejects new externalIPs, and allows keeping or removing existing ones", async () => {
  await using server = await start({ config: { admissionPlugins: { enable: ["DenyServiceExternalIPs"] } } });
  const service = (externalIPs: string[]) => ({
    metadata: { name: "s" },
    spec: { ports: [{ port: 80 }], externalIPs },
  });
  const refused = await server.post(`${core}/services`, service(["203.0.113.9"]));
  assert.equal(refused.code, 403);
  assert.equal(
    refused.body.message,
    'services "s" is forbidden: Use of external IPs is denied by admission control.',
  );
  assert.equal((await server.post(`${core}/services`, service([]))).code, 201);
  assert.equal((await server.patch(`${core}/services/s`, { spec: { externalIPs: ["203.0.113.9"] } })).code, 403);
});

Deno.test("a pod created before its namespace's default ServiceAccount waits for it, at most two seconds", async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces", { metadata: { name: "new" } });
  const pods = "/api/v1/namespaces/new/pods";
  const pod = (name: string) =>
    server.post(pods, { metadata: { name }, spec: { containers: [{ name: "c", image: "i" }] } });
  const early = pod("early");
  await server.time.advance(300);
  await server.post("/api/v1/namespaces/new/serviceaccounts", { metadata: { name: "default" } });
  await server.time.advance(300);
  assert.equal((await early).code, 201);

  await server.delete("/api/v1/namespaces/new/serviceaccounts/default");
  const never = pod("never");
  await server.time.advance(2000);
  assert.match(
    (await never).body.message,
    /error looking up service account new\/default: serviceaccount "default" not found/,
  );
});

Deno.test("OwnerReferencesPermissionEnforcement requires delete on the object and update on the owner's finalizers", async () => {
  await using server = await start({
    config: { admissionPlugins: { enable: ["OwnerReferencesPermissionEnforcement"] } },
  });
  const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
  async function grant(name: string, resource: string, verbs: string[]): Promise<void> {
    await server.post(`${rbac}/roles`, {
      metadata: { name },
      rules: [{ apiGroups: [""], resources: [resource], verbs }],
    });
    const subjects = [{ kind: "User", name: "dev" }];
    await server.post(`${rbac}/rolebindings`, { metadata: { name }, roleRef: { kind: "Role", name }, subjects });
  }
  const as = { commonName: "dev", organizations: [] };
  const owned = (name: string, blockOwnerDeletion: boolean, kind = "Secret") => ({
    metadata: { name, ownerReferences: [{ apiVersion: "v1", kind, name: "owner", uid: "1", blockOwnerDeletion }] },
  });
  const create = async (object: unknown) => (await server.post(`${core}/configmaps`, object, { as })).body.message;
  await grant("write", "configmaps", ["create", "patch"]);
  assert.equal(await create(owned("a", false)), undefined);
  assert.match(await create(owned("b", true)), /refers to a resource you can't set finalizers on/);
  assert.match(await create(owned("b", true, "Unknown")), /cannot find RESTMapping for APIVersion v1 Kind Unknown/);
  await grant("finalize", "secrets/finalizers", ["update"]);
  assert.equal(await create(owned("b", true)), undefined);
  const block = () => server.patch(`${core}/configmaps/a`, owned("a", true), { as });
  assert.match((await block()).body.message, /cannot set an ownerRef on a resource you can't delete/);
  await grant("delete", "configmaps", ["delete"]);
  assert.equal((await block()).code, 200);

  // Only a reference that starts to block needs the permission on its owner.
  await server.post(`${core}/configmaps`, owned("c", false, "Pod"));
  const patch = async (object: unknown) => (await server.patch(`${core}/configmaps/c`, object, { as })).code;
  const blocking = owned("c", true, "Pod");
  assert.equal(await patch(blocking), 403);
  await server.patch(`${core}/configmaps/c`, blocking);
  const ownerReferences = blocking.metadata.ownerReferences.map((each) => ({ ...each, controller: true }));
  assert.equal(await patch({ metadata: { ownerReferences } }), 200);
});

Deno.test("a resize with other containers cannot remove the finalizers of a deleted pod", async () => {
  await using server = await withAccount();
  await pod(server);
  await server.patch(`${core}/pods/p`, { metadata: { finalizers: ["example.com/keep"] } });
  await server.delete(`${core}/pods/p`);
  const change = { metadata: { finalizers: null }, spec: { containers: [{ name: "other", image: "i" }] } };
  assert.equal((await server.patch(`${core}/pods/p/resize`, change)).code, 422);
  assert.deepEqual((await server.get(`${core}/pods/p`)).body.metadata.finalizers, ["example.com/keep"]);
});

Deno.test("an ephemeral container with a Secret that its account does not list is refused with 500, as upstream", async () => {
  await using server = await start();
  const annotations = { "kubernetes.io/enforce-mountable-secrets": "true" };
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default", annotations } });
  await server.post(`${core}/pods`, { metadata: { name: "p" }, spec: { containers: [{ name: "c", image: "i" }] } });
  const ephemeralContainers = [{ name: "d", image: "i", envFrom: [{ secretRef: { name: "s" } }] }];
  const { code, body } = await server.patch(`${core}/pods/p/ephemeralcontainers`, { spec: { ephemeralContainers } });
  assert.equal(code, 500);
  assert.match(body.message, /^ephemeral container d with envFrom/);
});
