import assert from "node:assert/strict";
import type { Endpoint, Node } from "../../api/gen/types.ts";
import { assignTopologyHints, zoneLabel } from "./endpoint_hints.ts";

/** One ready endpoint, or node, for each letter, in the zone of that name. */
const endpointsIn = (zones: string): Endpoint[] =>
  [...zones].map((zone) => ({ addresses: [], zone, nodeName: "n", conditions: { ready: true } }));
const nodesIn = (zones: string): Node[] =>
  [...zones].map((zone) => ({
    metadata: { labels: { [zoneLabel]: zone } },
    status: { allocatable: { cpu: "2" }, conditions: [{ type: "Ready", status: "True" }] },
  }));

Deno.test("assignTopologyHints() hints each ready endpoint for its own zone, and also for its node with PreferSameNode", () => {
  const forZones = [{ name: "a" }];
  const wanted = {
    PreferClose: { forZones },
    PreferSameZone: { forZones },
    PreferSameNode: { forZones, forNodes: [{ name: "n" }] },
  };
  for (const [trafficDistribution, hints] of Object.entries(wanted)) {
    const endpoints: Endpoint[] = [...endpointsIn("a"), { addresses: [], zone: "a", conditions: { ready: false } }];
    assignTopologyHints({ spec: { trafficDistribution } }, endpoints, []);
    assert.deepEqual(endpoints.map((each) => each.hints), [hints, undefined]);
  }
});

Deno.test("assignTopologyHints() distributes endpoints by the zones' CPUs, or reports why it cannot", () => {
  function spread(pods: string, nodes: string): string {
    const endpoints = endpointsIn(pods);
    const service = { metadata: { annotations: { "service.kubernetes.io/topology-mode": "Auto" } } };
    return assignTopologyHints(service, endpoints, nodesIn(nodes)) ??
      endpoints.map(({ hints }) => hints?.forZones?.[0]?.name).join("");
  }
  assert.equal(spread("abc", "abc"), "abc");
  assert.equal(spread("aaaaaa", "aab"), "aaaabb");
  assert.equal(spread("ab", "abc"), "Insufficient number of endpoints (2 endpoints, 3 zones)");
  assert.match(spread("abca", "abc"), /^Unable to allocate minimum required endpoints/);
  assert.match(spread("aa", "aa"), /^Insufficient Node information/);
});
