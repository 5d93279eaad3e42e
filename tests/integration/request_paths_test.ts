/** Sends one scenario through each path that a component's requests can take, and compares the results. */
import { deepStrictEqual, match, ok, strictEqual as equal } from "node:assert/strict";
import { batchPath } from "../../api/batch.ts";
import type { Pod } from "../../api/gen/types.ts";
import { getPath, type Json, text } from "../../api/json_value.ts";
import * as resources from "../../api/resources.ts";
import { parseAuditPolicy, startApiServer } from "../../apiserver/mod.ts";
import { silentLog } from "../../apiserver/testing.ts";
import { createBatchingTransport, createRestClient, createTransport, type RestClient } from "../../client/mod.ts";
import { timersOf } from "../../cluster/model/mod.ts";
import { createNextTurn, withInProcessHttp } from "../../platform/deno/in_process/mod.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { createTestAuthority } from "../../platform/deno/test_certificates.ts";
import { until } from "../../platform/deno/test_wait.ts";
import type { Http, TlsIdentity } from "../../platform/mod.ts";
import { startScheduler } from "../../scheduler/mod.ts";
import { connectStore, startMember } from "../../store/mod.ts";

const authority = await createTestAuthority("cluster");
const identities = {
  server: await authority.issue("apiserver", { names: ["127.0.0.1"] }),
  admin: await authority.issue("admin", { organizations: ["system:masters"] }),
  scheduler: await authority.issue("system:kube-scheduler"),
  unprivileged: await authority.issue("unprivileged", { organizations: ["a", "b"] }),
};
const namespace = "default";

type RequestPath = "ordinary" | "batches" | "write stream" | "in process";

async function startControlPlane(stack: AsyncDisposableStack, path: RequestPath) {
  const isInProcess = path === "in process";
  const real = createDenoPlatform({ component: "test" });
  const httpRequests: Request[] = [];
  const recording: Http = {
    ...real.network.http,
    serve: ({ handler, ...options }) =>
      real.network.http.serve({ ...options, handler: (...call) => (httpRequests.push(call[0]), handler(...call)) }),
  };
  const nextTurn = createNextTurn();
  const http = isInProcess ? withInProcessHttp(recording, nextTurn) : recording;
  const platform = { ...real, log: silentLog, network: { ...real.network, http } };
  const directory = stack.adopt(await Deno.makeTempDir(), (it) => Deno.remove(it, { recursive: true }));
  const clientAddress = `unix:${directory}/client.sock`;
  const member = await startMember({
    clusterId: "test",
    id: "one",
    members: [{ id: "one", peerAddress: `unix:${directory}/peer.sock`, clientAddress }],
    dataDirectory: `${directory}/data`,
    timers: timersOf("fast").store,
  }, platform);
  stack.defer(member.stop);
  const ownMembers = isInProcess ? [member.directAccess(nextTurn)] : [];
  const store = connectStore({ endpoints: [clientAddress] }, { ...platform, ownMembers });
  stack.defer(() => store.close());
  const audit: Json[] = [];
  const rules = [{ level: "RequestResponse", verbs: ["create", "patch"], namespaces: [namespace] }];
  const config = {
    name: "test",
    address: "tcp:127.0.0.1:0",
    tls: identities.server,
    kubeletClient: identities.admin,
    serviceAccount: { privateKeyPem: "", publicKeyPem: "", issuer: "https://issuer.example" },
    serviceCidr: "10.96.0.0/24",
    allowLoopbackEndpoints: true,
    admissionPlugins: { disable: ["ServiceAccount", "TaintNodesByCondition"] },
    advertise: { address: "127.0.0.1", port: 6443 },
    timers: {},
    audit: {
      policy: parseAuditPolicy({ apiVersion: "audit.k8s.io/v1", kind: "Policy", rules }),
      log: { write: (event: Json) => void audit.push(structuredClone(event)) },
    },
  };
  const server = await startApiServer(config, platform, store);
  stack.defer(server.stop);
  await server.ready;
  async function clientOf(tls: TlsIdentity): Promise<RestClient> {
    const streamsWrites = path === "write stream";
    // On a stopped clock every write closely follows another, however slow the machine is.
    const deps = { ...platform, clock: { ...platform.clock, monotonic: () => 0 } };
    const transport = createTransport({ endpoints: [server.url], tls, http2: "only", streamsWrites }, deps);
    stack.defer(transport.close);
    // The stream is open once a response comes without the headers of an ordinary one.
    const probe = () => transport("/api/v1/nodes/absent", { method: "DELETE", headers: { "user-agent": "test" } });
    if (streamsWrites) await until(async () => !(await probe()).headers.has("audit-id"));
    const carrier = path === "batches" ? createBatchingTransport(transport) : transport;
    return createRestClient(carrier, { encoding: "json", userAgent: "test" });
  }
  const scheduler = startScheduler(
    { identity: "test", schedulerName: "default-scheduler", seed: 1, timers: timersOf("upstream").leaderElection },
    { ...platform, client: await clientOf(identities.scheduler) },
  );
  stack.defer(() => scheduler.stop());
  return { clientOf, audit, httpRequests, metrics: platform.metrics };
}

