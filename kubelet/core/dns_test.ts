import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { parseResolvConf, podDns } from "./dns.ts";

const host = { servers: ["9.9.9.9"], searches: ["corp.example"], options: ["timeout:1"] };
const sources = { clusterServers: ["10.96.0.10"], clusterDomain: "cluster.local", host };

function podOf(spec: Partial<NonNullable<Pod["spec"]>>): Pod {
  return { metadata: { name: "p", namespace: "ns" }, spec: { containers: [], ...spec } };
}

Deno.test("podDns() for ClusterFirst uses the cluster's nameserver, with the namespace's search domains before the node's", () => {
  const { dns, warnings } = podDns(podOf({}), "p", sources);
  assert.deepEqual(dns, {
    servers: ["10.96.0.10"],
    searches: ["ns.svc.cluster.local", "svc.cluster.local", "cluster.local", "corp.example"],
    options: ["ndots:5"],
  });
  assert.deepEqual(warnings, []);
  assert.deepEqual(podDns(podOf({ hostNetwork: true }), "p", sources).dns, host);
  const both = podOf({ hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" });
  assert.deepEqual(podDns(both, "p", sources).dns.servers, ["10.96.0.10"]);
});

Deno.test("podDns() falls back to the node's DNS with a MissingClusterDNS warning when the cluster has no DNS", () => {
  const { dns, warnings } = podDns(podOf({}), "p_ns(u)", { ...sources, clusterServers: [] });
  assert.deepEqual(dns, host);
  assert.deepEqual(warnings, [{
    reason: "MissingClusterDNS",
    message:
      'pod: "p_ns(u)". kubelet does not have ClusterDNS IP configured and cannot create Pod using "ClusterFirst" ' +
      'policy. Falling back to "Default" policy.',
  }]);
  assert.deepEqual(podDns(podOf({ dnsPolicy: "Default" }), "p", { ...sources, clusterServers: [] }).warnings, []);
});

Deno.test("podDns() merges a pod's dnsConfig without duplicate nameservers or searches, and overrides options by name", () => {
  const dnsConfig = {
    nameservers: ["10.96.0.10", "1.1.1.1"],
    searches: ["cluster.local", "my.example"],
    options: [{ name: "ndots", value: "2" }, { name: "edns0" }],
  };
  const { dns } = podDns(podOf({ dnsConfig }), "p", sources);
  assert.deepEqual(dns.servers, ["10.96.0.10", "1.1.1.1"]);
  assert.deepEqual(dns.searches.slice(2), ["cluster.local", "corp.example", "my.example"]);
  assert.deepEqual(dns.options, ["ndots:2", "edns0"]);
  assert.deepEqual(podDns(podOf({ dnsPolicy: "None", dnsConfig: { nameservers: ["1.1.1.1"] } }), "p", sources).dns, {
    servers: ["1.1.1.1"],
    searches: [],
    options: [],
  });
});

Deno.test("podDns() truncates to 3 nameservers and 32 search domains, with a DNSConfigForming warning", () => {
  const nameservers = ["1.0.0.1", "1.0.0.2", "1.0.0.3"];
  const searches = Array.from({ length: 40 }, (_, i) => `zone-${i}.example`);
  const { dns, warnings } = podDns(podOf({ dnsConfig: { nameservers, searches } }), "p", sources);
  assert.equal(dns.servers.length, 3);
  assert.equal(dns.searches.length, 32);
  assert.deepEqual(warnings.map((each) => each.reason), ["DNSConfigForming", "DNSConfigForming"]);
});

Deno.test("parseResolvConf() parses nameservers, options and the last search line, and ignores comments", () => {
  const text = "# a comment\nnameserver 1.1.1.1\nnameserver  ::1 # local\nsearch old\nsearch a.example. b\n" +
    "options ndots:1 rotate\noptions edns0\ndomain ignored\n";
  assert.deepEqual(parseResolvConf(text), {
    servers: ["1.1.1.1", "::1"],
    searches: ["a.example", "b"],
    options: ["ndots:1", "rotate", "edns0"],
  });
});
