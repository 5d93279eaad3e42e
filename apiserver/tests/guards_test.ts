/** The part of the comparison with kube-apiserver that needs none: guards with a typo, which it refuses. */
import assert from "node:assert/strict";
import { kindOf } from "../../api/kinds/mod.ts";
import { start } from "../testing.ts";
import * as resources from "../../api/resources.ts";

const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["Create"], resources: ["pods"] }];

const cases: readonly [resources.ResourceInfo, object, string][] = [
  [resources.resourceQuotas, { hard: { "request.cpu": "1" } }, "spec.hard[request.cpu]"],
  [resources.resourceQuotas, { hard: { pods: "1" }, scopes: ["Besteffort"] }, "spec.scopes"],
  [resources.limitRanges, { limits: [{ type: "container", max: { cpu: "1" } }] }, "spec.limits[0].type"],
  [
    resources.validatingAdmissionPolicies,
    { matchConstraints: { resourceRules } },
    "spec.matchConstraints.resourceRules[0].operations[0]",
  ],
  [
    resources.networkPolicies,
    { ingress: [{ from: [{ ipBlock: { cidr: "10.0.0.1" } }] }] },
    "spec.ingress[0].from[0].ipBlock.cidr",
  ],
  [resources.podDisruptionBudgets, { minAvailable: 1, maxUnavailable: 1 }, "spec"],
];

Deno.test("quotas, LimitRanges, policies and PDBs with an invalid spec are rejected, and the error names the field", async () => {
  await using server = await start();
  for (const [info, spec, field] of cases) {
    const { example } = kindOf(info);
    const object = { metadata: { name: "x" }, ...example, spec: { ...example["spec"] as object, ...spec } };
    const { body } = await server.post(resources.pathOf(info, info.namespaced ? "default" : undefined), object);
    assert.equal(body.details?.causes[0].field, field, info.kind);
  }
});
