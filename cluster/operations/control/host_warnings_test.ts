import assert from "node:assert/strict";
import type { ClusterSpec } from "../../model/mod.ts";
import { specOf } from "../../testing.ts";
import { runtimeFallbackNotice } from "./host_warnings.ts";

Deno.test("a cluster with workers says why it cannot run every image", () => {
  const containerObstacle = "No namespaces";
  const cases: [Partial<ClusterSpec>, RegExp][] = [
    [{ runtime: "hollow" }, /^$/],
    [{ runtime: "hollow", containerObstacle }, /^No namespaces, so the nodes are simulated/],
    [{ runtime: "hollow", containerObstacle, workers: 0 }, /^$/],
    [{ runtime: "process" }, /^Runtime process/],
    [{ runtime: "process", containerObstacle }, /^WARNING.* No namespaces/],
    [{ runtime: "process", workers: 0 }, /^$/],
    [{ runtime: "container" }, /^$/],
  ];
  for (const [fields, expected] of cases) assert.match(runtimeFallbackNotice(specOf(fields)).join(" "), expected);
});
