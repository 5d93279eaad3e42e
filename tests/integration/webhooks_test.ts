import assert from "node:assert/strict";
import { encodeBase64 } from "../../base/base64.ts";
import { toLatin1, utf8 } from "../../base/bytes.ts";
import { type AnyJson, start, type TestServer, until } from "../../apiserver/testing.ts";
import { postHttps } from "../../platform/deno/mod.ts";
import { createAuthority } from "../../cluster/host/authority/mod.ts";
import { Hook } from "./hook.ts";

const group = "/apis/admissionregistration.k8s.io/v1";
const maps = "/api/v1/namespaces/default/configmaps";

function webhook(clientConfig: AnyJson, more: AnyJson = {}): AnyJson {
  return {
    name: "a.hook.test",
    clientConfig,
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
    rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["*"], resources: ["configmaps"] }],
    ...more,
  };
}

async function configure(server: TestServer, kind: "mutating" | "validating", name: string, ...webhooks: AnyJson[]) {
  const answer = await server.post(`${group}/${kind}webhookconfigurations`, { metadata: { name }, webhooks });
  assert.equal(answer.code, 201, JSON.stringify(answer.body));
}

function patch(...operations: AnyJson[]): AnyJson {
  return { allowed: true, patchType: "JSONPatch", patch: encodeBase64(utf8(JSON.stringify(operations))) };
}

const config = (name: string, data: AnyJson = {}, labels: AnyJson = {}) => ({ metadata: { name, labels }, data });

Deno.test("mutating webhooks run in order, see earlier mutations, and change the stored object", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open((it) =>
    new URL(hook.asked.at(-1).url).pathname === "/one"
      ? patch({ op: "add", path: "/data/one", value: "1" })
      : patch({ op: "add", path: "/data/two", value: it.object.data.one ?? "missing" })
  );
  await configure(server, "mutating", "b", webhook(hook.client("/two"), { name: "two.hook.test" }));
  await configure(server, "mutating", "a", webhook(hook.client("/one")));
  const made = await server.post(maps, config("x", { own: "0" }));
  assert.deepEqual(made.body.data, { own: "0", one: "1", two: "1" });
  const [first] = hook.asked;
  assert.equal(first.operation, "CREATE");
  assert.deepEqual(first.resource, { group: "", version: "v1", resource: "configmaps" });
  assert.equal(first.userInfo.username, "kubernetes-admin");
  assert.equal(first.object.kind, "ConfigMap");
  assert.ok(first.url.endsWith("/one?timeout=10s"));
  await server.patch(`${maps}/x`, { data: { own: "2" } });
  assert.equal(hook.asked.at(-1).operation, "UPDATE");
  assert.equal(hook.asked.at(-1).oldObject.data.own, "0");
});

Deno.test("an AdmissionReview omits empty fields as Go does, and has null for absent objects", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open(() => ({ allowed: true }));
  await configure(server, "validating", "v", webhook(hook.client()));
  const bare = { headers: { "impersonate-user": "jane", "impersonate-group": "system:masters" } };
  const full = { headers: { ...bare.headers, "impersonate-uid": "u-1", "impersonate-extra-scopes": "some" } };
  assert.equal((await server.post(maps, config("a"), bare)).code, 201);
  assert.equal((await server.delete(`${maps}/a`, undefined, full)).code, 200);
  const [created, deleted] = hook.asked;
  assert.deepEqual(created.userInfo, { username: "jane", groups: ["system:masters", "system:authenticated"] });
  assert.deepEqual([created.oldObject, created.dryRun], [null, false]);
  assert.ok(!("subResource" in created) && !("requestSubResource" in created));
  assert.deepEqual(deleted.userInfo, { ...created.userInfo, uid: "u-1", extra: { scopes: ["some"] } });
  assert.equal(deleted.object, null);
});

Deno.test("validating webhooks deny with their own messages, are called for deletes, and pass warnings to the client", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open((it) => {
    const bad = it.operation === "DELETE" || it.object.data?.bad !== undefined;
    return bad
      ? { allowed: false, status: { message: "not today", code: 403, reason: "Forbidden" } }
      : { allowed: true, warnings: ["be careful"] };
  });
  await configure(server, "validating", "v", webhook(hook.client()));
  const good = await server.post(maps, config("good"));
  assert.equal(good.code, 201);
  assert.match(good.headers.get("warning") ?? "", /be careful/);
  const bad = await server.post(maps, config("bad", { bad: "1" }));
  assert.equal(bad.code, 403);
  assert.equal(bad.body.message, 'admission webhook "a.hook.test" denied the request: not today');
  assert.equal((await server.delete(`${maps}/good`)).code, 403);
  assert.equal((await server.get(`${maps}/good`)).code, 200);
  // A broken configuration stays repairable.
  assert.equal((await server.delete(`${group}/validatingwebhookconfigurations/v`)).code, 200);
  assert.equal((await server.delete(`${maps}/good`)).code, 200);
});

