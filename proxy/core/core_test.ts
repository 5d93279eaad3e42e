import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import type { EndpointConditions, EndpointSlice, Pod, Service, ServiceSpec } from "../../api/gen/types.ts";
import { cidrMatcher } from "./addresses.ts";
import { chooseEndpoint, createAffinityMap, endpointKey } from "./choose.ts";
import { hostPortRoutes } from "./host_ports.ts";
import { candidatePorts, endpointsFor, listenAddressesOf, loopbackNetwork } from "./listeners.ts";
import { buildRouteTable, type Route, type RouteContext, routesOf, serviceOf } from "./table.ts";

function buildTable(services: Service[], slices: EndpointSlice[], node: string, place: Partial<RouteContext> = {}) {
  const whole = { zones: new Map([[node, ""]]), isSimulated: () => false, isGivenOut: () => false, ...place };
  const slicesOf = ({ metadata }: Service) => slices.filter((each) => serviceOf(each) === `ns/${metadata?.name}`);
  return buildRouteTable(services.flatMap((each) => routesOf(each, slicesOf(each), whole)));
}

function service(name: string, spec: Partial<ServiceSpec> = {}): Service {
  return {
    metadata: { name, namespace: "ns" },
    spec: {
      type: "ClusterIP",
      clusterIP: "127.9.240.5",
      ports: [{ name: "http", port: 80, protocol: "TCP" }],
      ...spec,
    },
  };
}

type Backend = readonly [ip: string, conditions?: EndpointConditions, node?: string];

function slice(of: string, backends: readonly Backend[], over: Partial<EndpointSlice> = {}): EndpointSlice {
  return {
    metadata: { name: `${of}-1`, namespace: "ns", labels: { "kubernetes.io/service-name": of } },
    addressType: "IPv4",
    ports: [{ name: "http", port: 8080, protocol: "TCP" }],
    endpoints: backends.map(([ip, conditions = { ready: true }, node]) => ({
      addresses: [ip],
      conditions,
      ...(node === undefined ? {} : { nodeName: node }),
    })),
    ...over,
  };
}

function onlyRoute(services: Service[], slices: EndpointSlice[], node = "n1"): Route {
  const [route] = buildTable(services, slices, node).values();
  assert.ok(route !== undefined);
  return route;
}

const dying: EndpointConditions = { ready: false, serving: true, terminating: true };
const dead: EndpointConditions = { ready: false, serving: false, terminating: true };

Deno.test("routesOf() merges a Service's EndpointSlices into one sorted list of ready endpoints without duplicates", () => {
  const route = onlyRoute([service("web")], [
    slice("web", [["127.9.2.2"], ["127.9.1.1"]]),
    slice("web", [["127.9.1.1", { ready: false }], ["127.9.1.3", { ready: false }]]),
    slice("other", [["127.9.9.9"]]),
    slice("web", [["::1"]], { addressType: "IPv6" }),
  ]);
  assert.deepEqual(route.endpoints.map(endpointKey), ["127.9.1.1:8080", "127.9.2.2:8080"]);
});

Deno.test("routesOf() falls back to terminating but serving endpoints only when no endpoint is ready", () => {
  const some = onlyRoute([service("web")], [slice("web", [["127.9.1.1", dying], ["127.9.1.2"]])]);
  assert.deepEqual(some.endpoints.map((each) => each.ip), ["127.9.1.2"]);
  const none = onlyRoute([service("web")], [slice("web", [["127.9.1.1", dying], ["127.9.1.2", dead]])]);
  assert.deepEqual(none.endpoints.map((each) => each.ip), ["127.9.1.1"]);
  const unready = onlyRoute([service("web", { publishNotReadyAddresses: true })], [
    slice("web", [["127.9.1.1", dead]]),
  ]);
  // kube-proxy reads only the slice's conditions (pkg/proxy/endpointslicecache.go).
  assert.deepEqual(unready.endpoints, []);
});

Deno.test("routesOf() omits headless and ExternalName Services, and honours internalTrafficPolicy: Local", () => {
  const table = buildTable(
    [
      service("headless", { clusterIP: "None" }),
      service("external", { type: "ExternalName", clusterIP: "" }),
    ],
    [],
    "n1",
  );
  assert.equal(table.size, 0);
  const policies = { internalTrafficPolicy: "Local", externalTrafficPolicy: "Cluster" };
  const route = onlyRoute([service("web", policies)], [
    slice("web", [["127.9.1.1", {}, "n1"], ["127.9.1.2", {}, "n2"]]),
  ]);
  const [binding] = listenAddressesOf(new Map([["web", route]]), null, "TCP").values();
  assert.ok(binding !== undefined);
  const servedFrom = (node: string | null) => endpointsFor(route, binding, node).map((each) => each.ip);
  assert.deepEqual([servedFrom("n1"), servedFrom("n2"), servedFrom("n3")], [["127.9.1.1"], ["127.9.1.2"], []]);
  assert.equal(servedFrom(null).length, 2, "whoever is no pod is as near to every node");
  assert.equal(route.externalByNode, null);
  assert.equal(route.endpoints.length, 2);
});

