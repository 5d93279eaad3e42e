/** These tests cover validation and defaults of Kubernetes 1.36 that are easy to get wrong. */
import assert from "node:assert/strict";
import * as r from "../../api/resources.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { encodeYaml, parseYaml } from "../../api/codec/yaml.ts";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { reasonText, violations } from "../admission/pod_security/evaluate.ts";
import { type AnyJson, start, type TestServer, until } from "../testing.ts";

const box = { name: "c", image: "i" };
const selector = { matchLabels: { app: "a" } };
const template = { metadata: { labels: { app: "a" } }, spec: { containers: [box] } };
const roleRef = { kind: "ClusterRole", name: "view" };
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "2Gi" } } };

function at(info: r.ResourceInfo, name?: string, subresource?: string): string {
  return r.pathOf(info, info.namespaced ? "default" : undefined, name, subresource);
}

async function make(server: TestServer, info: r.ResourceInfo, object: object, name = "x"): Promise<AnyJson> {
  if (info === r.pods) await server.post(at(r.serviceAccounts), { metadata: { name: "default" } });
  const { code, body } = await server.post(at(info), { metadata: { name }, ...object });
  assert.equal(code, 201, body.message);
  // A list waits for the cache, which admission reads.
  await server.get(at(info));
  return body;
}

Deno.test("invalid specs of Ingresses, PVCs, HPAs, StatefulSets and other kinds are rejected with the faulty field's path", async () => {
  await using server = await start();
  const path = (more: object) => ({
    rules: [{ http: { paths: [{ path: "/", pathType: "Prefix", backend: {}, ...more }] } }],
  });
  const from = (peer: object) => ({ ingress: [{ from: [peer] }] });
  const ports = [{ port: 80 }];
  const cases: readonly (readonly [r.ResourceInfo, object, RegExp])[] = [
    [r.ingresses, { rules: [{ host: "10.0.0.1" }] }, /host: .* must be a DNS name, not an IP address/],
    [r.ingresses, { tls: [{ hosts: ["a.*.b"] }] }, /hosts.0.: .* a wildcard DNS-1123 subdomain/],
    [r.ingresses, path({ path: "/a//.." }), /must not contain '..'.*cannot end with.*backend is required/],
    [r.ingresses, path({ backend: { service: { name: "s", port: { number: 70000 } } } }), /port.number: Invalid/],
    [r.ingressClasses, { controller: "nothing" }, /must be a domain-prefixed path/],
    [r.ingressClasses, { parameters: { kind: "K", name: "n", scope: "Namespace" } }, /namespace: Required/],
    [r.networkPolicies, { egress: [{ ports: [{ protocol: "tcp", port: 9, endPort: 8 }] }] }, /"tcp".*endPort/],
    [r.networkPolicies, from({ ipBlock: { cidr: "10.0.0.1/8" } }), /bits set beyond the prefix length/],
    [r.networkPolicies, from({ ipBlock: { cidr: "10.0.0.0/8", except: ["11.0.0.0/9"] } }), /strict subset/],
    [r.networkPolicies, from({ ipBlock: { cidr: "::/0" }, podSelector: {} }), /both ipBlock and another/],
    [r.networkPolicies, from({ podSelector: { matchExpressions: [{ key: "a", operator: "Is" }] } }), /operator/],
    [r.services, { ports, ipFamilies: ["IPv6"] }, /"IPv6": not configured on this cluster/],
    [r.services, { ports, ipFamilyPolicy: "RequireDualStack" }, /not configured for dual-stack/],
    [r.services, { ports, ipFamilies: ["IPv4", "IPv6"] }, /when multiple IP families are specified/],
    [r.persistentVolumeClaims, { ...claim, storageClassName: "A B" }, /storageClassName: Invalid/],
    [r.persistentVolumeClaims, { accessModes: ["ReadWriteOncePod", "ReadOnlyMany"] }, /with other access modes/],
    [r.horizontalPodAutoscalers, { behavior: { scaleDown: { policies: [] } } }, /policies: Required/],
    [r.csiDrivers, { fsGroupPolicy: "Maybe", volumeLifecycleModes: ["Often"] }, /"Maybe".*"Often"/],
    [r.statefulSets, { selector, template, volumeClaimTemplates: [{}] }, /Templates.0..spec.accessModes: Required/],
  ];
  for (const [info, spec, wanted] of cases) {
    assert.match((await server.post(at(info), { metadata: { name: "x" }, spec })).body.message ?? "created", wanted);
  }
});

