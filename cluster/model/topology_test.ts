import assert from "node:assert/strict";
import {
  apiServerHost,
  clusterCidr,
  etcdHost,
  etcdServerIdentity,
  kubernetesServiceAddress,
  nodeAddress,
  podCidr,
  serviceCidr,
} from "./addresses.ts";
import {
  apiServerUrls,
  createListenerLookup,
  etcdGatewayUrl,
  hasControlPlane,
  instancesOf,
  processesOf,
  storeClientAddresses,
  topologyOf,
} from "./topology.ts";
import type { ClusterSpec } from "./spec.ts";
import { parseSpec } from "../directory/spec_file.ts";

function spec(more: Partial<ClusterSpec> = {}): ClusterSpec {
  return {
    version: 1,
    name: "demo",
    clusterId: "00000000-0000-4000-8000-000000000000",
    controlPlanes: 3,
    workers: 3,
    runtime: "process",
    hollowNodes: 0,
    timers: "fast",
    slice: 64,
    port: 6443,
    ...more,
  };
}

Deno.test("processesOf() lists three of each control-plane component, a balancer, an etcd gateway per store, and a kubelet and proxy per worker", () => {
  const names = processesOf(spec()).map((plan) => plan.name);
  assert.equal(names.length, 5 * 3 + 1 + 2 * 3);
  assert.equal(new Set(names).size, names.length);
  assert.deepEqual(names.slice(0, 3), ["store-0", "store-1", "store-2"]);
  assert.ok(names.includes("kubelet-worker-3") && names.includes("proxy-worker-3"));
});

Deno.test("processesOf() lists a store and an etcd gateway per Raft member after membership changes, and the same apiservers", () => {
  const grown = spec({ storeMembers: { numbers: [4, 0, 2], next: 5 } });
  const named = (kind: string) => processesOf(grown).filter((plan) => plan.kind === kind).map((plan) => plan.name);
  assert.deepEqual(named("store"), ["store-0", "store-2", "store-4"]);
  assert.deepEqual(named("etcd"), ["etcd-0", "etcd-2", "etcd-4"]);
  assert.deepEqual(named("apiserver"), ["apiserver-0", "apiserver-1", "apiserver-2"]);
  assert.equal(createListenerLookup(spec())("unix:run/store-4.peer.sock"), "store-4");
  // An apiserver whose own member has gone asks the next one first.
  const sockets = [2, 4, 0].map((number) => `unix:run/store-${number}.sock`);
  assert.deepEqual(storeClientAddresses(grown, 1), sockets);
  assert.deepEqual([0, 2, 4].map((number) => etcdServerIdentity(grown, number)), [
    "etcd-server",
    "etcd-server",
    "etcd-server-4",
  ]);
});

Deno.test("with --all-in-one a cluster has the same components as usual, but runs them in a single process", () => {
  const one = spec({ allInOne: true, controlPlanes: 1 });
  assert.deepEqual(processesOf(one).map(({ name, address }) => [name, address]), [[
    "all-in-one",
    "https://127.0.0.1:6443",
  ]]);
  assert.deepEqual(instancesOf(one), processesOf(spec({ controlPlanes: 1 })));
});

Deno.test("a worker machine that joined a cluster uses the first machine's apiservers, and runs no store member", () => {
  const joined = spec({
    runtime: "container",
    workers: 1,
    joined: { node: "far", number: 237, server: "192.168.1.5:7443" },
  });
  const { local, machines } = topologyOf(joined);
  assert.deepEqual(machines.map(({ name, address, apiPort }) => [name, address, apiPort]), [
    ["control-plane", "192.168.1.5", 7443],
    ["far", null, 6443],
  ]);
  assert.deepEqual(machines.map(hasControlPlane), [true, false]);
  assert.deepEqual(local.instances.map(({ name }) => name), ["balancer", "machines", "kubelet-237", "proxy-237"]);
  assert.deepEqual(apiServerUrls(joined), apiServerUrls(spec()));
  assert.deepEqual(storeClientAddresses(joined), []);
});

Deno.test("etcdGatewayUrl() returns a store member's etcd URL by exact name, and null for an unknown member", () => {
  const urls = ["store-1", "other-1", "store-3"].map((member) => etcdGatewayUrl(spec(), member));
  assert.deepEqual(urls, ["https://127.64.0.31:2379", null, null]);
});

