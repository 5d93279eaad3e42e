import assert from "node:assert/strict";
import type { Deployment } from "../../api/gen/types.ts";
import { defaultCorefile, startupFailuresMax } from "./manifests.ts";
import { corefileProblem, stalledRolloutPatch } from "./rollout.ts";

function deploymentOf({ image = "sauropod.dev/dns:1", failureThreshold = 300, maxUnavailable = 1 }): Deployment {
  const containers = [{ name: "coredns", image, startupProbe: { failureThreshold } }];
  return {
    spec: { selector: {}, strategy: { rollingUpdate: { maxUnavailable } }, template: { spec: { containers } } },
  };
}

Deno.test("corefileProblem() names a refused line, unless a variable or another image may make it valid", () => {
  const problemOf = (Corefile: string, settings = {}) =>
    corefileProblem(deploymentOf(settings), { data: { Corefile } });
  assert.match(problemOf(". {\ntemplate IN A\n}") ?? "", /line 2: "template"/);
  assert.equal(problemOf(defaultCorefile), undefined);
  assert.equal(problemOf(". {\nforward . {$UPSTREAM}\n}"), undefined);
  assert.equal(problemOf(". {\ntemplate IN A\n}", { image: "coredns/coredns" }), undefined);
});

Deno.test("stalledRolloutPatch() changes an earlier release's probe and strategy, and no value of a user's", () => {
  const containers = [{ name: "coredns", startupProbe: { failureThreshold: startupFailuresMax } }];
  const template = { spec: { containers } };
  const strategy = { rollingUpdate: { maxUnavailable: "25%" } };
  assert.deepEqual(stalledRolloutPatch(deploymentOf({})), { strategy, template });
  assert.deepEqual(stalledRolloutPatch(deploymentOf({ maxUnavailable: 2 })), { template });
  assert.equal(stalledRolloutPatch(deploymentOf({ failureThreshold: 30 })), undefined);
});