Deno.test("defaults that depend on other fields are applied to RoleBindings, StatefulSets, Services and Pods", async () => {
  await using server = await start();
  const subjects = [{ kind: "ServiceAccount", name: "own" }, { kind: "Group", name: "g", apiGroup: "" }];
  assert.equal((await make(server, r.roleBindings, { roleRef, subjects })).subjects[1].apiGroup, r.roles.group);
  const updateStrategy = { type: "RollingUpdate" };
  const set = await make(server, r.statefulSets, { spec: { selector, template, updateStrategy } });
  assert.deepEqual(set.spec.updateStrategy, updateStrategy);
  const { spec } = await make(server, r.services, { spec: { clusterIP: "None" } }, "1a");
  assert.deepEqual([spec.ipFamilyPolicy, spec.ipFamilies], ["RequireDualStack", ["IPv4", "IPv6"]]);
  const containers = [{ ...box, restartPolicy: "Never", resources: { requests: { cpu: "100m" } } }];
  const pod = await make(server, r.pods, { spec: { containers, resources: { limits: { cpu: "1", memory: "1Gi" } } } });
  assert.deepEqual(pod.spec.resources.requests, { cpu: "100m", memory: "1Gi" });
});

Deno.test("a zero value is treated as an absent field, unless upstream's Go type has a pointer there", async () => {
  await using server = await start();
  const zeros = { minReadySeconds: 0, template: { spec: { hostNetwork: false, subdomain: "" } } };
  const made = await make(server, r.deployments, { spec: { selector, template, replicas: 0, paused: false } });
  assert.deepEqual([made.spec.replicas, made.spec.paused], [0, undefined]);
  const { body } = await server.patch(at(r.deployments, "x"), { spec: zeros });
  assert.deepEqual([body.spec, body.metadata.generation], [made.spec, 1]);
});

Deno.test("an invalid object from an earlier release keeps its generation, and accepts updates that add no new error", async () => {
  await using server = await start();
  const made = await make(server, r.ingresses, { spec: { rules: [{ host: "a" }] } });
  delete made.metadata.resourceVersion;
  const spec = { rules: [{ host: "Not_A_Host" }, { host: "" }] };
  const put = {
    kind: "put",
    key: utf8("/registry/ingress/default/x"),
    value: utf8(JSON.stringify({ ...made, spec })),
  } as const;
  await server.store.txn({ compare: [], success: [put], failure: [] });
  const { body } = await server.patch(at(r.ingresses, "x"), { metadata: { labels: { a: "b" } } });
  assert.deepEqual([body.spec, body.metadata.generation], [{ rules: [{ host: "Not_A_Host" }, {}] }, 1]);
  assert.equal((await server.patch(at(r.ingresses, "x"), { spec: { rules: [{ host: "Worse_" }] } })).code, 422);
});

Deno.test("updates may narrow a gated pod's node affinity, change a suspended Job's resources, and grow an expandable PVC", async () => {
  await using server = await start();
  const change = async (info: r.ResourceInfo, spec: object) => (await server.patch(at(info, "x"), { spec })).code;
  const needing = (...keys: string[]) => {
    const nodeSelectorTerms = [{ matchExpressions: keys.map((key) => ({ key, operator: "Exists" })) }];
    return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } };
  };
  await make(server, r.pods, { spec: { containers: [box], schedulingGates: [{ name: "g" }], ...needing("a") } });
  assert.deepEqual([await change(r.pods, needing("a", "b")), await change(r.pods, needing("b"))], [200, 422]);
  const running = (more: object) => ({
    template: { spec: { restartPolicy: "Never", containers: [{ ...box, ...more }] } },
  });
  await make(server, r.jobs, { spec: { suspend: true, ...running({}) } });
  assert.equal(await change(r.jobs, running({ resources: { requests: { cpu: "2" } } })), 200);
  assert.equal(await change(r.jobs, running({ image: "other" })), 422);
  const claims = r.persistentVolumeClaims;
  await make(server, claims, { spec: { ...claim, storageClassName: "x" } });
  await server.patch(at(claims, "x", "status"), { status: { phase: "Bound", capacity: { storage: "2Gi" } } });
  const resize = (storage: string) => change(claims, { resources: { requests: { storage } } });
  assert.deepEqual([await resize("1Gi"), await resize("3Gi")], [422, 403]);
  await make(server, r.storageClasses, { provisioner: "example.com/p", allowVolumeExpansion: true });
  assert.equal(await resize("3Gi"), 200);
});