Deno.test("a webhook's denial keeps its status details, from which kubectl names the field", async () => {
  await using server = await start({ postHttps });
  const details = {
    name: "x",
    kind: "ConfigMap",
    causes: [{ reason: "FieldValueInvalid", message: "no", field: "data.a" }],
  };
  const status = { message: "invalid", reason: "Invalid", code: 422, details };
  await using hook = await Hook.open(() => ({ allowed: false, status }));
  await configure(server, "validating", "v", webhook(hook.client()));
  assert.deepEqual((await server.post(maps, config("x"))).body.details, details);
});

Deno.test("a webhook for deployments/scale receives the Scale, and one for deployments only is not called", async () => {
  await using server = await start({ postHttps });
  const deployments = "/apis/apps/v1/namespaces/default/deployments";
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  await server.post(deployments, { metadata: { name: "web" }, spec: { selector: { matchLabels: labels }, template } });
  await using hook = await Hook.open((it) => {
    if (it.object.spec.replicas > 5) return { allowed: false, status: { message: "too many" } };
    return it.object.spec.replicas === 5
      ? patch({ op: "replace", path: "/spec/replicas", value: 4 })
      : { allowed: true };
  });
  const rules = (resource: string) => ({
    rules: [{ apiGroups: ["apps"], apiVersions: ["v1"], operations: ["UPDATE"], resources: [resource] }],
  });
  await configure(server, "validating", "main", webhook(hook.client(), rules("deployments")));
  assert.equal((await server.patch(`${deployments}/web/scale`, { spec: { replicas: 9 } })).code, 200);
  assert.equal(hook.asked.length, 0);
  await configure(server, "mutating", "scale", webhook(hook.client(), rules("deployments/scale")));
  const refused = await server.patch(`${deployments}/web/scale`, { spec: { replicas: 6 } });
  assert.match(refused.body.message, /denied the request: too many$/);
  assert.equal((await server.patch(`${deployments}/web/scale`, { spec: { replicas: 5 } })).body.spec.replicas, 4);
  const { kind, resource, subResource, object, oldObject } = hook.asked.at(-1);
  assert.deepEqual(kind, { group: "autoscaling", version: "v1", kind: "Scale" });
  assert.deepEqual([resource.resource, subResource], ["deployments", "scale"]);
  assert.deepEqual([object.kind, oldObject.kind, oldObject.spec.replicas], ["Scale", "Scale", 9]);
});

Deno.test("a webhook is called only for requests that match its rules, selectors and conditions", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open(() => ({ allowed: false }));
  await configure(
    server,
    "validating",
    "v",
    webhook(hook.client(), {
      objectSelector: { matchLabels: { guarded: "yes" } },
      namespaceSelector: { matchExpressions: [{ key: "free", operator: "DoesNotExist" }] },
      matchConditions: [{ name: "not-exempt", expression: "!has(object.data) || !('exempt' in object.data)" }],
    }),
  );
  await server.post("/api/v1/namespaces", { metadata: { name: "open", labels: { free: "1" } } });
  const guarded = { guarded: "yes" };
  assert.equal((await server.post(maps, config("a"))).code, 201);
  assert.equal((await server.post(maps, config("b", { exempt: "1" }, guarded))).code, 201);
  assert.equal((await server.post("/api/v1/namespaces/open/configmaps", config("c", {}, guarded))).code, 201);
  assert.equal(
    (await server.post("/api/v1/namespaces/default/secrets", { metadata: { name: "s", labels: guarded } })).code,
    201,
  );
  assert.equal(hook.asked.length, 0);
  const refused = await server.post(maps, config("d", {}, guarded));
  assert.equal(refused.code, 400);
  assert.equal(refused.body.message, 'admission webhook "a.hook.test" denied the request without explanation');
});

