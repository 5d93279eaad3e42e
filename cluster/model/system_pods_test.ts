import assert from "node:assert/strict";
import { apiNames } from "./components.ts";
import type { ClusterSpec } from "./spec.ts";
import { controlPlanePorts, systemPodsOf } from "./system_pods.ts";
import { workersOf } from "./topology.ts";

function spec(more: Partial<ClusterSpec>): ClusterSpec {
  const fixed = {
    version: 1,
    name: "demo",
    clusterId: "0",
    hollowNodes: 0,
    timers: "fast",
    slice: 64,
    port: 1,
  } as const;
  return { ...fixed, controlPlanes: 1, workers: 1, runtime: "container", ...more };
}

function podsOf(cluster: ClusterSpec, container = ""): string[] {
  return workersOf(cluster).flatMap((worker) =>
    systemPodsOf(cluster, worker).filter((pod) => pod.container.includes(container))
      .map(({ name, address, ports }) => `${name}-${worker.node} ${address}:${ports[0]?.port}`)
  );
}

Deno.test("systemPodsOf() places the control-plane pods on kind's control-plane node, even if it is not listed first", () => {
  assert.deepEqual(podsOf(spec({ workers: 2, workerNames: ["k-worker", "k-control-plane"], kindName: "k" })), [
    "kube-proxy-k-worker 10.64.1.1:10249",
    "etcd-k-control-plane 10.64.239.30:2381",
    "kube-apiserver-k-control-plane 10.64.239.10:6443",
    "kube-controller-manager-k-control-plane 10.64.239.10:10257",
    "kube-scheduler-k-control-plane 10.64.239.10:10259",
    "kube-proxy-k-control-plane 10.64.2.1:10249",
  ]);
});

Deno.test("systemPodsOf() gives each control-plane pod a unique name and IP, even with fewer nodes than control planes", () => {
  assert.deepEqual(podsOf(spec({ controlPlanes: 3, workers: 2 }), "scheduler"), [
    "kube-scheduler-worker-1 10.64.239.10:10259",
    "kube-scheduler-2-worker-1 10.64.239.12:10259",
    "kube-scheduler-worker-2 10.64.239.11:10259",
  ]);
});

Deno.test("kube-system lists no etcd pod with an external etcd, and no control-plane pods without containers, except under kind", () => {
  assert.deepEqual(podsOf(spec({ store: { endpoints: [], tls: false, clientCertificate: false } }), "etcd"), []);
  assert.deepEqual(podsOf(spec({ runtime: "process" })), []);
  assert.deepEqual(podsOf(spec({ runtime: "process", kindName: "k" }), "etcd"), ["etcd-worker-1 127.64.0.30:2381"]);
});

Deno.test("controlPlanePorts() exposes the API and metrics ports to pods but not etcd's client port, on IPs in the certificate", () => {
  const cluster = spec({ podCidr: "172.30.0.0/16" });
  assert.deepEqual(controlPlanePorts(cluster).map(({ ip, port, to }) => `${ip}:${port} ${to}`), [
    "172.30.239.30:2381 127.64.0.30",
    "172.30.239.10:6443 127.64.0.10",
    "172.30.239.10:10257 127.64.0.10",
    "172.30.239.10:10259 127.64.0.10",
  ]);
  assert.ok(apiNames(cluster).includes("172.30.239.10"));
});
