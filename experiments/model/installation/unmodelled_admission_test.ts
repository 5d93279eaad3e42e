import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, podsOf, requesting } from "../../../tests/kit/objects.ts";
import { evictionPolicyRemarks, replacementPolicyRemarks } from "./unmodelled_admission.ts";

const apiVersion = "admissionregistration.k8s.io/v1";

function policy(resource: string, name = "p"): KubeObject {
  const resourceRules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: [resource] }];
  return objectOf(apiVersion, "ValidatingAdmissionPolicy", name, { spec: { matchConstraints: { resourceRules } } });
}

function binding(spec: object = {}, type = "Validating"): KubeObject {
  return objectOf(apiVersion, `${type}AdmissionPolicyBinding`, "b", {
    spec: { policyName: "p", validationActions: ["Deny"], ...spec },
  });
}

Deno.test("a binding is named for the replacement or the eviction of a pod only if it may deny or change that", () => {
  const evicted = podsOf("Deployment", "web", ["n"], requesting(1));
  const replacements = "policies-may-deny-replacements";
  const evictions = "policies-may-deny-evictions";
  const ofTeam = binding({ matchResources: { namespaceSelector: { matchLabels: { team: "a" } } } });
  const cases: [KubeObject[], string[]][] = [
    [[binding()], [replacements, evictions]],
    [[binding(), policy("pods")], [replacements]],
    [[binding(), policy("pods/eviction")], [evictions]],
    [[binding(), policy("secrets")], []],
    [[binding(), policy("pods", "other")], []],
    [[binding({ validationActions: ["Warn"] })], []],
    [[binding({ validationActions: [] }, "Mutating")], [replacements]],
    [[ofTeam], [replacements, evictions]],
    [[ofTeam, objectOf("v1", "Namespace", "default")], []],
  ];
  for (const [i, [all, expected]] of cases.entries()) {
    const remarks = [...replacementPolicyRemarks(all, evicted), ...evictionPolicyRemarks(all, evicted)];
    equal(remarks.map(({ code }) => code), expected, `case ${i}`);
    equal([replacementPolicyRemarks(all, []), evictionPolicyRemarks(all, [])], [[], []]);
  }
});
