/** Defines the admission webhook configuration kinds. @see kubernetes pkg/apis/admissionregistration */
import type { MutatingWebhook, MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from "../gen/types.ts";
import { items } from "../json_value.ts";
import { mutatingWebhookConfigurations, validatingWebhookConfigurations } from "../resources.ts";
import { validateWebhooks } from "../rules/admission.ts";
import type { SchemaRuleOptions } from "../rules/schema_rules.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const webhook = {
  name: "hook.example.com",
  clientConfig: { url: "https://hook.example.com/" },
  sideEffects: "None",
  admissionReviewVersions: ["v1"],
} as const;

export const mutatingWebhookConfiguration = defineKind<MutatingWebhookConfiguration>(mutatingWebhookConfigurations, {
  updatesUnconditionally: false,
  example: { webhooks: [webhook] },
  rules: webhookRules({ mutating: true }),
  printer: webhookPrinter(),
});

export const validatingWebhookConfiguration = defineKind<ValidatingWebhookConfiguration>(
  validatingWebhookConfigurations,
  {
    updatesUnconditionally: false,
    example: { webhooks: [webhook] },
    rules: webhookRules({ mutating: false }),
    printer: webhookPrinter(),
  },
);

/** @param mutating whether the webhooks have a `reinvocationPolicy` to default */
function webhookRules({ mutating }: { mutating: boolean }): SchemaRuleOptions<MutatingWebhookConfiguration> {
  return {
    generationOf: ["webhooks"],
    setDefaults(object) {
      for (const hook of object.webhooks ?? []) defaultWebhook(hook, mutating);
    },
    anyFinalizer: true,
    check: ({ webhooks }) => validateWebhooks(webhooks),
  };
}

function webhookPrinter(): Printer {
  return {
    columns: columns("Name", "Webhooks#", "Age"),
    cells: (it, now) => [nameOf(it), items(it["webhooks"]).length, age(it, now)],
  };
}

function defaultWebhook(hook: MutatingWebhook, mutating: boolean): void {
  hook.failurePolicy ??= "Fail";
  hook.matchPolicy ??= "Equivalent";
  hook.namespaceSelector ??= {};
  hook.objectSelector ??= {};
  hook.timeoutSeconds ??= 10;
  if (mutating) hook.reinvocationPolicy ??= "Never";
  const service = hook.clientConfig?.service;
  if (service !== undefined) service.port ??= 443;
  for (const rule of hook.rules ?? []) rule.scope ??= "*";
}
