import assert from "node:assert/strict";
import type { ClusterView } from "../../../addons/dns/types.ts";
import { addressInHosts, clusterDnsAddress, dnsSettingsOf, queryDns } from "./resolver.ts";

Deno.test("a name that looks like one of the cluster does not exist, and any other is left to the Internet", () => {
  // The cast is safe, because these names match no record.
  const view = { hasNamespace: (name: string) => name === "shop" } as unknown as ClusterView;
  const ofTerminal = dnsSettingsOf(undefined);
  for (const name of ["web", "web.shop", "web.a.svc", "web.local", "10-0-0-1.shop.pod.cluster.local"]) {
    assert.deepEqual(queryDns(name, ofTerminal, view), [], name);
  }
  assert.deepEqual(queryDns("example.com", ofTerminal, view), "external");
  assert.deepEqual(queryDns("10-0-0-1.shop.pod.cluster.local", { ...ofTerminal, servers: [clusterDnsAddress] }, view), [
    "10.0.0.1",
  ]);
});

Deno.test("/etc/hosts gives a name's IPv4 address, and its comments do not count", () => {
  const text = "::1 a\n10.0.0.1 b # a c\n10.0.0.2 d a\n";
  assert.deepEqual(["a", "b", "c"].map((name) => addressInHosts(text, name)), ["10.0.0.2", "10.0.0.1", undefined]);
});
