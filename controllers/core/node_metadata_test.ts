import assert from "node:assert/strict";
import { nextTtlSeconds, reconcileNodeMetadata } from "./node_metadata.ts";

Deno.test("a Node's TTL annotation grows with the cluster size, and does not flap at a size boundary", () => {
  let seconds = 0;
  const sizes = [1, 100, 101, 95, 89, 5_000, 1_900, 0];
  assert.deepEqual(sizes.map((size) => seconds = nextTtlSeconds(seconds, size)), [0, 0, 15, 15, 0, 300, 300, 0]);
});

Deno.test("reconcileNodeMetadata() adds a Node's TTL annotation and beta.kubernetes.io labels, and is then a no-op", () => {
  const labels = { "kubernetes.io/os": "linux" };
  const wanted = { annotations: { "node.alpha.kubernetes.io/ttl": "0" }, labels: { "beta.kubernetes.io/os": "linux" } };
  const [action] = reconcileNodeMetadata({ metadata: { labels } }, 0).actions;
  assert.deepEqual(action?.kind === "patch" && action.patch, { metadata: wanted });
  const done = { metadata: { ...wanted, labels: { ...labels, ...wanted.labels } } };
  assert.deepEqual(reconcileNodeMetadata(done, 0).actions, []);
});