Deno.test("failurePolicy decides when a webhook call fails; untrusted CAs, redirects and invalid responses are failures", async () => {
  await using server = await start({ postHttps });
  let answer: () => AnyJson | Response = () => ({ allowed: true });
  await using hook = await Hook.open(() => answer());
  const stranger = await createAuthority("stranger");
  const wrongRoot = { ...hook.client(), caBundle: encodeBase64(utf8(stranger.cert)) };
  await configure(server, "validating", "v", webhook(wrongRoot));
  const untrusted = await server.post(maps, config("x"));
  assert.equal(untrusted.code, 500);
  assert.match(
    untrusted.body.message,
    /^Internal error occurred: failed calling webhook "a.hook.test": failed to call webhook: Post "https:/,
  );
  assert.equal(hook.asked.length, 0);
  const use = async (more: AnyJson) => {
    await server.delete(`${group}/validatingwebhookconfigurations/v`);
    await configure(server, "validating", "v", webhook(hook.client(), more));
  };
  await use({});
  for (
    const wrong of [
      () => Response.redirect(`https://127.0.0.1:${hook.port}/other`, 302),
      () => new Response("<html>"),
      () => ({ uid: "another", allowed: true }),
      () => ({ allowed: true, patchType: "Strange", patch: "e30=" }),
    ]
  ) {
    answer = wrong;
    assert.equal((await server.post(maps, config("x"))).code, 500, String(wrong));
  }
  assert.ok(hook.asked.every((it) => !it.url.includes("/other")));
  await use({ failurePolicy: "Ignore" });
  assert.equal((await server.post(maps, config("x"))).code, 201);
  await use({ sideEffects: "NoneOnDryRun" });
  answer = () => ({ allowed: true });
  assert.equal((await server.post(`${maps}?dryRun=All`, config("y"))).code, 201);
  assert.equal(hook.asked.at(-1).dryRun, true);
});

Deno.test("a webhook behind a Service is reached at a ready endpoint, under the Service's name", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open(() => ({ allowed: false, status: { message: "reached" } }));
  const { caBundle } = hook.client();
  const service = { name: "hook", namespace: "default", port: 443, path: "/check" };
  await configure(server, "validating", "v", webhook({ caBundle, service }));
  const none = await server.post(maps, config("x"));
  assert.match(none.body.message, /no endpoints available for service "hook"/);
  await server.post("/api/v1/namespaces/default/services", {
    metadata: { name: "hook" },
    spec: { ports: [{ port: 443, targetPort: 8443 }] },
  });
  const slice = await server.post("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
    metadata: { name: "hook-1", labels: { "kubernetes.io/service-name": "hook" } },
    addressType: "IPv4",
    endpoints: [{ addresses: ["127.0.0.1"], conditions: { ready: true } }],
    ports: [{ name: "", port: hook.port, protocol: "TCP" }],
  });
  assert.equal(slice.code, 201, JSON.stringify(slice.body));
  const refused = await server.post(maps, config("x"));
  assert.equal(refused.body.message, 'admission webhook "a.hook.test" denied the request: reached');
  assert.equal(hook.asked[0].url, "https://hook.default.svc/check?timeout=10s");
});

Deno.test("invalid webhook configurations are rejected with upstream's messages", async () => {
  await using server = await start({ postHttps });
  const path = `${group}/validatingwebhookconfigurations`;
  const refused = async (clientConfig: AnyJson, more: AnyJson = {}) => {
    const answer = await server.post(path, { metadata: { name: "v" }, webhooks: [webhook(clientConfig, more)] });
    return answer.body.details?.causes?.map((it: AnyJson) => `${it.field}: ${it.message}`) ?? [answer.code];
  };
  assert.deepEqual(await refused({}), [
    "webhooks[0].clientConfig: Required value: exactly one of url or service is required",
  ]);
  assert.deepEqual(await refused({ url: "http://x" }), [
    `webhooks[0].clientConfig.url: Invalid value: "http": 'https' is the only allowed URL scheme; desired format: https://host[/path]`,
  ]);
  assert.deepEqual(await refused({ url: "https://x" }, { sideEffects: "Some" }), [
    'webhooks[0].sideEffects: Unsupported value: "Some": supported values: "None", "NoneOnDryRun"',
  ]);
});

Deno.test("attach and exec reach admission webhooks as CONNECT, with the connection's options", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open((it) =>
    it.object.container === "forbidden"
      ? { allowed: false, status: { message: "attaching to pod is not allowed" } }
      : { allowed: true }
  );
  const rules = [{
    apiGroups: [""],
    apiVersions: ["v1"],
    operations: ["CONNECT"],
    resources: ["pods/attach", "pods/exec"],
  }];
  await configure(server, "validating", "v", webhook(hook.client(), { rules }));
  const connect = (path: string) =>
    server.get(`/api/v1/namespaces/default/pods/p/${path}`, {
      headers: { upgrade: "SPDY/3.1", connection: "Upgrade" },
    });
  const denied = await connect("attach?container=forbidden&stdout=true");
  assert.equal(denied.code, 400);
  assert.equal(
    denied.body.message,
    'admission webhook "a.hook.test" denied the request: attaching to pod is not allowed',
  );
  const [request] = hook.asked;
  assert.deepEqual([request.operation, request.kind.kind, request.subResource, request.name], [
    "CONNECT",
    "PodAttachOptions",
    "attach",
    "p",
  ]);
  assert.deepEqual(request.object, {
    kind: "PodAttachOptions",
    apiVersion: "v1",
    stdout: true,
    container: "forbidden",
  });
  // A request that is admitted finds that there is no such pod.
  assert.equal((await connect("exec?command=sh&command=-c&stdout=true")).code, 404);
  assert.deepEqual(hook.asked.at(-1).object.command, ["sh", "-c"]);
});