Deno.test("PUT needs the create verb for a new Role and a resourceVersion for a PDB; DELETE returns the ResourceQuota", async () => {
  await using server = await start();
  await make(server, r.roles, { rules: [{ verbs: ["update"], apiGroups: ["*"], resources: ["roles"] }] });
  await make(server, r.roleBindings, { roleRef: { kind: "Role", name: "x" }, subjects: [{ kind: "User", name: "u" }] });
  const role = { metadata: { name: "new" } };
  const refused = await server.put(at(r.roles, "new"), role, { as: { commonName: "u", organizations: [] } });
  assert.match(refused.body.message, /cannot create/);
  assert.equal((await server.put(at(r.roles, "new"), role)).code, 201);
  await make(server, r.podDisruptionBudgets, { spec: {} });
  assert.equal((await server.put(at(r.podDisruptionBudgets, "x"), { metadata: { name: "x" } })).code, 422);
  await make(server, r.resourceQuotas, {});
  assert.equal((await server.delete(at(r.resourceQuotas, "x"))).body.kind, "ResourceQuota");
});

Deno.test("binding copies the node's zone label to the pod; a bound token gets 401 once its object is deleted", async () => {
  await using server = await start();
  const labels = { "topology.kubernetes.io/zone": "z" };
  await make(server, r.nodes, { metadata: { name: "x", labels: { ...labels, other: "o" } } });
  await make(server, r.secrets, {});
  await make(server, r.pods, { spec: template.spec });
  await server.post(at(r.pods, "x", "binding"), { metadata: { name: "x" }, target: { name: "x" } });
  assert.deepEqual((await server.get(at(r.pods, "x"))).body.metadata.labels, labels);
  assert.deepEqual(
    (await make(server, r.pods, { spec: { ...template.spec, nodeName: "x" } }, "y")).metadata.labels,
    labels,
  );
  for (const info of [r.pods, r.secrets, r.nodes]) {
    const spec = { expirationSeconds: 3607, boundObjectRef: { kind: info.kind, name: "x" } };
    const { token } = (await server.post(at(r.serviceAccounts, "default", "token"), { spec })).body.status;
    const claims = JSON.parse(fromUtf8(Uint8Array.fromBase64(token.split(".")[1], { alphabet: "base64url" })));
    assert.equal(claims.exp - claims.iat, info === r.pods ? 365 * 86_400 : 3607);
    assert.equal(claims["kubernetes.io"].node?.name, info === r.secrets ? undefined : "x");
    const ask = () => server.get("/api", { as: null, headers: { authorization: `Bearer ${token}` } });
    assert.equal((await ask()).code, 200);
    await server.delete(at(info, "x"), { gracePeriodSeconds: 0 });
    await until(ask, ({ code }) => code === 401);
  }
});

Deno.test("Pod Security level restricted allows root in a user namespace from v1.35 on", () => {
  const spec = { hostUsers: false, securityContext: { runAsUser: 0 }, containers: [box] };
  const reasons = (minor: number) =>
    reasonText(violations({ level: "restricted", minor }, { metadata: {}, spec }, defaultFeatures));
  assert.match(reasons(34), /runAsNonRoot.*runAsUser/);
  assert.doesNotMatch(reasons(35), /runAs/);
});

Deno.test("the apiserver accepts legacy /watch/ paths, negative JSON patch indexes and YAML number spellings", async () => {
  await using server = await start();
  await make(server, r.configMaps, { metadata: { name: "x", finalizers: ["a/a", "a/b"] } });
  const watch = await server.watch("/api/v1/watch/namespaces/default/configmaps/x");
  assert.deepEqual(await watch.names(1), ["ADDED x"]);
  await watch.cancel();
  const patch = ["replace", "add"].map((op) => ({ op, path: "/metadata/finalizers/-1", value: `a/${op}` }));
  const headers = { "content-type": "application/json-patch+json" };
  const { body } = await server.patch(at(r.configMaps, "x"), patch, { headers });
  assert.deepEqual(body.metadata.finalizers, ["a/a", "a/replace", "a/add"]);
  const values = ["12e4567", 12, "0o14", 12];
  assert.deepEqual(parseYaml("[12e4567, 0o14, '0o14', 014]").value, values);
  assert.deepEqual(parseYaml(encodeYaml(values)).value, values);
});

