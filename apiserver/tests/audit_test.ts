import assert from "node:assert/strict";
import { batchPath, encodeBatchRequests } from "../../api/batch.ts";
import { writeStreamPath } from "../../api/write_stream.ts";
import { createDisk } from "../../platform/deno/disk.ts";
import { createMetrics } from "../../platform/metrics.ts";
import { openAuditFile } from "../audit/log.ts";
import { AuditPolicyError, parseAuditPolicy } from "../audit/policy.ts";
import type { Json } from "../../api/json_value.ts";
import { type AnyJson, silentLog, start } from "../testing.ts";

const configMaps = "/api/v1/namespaces/default/configmaps";
const jane = { commonName: "jane", organizations: ["dev"] };

function policy(rules: unknown[], more: Record<string, unknown> = {}) {
  return parseAuditPolicy({ apiVersion: "audit.k8s.io/v1", kind: "Policy", ...more, rules });
}

async function audited(rules: unknown[], more: Record<string, unknown> = {}) {
  const events: AnyJson[] = [];
  const log = { write: (event: Json) => void events.push(JSON.parse(JSON.stringify(event))) };
  const server = await start({ config: { audit: { policy: policy(rules, more), log } } });
  events.length = 0;
  return { server, events };
}

Deno.test("audit level Metadata records user, verb, object, source and authorizing rule, and the response has the audit ID", async () => {
  const { server, events } = await audited([{ level: "Metadata" }]);
  await using _ = server;
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const rules = [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get"] }];
  await server.post(`${rbac}/clusterroles`, { metadata: { name: "reader" }, rules });
  await server.post(`${rbac}/clusterrolebindings`, {
    metadata: { name: "readers" },
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "reader" },
    subjects: [{ kind: "User", apiGroup: "rbac.authorization.k8s.io", name: "jane" }],
  });
  events.length = 0;
  const got = await server.get(`${configMaps}/c`, { as: jane, headers: { "user-agent": "test/1" } });
  const auditID = got.headers.get("audit-id");
  assert.deepEqual(events.map((it) => it.stage), ["RequestReceived", "ResponseComplete"]);
  assert.deepEqual(events[1], {
    kind: "Event",
    apiVersion: "audit.k8s.io/v1",
    level: "Metadata",
    auditID,
    stage: "ResponseComplete",
    requestURI: `${configMaps}/c`,
    verb: "get",
    user: { username: "jane", groups: ["dev", "system:authenticated"] },
    sourceIPs: ["127.0.0.1"],
    userAgent: "test/1",
    objectRef: { resource: "configmaps", namespace: "default", name: "c", apiVersion: "v1" },
    responseStatus: {
      metadata: {},
      status: "Failure",
      message: 'configmaps "c" not found',
      reason: "NotFound",
      code: 404,
    },
    requestReceivedTimestamp: "2026-01-01T00:00:00.000000Z",
    stageTimestamp: "2026-01-01T00:00:00.000000Z",
    annotations: {
      "authorization.k8s.io/decision": "allow",
      "authorization.k8s.io/reason":
        'RBAC: allowed by ClusterRoleBinding "readers" of ClusterRole "reader" to User "jane"',
    },
  });
  assert.equal(events[0].responseStatus, undefined);
  events.length = 0;
  const denied = await server.post(configMaps, { metadata: { name: "c" } }, {
    as: jane,
    headers: { "audit-id": "mine-1" },
  });
  assert.equal(denied.headers.get("audit-id"), "mine-1");
  assert.deepEqual(
    [events[1].auditID, events[1].responseStatus.code, events[1].annotations["authorization.k8s.io/decision"]],
    ["mine-1", 403, "forbid"],
  );
  events.length = 0;
  await server.get("/api", { as: null });
  assert.deepEqual([events.length, events[0].stage, events[0].user], [1, "ResponseStarted", {}]);
  assert.equal(events[0].responseStatus.message, "Authentication failed, no credentials provided");
  events.length = 0;
  await server.get("/healthz?verbose", { as: jane, headers: { "x-forwarded-for": "10.0.0.1, 10.0.0.2" } });
  assert.deepEqual([events[1].verb, events[1].requestURI, events[1].objectRef], ["get", "/healthz?verbose", undefined]);
  assert.deepEqual(events[1].sourceIPs, ["10.0.0.1", "10.0.0.2", "127.0.0.1"]);
});

