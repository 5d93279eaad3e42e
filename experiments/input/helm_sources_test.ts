import assert from "node:assert/strict";
import { objectsWithCharts } from "./helm_sources.ts";

Deno.test("an object belongs to the last Source comment before it", () => {
  const object = "{ apiVersion: v1, kind: Service }\n";
  const text = `---\n# Source: a/crds/a.yaml\n${object}---\n${object}---\n# Source: b/templates/a.yaml\n${object}`;
  const origins = [...objectsWithCharts("a.yaml", text).objects].map(({ chart, isTemplate }) => [chart, isTemplate]);
  assert.deepEqual(origins, [["a", false], ["a", false], ["b", true]]);
});
