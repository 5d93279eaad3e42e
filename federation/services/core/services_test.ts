import assert from "node:assert/strict";
import type { EndpointSlice, Service, ServiceSpec } from "../../../api/gen/types.ts";
import type { ServiceExport, ServiceImport } from "../../../api/multicluster.ts";
import { dns1035LabelProblems } from "../../../api/names.ts";
import { exportConditions, mergeExports, validExports } from "./exports.ts";
import { derivedServiceName, type ImportTarget, planImport } from "./imports.ts";
import { planLoadBalancer } from "./load_balancer.ts";
import type { ServiceSource, SourceObjects } from "./types.ts";

const http = { name: "http", port: 80, protocol: "TCP" };
const dns = { name: "dns", port: 53, protocol: "UDP" };

interface Options {
  readonly spec?: ServiceSpec;
  readonly exported?: ServiceExport["spec"];
  readonly isReady?: boolean;
}

/** Clusters export in the order of their names. Every port's target is 8000 above it. */
function source(cluster: string, address: string, { spec, exported, isReady = true }: Options = {}) {
  const service = { spec: { clusterIP: "10.0.0.1", ports: [http], ...spec } };
  const objects: SourceObjects = {
    service,
    serviceExport: { metadata: { creationTimestamp: `2026-${cluster}` }, ...exported && { spec: exported } },
    slices: [{
      metadata: { name: "web-x" },
      addressType: "IPv4",
      ports: service.spec.ports.map((each) => ({ ...each, port: each.port + 8000 })),
      endpoints: [{ addresses: [address], nodeName: "worker-1", conditions: { ready: isReady } }],
    }],
  };
  return { cluster, state: "live", objects } as const;
}

const empty: ImportTarget = {
  namespace: "shop",
  name: "web",
  cluster: "a",
  hubId: "hub",
  hasNamespace: true,
  isOnLoopback: false,
  serviceImport: undefined,
  derived: undefined,
  slices: [],
};

/** Performs the plans until none is left, as an API would. */
function settle(sources: readonly ServiceSource[], start = empty): ImportTarget {
  let state = start;
  for (let round = 0; round < 6; round++) {
    const writes = planImport(state, sources, 0).filter(({ kind }) => kind !== "ServiceExport");
    if (writes.length === 0) return state;
    for (const { verb, kind, object } of writes) {
      const kept = verb === "delete" ? undefined : object;
      if (kind === "ServiceImport") state = { ...state, serviceImport: kept as ServiceImport | undefined };
      else if (kind === "Service") {
        state = { ...state, derived: kept && { ...kept, spec: { clusterIP: "10.0.0.9", ...(kept as Service).spec } } };
      } else {
        const others = state.slices.filter(({ metadata }) => metadata?.name !== object.metadata?.name);
        state = { ...state, slices: kept === undefined ? others : [...others, kept as EndpointSlice] };
      }
    }
  }
  assert.fail("the plans do not converge");
}

/** Where a proxy would send clients. */
function backends(slices: readonly Readonly<EndpointSlice>[]): string[] {
  return slices.filter(({ metadata }) => metadata?.labels?.["kubernetes.io/service-name"] !== undefined)
    .flatMap(({ endpoints = [], ports = [] }) =>
      endpoints.filter(({ conditions }) => conditions?.ready)
        .flatMap(({ addresses }) => ports.map(({ name, port }) => `${name} ${addresses[0]}:${port}`))
    ).sort();
}

const a = source("a", "10.1.0.2");
const b = source("b", "10.2.0.2");
const c = source("c", "10.3.0.2");

Deno.test("mergeExports() merges the ports of ServiceExports, and the oldest export wins each conflict", () => {
  const ports = [{ ...http, port: 81 }, dns, { ...http, name: "web" }];
  const younger = source("b", "10.2.0.2", {
    spec: { clusterIP: "None", ports },
    exported: { exportedLabels: { x: "" } },
  });
  const exports = validExports([younger, a]);
  assert.deepEqual(mergeExports(exports)?.spec, { type: "ClusterSetIP", ports: [http, dns] });
  assert.deepEqual(mergeExports(exports)?.labels, {});
  assert.equal(exportConditions(a.objects, exports).at(-1)?.reason, "TypeConflict,PortConflict,LabelsConflict");
  assert.equal(exportConditions(a.objects, validExports([a, b])).at(-1)?.reason, "NoConflicts");
});