Deno.test("audit level RequestResponse records both objects, honours omitManagedFields, and shows both users of an impersonation", async () => {
  const { server, events } = await audited([{ level: "RequestResponse", omitManagedFields: true }], {
    omitStages: ["RequestReceived"],
  });
  await using _ = server;
  const as = { headers: { "impersonate-user": "jane", "impersonate-group": "system:masters" } };
  await server.post(configMaps, { metadata: { name: "c" }, data: { a: "b" } }, as);
  const [event] = events;
  assert.equal(events.length, 1);
  assert.deepEqual([event.user.username, event.impersonatedUser.username], ["kubernetes-admin", "jane"]);
  assert.deepEqual(event.requestObject, { metadata: { name: "c" }, data: { a: "b" } });
  assert.equal(event.objectRef.name, "c");
  assert.equal(event.responseObject.data.a, "b");
  assert.match(event.responseObject.metadata.uid, /-/);
  assert.equal(event.responseObject.metadata.managedFields, undefined);
  events.length = 0;
  const accept = { headers: { accept: "application/vnd.kubernetes.protobuf" } };
  const response = await server.raw("GET", `${configMaps}/c`, accept);
  assert.ok((await response.arrayBuffer()).byteLength > 0, "the client still has its body");
  assert.equal(events[0].responseObject.data.a, "b");
  assert.equal(events[0].responseObject.metadata.managedFields, undefined);
});

Deno.test("a watch is audited as ResponseStarted when it opens and ResponseComplete when it ends", async () => {
  const { server, events } = await audited([{ level: "Request", verbs: ["watch"] }]);
  await using _ = server;
  const watch = await server.watch(`${configMaps}?watch=1`);
  await server.post(configMaps, { metadata: { name: "c" } });
  assert.equal((await watch.next()).type, "ADDED");
  assert.deepEqual(events.map((it) => it.stage), ["RequestReceived", "ResponseStarted"]);
  await watch.cancel();
  assert.deepEqual(events.map((it) => it.stage), ["RequestReceived", "ResponseStarted", "ResponseComplete"]);
});

Deno.test("the first matching audit rule decides, and level None or no match logs nothing", async () => {
  const { server, events } = await audited([
    { level: "None", users: ["jane"], verbs: ["get"] },
    { level: "None", nonResourceURLs: ["/healthz*", "/version"] },
    { level: "Request", resources: [{ group: "", resources: ["secrets", "*/status"], resourceNames: [] }] },
    {
      level: "Metadata",
      resources: [{ group: "", resources: ["configmaps"], resourceNames: ["c"] }],
      namespaces: ["default"],
    },
    { level: "Metadata", userGroups: ["dev"] },
  ], { omitStages: ["RequestReceived"] });
  await using _ = server;
  const levelOf = async (method: string, path: string, as?: typeof jane) => {
    events.length = 0;
    await (await server.raw(method, path, { ...(as === undefined ? {} : { as }) })).body?.cancel();
    return events.map((it) => it.level).join();
  };
  assert.equal(await levelOf("GET", `${configMaps}/c`, jane), "");
  assert.equal(await levelOf("GET", "/healthz/ping"), "");
  assert.equal(await levelOf("GET", "/version"), "");
  assert.equal(await levelOf("GET", "/version/x"), "");
  assert.equal(await levelOf("GET", "/api/v1/namespaces/x/secrets"), "Request");
  assert.equal(await levelOf("GET", "/api/v1/namespaces/default/pods/p/status"), "Request");
  assert.equal(await levelOf("GET", `${configMaps}/c`), "Metadata");
  assert.equal(await levelOf("GET", `${configMaps}/d`), "");
  assert.equal(await levelOf("GET", "/api/v1/namespaces/x/configmaps/c"), "");
  assert.equal(await levelOf("DELETE", `${configMaps}/z`, jane), "Metadata");
});

Deno.test("an audit policy that cannot be honoured as written is rejected", () => {
  assert.throws(() => policy([]), AuditPolicyError);
  assert.throws(() => policy([{ level: "Everything" }]), /rules\[0\].level: Unsupported value: "Everything"/);
  assert.throws(
    () => policy([{ level: "None" }], { omitStages: ["Never"] }),
    /omitStages\[0\]: Invalid value: "Never"/,
  );
  assert.throws(() => policy([{ level: "None", namespaces: ["a"], nonResourceURLs: ["/x"] }]), /cannot apply to both/);
  assert.throws(() => policy([{ level: "None", nonResourceURLs: ["/x*y"] }]), /must be the final character/);
});

