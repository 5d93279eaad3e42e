import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { firstInputRead, unknownInputsOf } from "./policy_inputs.ts";

Deno.test("whether a policy reads a field that the model lacks depends on the workloads and the matched resource", () => {
  const web = workload("Deployment", "web", 1, requesting(1));
  const other = workload("Deployment", "other", 1, requesting(1));
  const mounting = workload(
    "Deployment",
    "web",
    1,
    requesting(1, { volumes: [{ name: "a", emptyDir: {} }, { name: "b", ephemeral: {} }] }),
  );
  const cases: [
    resource: string,
    expression: string,
    given: KubeObject[],
    cluster: KubeObject[],
    isUnknown: boolean,
  ][] = [
    ["pods", "imagePullSecrets", [web], [], true],
    ["*", "imagePullSecrets", [web], [], true],
    ["services", "imagePullSecrets", [web], [], false],
    ["pods", "imagePullSecrets", [web], [objectOf("v1", "ServiceAccount", "a")], false],
    ["replicasets", "replicas", [web, other], [web], true],
    ["replicasets", "replicas", [other], [web], false],
    ["persistentvolumeclaims", "labels", [mounting], [], true],
    ["persistentvolumeclaims", "finalizers", [web], [], false],
    ["pods", "matchFields", [web], [], false],
    ["pods", "labels", [web], [], false],
  ];
  for (const [resource, expression, given, cluster, isUnknown] of cases) {
    const policy = {
      spec: { matchConstraints: { resourceRules: [{ resources: [resource] }] }, validations: [{ expression }] },
    };
    assert.deepEqual(
      firstInputRead(unknownInputsOf(given, cluster), policy, {
        spec: { policyName: "p", validationActions: ["Deny"] },
      }),
      isUnknown ? expression : undefined,
      `${expression} of ${resource}`,
    );
  }
});