Deno.test("an Equivalent webhook receives writes of another version converted to its own; an Exact one is not called", async () => {
  await using server = await start({ postHttps });
  await using hook = await Hook.open((it) => patch({ op: "add", path: "/seen", value: it.kind.version }));
  const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  const version = (name: string) => ({
    name,
    served: true,
    storage: name === "v1",
    schema: { openAPIV3Schema: open },
  });
  await server.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "things", kind: "Thing" },
      versions: [version("v1"), version("v2")],
    },
  });
  const things = "/apis/example.com/v2/namespaces/default/things";
  await until(() => server.get(things), ({ code }) => code === 200);
  const rules = [{ apiGroups: ["example.com"], apiVersions: ["v1"], operations: ["*"], resources: ["things"] }];
  await configure(server, "mutating", "m", webhook(hook.client(), { rules }));
  const made = await server.post(things, { apiVersion: "example.com/v2", kind: "Thing", metadata: { name: "a" } });
  assert.deepEqual([made.code, made.body.apiVersion, made.body.seen], [201, "example.com/v2", "v1"]);
  const [request] = hook.asked;
  assert.deepEqual([request.object.apiVersion, request.requestKind.version], ["example.com/v1", "v2"]);
  await server.delete(`${group}/mutatingwebhookconfigurations/m`);
  await configure(server, "mutating", "exact", webhook(hook.client(), { rules, matchPolicy: "Exact" }));
  const count = hook.asked.length;
  await server.post(things, { apiVersion: "example.com/v2", kind: "Thing", metadata: { name: "b" } });
  assert.equal(hook.asked.length, count);
});

Deno.test("a webhook is not called if only its certificate's common name matches", async () => {
  const authority = await createAuthority("hooks");
  async function call(name: string): Promise<string> {
    const { cert, key } = await authority.issue({ commonName: "hook.test", names: [name], usage: "server" });
    await using hook = Deno.serve(
      { hostname: "127.0.0.1", port: 0, cert, key, onListen() {} },
      () => new Response("ok"),
    );
    const { signal } = new AbortController();
    return await (await postHttps({ url: "https://hook.test/", via: hook.addr, ca: authority.cert, body: "", signal }))
      .text();
  }
  assert.equal(await call("hook.test"), "ok");
  await assert.rejects(call("127.0.0.1"), /altnames/);
});

Deno.test("a webhook behind an ExternalName Service is reached at that host, unless it is a simulated pod's", async () => {
  await using hook = await Hook.open(() => ({ allowed: false, status: { message: "reached" } }));
  for (const [simulatedCidr, message] of [["127.9.0.0/16", /reached/], ["127.0.0.0/16", /no endpoints/]] as const) {
    await using server = await start({ postHttps, config: { simulatedCidr } });
    const spec = { type: "ExternalName", externalName: "127.0.0.1" };
    await server.post("/api/v1/namespaces/default/services", { metadata: { name: "hook" }, spec });
    const service = { name: "hook", namespace: "default", port: hook.port };
    await configure(server, "validating", "v", webhook({ caBundle: hook.caBundle, service }));
    assert.match((await server.post(maps, config("x"))).body.message, message);
  }
});

Deno.test("a webhook may respond in YAML, and its warnings are sent as UTF-8 unless they have control characters", async () => {
  await using server = await start({ postHttps });
  const head = "apiVersion: admission.k8s.io/v1\nkind: AdmissionReview\n";
  await using hook = await Hook.open(({ uid }) =>
    new Response(`${head}response: {uid: "${uid}", allowed: true, warnings: [é☃, "a\\nb"]}`)
  );
  await configure(server, "validating", "v", webhook(hook.client()));
  const { code, headers } = await server.post(maps, config("x"));
  assert.deepEqual([code, headers.get("warning")], [201, toLatin1(utf8('299 - "é☃"'))]);
});
