import { deepStrictEqual as equal } from "node:assert/strict";
import { ingresses, nodes, services } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import { affinityClients } from "../limits.ts";
import { ScriptedCluster } from "../run/testing.ts";
import type { Destination } from "../subjects/subject.ts";
import { ServiceModel } from "./service_model.ts";
import { hidesLostPods, routeOf, servicesBehind, startApplicationTraffic } from "./service_requests.ts";

const web: ApplicationTraffic = {
  kind: "service",
  name: "web",
  target: "web",
  namespace: "default",
  line: 1,
  rate: 100,
  timeoutMs: 1_000,
  protocol: "http",
  port: undefined,
  host: undefined,
  path: undefined,
  keepAlive: false,
};

/** Returns a cluster whose Service `web` has the pods `a` on `n1` and `b` on `n2`. The node `n3` has none. */
async function withService(spec = {}): Promise<ScriptedCluster> {
  const cluster = await ScriptedCluster.start();
  for (const name of ["n1", "n2", "n3"]) await cluster.put(nodes, name, {});
  await cluster.putService("web", spec);
  await cluster.putEndpoints("web", [
    await cluster.putServer("a", "10.64.1.2"),
    await cluster.putServer("b", "10.64.2.2", "n2"),
  ]);
  return cluster;
}

/** Gives the cluster a client that sends nothing, and answers with `error`. @returns the destinations of its requests */
function useClient({ subject }: ScriptedCluster, error = "", simulatedIp = ""): string[] {
  const sent: string[] = [];
  async function send({ address, port, host, path }: Destination) {
    sent.push(`${address}:${port} ${host}${path}`);
    return { pod: "real", error };
  }
  Object.assign(subject, { isSimulated: (ip: string) => ip === simulatedIp, httpClient: () => ({ send, close() {} }) });
  return sent;
}

async function record({ subject, view, time }: ScriptedCluster, fields: Partial<ApplicationTraffic> = {}) {
  const model = new ServiceModel(view, subject.platform);
  const source = startApplicationTraffic({ ...web, ...fields }, { subject, view, model, seed: 1 });
  time.skip(400);
  await source.stop();
  const recording = await source.finish();
  return { ...recording, outcomes: new Set(recording.requests.map(({ pod, error }) => error || pod)) };
}

Deno.test("a request is modelled if its pod has a simulated address or a hollow node, and is sent otherwise", async () => {
  using cluster = await withService();
  useClient(cluster, "", "10.64.1.2");
  equal((await record(cluster)).outcomes, new Set(["a", "real"]));
  await cluster.put(nodes, "n2", { metadata: { labels: { [hollowNodeLabel]: "" } } });
  equal((await record(cluster)).outcomes, new Set(["a", "b"]));
});

Deno.test("real requests go to the cluster IP, to the pods of a headless Service, or to the Ingress's controller", async () => {
  using cluster = await withService();
  const sent = useClient(cluster);
  async function destinations(fields: Partial<ApplicationTraffic>): Promise<string[]> {
    await record(cluster, fields);
    return [...new Set(sent.splice(0))].sort();
  }
  equal(await destinations({ path: "/x" }), ["10.96.0.9:80 web/x"]);
  await cluster.putService("web", { clusterIP: "None" });
  equal(await destinations({}), ["10.64.1.2:8080 web/", "10.64.2.2:8080 web/"]);
  await cluster.put(ingresses, "web", { spec: { defaultBackend: { service: { name: "web" } } } });
  equal(await destinations({ kind: "ingress" }), []);
  await cluster.putService("controller", { clusterIP: "10.96.0.7" });
  await cluster.put(ingresses, "web", { status: { loadBalancer: { ingress: [{ ip: "10.96.0.7" }] } } });
  equal(await destinations({ kind: "ingress" }), ["10.96.0.7:80 10.96.0.7/"]);
  equal(await destinations({ kind: "ingress", protocol: "https", host: "shop" }), ["10.96.0.7:443 shop/"]);
  equal(servicesBehind({ ...web, kind: "ingress" }, cluster.view).controller?.name, "controller");
});

Deno.test("retries repeat a failed request, unless the server has refused it", async () => {
  using cluster = await withService();
  for (const [error, attempts] of [["", 1], ["status 404", 1], ["status 503", 3]] as const) {
    const sent = useClient(cluster, error);
    const { requests } = await record(cluster, { retries: 2 });
    equal(sent.length / requests.length, attempts, error);
  }
});

Deno.test("each of the 16 kept connections stays with its pod", async () => {
  using cluster = await withService();
  const { requests, outcomes } = await record(cluster, { keepAlive: true });
  const served = requests.map(({ pod }) => pod);
  equal([served.slice(16, 32), outcomes.size], [served.slice(0, 16), 2]);
});

Deno.test("under a Local policy, clients on a node without a pod fail, and a load balancer avoids that node", async () => {
  using cluster = await withService({
    type: "LoadBalancer",
    internalTrafficPolicy: "Local",
    externalTrafficPolicy: "Local",
  });
  equal((await record(cluster, { via: "nodes" })).outcomes, new Set(["a", "b", "no endpoints on the node"]));
  equal((await record(cluster, { via: "nodes", retries: 20 })).outcomes, new Set("ab"));
  equal((await record(cluster, { via: "load-balancer" })).outcomes, new Set("ab"));
  await cluster.put(nodes, "n3", { spec: { unschedulable: true } });
  equal((await record(cluster, { via: "nodes" })).outcomes, new Set("ab"));
  await cluster.putEndpoints("web", []);
  equal((await record(cluster, { via: "nodes" })).outcomes, new Set(["no endpoints"]));
});

