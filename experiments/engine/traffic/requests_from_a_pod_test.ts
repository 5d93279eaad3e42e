import { deepStrictEqual as equal, match, rejects } from "node:assert/strict";
import type { ConfigMap } from "../../../api/gen/types.ts";
import { configMaps, ingresses, nodes, pods } from "../../../api/resources.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { KeptLog } from "../observers/run_logs.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { startInsideTraffic } from "./requests_from_a_pod.ts";
import { ServiceModel } from "./service_model.ts";

const web: ApplicationTraffic = {
  kind: "service",
  name: "web",
  target: "web",
  namespace: "default",
  line: 1,
  rate: 1,
  timeoutMs: 2_000,
  protocol: "http",
  port: undefined,
  host: undefined,
  path: undefined,
  keepAlive: false,
  from: "n1",
};

/** The Service web maps port 80 to port 8080 of two real pods. The Ingress web leads to it, but has no address. */
async function withService(): Promise<ScriptedCluster> {
  const cluster = await ScriptedCluster.start();
  Object.assign(cluster.subject, { isSimulated: () => false });
  await cluster.put(nodes, "n1", readiness(true));
  await cluster.putService("web");
  await cluster.putEndpoints("web", [{ addresses: ["10.64.1.2"] }, { addresses: ["10.64.1.3"] }]);
  await cluster.put(ingresses, "web", { spec: { defaultBackend: { service: { name: "web" } } } });
  return cluster;
}

/** Starts a sender whose log has the given results. */
async function start(cluster: ScriptedCluster, fields: Partial<ApplicationTraffic> = {}, results: object[] = []) {
  const { view, time } = cluster;
  const log = results.map((each) => `2026-01-01T00:00:00Z ${JSON.stringify(each)}\n`).join("");
  const subject = { ...cluster.subject, transport: async () => new Response(log) };
  const stepTimes = { beganAtMs: Infinity, endedAtMs: Infinity };
  const context = {
    subject,
    view,
    stepTimes,
    signal: new AbortController().signal,
    nodesOf: async () => ["n1"],
    riskOf: () => 0,
  };
  const starting = startInsideTraffic({ ...web, ...fields }, context, {
    model: new ServiceModel(view, subject.platform),
    output: new KeptLog(),
  });
  await Promise.race([starting, time.advance(0)]);
  const pod = view.pods.list().at(-1);
  const setState = (state: object) =>
    cluster.put(pods, pod?.metadata?.name ?? "", { status: { containerStatuses: [{ name: "client", state }] } });
  await setState({ running: {} });
  await time.advance(100);
  const files = await subject.client.get<ConfigMap>(configMaps, pod?.metadata?.name ?? "", "default");
  return { source: await starting, pod, stepTimes, setState, plan: JSON.parse(atob(files.binaryData?.["0"] ?? "")) };
}

Deno.test("a sender asks the Service's port, the pods' port if that is headless, or the Ingress's controller", async () => {
  using cluster = await withService();
  async function destinationOf(fields: Partial<ApplicationTraffic>): Promise<string> {
    const { plan } = await start(cluster, fields);
    return `${plan.name}:${plan.port} as ${plan.headers.host}`;
  }
  equal(await destinationOf({ host: "shop" }), "web:80 as shop");
  await cluster.putService("web", { clusterIP: "None" });
  equal(await destinationOf({}), "web:8080 as web");
  await cluster.putService("edge/proxy", { clusterIP: "10.96.0.7" });
  await cluster.put(ingresses, "web", { status: { loadBalancer: { ingress: [{ ip: "10.96.0.7" }] } } });
  equal(await destinationOf({ kind: "ingress" }), "proxy.edge:80 as proxy.edge");
  equal(await destinationOf({ kind: "ingress", protocol: "https", host: "shop" }), "proxy.edge:443 as shop");
});

Deno.test("no sender starts for an Ingress without an address, or if any pod is simulated", async () => {
  using cluster = await withService();
  await rejects(start(cluster, { kind: "ingress" }), /the Ingress has no address/);
  Object.assign(cluster.subject, { isSimulated: (ip: string) => ip === "10.64.1.3" });
  await rejects(start(cluster), /web has simulated pods/);
  equal(cluster.api.objects(pods), []);
});

Deno.test("a sender's grace period is five seconds longer than all attempts of a request", async () => {
  using cluster = await withService();
  equal((await start(cluster, { retries: 2 })).pod?.spec?.terminationGracePeriodSeconds, 3 * 2 + 5);
});

Deno.test("a sender's results are moved to the run's clock, and its failure is a problem", async () => {
  using cluster = await withService();
  const row = { dueMs: 40, latencyMs: 3, pod: "a", error: "" };
  const { source, setState } = await start(
    cluster,
    {},
    ["", "ECONNRESET"].map((error) => ({ ...row, dueMs: cluster.time.now() + 40, error })),
  );
  await setState({ terminated: { exitCode: 3 } });
  const { requests, problem } = await source.finish();
  equal(requests, [row, { ...row, error: "connection closed" }]);
  match(problem ?? "", /^its sender on n1 failed: .*3/);
});

Deno.test("the silence of a sender is trouble, unless its node is lost after the steps have begun", async () => {
  const cases = [
    [Infinity, "n1", "no response"],
    [0, "n2", "no response"],
    [0, "n1", null],
  ] as const;
  for (const [beganAtMs, lost, trouble] of cases) {
    using cluster = await withService();
    const { source, stepTimes } = await start(cluster);
    stepTimes.beganAtMs = beganAtMs;
    cluster.switchOff(lost);
    equal(source.troubleSince(0), trouble);
  }
});