Deno.test("validExports() skips a ServiceExport with a missing or ExternalName Service or bad labels, and reports Valid=False", () => {
  const invalid: Record<string, SourceObjects> = {
    NoService: { ...a.objects, service: undefined },
    InvalidServiceType: { ...a.objects, service: { spec: { type: "ExternalName" } } },
    InvalidMetadata: source("a", "10.1.0.2", { exported: { exportedLabels: { "no spaces": "" } } }).objects,
  };
  for (const [reason, objects] of Object.entries(invalid)) {
    assert.deepEqual(validExports([{ ...a, objects }]), []);
    const [valid] = exportConditions(objects, []);
    assert.deepEqual([valid?.type, valid?.status, valid?.reason], ["Valid", "False", reason]);
  }
});

Deno.test("planImport() routes each port to local endpoints, and adds remote clusters' endpoints before removing unready ones", () => {
  const state = settle([a, b, c]);
  assert.deepEqual(state.serviceImport?.spec?.ips, ["10.0.0.9"]);
  assert.equal(state.slices.length, 3);
  assert.deepEqual(backends(state.slices), ["http 10.1.0.2:8080"]);

  const unready = [source("a", "10.1.0.2", { isReady: false }), b, c];
  const order = planImport(state, unready, 0).flatMap(({ kind, object }) =>
    kind === "EndpointSlice" ? object.metadata?.name?.split("-")[2] ?? [] : []
  );
  assert.deepEqual(order, ["b", "c", "a"]);
  const remote = settle(unready, state).slices;
  assert.deepEqual(backends(remote), ["http 10.2.0.2:8080", "http 10.3.0.2:8080"]);
  assert.equal(remote.filter(({ endpoints }) => endpoints?.[0]?.nodeName !== undefined).length, 1);

  const more = source("b", "10.2.0.2", { spec: { ports: [http, dns] } });
  assert.deepEqual(backends(settle([a, more], state).slices), ["dns 10.2.0.2:8053", "http 10.1.0.2:8080"]);
});

Deno.test("planImport() routes a ServiceImport port only to clusters that export that port number, and names unnamed ports", () => {
  const other = source("c", "10.3.0.2", { spec: { ports: [{ ...http, port: 81 }] } });
  assert.deepEqual(backends(settle([b, other]).slices), ["http 10.2.0.2:8080"]);
  const unnamed = settle([b, source("c", "10.3.0.2", { spec: { ports: [{ port: 81 }] } })]);
  assert.deepEqual(unnamed.derived?.spec?.ports?.map(({ name }) => name), ["http", "port-81-tcp"]);
  assert.deepEqual(backends(unnamed.slices), ["http 10.2.0.2:8080", "port-81-tcp 10.3.0.2:8081"]);
});

Deno.test("a multi-cluster Service that turns headless gets its local Service recreated as headless, with all clusters' endpoints", () => {
  const spec = { clusterIP: "None" };
  const state = settle([source("a", "10.1.0.2", { spec }), source("b", "10.2.0.2", { spec })], settle([a, b]));
  assert.equal(state.derived?.spec?.clusterIP, "None");
  assert.equal(state.serviceImport?.spec?.ips, undefined);
  assert.equal(backends(state.slices).length, 2);
});

Deno.test("planImport() removes an unreachable cluster's endpoints, and deletes the ServiceImport only once the cluster leaves", () => {
  const state = settle([b]);
  assert.deepEqual(planImport(state, [{ cluster: "b", state: "starting", objects: null }], 0), []);
  for (const objects of [b.objects, null]) {
    const silent = settle([{ cluster: "b", state: "silent", objects }], state);
    assert.deepEqual([silent.serviceImport, silent.derived], [state.serviceImport, state.derived]);
    assert.deepEqual(backends(silent.slices), []);
    assert.deepEqual(settle([b], silent), state);
  }
  assert.deepEqual(settle([], state), empty);
});

Deno.test("planImport() keeps an unreachable cluster's ServiceImport settings, and still merges another cluster's new export", () => {
  const younger = source("c", "10.3.0.2", { spec: { ports: [dns], sessionAffinity: "ClientIP" } });
  const { serviceImport, slices } = settle([{ cluster: "b", state: "silent", objects: null }, younger], settle([b]));
  assert.deepEqual(serviceImport?.spec?.ports, [http, dns]);
  assert.equal(serviceImport?.spec?.sessionAffinity, undefined);
  assert.deepEqual(backends(slices), ["dns 10.3.0.2:8053"]);
});

