import assert from "node:assert/strict";
import { configuredCluster } from "./configured_cluster.ts";
import { assumedIn } from "./testing.ts";

const text = "apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\nworkers: 1\n";

Deno.test("the size of nodes is assumed only if the configuration states none", async () => {
  assert.deepEqual(assumedIn(await configuredCluster({ file: "up.yaml", text })), ["up.yaml nodeCpus"]);
  assert.deepEqual(assumedIn(await configuredCluster({ file: "up.yaml", text: `${text}nodeCpus: 2` })), []);
});

Deno.test("a configuration on standard input is refused, unless its text was kept", async () => {
  assert.equal((await configuredCluster({ file: "-", text })).objects.length, 1);
  await assert.rejects(configuredCluster({ file: "-" }), /must be in a file/);
});
