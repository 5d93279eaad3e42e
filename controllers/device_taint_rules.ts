import { keyOf } from "../client/mod.ts";
import { reportEvictions } from "./core/device_taint_rule.ts";
import { podsReferencedBy } from "./core/resource_claim.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import { onAnyChange } from "./owned.ts";
import type { Controller } from "./runner.ts";

export function deviceTaintRuleController({ deviceTaintRules: rules, pods, resourceClaims }: Informers): Controller {
  return controllerFor(rules, {
    name: "device-taint-eviction-controller",
    subscribe(enqueue) {
      const enqueueAll = () => rules.list().forEach((rule) => enqueue(keyOf(rule), limits.batchDelayMs));
      onAnyChange(resourceClaims, enqueueAll);
      onAnyChange(pods, ({ spec }) => spec?.resourceClaims !== undefined && enqueueAll());
    },
    reconcile: (rule, context) =>
      context.execute(reportEvictions({
        rule,
        claims: resourceClaims.list(),
        usersOf: (claim) =>
          podsReferencedBy(claim).flatMap(({ name, uid }) => {
            const pod = pods.get(`${claim.metadata?.namespace}/${name}`);
            return pod?.metadata?.uid === uid ? [pod] : [];
          }),
      }, context.now)),
  });
}
