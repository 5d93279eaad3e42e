import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import { coverageOf } from "./coverage.ts";
import { sightingsOf } from "./findings.ts";
import { nodeRowsOf } from "./node_table.ts";
import { nodesSummaryOf } from "./report/tables.ts";
import { app, examined } from "./testing.ts";

async function surveyed(resource: string, binding: object = {}) {
  const group = "admissionregistration.k8s.io/v1";
  const resourceRules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: [resource] }];
  const { input, examination, options } = await examined([
    app(),
    app({ name: "agent", kind: "DaemonSet", on: ["n2"] }),
    objectOf(group, "ValidatingAdmissionPolicy", "p", {
      spec: { matchConstraints: { resourceRules }, validations: [{ expression: "false" }] },
    }),
    objectOf(group, "ValidatingAdmissionPolicyBinding", "keep", {
      spec: { policyName: "p", validationActions: ["Deny"], ...binding },
    }),
  ], ["drain"]);
  const warnings = sightingsOf(examination, options.selection).map(({ weakness }) => weakness)
    .filter(({ cause }) => cause === "not judged").map(({ blamed, explanation }) => `${blamed.name}: ${explanation}`);
  return { rows: nodeRowsOf(examination), warnings: [...new Set(warnings)], ...coverageOf(input, examination, [], []) };
}

Deno.test("a drain is not judged if a binding may deny one of its evictions", async () => {
  for (const resource of ["pods/eviction", "*/*"]) {
    const { rows, warnings, unjudged, notCovered } = await surveyed(resource);
    assert.deepEqual(rows.map(({ canDrain }) => canDrain), [null, null, true]);
    assert.match(nodesSummaryOf(rows), /Drains: 1 allowed, 2 not judged\./);
    assert.match(warnings.join("\n"), /^deployment.web: .*eviction.*: keep\.$/);
    assert.deepEqual(unjudged, ["deployment/web"]);
    assert.match(notCovered.join("\n"), /deny an eviction.*: keep\./);
  }
});

Deno.test("a drain is judged if no binding can deny its evictions", async () => {
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": "other" } };
  for (
    const { rows, warnings } of [
      await surveyed("pods"),
      await surveyed("pods/eviction", { validationActions: ["Warn"] }),
      await surveyed("pods/eviction", { matchResources: { namespaceSelector } }),
    ]
  ) assert.deepEqual([rows.map(({ canDrain }) => canDrain), warnings], [[true, true, true], []]);
});
