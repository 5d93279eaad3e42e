import { deepStrictEqual as equal } from "node:assert/strict";
import type { ServiceSpec } from "../../../api/gen/types.ts";
import { ingresses, nodes, pods, services } from "../../../api/resources.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import { clientOf, ModelledNetwork, terminalClient } from "./network.ts";
import { failure, type Server } from "./sockets.ts";

/** The pods a and b run on the nodes n1 and n2, behind the Service web. The node n3 has no pod. */
async function start(spec: ServiceSpec = {}) {
  const cluster = await ScriptedCluster.start();
  const network = new ModelledNetwork(cluster.subject, cluster.view, 1);
  const endpoints = [];
  for (const i of [1, 2, 3]) {
    const status = { addresses: [{ address: `n${i}` }, { address: `192.168.0.${i}` }] };
    await cluster.put(nodes, `n${i}`, { spec: { podCIDR: `10.244.${i}.0/24` }, status });
  }
  for (const [name, i] of [["a", 1], ["b", 2]] as const) {
    const ip = `10.244.${i}.5`;
    endpoints.push(await cluster.putServer(name, ip, `n${i}`));
    await cluster.put(pods, name, { status: { phase: "Running", hostIP: `192.168.0.${i}` } });
    const server: Server = {
      http: (_, { from, depth }) => ({ status: 200, headers: { from, depth: `${depth}` }, body: name, latencyMs: 10 }),
    };
    network.sockets.add({ ip, node: `n${i}`, servers: new Map([[8080, server]]), isStarting: false, isUnknown: false });
  }
  const ports = [{ name: "http", port: 80, nodePort: 30080, protocol: "TCP" }, { port: 53, protocol: "UDP" }];
  await cluster.putService("web", { type: "LoadBalancer", ports, externalIPs: ["192.0.2.7"], ...spec });
  await cluster.put(services, "web", { status: { loadBalancer: { ingress: [{ ip: "a" }, { ip: "192.0.2.8" }] } } });
  await cluster.putEndpoints("web", endpoints);
  const exchange = (address: string, from = "") => {
    const [ip = "", port] = address.split(":");
    const request = { method: "GET", path: "/", headers: {}, body: "" };
    return network.exchange(clientOf(cluster.view.pods.get(`default/${from}`)), { ip, port: Number(port) }, request);
  };
  /** Returns the different results of twenty requests, each as a failure or as `POD from ADDRESS`. */
  function resultsOf(address: string, from = ""): string {
    const results = Array.from({ length: 20 }, () => exchange(address, from));
    const texts = results.map((each) => "failure" in each ? each.failure : `${each.body} from ${each.headers["from"]}`);
    return [...new Set(texts)].sort().join(", ");
  }
  return { cluster, network, exchange, resultsOf, [Symbol.dispose]: () => cluster[Symbol.dispose]() };
}

Deno.test("a request keeps its source on the way to a cluster IP, and gets a node's on any other", async () => {
  using world = await start();
  const byPodsNode = "a from 192.168.0.1, b from 192.168.0.2";
  const cases = {
    "10.96.0.9:80": "a from 10.244.1.5, b from 10.244.1.5",
    "192.168.0.3:30080": "a from 192.168.0.3, b from 192.168.0.3",
    "192.0.2.7:80": byPodsNode,
    "192.0.2.8:80": byPodsNode,
    "10.244.2.5:8080": "b from 10.244.1.5",
    "127.0.0.1:8080": "a from 127.0.0.1",
    "0.0.0.0:8080": "a from 127.0.0.1",
    "10.96.0.9:53": "refused",
    "10.244.2.5:80": "refused",
    "192.168.0.3:80": "refused",
    "192.0.2.7:81": "timeout",
    "10.96.0.99:80": "timeout",
    "10.244.9.9:80": "unreachable",
    "192.0.2.99:80": "notModelled",
  };
  for (const [address, results] of Object.entries(cases)) equal(world.resultsOf(address, "a"), results, address);
  const response = world.exchange("10.244.2.5:8080");
  equal([response.latencyMs, "status" in response && response.headers["depth"]], [11, "1"]);
});

Deno.test("a local traffic policy uses only the pods of the node that a request enters", async () => {
  const local = { externalTrafficPolicy: "Local", internalTrafficPolicy: "Local", healthCheckNodePort: 30999 } as const;
  using world = await start(local);
  equal(world.resultsOf("192.168.0.2:30080"), `b from ${terminalClient.ip}`);
  equal(world.resultsOf("10.96.0.9:80", "a"), "a from 10.244.1.5");
  equal(world.resultsOf("192.168.0.3:30080"), "timeout");
  equal(["192.168.0.3:30999", "10.96.0.9:30999"].map((each) => world.resultsOf(each)), ["notModelled", "refused"]);
});

Deno.test("a client with session affinity keeps its pod until it has paused for the timeout", async () => {
  using world = await start({
    sessionAffinity: "ClientIP",
    sessionAffinityConfig: { clientIP: { timeoutSeconds: 2 } },
  });
  for (const [pauseMs, count] of [[1_999, 1], [2_000, 2]] as const) {
    const seen = new Set<string>();
    for (let i = 0; i < 12; i++) {
      seen.add(world.resultsOf("10.96.0.9:80"));
      await world.cluster.time.advance(pauseMs);
    }
    equal(seen.size, count);
  }
});

Deno.test("a host port leads to its running pod, and port 80 of a node may belong to an Ingress", async () => {
  using world = await start();
  const containers = [{ name: "main", ports: [{ containerPort: 8080, hostPort: 81 }] }];
  await world.cluster.put(pods, "a", { spec: { containers } });
  await world.cluster.put(ingresses, "web", {});
  const resultsOf = (...addresses: string[]) => addresses.map((each) => world.resultsOf(`192.168.0.${each}`, "b"));
  equal(resultsOf("1:81", "2:81", "1:82", "1:80"), ["a from 10.244.2.5", "refused", "refused", "notModelled"]);
  equal(world.resultsOf("10.244.1.5:80"), "refused");
  await world.cluster.put(pods, "a", { status: { phase: "Pending" } });
  equal(resultsOf("1:81"), ["refused"]);
});

Deno.test("a node that is off answers neither for its pods nor for its ports", async () => {
  using world = await start();
  world.cluster.switchOff("n1");
  equal(["n1", "n2", "absent"].map((node) => world.network.isReachable(node)), [false, true, false]);
  equal(world.resultsOf("192.168.0.1:30080"), "timeout");
  equal(world.resultsOf("192.168.0.2:30080"), "b from 192.168.0.2, timeout");
});

Deno.test("wait() ends at the timeout, and at the limit of connecting only without a connection", async () => {
  using world = await start();
  const { time } = world.cluster;
  const cases = [
    [{ status: 200, latencyMs: 100 }, "100 ms: 200"],
    [{ status: 200, latencyMs: 101 }, "100 ms: timeout"],
    [failure("refused", 50), "50 ms: refused"],
    [failure("refused", 51), "50 ms: timeout"],
  ] as const;
  for (const [result, expected] of cases) {
    const startMs = time.monotonic();
    const waited = world.network.wait<typeof result>(result, { timeoutMs: 100, connectMs: 50 })
      .then((each) => `${time.monotonic() - startMs} ms: ${"failure" in each ? each.failure : each.status}`);
    await time.advance(200);
    equal(await waited, expected);
  }
});
