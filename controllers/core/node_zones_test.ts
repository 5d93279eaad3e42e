import assert from "node:assert/strict";
import { computeZoneHealth, evictionIntervalMs } from "./node_zones.ts";

Deno.test("evictionIntervalMs() stops evictions in a small, mostly unhealthy zone, and slows them in a large one", () => {
  const after = (lost: number, ready: number) => evictionIntervalMs({ lost, ready }, 10_000);
  assert.equal(after(1, 2), 10_000);
  assert.equal(after(2, 1), 10_000, "two are too few to tell");
  assert.equal(after(3, 2), Infinity);
  assert.equal(after(3, 3), 10_000, "half is less than 55 %");
  assert.equal(after(40, 20), 100_000);
  assert.equal(after(5, 0), 10_000, "a whole zone may have died; that all have is another question");
});

Deno.test("computeZoneHealth() also reads the legacy zone label, and ignores excluded nodes", () => {
  const nodes = [
    { "topology.kubernetes.io/zone": "a" },
    { "failure-domain.beta.kubernetes.io/zone": "a" },
    { "node.kubernetes.io/exclude-disruption": "" },
  ].map((labels: Record<string, string>) => ({ metadata: { labels } }));
  assert.deepEqual([...computeZoneHealth(nodes, (node) => node === nodes[0]).values()], [{ ready: 1, lost: 1 }]);
});