Deno.test("custom resources keep 64-bit integers exactly, and are validated against their formats", async () => {
  await using server = await start();
  const large = "9223372036854775807";
  const properties = {
    large: { type: "integer", "x-kubernetes-validations": [{ rule: `self == ${large}`, message: "rounded" }] },
    small: { type: "integer", format: "int32" },
    address: { type: "string", oneOf: [{ format: "ipv4" }, { format: "ipv6" }] },
  };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object", properties } },
    selectableFields: [{ jsonPath: ".large" }],
    additionalPrinterColumns: [{ name: "L", type: "integer", jsonPath: ".large" }],
  };
  const spec = { group: "example.com", scope: "Cluster", names: { plural: "figs", kind: "Fig" }, versions: [version] };
  await make(server, r.customResourceDefinitions, { spec }, "figs.example.com");
  const figs = "/apis/example.com/v1/figs";
  await until(() => server.get(figs), ({ code }) => code === 200);
  const body = `{apiVersion: example.com/v1, kind: Fig, metadata: {name: x}, large: ${large}}`;
  await server.patch(`${figs}/x?fieldManager=m`, body, { headers: { "content-type": "application/apply-patch+yaml" } });
  const change = async (patch: object) => (await server.patch(`${figs}/x`, patch)).body.message;
  assert.equal(await change({ address: "10.0.0.1" }), undefined);
  for (const accept of ["application/json", "application/yaml", "application/json;as=Table;v=v1;g=meta.k8s.io"]) {
    for (const path of [`${figs}/x?pretty=true`, `${figs}?fieldSelector=large=${large}`]) {
      assert.match(
        await (await server.raw("GET", path, { headers: { accept } })).text(),
        new RegExp(large),
        accept + path,
      );
    }
  }
  assert.match(await change({ small: 3e9, large: 1 }), /format int32 in small.*large: Invalid value: 1: rounded/);
  assert.match(await change({ address: "nowhere" }), /must be of type ipv4.*rules were not checked/);
});

Deno.test("a new pod's matchLabelKeys are merged into its label selectors, and binding clears its nominatedNodeName", async () => {
  await using server = await start();
  const term = { topologyKey: "zone", labelSelector: {}, matchLabelKeys: ["app", "absent"] };
  const pod = (more: object) => ({
    metadata: { name: "x", labels: { app: "a" } },
    spec: {
      containers: [box],
      topologySpreadConstraints: [{ ...term, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", ...more }],
    },
  });
  const [{ labelSelector }] = (await make(server, r.pods, pod({}))).spec.topologySpreadConstraints;
  assert.deepEqual(labelSelector.matchExpressions, [{ key: "app", operator: "In", values: ["a"] }]);
  assert.match((await server.post(at(r.pods), pod({ labelSelector: selector }))).body.message, /exists in both/);
  await server.patch(at(r.pods, "x", "status"), { status: { nominatedNodeName: "n" } });
  await server.post(at(r.pods, "x", "binding"), { metadata: { name: "x" }, target: { name: "n" } });
  assert.equal((await server.get(at(r.pods, "x"))).body.status.nominatedNodeName, undefined);
});

Deno.test("a server-side apply that creates an object with only a name records no managedFields", async () => {
  await using server = await start();
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "a" } };
  const headers = { "content-type": "application/apply-patch+yaml" };
  const { code, body } = await server.patch("/api/v1/namespaces/default/secrets/a?fieldManager=m", secret, { headers });
  assert.deepEqual([code, body.metadata.managedFields], [201, undefined]);
});

Deno.test("a StatefulSet template's hostname is not validated, and a PVC's Table row shows its beta class annotation", async () => {
  await using server = await start();
  const labels = { a: "b" };
  const template = { metadata: { labels }, spec: { hostname: "A_b", containers: [{ name: "c", image: "i" }] } };
  const set = { metadata: { name: "a" }, spec: { selector: { matchLabels: labels }, template } };
  assert.equal((await server.post("/apis/apps/v1/namespaces/default/statefulsets", set)).code, 201);
  const claim = {
    metadata: { name: "a", annotations: { "volume.beta.kubernetes.io/storage-class": "old" } },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const headers = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
  const { body } = await server.post("/api/v1/namespaces/default/persistentvolumeclaims", claim, { headers });
  assert.equal(body.rows[0].cells[5], "old");
});

Deno.test("PodTolerationRestriction adds a namespace's default tolerations to pods, and fails on a mistyped annotation", async () => {
  const admissionPlugins = { enable: ["PodTolerationRestriction"], disable: ["ServiceAccount"] };
  await using server = await start({ config: { admissionPlugins } });
  async function createPod(name: string, extra: object) {
    const list = JSON.stringify([{ key: "a", operator: "Exists", effect: "NoExecute", ...extra }]);
    const annotations = { "scheduler.alpha.kubernetes.io/defaultTolerations": list };
    await server.post("/api/v1/namespaces", { metadata: { name, annotations } });
    const pod = { metadata: { name }, spec: { containers: [{ name: "c", image: "i" }] } };
    return await server.post(`/api/v1/namespaces/${name}/pods`, pod);
  }
  assert.equal((await createPod("mistyped", { tolerationSeconds: "60" })).code, 500);
  const { body } = await createPod("unknown", { other: 1 });
  assert.deepEqual(body.spec.tolerations.at(-1), { key: "a", operator: "Exists", effect: "NoExecute" });
});