Deno.test("planImport() neither changes nor deletes a user's own Service or ServiceImport", () => {
  const derived = { metadata: { name: "derived-web" }, spec: { clusterIP: "10.0.0.5" } };
  const taken = settle([b], { ...empty, derived });
  assert.deepEqual([taken.derived, taken.slices], [derived, []]);
  assert.equal(taken.serviceImport?.status?.conditions?.[0]?.reason, "ServiceNameTaken");
  assert.equal(settle([], taken).derived, derived);

  const serviceImport: ServiceImport = { metadata: {}, spec: { type: "ClusterSetIP", ports: [{ port: 80 }] } };
  const adopted = settle([b], { ...empty, serviceImport });
  assert.deepEqual(adopted.serviceImport?.spec, { ...serviceImport.spec, ips: ["10.0.0.9"], ipFamilies: ["IPv4"] });
  assert.deepEqual(settle([], adopted).serviceImport?.spec, { ...serviceImport.spec, ipFamilies: ["IPv4"] });
});

Deno.test("planImport() does not modify a ServiceImport that another federation or another multi-cluster controller manages", () => {
  const spec = { type: "ClusterSetIP" as const, ports: [http] };
  const theirs: ServiceImport[] = [
    { metadata: { labels: { "app.kubernetes.io/managed-by": "another-mesh" } }, spec },
    { metadata: {}, spec: { ...spec, ips: ["10.0.0.77"] } },
  ];
  const ofAnotherHub = settle([b], { ...empty, hubId: "another" });
  for (const sources of [[], [a], [c]]) {
    for (const serviceImport of theirs) assert.deepEqual(planImport({ ...empty, serviceImport }, sources, 0), []);
    assert.deepEqual(planImport({ ...ofAnotherHub, hubId: "hub" }, sources, 0), []);
  }
});

Deno.test("a ServiceImport without an owner label is adopted if its Service is still exported, and is otherwise left untouched", () => {
  const current = settle([b]);
  const old: ImportTarget = JSON.parse(
    JSON.stringify(current, (key, value) => key === "sauropod.dev/hub" ? undefined : value),
  );
  assert.deepEqual(planImport(old, [], 0), []);
  assert.deepEqual(planImport(old, [b], 0).map(({ verb }) => verb), ["update", "update", "update"]);
  assert.deepEqual(settle([], settle([b], old)), empty);
});

Deno.test("the multi-cluster Service controller leaves a ServiceImport alone once the federation has propagated a user's over it", () => {
  const state = settle([b]);
  const metadata = { ...state.serviceImport?.metadata, annotations: { "resourcetemplate.karmada.io/uid": "1" } };
  const serviceImport = { ...state.serviceImport, metadata };
  assert.deepEqual(planImport({ ...state, serviceImport }, [b], 0), []);
});

Deno.test("an imported Service omits other clusters' simulated pods, and their loopback endpoints unless it uses loopback too", () => {
  const sources = [source("b", "100.64.0.2"), source("c", "127.66.16.2")];
  assert.deepEqual(backends(settle(sources).slices), []);
  assert.deepEqual(backends(settle(sources, { ...empty, isOnLoopback: true }).slices), ["http 127.66.16.2:8080"]);
});

Deno.test("planLoadBalancer() backs a federation-wide LoadBalancer with the non-simulated TCP endpoints of reachable clusters", () => {
  const spec = { type: "LoadBalancer", ports: [http, dns] };
  const hub = { namespace: "shop", name: "web", service: { spec }, slices: [] };
  const sources = [source("a", "10.1.0.2", { spec }), source("b", "100.64.0.2"), { ...c, state: "silent" } as const];
  const slices = planLoadBalancer(hub, sources).map(({ object }) => object as EndpointSlice);
  assert.deepEqual(backends(slices), ["http 10.1.0.2:8080"]);
  assert.deepEqual(planLoadBalancer({ ...hub, slices }, sources), []);
  const plain = { ...hub, service: { spec: { ports: [http] } }, slices };
  assert.deepEqual(planLoadBalancer(plain, sources).map(({ verb }) => verb), ["delete", "delete"]);
});

Deno.test("derivedServiceName() returns valid and distinct Service names for 63-character ServiceImport names", () => {
  const names = ["a", "b"].map((end) => derivedServiceName("x".repeat(62) + end));
  assert.deepEqual(names.flatMap(dns1035LabelProblems), []);
  assert.notEqual(names[0], names[1]);
});
