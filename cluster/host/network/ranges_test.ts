import assert from "node:assert/strict";
import {
  dnsServiceAddress,
  kubernetesServiceAddress,
  nodeAddress,
  nodeOfPod,
  serviceCidr,
} from "../../model/addresses.ts";
import { checkRanges, isClusterAddress, planOptionalRanges, planRanges, shadowedRangeWarnings } from "./ranges.ts";
import { clusterSubnetOctets as slices } from "./slices.ts";
import type { ClusterSpec } from "../../model/spec.ts";

const spec: ClusterSpec = {
  version: 1,
  name: "demo",
  clusterId: "1",
  controlPlanes: 1,
  workers: 1,
  hollowNodes: 0,
  runtime: "container",
  timers: "fast",
  slice: 64,
  port: 1,
};
const everything = ["10.0.0.0/8", "172.16.0.0/12", "198.18.0.0/15"];

Deno.test("checkRanges() accepts kind's and kubeadm's CIDRs, and explains why others are invalid", () => {
  checkRanges({ podCidr: "10.244.0.0/16", serviceCidr: "10.96.0.0/12" });
  const wrong = {
    "10.244.0.0": /not one IPv4 range/,
    "fd00::/16": /not one IPv4 range/,
    "10.244.0.0/16,fd00::/64": /not one IPv4 range/,
    "10.244.0.0/24": /must be a \/16/,
    "10.244.1.0/16": /written 10\.244\.0\.0\/16/,
    "127.1.0.0/16": /loopback/,
    "100.100.0.0/16": /simulated pods/,
  };
  for (const [podCidr, message] of Object.entries(wrong)) assert.throws(() => checkRanges({ podCidr }), message);
  assert.throws(() => checkRanges({ serviceCidr: "10.96.0.0/29" }), /from a \/12 to a \/27/);
  assert.throws(() => checkRanges({ podCidr: "10.100.0.0/16", serviceCidr: "10.96.0.0/12" }), /overlaps --pod-cidr/);
});

Deno.test("planRanges() avoids CIDRs that the host routes, even all of 10.0.0.0/8", () => {
  const plan = (used: string[], isRootless = false) => planRanges({}, { used, slices, isRootless });
  assert.deepEqual([64, 65].map(plan(["10.64.3.0/24"]).otherUse), ["10.64.3.0/24", null]);
  assert.deepEqual(plan(["10.64.3.0/24"]).rangesFor(65), {});
  assert.deepEqual(plan(["10.0.0.0/8", "172.30.0.1/32"]).rangesFor(64), { podCidr: "172.29.0.0/16" });
  assert.deepEqual([plan(everything).otherUse(64), plan(everything, true).otherUse(64)], ["10.0.0.0/8", null]);
  const beside = planRanges({ serviceCidr: "10.64.0.0/12" }, { used: [], slices, isRootless: true });
  assert.deepEqual([79, 80].map(beside.otherUse), ["10.64.0.0/12", null]);
});

Deno.test("planRanges() lets a rootful cluster's pod CIDR lie inside a VPN's broad route, but not overlap a LAN subnet", () => {
  const request = { podCidr: "192.168.0.0/16" };
  const host = { used: ["192.168.1.0/24"], slices, isRootless: false };
  assert.throws(() => planRanges(request, host), /overlaps 192\.168\.1\.0\/24/);
  assert.deepEqual(planRanges(request, { ...host, isRootless: true }).rangesFor(64), request);
  const part = { podCidr: "10.244.0.0/16" };
  assert.deepEqual(planRanges(part, { ...host, used: everything }).rangesFor(64), part);
  assert.match(
    shadowedRangeWarnings({ ...spec, ...part }, everything).join(),
    /no host of 10\.0\.0\.0\/8 within .* 10\.244/,
  );
  assert.deepEqual(shadowedRangeWarnings(spec, ["10.64.0.0/16", "10.64.1.1/32"]), [], "its own routes");
});

Deno.test("node, pod and Service addresses are derived from the cluster's configured CIDRs", () => {
  const chosen = { ...spec, podCidr: "172.30.0.0/16" };
  assert.deepEqual([nodeAddress(chosen, 0), serviceCidr(chosen)], ["172.30.1.1", "172.30.240.0/20"]);
  assert.deepEqual(["172.30.2.9", "10.64.2.9"].map((each) => nodeOfPod(chosen, each)), ["worker-2", null]);
  const small = { ...chosen, serviceCidr: "10.96.0.32/27" };
  assert.deepEqual([kubernetesServiceAddress(small), dnsServiceAddress(small)], ["10.96.0.33", "10.96.0.42"]);
  const hosts = ["172.30.1.1", "10.96.0.40", "127.64.0.10", "127.0.0.1", "10.64.1.1", "example.com", "[::1]"];
  assert.deepEqual(hosts.filter((host) => isClusterAddress(small, host)), hosts.slice(0, 3));
});

Deno.test("planOptionalRanges() drops a config file's CIDR that the host already uses, but keeps one given by a flag", () => {
  const request = { podCidr: "10.244.0.0/16", serviceCidr: "10.96.0.0/16" };
  const host = { used: ["10.244.0.0/16", "10.96.0.0/16"], slices, isRootless: false };
  assert.deepEqual(planOptionalRanges(request, ["podCidr"], host), {
    ...request,
    podCidr: undefined,
    notes: ["Pods get another range than 10.244.0.0/16, because this machine uses 10.244.0.0/16"],
  });
  assert.deepEqual(planOptionalRanges(request, ["podCidr"], { ...host, isRootless: true }), { ...request, notes: [] });
  assert.equal(planOptionalRanges(request, ["serviceCidr"], null).serviceCidr, undefined);
});