Deno.test("routesOf() omits simulated pods, and externalIPs inside the range that the cluster itself allocates from", () => {
  const web = service("web", { externalIPs: ["127.9.3.1", "192.0.2.2"] });
  web.status = { loadBalancer: { ingress: [{ ip: "127.9.3.2" }, { ip: "192.0.2.3", ipMode: "Proxy" }] } };
  const place = { isSimulated: cidrMatcher(["100.64.0.0/10"]), isGivenOut: cidrMatcher(["127.9.3.0/24"]) };
  const backends = slice("web", [["100.127.0.2", {}, "hollow-1"], ["127.9.1.1", {}, "n1"]]);
  const [route] = buildTable([web], [backends], "n1", place).values();
  assert.deepEqual(route?.endpoints.map(endpointKey), ["127.9.1.1:8080"]);
  assert.deepEqual(route?.externalIPs, ["192.0.2.2", "127.9.3.2"]);
});

Deno.test("listenAddressesOf() lists one protocol's addresses and node ports", () => {
  const ports = [{ name: "http", port: 80, nodePort: 30_080 }, { name: "dns", port: 53, protocol: "UDP" }];
  const backends = slice("web", [["127.9.1.1"]], {
    ports: [{ name: "http", port: 1 }, { name: "dns", port: 2, protocol: "UDP" }],
  });
  const table = buildTable([service("web", { type: "NodePort", ports })], [backends], "n1");
  assert.deepEqual([...listenAddressesOf(table, { name: "n1", address: "127.9.1.1" }, "TCP").keys()], [
    "127.9.240.5:80",
    "127.9.1.1:30080",
  ]);
  assert.deepEqual([...listenAddressesOf(table, null, "TCP").keys()], ["127.9.240.5:80"]);
  assert.deepEqual([...listenAddressesOf(table, { name: "n1", address: "127.9.1.1" }, "UDP").keys()], [
    "127.9.240.5:53",
  ]);
});

Deno.test("the proxy does not listen for a Service without endpoints, nor on an externalIP that belongs to something else", () => {
  const http = { name: "http", port: 80, protocol: "TCP" };
  const greedy = service("a-greedy", {
    clusterIP: "127.9.240.7",
    externalIPs: ["127.9.240.5", "192.0.2.2", "::1"],
    ports: [http],
  });
  greedy.status = { loadBalancer: { ingress: [{ ip: "192.0.2.3" }, { hostname: "example.com" }] } };
  const web = service("web");
  const keys = (slices: EndpointSlice[]) => {
    const bindings = listenAddressesOf(buildTable([greedy, web], slices, "n1"), null, "TCP");
    return [...bindings].map(([key, { route, at }]) => `${key} ${route.split(":")[0]} ${at}`);
  };
  assert.deepEqual(keys([]), []);
  assert.deepEqual(keys([slice("web", [["127.9.1.1", { ready: false }]])]), []);
  assert.deepEqual(keys([slice("web", [["127.9.1.1"]]), slice("a-greedy", [["127.9.1.2"]])]), [
    "127.9.240.5:80 127.9.240.5 service",
    "127.9.240.7:80 127.9.240.7 service",
    "192.0.2.2:80 127.9.240.7 machine",
    "192.0.2.3:80 127.9.240.7 machine",
  ]);
});

Deno.test("hostPortRoutes() routes a host port on the node's address to the pod that currently has it", () => {
  const pod = (name: string, podIP: string, over: Partial<Pod> = {}): Pod => ({
    metadata: { name, namespace: "ns" },
    spec: {
      containers: [{ name: "c", ports: [{ containerPort: 8080, hostPort: 80 }, { containerPort: 9 }] }],
    },
    status: { podIP, phase: "Running" },
    ...over,
  });
  const routes = (pods: Pod[]) => {
    const table = new Map(hostPortRoutes(pods, "10.9.1.1"));
    return [
      ...listenAddressesOf(table, { name: "n1", address: "10.9.1.1" }, "TCP").values(),
      ...listenAddressesOf(table, null, "UDP").values(),
    ].map(
      (each) => {
        const endpoints = table.get(each.route)?.endpoints ?? [];
        return `${each.ip}:${candidatePorts(each, loopbackNetwork)[0]} ${endpoints.map(endpointKey)}`;
      },
    );
  };
  const leaving = pod("old", "10.9.1.2", { metadata: { name: "old", deletionTimestamp: "2026-01-01T00:00:00Z" } });
  assert.deepEqual(routes([leaving, pod("new", "10.9.1.3")]), ["10.9.1.1:80 10.9.1.3:8080"]);
  assert.deepEqual(routes([leaving]), ["10.9.1.1:80 10.9.1.2:8080"]);
  assert.deepEqual(routes([pod("done", "10.9.1.4", { status: { podIP: "10.9.1.4", phase: "Succeeded" } })]), []);
  const ports = [{ containerPort: 53, hostPort: 53, protocol: "UDP", hostIP: "127.0.0.1" }];
  const dns = pod("dns", "10.9.1.5", { spec: { containers: [], initContainers: [{ name: "side", ports }] } });
  assert.deepEqual(routes([dns]), ["127.0.0.1:53 10.9.1.5:53"]);
  assert.deepEqual(routes([pod("host", "10.9.1.1", { spec: { ...dns.spec, containers: [], hostNetwork: true } })]), []);
});

