/** Each gate of authentication, authorization or admission that is on by default is tested, or is a listed difference. */
import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { gateHistories, type GateName } from "../../api/versions/gates.ts";
import { featuresOf, type KubernetesVersion } from "../../api/versions/mod.ts";
import { type CallOptions, start, type TestServer } from "../testing.ts";

const core = "/api/v1/namespaces/default";
const pods = `${core}/pods`;
const token = `${core}/serviceaccounts/default/token`;
const rbac = "/apis/rbac.authorization.k8s.io/v1";
const admission = "/apis/admissionregistration.k8s.io/v1";
const claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
const jane = { as: { commonName: "jane", organizations: [] } };
const kubelet = { as: { commonName: "system:node:n", organizations: ["system:nodes"] } };

function pod(name: string, spec: Json = {}, metadata: Json = {}): Json {
  return { metadata: { name, ...metadata }, spec: { containers: [{ name: "c", image: "i" }], ...spec } };
}

/** Starts a server with the node `n`, and its pod `p`, which has a token for the audience `vault`. */
async function withPod(kubernetesVersion: KubernetesVersion): Promise<TestServer> {
  const server = await start({ config: { features: featuresOf({ kubernetesVersion }) } });
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default" } });
  await server.post("/api/v1/nodes", { metadata: { name: "n", labels: { "topology.kubernetes.io/zone": "a" } } });
  const volumes = [{ name: "v", projected: { sources: [{ serviceAccountToken: { audience: "vault", path: "t" } }] } }];
  assert.equal((await server.post(pods, pod("p", { nodeName: "n", volumes }))).code, 201);
  return server;
}

async function grant(server: TestServer, user: string, verb: string, group: string, resource: string, name?: string) {
  const rules = [{ verbs: [verb], apiGroups: [group], resources: [resource], resourceNames: name ? [name] : [] }];
  const { metadata } = (await server.post(`${rbac}/clusterroles`, { metadata: { generateName: "r-" }, rules })).body;
  const roleRef = { kind: "ClusterRole", name: metadata.name };
  const binding = { metadata: { name: metadata.name }, roleRef, subjects: [{ kind: "User", name: user }] };
  assert.equal((await server.post(`${rbac}/clusterrolebindings`, binding)).code, 201);
}

async function bearer(
  server: TestServer,
  kind: string,
  name: string,
): Promise<{ as: null; headers: { authorization: string } }> {
  const { body } = await server.post(token, { spec: { boundObjectRef: { apiVersion: "v1", kind, name } } });
  return { as: null, headers: { authorization: `Bearer ${body.status.token}` } };
}

async function whoAmI(server: TestServer, call: CallOptions) {
  const { code, body } = await server.post("/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, call);
  return code === 201 ? body.status.userInfo : code;
}

async function tokenNamesItsNode(server: TestServer): Promise<void> {
  const { extra } = await whoAmI(server, await bearer(server, "Pod", "p"));
  assert.deepEqual(extra["authentication.kubernetes.io/node-name"], ["n"]);
  assert.match(extra["authentication.kubernetes.io/credential-id"][0], /^JTI=./);
}

async function tokenEndsWithItsNode(server: TestServer): Promise<void> {
  const call = await bearer(server, "Node", "n");
  await server.patch("/api/v1/nodes/n", { metadata: { finalizers: ["example.com/keep"] } });
  await server.delete("/api/v1/nodes/n");
  assert.notEqual(await whoAmI(server, call), 401);
  await server.time.advance(62_000);
  assert.equal(await whoAmI(server, call), 401, "a finalizer does not keep the token valid");
}

async function selectorsAuthorize(server: TestServer): Promise<void> {
  assert.equal((await server.get(`${pods}?fieldSelector=spec.nodeName%3Dn`, kubelet)).code, 200);
  assert.equal((await server.get(pods, kubelet)).code, 403);
  const review = async (rawSelector: string) => {
    const spec = { resourceAttributes: { verb: "list", resource: "pods", fieldSelector: { rawSelector } } };
    return (await server.post("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", { spec }, kubelet)).body.status;
  };
  assert.equal((await review("spec.nodeName=n")).allowed, true);
  assert.equal((await review("spec.nodeName=m")).allowed, false);
}

const configMapRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }];
/** This is true, and costs more than an expression may for the ConfigMap below. */
const costly = "object.data.all(a, object.data.all(b, a != '' && b != '' && a != '-'))";