Deno.test("the audit log appends lines to its existing file, and counts the events that it drops under load", async () => {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-audit-" });
  const path = `${directory}/audit.log`;
  const metrics = createMetrics();
  try {
    for (const part of [0, 1]) {
      const file = openAuditFile(path, { disk: createDisk(), metrics, log: silentLog });
      for (let i = 0; i < 500; i++) file.write({ part, i });
      await file.flush();
      file.write({ part, i: 500 });
      await file.close();
    }
    const lines = (await Deno.readTextFile(path)).trimEnd().split("\n").map((line) => JSON.parse(line));
    assert.equal(lines.length, 1002);
    assert.deepEqual([lines[0], lines[1001]], [{ part: 0, i: 0 }, { part: 1, i: 500 }]);
    const full = openAuditFile(path, { disk: createDisk(), metrics, log: silentLog });
    const filler = "x".repeat(1024 * 1024);
    for (let i = 0; i < 40; i++) full.write({ filler });
    await full.close();
    const lost = Number(/apiserver_audit_error_total\{plugin="log"\} (\d+)/.exec(metrics.text())?.[1] ?? 0);
    assert.ok(lost >= 20 && lost < 40, `lost ${lost}`);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("batched and multiplexed API writes appear in the audit log, also when authentication fails with 401", async () => {
  const { server, events } = await audited([{ level: "Metadata", omitStages: ["RequestReceived"] }]);
  await using _ = server;
  for (const [method, path] of [["POST", batchPath], ["GET", writeStreamPath]] as const) {
    await server.raw(method, path, { as: null, headers: { authorization: "Bearer wrong" } });
  }
  const json = "application/json";
  const write = { method: "DELETE", path: `${configMaps}/c`, contentType: json, accept: json, body: new Uint8Array() };
  const headers = { "x-forwarded-for": "192.0.2.1" };
  await server.raw("POST", batchPath, { headers, body: encodeBatchRequests([write]) });
  assert.deepEqual(events.map((it) => [it.requestURI, it.responseStatus.code, it.sourceIPs[0]]), [
    [batchPath, 401, "127.0.0.1"],
    [writeStreamPath, 401, "127.0.0.1"],
    [write.path, 404, "192.0.2.1"],
    [batchPath, 200, "192.0.2.1"],
  ]);
});

Deno.test("Pod Security's audit level annotates the event of a pod that it admits", async () => {
  const { server, events } = await audited([{ level: "Metadata" }]);
  await using _ = server;
  const core = "/api/v1/namespaces/default";
  await server.post(`${core}/serviceaccounts`, { metadata: { name: "default" } });
  await server.patch(core, { metadata: { labels: { "pod-security.kubernetes.io/audit": "baseline" } } });
  const spec = { hostPID: true, containers: [{ name: "c", image: "i" }] };
  assert.equal((await server.post(`${core}/pods`, { metadata: { name: "p" }, spec })).code, 201);
  const { annotations } = events.at(-1);
  assert.equal(annotations["pod-security.kubernetes.io/enforce-policy"], "privileged:latest");
  assert.equal(
    annotations["pod-security.kubernetes.io/audit-violations"],
    'would violate PodSecurity "baseline:latest": host namespaces (hostPID=true)',
  );
});

Deno.test("only the controller manager appears as the account that a write names, and only as a controller's", async () => {
  const { server, events } = await audited([{
    level: "Metadata",
    verbs: ["delete"],
    omitStages: ["ResponseComplete"],
  }]);
  await using _ = server;
  const body = encodeBatchRequests(["job-controller", "namespace-controller", "default"].map((account) => ({
    method: "DELETE",
    path: `${configMaps}/c`,
    contentType: "",
    accept: `application/json;account=${account}`,
    body: new Uint8Array(),
  })));
  const manager = { commonName: "system:kube-controller-manager", organizations: [] };
  for (const as of [manager, jane]) await (await server.raw("POST", batchPath, { as, body })).body?.cancel();
  assert.deepEqual(events.map(({ user }) => user.username), [
    "system:serviceaccount:kube-system:job-controller",
    "system:serviceaccount:kube-system:namespace-controller",
    manager.commonName,
    ...["jane", "jane", "jane"],
  ]);
});
