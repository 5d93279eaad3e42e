import {
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  namespaces,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
} from "../../api/resources.ts";
import type { ObjectDeps, WriteContext } from "../registry/context.ts";
import { findObject } from "../registry/write.ts";
import type { AdmissionAttributes, AdmissionDeps, AdmissionPluginDefinition, DynamicWrite } from "./plugin.ts";
import { checkPolicies } from "./policies/check.ts";
import { mutateByPolicies } from "./policies/mutate.ts";
import type { Reinvocation } from "./reinvocation.ts";
import { callMutatingWebhooks, callValidatingWebhooks } from "./invoke_webhooks.ts";
import { isAdmissionConfigResource } from "./webhooks/match.ts";

const dynamicKinds = [
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
];

/** Upstream's four plug-ins that {@linkcode policiesAndWebhooks} runs together. */
export const dynamicPluginNames = [
  "MutatingAdmissionPolicy",
  "MutatingAdmissionWebhook",
  "ValidatingAdmissionPolicy",
  "ValidatingAdmissionWebhook",
] as const;

function isEnabled({ config }: AdmissionDeps, name: typeof dynamicPluginNames[number]): boolean {
  return config.admissionPlugins?.disable?.includes(name) !== true;
}

/** Returns whether any webhook configuration or policy binding exists. If none does, dispatch is skipped. */
function hasDynamicAdmission({ strategy }: ObjectDeps): boolean {
  return dynamicKinds.some((info) => strategy(info).cache.size > 0);
}

/** This plug-in calls the admission policies and webhooks that the cluster's administrators have added. */
export const policiesAndWebhooks: AdmissionPluginDefinition = {
  name: "PoliciesAndWebhooks",
  takesPart: "always",
  make: (needs) => ({
    seesUnstored: true,
    mutate(write, context, reinvocation) {
      if (!hasDynamicAdmission(needs) || isAdmissionConfigResource(write.info)) return;
      return mutate(needs, context, write, reinvocation);
    },
    validate(write, context) {
      if (!hasDynamicAdmission(needs) || isAdmissionConfigResource(write.info)) return;
      return validate(needs, context, write);
    },
  }),
};

/** The namespace is read from the store if the cache lacks it, because a selector would otherwise miss a new one. */
async function withNamespace(needs: AdmissionDeps, write: AdmissionAttributes): Promise<DynamicWrite> {
  const namespaceObject = write.namespace === "" ? null : await findObject(needs, namespaces, "", write.namespace);
  return { ...write, namespaceObject };
}

async function mutate(
  needs: AdmissionDeps,
  context: WriteContext,
  write: AdmissionAttributes,
  { policies, webhooks }: Reinvocation,
): Promise<void> {
  const it = await withNamespace(needs, write);
  if (isEnabled(needs, "MutatingAdmissionPolicy")) await mutateByPolicies(needs, context, it, policies);
  if (isEnabled(needs, "MutatingAdmissionWebhook")) await callMutatingWebhooks(needs, context, it, webhooks);
}

async function validate(needs: AdmissionDeps, context: WriteContext, write: AdmissionAttributes): Promise<void> {
  const it = await withNamespace(needs, write);
  if (isEnabled(needs, "ValidatingAdmissionPolicy")) await checkPolicies(needs, context, it);
  if (isEnabled(needs, "ValidatingAdmissionWebhook")) await callValidatingWebhooks(needs, context, it);
}