async function costIsEnforced(server: TestServer): Promise<void> {
  const data = Object.fromEntries(Array.from({ length: 600 }, (_, i) => [`k${i}`, ""]));
  const { body } = await server.post(`${core}/configmaps`, { metadata: { name: "large" }, data });
  assert.match(body.message, /cost/);
}

type Behaviour = readonly [version: KubernetesVersion, check: (server: TestServer) => Promise<void>];

const behaviours: Partial<Record<GateName, Behaviour>> = {
  AuthorizeNodeWithSelectors: ["1.33", selectorsAuthorize],
  AuthorizeWithSelectors: ["1.33", selectorsAuthorize],
  AuthorizePodWebsocketUpgradeCreatePermission: ["1.35", async (server) => {
    await server.post(pods, pod("unbound"));
    const paths = ["exec?command=a&stdout=1", "attach?stdout=1", "portforward?ports=1"];
    const codes = () => Promise.all(paths.map(async (it) => (await server.get(`${pods}/unbound/${it}`, jane)).code));
    await grant(server, "jane", "get", "", "*");
    assert.deepEqual(await codes(), [403, 403, 403]);
    await grant(server, "jane", "create", "", "*");
    assert.deepEqual(await codes(), [400, 400, 400]);
  }],
  ConstrainedImpersonation: ["1.36", async (server) => {
    const asBob = (more = {}) => ({ ...jane, headers: { "impersonate-user": "bob", ...more } });
    await grant(server, "bob", "*", "", "*");
    await grant(server, "jane", "impersonate-on:user-info:list", "", "pods");
    assert.match((await server.get(pods, asBob())).body.message, /cannot impersonate:user-info resource "users"/);
    await grant(server, "jane", "impersonate:user-info", "authentication.k8s.io", "*");
    assert.equal((await server.get(pods, asBob())).code, 200);
    assert.equal((await server.get(`${core}/secrets`, asBob())).code, 403);
    assert.equal((await server.get(pods, asBob({ "impersonate-group": "system:masters" }))).code, 403);

    const agent = "system:serviceaccount:default:default";
    await grant(server, agent, "impersonate:associated-node", "authentication.k8s.io", "nodes");
    await grant(server, agent, "impersonate-on:associated-node:get", "", "nodes");
    const { headers } = await bearer(server, "Pod", "p");
    const asNode = (name: string) =>
      server.get(`/api/v1/nodes/${name}`, {
        as: null,
        headers: { ...headers, "impersonate-user": `system:node:${name}` },
      });
    assert.equal((await asNode("n")).code, 200);
    assert.equal((await asNode("m")).code, 403);
  }],
  DRAAdminAccess: ["1.34", async (server) => {
    const requests = [{ name: "r", exactly: { deviceClassName: "gpu", adminAccess: true } }];
    const claim = { metadata: { name: "a" }, spec: { devices: { requests } } };
    assert.equal((await server.post(claims, claim)).code, 422);
    await server.patch(core, { metadata: { labels: { "resource.kubernetes.io/admin-access": "true" } } });
    assert.equal((await server.post(claims, claim)).code, 201);
  }],
  DRAExtendedResource: ["1.36", async (server) => {
    const spec = { extendedResourceName: "example.com/gpu" };
    await server.post("/apis/resource.k8s.io/v1/deviceclasses", { metadata: { name: "gpu" }, spec });
    const amounts = (named: string, implicit: string) => (
      { "requests.example.com/gpu": named, "requests.deviceclass.resource.kubernetes.io/gpu": implicit }
    );
    const hard = amounts("3", "9");
    await server.post(`${core}/resourcequotas`, { metadata: { name: "q" }, spec: { hard } });
    await server.patch(`${core}/resourcequotas/q/status`, { status: { hard, used: amounts("0", "0") } });
    const claim = async (metadata: Json, count: number) => {
      const requests = [{ name: "r", exactly: { deviceClassName: "gpu", count } }];
      return (await server.post(claims, { metadata, spec: { devices: { requests } } })).code;
    };
    assert.equal(await claim({ name: "large" }, 4), 403);
    assert.equal(await claim({ name: "small" }, 1), 201);

    const containers = [{ name: "c", image: "i", resources: { limits: { "example.com/gpu": "2" } } }];
    const { uid } = (await server.post(pods, pod("q", { containers }))).body.metadata;
    const ofPod = (name: string, uid: string) => ({
      name,
      annotations: { "resource.kubernetes.io/extended-resource-claim": "true" },
      ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "q", uid, controller: true }],
    });
    assert.equal(await claim(ofPod("a", "other"), 2), 403);
    assert.equal(await claim(ofPod("a", uid), 2), 201, "the pod was charged for these");
    assert.equal(await claim(ofPod("b", uid), 2), 403, "but only for one claim");
    assert.deepEqual((await server.get(`${core}/resourcequotas/q`)).body.status.used, amounts("3", "3"));
  }],
  DRAResourceClaimGranularStatusAuthorization: ["1.36", async (server) => {
    const requests = [{ name: "r", exactly: { deviceClassName: "gpu" } }];
    await server.post(claims, { metadata: { name: "a" }, spec: { devices: { requests } } });
    const device = { driver: "gpu.example.com", pool: "p", device: "d" };
    const write = async (status: Json) => (await server.patch(`${claims}/a/status`, { status }, jane)).code;
    const allocation = { devices: { results: [{ request: "r", ...device }] } };
    await grant(server, "jane", "patch", "resource.k8s.io", "resourceclaims/status");
    assert.equal(await write({ allocation }), 422);
    await grant(server, "jane", "patch", "resource.k8s.io", "resourceclaims/binding");
    assert.equal(await write({ allocation }), 200);
    await grant(server, "jane", "associated-node:patch", "resource.k8s.io", "resourceclaims/driver");
    assert.equal(await write({ devices: [device] }), 422);
    await grant(server, "jane", "arbitrary-node:patch", "resource.k8s.io", "resourceclaims/driver", device.driver);
    assert.equal(await write({ devices: [device] }), 200);
  }],
  PodTopologyLabelsAdmission: ["1.35", async (server) => {
    assert.deepEqual((await server.get(`${pods}/p`)).body.metadata.labels, { "topology.kubernetes.io/zone": "a" });
  }],
  PreventStaticPodAPIReferences: ["1.34", async (server) => {
    const { uid } = (await server.get("/api/v1/nodes/n")).body.metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "Node", name: "n", uid, controller: true }];
    const metadata = { annotations: { "kubernetes.io/config.mirror": "a" }, ownerReferences };
    const spec = { nodeName: "n", volumes: [{ name: "v", configMap: { name: "a" } }] };
    assert.match((await server.post(pods, pod("m", spec, metadata), kubelet)).body.message, /reference configmaps/);
  }],
  ProbeHostPodSecurityStandards: ["1.34", async (server) => {
    await server.patch(core, { metadata: { labels: { "pod-security.kubernetes.io/enforce": "baseline" } } });
    const containers = [{ name: "c", image: "i", livenessProbe: { tcpSocket: { host: "example.com", port: 1 } } }];
    assert.match((await server.post(pods, pod("q", { containers }))).body.message, /probe or lifecycle host/);
  }],
  RemoteRequestHeaderUID: ["1.33", async (server) => {
    const proxy = { commonName: "front-proxy-client", organizations: [] };
    const headers = { "x-remote-user": "jane", "x-remote-uid": "7" };
    assert.equal((await whoAmI(server, { as: null, proxy, headers })).uid, "7");
  }],
  ServiceAccountNodeAudienceRestriction: ["1.33", async (server) => {
    const { uid } = (await server.get(`${pods}/p`)).body.metadata;
    const boundObjectRef = { apiVersion: "v1", kind: "Pod", name: "p", uid };
    const ask = async (audience: string) =>
      (await server.post(token, { spec: { boundObjectRef, audiences: [audience] } }, kubelet)).code;
    assert.deepEqual([await ask("vault"), await ask("other")], [201, 403]);
    await grant(server, "system:node:n", "request-serviceaccounts-token-audience", "", "other");
    assert.equal(await ask("other"), 201);
  }],
  ServiceAccountTokenJTI: ["1.33", tokenNamesItsNode],
  ServiceAccountTokenPodNodeInfo: ["1.33", tokenNamesItsNode],
  ServiceAccountTokenNodeBinding: ["1.33", tokenEndsWithItsNode],
  ServiceAccountTokenNodeBindingValidation: ["1.33", tokenEndsWithItsNode],
  StrictCostEnforcementForVAP: ["1.33", async (server) => {
    const metadata = { name: "a" };
    const spec = { matchConstraints: { resourceRules: configMapRules }, validations: [{ expression: costly }] };
    await server.post(`${admission}/validatingadmissionpolicies`, { metadata, spec });
    const binding = { metadata, spec: { policyName: "a", validationActions: ["Deny"] } };
    await server.post(`${admission}/validatingadmissionpolicybindings`, binding);
    await costIsEnforced(server);
  }],
  StrictCostEnforcementForWebhooks: ["1.33", async (server) => {
    const webhooks = [{
      name: "a.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { service: { namespace: "default", name: "absent" } },
      rules: configMapRules,
      matchConditions: [{ name: "a", expression: costly }],
    }];
    await server.post(`${admission}/validatingwebhookconfigurations`, { metadata: { name: "a" }, webhooks });
    await costIsEnforced(server);
  }],
};

