import assert from "node:assert/strict";
import { restoredCluster } from "./restored_cluster.ts";
import { deployment } from "./testing.ts";

Deno.test("each restored object keeps the file and the line that it has in the dump", () => {
  const objects = [
    { object: { apiVersion: "v1", kind: "Node", metadata: { name: "n" } }, file: "nodes.json", line: 4 },
    { object: deployment("api", {}, { namespace: "default" }), file: "apps.json", line: 5 },
    { object: deployment("web", {}, { namespace: "default" }), file: "apps.json", line: 60 },
  ];
  const places = restoredCluster({ objects, assumptions: [] }).objects.map(({ file, line }) => `${file}:${line}`);
  assert.deepEqual(places, ["nodes.json:4", "apps.json:5", "apps.json:60"]);
});