Deno.test("all simulated (hollow) nodes of a cluster run in one process", () => {
  const hollow = processesOf(spec({ workers: 0, hollowNodes: 500 })).filter((plan) => plan.kind === "hollow-nodes");
  assert.equal(hollow.length, 1);
});

Deno.test("addresses of apiservers, nodes, pods and services of one cluster never overlap, at any size", () => {
  const large = spec({ controlPlanes: 7, workers: 224 });
  const blocks = new Set<string>();
  for (let i = 0; i < 7; i++) blocks.add(apiServerHost(large, i)).add(etcdHost(large, i));
  for (let i = 0; i < 224; i++) {
    blocks.add(nodeAddress(large, i));
    blocks.add(podCidr(large, i));
    const third = Number(podCidr(large, i).split(".")[2]);
    assert.ok(third >= 16 && third < 240, `pod block ${third} leaves the range of services (240 and up) alone`);
  }
  assert.equal(blocks.size, 2 * 7 + 224 + 224);
});

Deno.test("parseSpec() rejects content that is not a cluster spec, naming the file", () => {
  assert.deepEqual(parseSpec(JSON.stringify(spec()), "x"), spec());
  assert.deepEqual(parseSpec(`\ufeff${JSON.stringify(spec())}\r\n`, "x"), spec());
  assert.throws(
    () => parseSpec(JSON.stringify({ ...spec(), workers: 4e9 }), "x"),
    /too many workers: the limit is 224/,
  );
  assert.throws(() => parseSpec("{", "/d/cluster.json"), /Cannot read \/d\/cluster.json: it is not JSON/);
  assert.throws(
    () => parseSpec(JSON.stringify({ ...spec(), slice: "64" }), "/d/cluster.json"),
    /cluster.json: slice must be/,
  );
  const storeMembers = { numbers: [0, 3], next: 3 }; // 3 is in use and counts as free
  assert.throws(
    () => parseSpec(JSON.stringify({ ...spec(), storeMembers }), "/d/cluster.json"),
    /storeMembers must be/,
  );
});

Deno.test("every component process has a unique metrics URL, on the port that Kubernetes uses for it", () => {
  const large = spec({ controlPlanes: 3, workers: 2, hollowNodes: 5, registryPort: 5000 });
  const urls = new Map(instancesOf(large).map((plan) => [plan.name, plan.metricsUrl]));
  assert.equal(new Set(urls.values()).size, urls.size);
  assert.ok(!urls.has("") && ![...urls.values()].includes(null));
  for (
    const [name, url] of [
      ["apiserver-1", "https://127.64.0.11:6443/metrics"],
      ["scheduler-2", "https://127.64.0.12:10259/metrics"],
      ["controller-manager-0", "https://127.64.0.10:10257/metrics"],
      ["kubelet-worker-2", "https://127.64.1.2:10250/metrics"],
      ["proxy-worker-2", "http://127.64.1.2:10249/metrics"],
      ["store-0", "http://127.64.0.30:2381/metrics"],
    ] as const
  ) assert.equal(urls.get(name), url);
});

Deno.test("with the container runtime, nodes, pods and Services get 10.x addresses, and the control plane gets 127.x ones", () => {
  const isolated = spec({ runtime: "container", workers: 224 });
  assert.equal(nodeAddress(isolated, 0), "10.64.1.1");
  assert.deepEqual([podCidr(isolated, 0), podCidr(isolated, 223)], ["10.64.1.0/24", "10.64.224.0/24"]);
  assert.deepEqual([clusterCidr(isolated), serviceCidr(isolated)], ["10.64.0.0/16", "10.64.240.0/20"]);
  assert.equal(kubernetesServiceAddress(isolated), "10.64.240.1");
  const addresses = processesOf(isolated).map((plan) => plan.address);
  assert.ok(addresses.includes("https://10.64.1.1:10250") && addresses.includes("https://127.64.0.10:6443"));
  assert.equal(parseSpec(JSON.stringify(isolated), "cluster.json").runtime, "container");
});

Deno.test("`--scheduler none` omits only the schedulers from a cluster's components, also in all-in-one mode", () => {
  for (const allInOne of [false, true]) {
    const names = (more: Partial<ClusterSpec>) => instancesOf(spec({ allInOne, ...more })).map(({ name }) => name);
    const missing = new Set(names({})).difference(new Set(names({ scheduler: "none" })));
    assert.deepEqual([...missing], ["scheduler-0", "scheduler-1", "scheduler-2"]);
  }
});