for (const [gate, [version, check]] of Object.entries(behaviours)) {
  Deno.test(`the gate ${gate} has its effect in ${version}`, async () => {
    await using server = await withPod(version);
    await check(server);
  });
}

/** These gates have their tests elsewhere: a file from the project's root, and a part of the test's name. */
const testedElsewhere: Partial<Record<GateName, readonly [file: string, name: string]>> = {
  AnonymousAuthConfigurableEndpoints: ["apiserver/tests/token_test.ts", "only on the configured paths"],
  ClusterTrustBundle: ["tests/integration/pod_certificates_test.ts", "ClusterTrustBundles and"],
  MutatingAdmissionPolicy: ["tests/integration/mutating_policies_test.ts", "a MutatingAdmissionPolicy merges"],
  PodCertificateRequest: ["tests/integration/pod_certificates_test.ts", "PodCertificateRequests are validated"],
  StructuredAuthenticationConfiguration: ["apiserver/tests/token_test.ts", "OIDC claims are mapped"],
  TokenRequestServiceAccountUIDValidation: ["apiserver/tests/version_rules_test.ts", "a mismatched UID"],
  UnauthenticatedHTTP2DOSMitigation: ["platform/deno/hostile_clients_test.ts", "a rapid reset flood"],
};

/** Matches the names of the gates that concern access, so that a gate of a new version cannot be overlooked. */
const accessPattern =
  /auth|admission|admin|impersonat|ServiceAccount(?!TokenSecrets)|Webhook|VAP|Security|PodCertificate|TrustBundle$|HeaderUID|StaticPodAPI|SecretPulled/i;

Deno.test("each default-on gate of authentication, authorization or admission is tested or listed as a difference", () => {
  const read = (path: string) => Deno.readTextFileSync(new URL(`../../${path}`, import.meta.url));
  const listed = new Set(/^## Access$[^]*?^## /m.exec(read("docs/differences.md"))?.[0].match(/\w+/g));
  const gates = (Object.keys(gateHistories) as GateName[])
    .filter((gate) => accessPattern.test(gate) && / on\b/.test(gateHistories[gate]));
  assert.ok(gates.length >= 25);
  assert.deepEqual(gates.filter((gate) => !(gate in behaviours || gate in testedElsewhere || listed.has(gate))), []);
  for (const [file, name] of Object.values(testedElsewhere)) {
    assert.ok(read(file).split("\n").some((line) => line.startsWith("Deno.test") && line.includes(name)), name);
  }
});