Deno.test("only a userspace proxy with time for a second attempt hides lost pods", async () => {
  const cases = [
    ["userspace", {}, 2_001, true],
    ["userspace", {}, 2_000, false],
    ["userspace", { clusterIP: "None" }, 2_001, false],
    ["nft", {}, 2_001, false],
    ["nft", { sessionAffinity: "ClientIP" }, 2_001, true],
  ] as const;
  for (const [proxyMode, spec, timeoutMs, expected] of cases) {
    using cluster = await withService(spec);
    Object.assign(cluster.subject.cluster.spec, { proxyMode });
    equal(hidesLostPods({ ...web, timeoutMs }, cluster), expected);
    equal((await record(cluster, { timeoutMs })).hidesLostPods, false, "a modelled request has no proxy");
  }
});

Deno.test("an Ingress routes by the most specific host, and then by the longest path of whole segments", async () => {
  using cluster = await ScriptedCluster.start();
  const to = (name: string, path: string, pathType = "Prefix") => ({ path, pathType, backend: { service: { name } } });
  const rules = [
    { host: "a.example", http: { paths: [to("root", "/"), to("api", "/api"), to("exact", "/api/v1", "Exact")] } },
    { host: "*.example", http: { paths: [to("wildcard", "/")] } },
    { http: { paths: [to("any", "/any"), to("prefix", "/same"), to("exact", "/same", "Exact")] } },
  ];
  await cluster.put(ingresses, "web", { spec: { rules, defaultBackend: { service: { name: "default" } } } });
  const cases = [
    [undefined, undefined, "root"],
    ["a.example:80", "/api?x", "api"],
    ["a.example", "/apis", "root"],
    ["a.example", "/api/v1", "exact"],
    ["a.example", "/api/v1/", "api"],
    ["b.example", "/api", "wildcard"],
    ["b.c.example", "/any", "any"],
    ["other", "/", "default"],
    ["other", "/same", "exact"],
  ];
  for (const [host, path, expected] of cases) {
    equal(
      servicesBehind({ ...web, kind: "ingress", host, path }, cluster.view).backend?.name,
      expected,
      `${host}${path}`,
    );
  }
});

Deno.test("traffic without a route says what is missing", async () => {
  using cluster = await withService();
  const model = new ServiceModel(cluster.view, cluster.subject.platform);
  const why = (fields: Partial<ApplicationTraffic>) => routeOf({ ...web, ...fields }, cluster.view, model);
  equal(why({ target: "gone" }), "there is no Service gone in namespace default");
  equal(why({ port: "81" }), "Service web has no TCP port 81");
  equal(why({ kind: "ingress" }), "there is no Ingress web in namespace default");
  await cluster.put(ingresses, "web", {});
  equal(why({ kind: "ingress", host: "a", path: "/" }), "Ingress web has no Service for a/");
  equal(why({ kind: "ingress", host: "a", path: "/secret-token" }), "Ingress web has no Service for a and this path");
});

Deno.test("a client stays with its pod until its session affinity has timed out", async () => {
  for (const [timeoutSeconds, stays] of [[2, true], [1, false]] as const) {
    using cluster = await withService({
      sessionAffinity: "ClientIP",
      sessionAffinityConfig: { clientIP: { timeoutSeconds } },
    });
    const { subject, view, time } = cluster;
    // At this rate, each client sends one request a second.
    const source = startApplicationTraffic({ ...web, rate: affinityClients }, {
      subject,
      view,
      model: new ServiceModel(view, subject.platform),
      seed: 1,
    });
    time.skip(3_000);
    await source.stop();
    const pods = (await source.finish()).requests.map(({ pod }) => pod);
    equal(pods.slice(affinityClients).every((pod, i) => pod === pods[i]), stays);
  }
});

Deno.test("a modelled request to an Ingress passes any pod of the Service that has the Ingress's address", async () => {
  using cluster = await withService();
  const balancing = (...ips: string[]) => ({ status: { loadBalancer: { ingress: ips.map((ip) => ({ ip })) } } });
  await cluster.put(services, "web", balancing("192.0.2.9"));
  await cluster.putService("controller", { clusterIP: "10.96.0.7" });
  await cluster.put(services, "controller", balancing("192.0.2.1", "192.0.2.2"));
  await cluster.putEndpoints("controller", [
    await cluster.putServer("c", "10.64.1.3"),
    await cluster.putServer("d", "10.64.3.3", "n3"),
  ]);
  await cluster.put(ingresses, "web", {
    spec: { defaultBackend: { service: { name: "web" } } },
    ...balancing("192.0.2.2"),
  });
  cluster.switchOff("n3");
  equal((await record(cluster, { kind: "ingress" })).outcomes, new Set(["a", "b", "timeout"]));
});

Deno.test("the latency of a modelled request includes each of its attempts", async () => {
  using cluster = await withService();
  cluster.switchOff("n1", "n2");
  equal((await record(cluster, { retries: 2, timeoutMs: 10 })).requests[0]?.latencyMs, 30);
});