function pod(name: string): Pod {
  return { metadata: { name, namespace }, spec: { containers: [{ name: "a", image: "a" }] } };
}

async function denyBindings(client: RestClient): Promise<void> {
  const metadata = { name: "deny" };
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods/binding"] }];
  const validations = [{ expression: "request.name != 'denied'", messageExpression: "request.userInfo.username" }];
  const spec = { matchConstraints: { resourceRules }, validations };
  await client.create(resources.validatingAdmissionPolicies, { metadata, spec });
  await client.create(resources.validatingAdmissionPolicyBindings, {
    metadata,
    spec: { policyName: "deny", validationActions: ["Deny"] },
  });
}

/** Returns the distinct values in order, without the UIDs, times and revisions that differ from run to run. */
function comparable(values: readonly unknown[]): unknown[] {
  const varying = /[\da-f]{8}-[\da-f-]{27}|\d{4}-[\d-]{5}T[\d:.]+Z|(?<="resourceVersion":")\d+|(?<=\w\.)[\da-f]{12,}/g;
  const texts = new Set(values.map((value) => JSON.stringify(value).replace(varying, "")));
  return [...texts].sort().map((each) => JSON.parse(each));
}

async function runScenario(path: RequestPath) {
  await using stack = new AsyncDisposableStack();
  const { clientOf, audit, httpRequests, metrics } = await startControlPlane(stack, path);
  const admin = await clientOf(identities.admin);
  await denyBindings(admin);
  await admin.create(resources.nodes, { metadata: { name: "node" }, status: { capacity: { pods: "10" } } });
  await until(() => /^scheduler_cache_size\{type="nodes"\} 1$/m.test(metrics.text()));
  await Promise.all(["a", "b"].map((name) => admin.create(resources.pods, pod(name))));
  const listEvents = async () => (await admin.list(resources.events, { namespace })).items;
  await until(async () => (await listEvents()).length === 2);
  // Another scheduler's name keeps the running scheduler from retrying this pod an unknown number of times.
  const denied = pod("denied");
  await admin.create(resources.pods, { ...denied, spec: { ...denied.spec, schedulerName: "other" } });
  const refusals: string[] = [];
  for (const tls of [identities.scheduler, identities.unprivileged]) {
    await (await clientOf(tls)).bind(namespace, "denied", "", "node").catch((error) => refusals.push(String(error)));
  }
  await admin.patch(resources.pods, { namespace, name: "a" }, "merge", { metadata: { labels: { patched: "yes" } } });
  const { items: pods } = await admin.list(resources.pods, { namespace });
  const storeBytes = Number(/^etcd_network_client_grpc_received_bytes_total (\d+)/m.exec(metrics.text())?.[1]);
  const results = {
    refusals,
    pods: comparable(pods),
    events: comparable(await listEvents()),
    audit: comparable(audit),
  };
  const posts = httpRequests.filter(({ method }) => method === "POST").map(({ url }) => new URL(url).pathname);
  return { results, storeBytes, posts, requestCount: httpRequests.length };
}

Deno.test("API writes give the same objects, errors and audit records whether sent singly, batched, multiplexed or in-process", async () => {
  const ordinary = await runScenario("ordinary");
  const { refusals, pods, audit } = ordinary.results;
  match(refusals[0] ?? "", /denied request: system:kube-scheduler/);
  match(refusals[1] ?? "", /User "unprivileged" cannot create resource "pods\/binding"/);
  deepStrictEqual(pods.map((each) => text(getPath(each, "spec", "nodeName"))), ["node", "node", ""]);
  ok(pods.every((each) => getPath(each, "metadata", "managedFields") !== undefined));
  // The scenario has three pods, four bindings, two Events and a patch.
  equal(audit.filter((each) => getPath(each, "stage") === "ResponseComplete").length, 10);

  const batched = await runScenario("batches");
  deepStrictEqual(batched.results, ordinary.results);
  ok(batched.posts.includes(batchPath));

  const streamed = await runScenario("write stream");
  deepStrictEqual(streamed.results, ordinary.results);
  deepStrictEqual(streamed.posts, []);

  const inProcess = await runScenario("in process");
  deepStrictEqual(inProcess.results, ordinary.results);
  equal(inProcess.requestCount, 0);
  ok(inProcess.storeBytes < ordinary.storeBytes / 100, `${inProcess.storeBytes} of ${ordinary.storeBytes} bytes`);
});
