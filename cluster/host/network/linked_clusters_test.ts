import assert from "node:assert/strict";
import type { Cluster } from "../../../federation/mod.ts";
import type { ClusterSpec } from "../../model/spec.ts";
import { localMembersOf } from "./hub_network.ts";
import { linkedClusters, type LocalMember } from "./linked_clusters.ts";

function specOf(name: string, slice: number, more: Partial<ClusterSpec> = {}): ClusterSpec {
  const sizes = { controlPlanes: 1, workers: 1, hollowNodes: 0 };
  const ids = { version: 1, name, clusterId: `id-${name}`, slice, port: 6000 + slice } as const;
  return { ...ids, ...sizes, runtime: "container", timers: "fast", ...more };
}

function entryOf({ name, clusterId }: ClusterSpec): LocalMember {
  return { member: name, name, clusterId };
}

const a = specOf("a", 64);
const b = specOf("b", 65);
const c = specOf("c", 66);

Deno.test("a cluster routes to the other members of its multi-cluster federation, but not to a new cluster that reuses a name", () => {
  const federations = [[a, b].map(entryOf), [b, c].map(entryOf)];
  assert.deepEqual(linkedClusters(a, [a, b, c], federations), [b]);
  assert.deepEqual(linkedClusters(b, [a, b, c], federations), [a, c]);
  const successor = { ...b, clusterId: "another" };
  assert.deepEqual(linkedClusters(a, [a, successor], federations), []);
  assert.deepEqual(linkedClusters(successor, [a, successor], federations), []);
});

Deno.test("a cluster gets no link to federation members whose pod network cannot be routed to", () => {
  const unroutable: Partial<ClusterSpec>[] = [
    { runtime: "process" },
    { enclosed: true },
    { podCidr: "10.64.0.0/16" },
    { serviceCidr: "10.64.0.0/20" },
  ];
  for (const more of unroutable) {
    const specs = [a, specOf("b", 65, more), c];
    assert.deepEqual(linkedClusters(a, specs, [specs.map(entryOf)]), [c], JSON.stringify(more));
  }
});

Deno.test("a federation's list of member clusters on this host gains one once it is Ready, and keeps it if it turns NotReady", () => {
  const cluster = (status: string, port = a.port) =>
    ({
      metadata: { name: "a" },
      spec: { apiEndpoint: `https://127.0.0.1:${port}` },
      status: { conditions: [{ type: "Ready", status }] },
    }) as Cluster;
  assert.deepEqual(localMembersOf([cluster("False")], [a, b], []), []);
  assert.deepEqual(localMembersOf([cluster("True")], [a, b], []), [entryOf(a)]);
  assert.deepEqual(localMembersOf([cluster("False", b.port)], [a, b], [entryOf(a)]), [entryOf(a)]);
  assert.deepEqual(localMembersOf([cluster("True", 1)], [a, b], [entryOf(a)]), []);
  assert.deepEqual(localMembersOf([], [a, b], [entryOf(a)]), []);
});