Deno.test("chooseEndpoint() balances evenly over a Service's endpoints, and skips those already tried", () => {
  const route = onlyRoute([service("web")], [slice("web", [["127.9.1.1"], ["127.9.1.2"], ["127.9.1.3"]])]);
  const random = prng(1);
  const counts = new Map<string, number>();
  for (let i = 0; i < 3000; i++) {
    const { endpoints } = route;
    const chosen = chooseEndpoint(
      { route, endpoints, clientIP: "c", tried: new Set() },
      createAffinityMap(1),
      random.next(),
      0,
    );
    counts.set(chosen?.ip ?? "", (counts.get(chosen?.ip ?? "") ?? 0) + 1);
  }
  assert.equal(counts.size, 3);
  for (const count of counts.values()) assert.ok(count > 900 && count < 1100, `${count} of 3000`);
  const tried = new Set(["127.9.1.1:8080", "127.9.1.3:8080"]);
  const last = { route, endpoints: route.endpoints, clientIP: "c", tried };
  assert.equal(chooseEndpoint(last, createAffinityMap(1), 0.99, 0)?.ip, "127.9.1.2");
  tried.add("127.9.1.2:8080");
  assert.equal(chooseEndpoint(last, createAffinityMap(1), 0, 0), null);
});

Deno.test("chooseEndpoint() with ClientIP affinity returns the same endpoint until the timeout or until it is removed", () => {
  const affine = service("web", {
    sessionAffinity: "ClientIP",
    sessionAffinityConfig: { clientIP: { timeoutSeconds: 10 } },
  });
  const backends: Backend[] = [["127.9.1.1"], ["127.9.1.2"], ["127.9.1.3"]];
  const route = onlyRoute([affine], [slice("web", backends)]);
  const affinity = createAffinityMap(2);
  const pick = (clientIP: string, random: number, now: number, of = route, tried: string[] = []) =>
    chooseEndpoint({ route: of, endpoints: of.endpoints, clientIP, tried: new Set(tried) }, affinity, random, now)?.ip;
  const routeTo = (some: readonly Backend[]) => onlyRoute([affine], [slice("web", some)]);
  const first = pick("a", 0, 0);
  const second = pick("a", 0.99, 0, route, [`${first}:8080`]);
  assert.notEqual(second, first, "its endpoint does not answer");
  assert.equal(pick("a", 0, 9_999), second, "it stays with the one that did");
  assert.equal(pick("a", 0, 19_998), second, "each connection renews it");
  assert.equal(pick("a", 0, 29_998), first, "it has run out");
  assert.equal(pick("a", 0, 30_001, routeTo(backends.filter(([ip]) => ip !== first))), second, "its endpoint has gone");
  pick("b", 0, 30_002);
  pick("c", 0, 30_003);
  assert.equal(affinity.entries.size, 2, "bounded");
});

Deno.test("chooseEndpoint() picks the same endpoint as any other proxy for a client with affinity, and spreads clients", () => {
  const backends = Array.from({ length: 5 }, (_, i): Backend => [`127.9.1.${i + 1}`]);
  const affine = service("web", { sessionAffinity: "ClientIP" });
  const routes = [backends, backends.slice(1)].map((some) => onlyRoute([affine], [slice("web", some)]));
  const counts = new Map<string, number>();
  let moved = 0;
  for (let i = 0; i < 1000; i++) {
    const clientIP = `10.64.${i >> 8}.${i & 255}`;
    const [all, fewer] = routes.map((route, random) => {
      const choice = { route, endpoints: route.endpoints, clientIP, tried: new Set<string>() };
      return chooseEndpoint(choice, createAffinityMap(1), random / 2, 0)?.ip ?? "";
    });
    counts.set(all ?? "", (counts.get(all ?? "") ?? 0) + 1);
    if (all !== fewer) moved++;
  }
  for (const count of counts.values()) assert.ok(count > 150 && count < 250, `${count} of 1000`);
  assert.equal(moved, counts.get("127.9.1.1"), "only clients of the endpoint that has gone");
});
