/** Servers that are asked before an object is stored. @see kubernetes pkg/apis/admissionregistration */
import { type FieldError, invalid, notSupported, required } from "../field_errors.ts";
import type { MutatingWebhook, MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from "../gen/types.ts";
import { items } from "../json_value.ts";
import { mutatingWebhookConfigurations, validatingWebhookConfigurations } from "../resources.ts";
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

/** @param mutating such hooks may be called again */
function webhookRules({ mutating }: { mutating: boolean }): SchemaRuleOptions<MutatingWebhookConfiguration> {
  return {
    generationOf: ["webhooks"],
    setDefaults(object) {
      for (const hook of object.webhooks ?? []) defaultWebhook(hook, mutating);
    },
    check: (object) => (object.webhooks ?? []).flatMap((hook, index) => validateWebhook(hook, `webhooks[${index}]`)),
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

function validateWebhook(hook: MutatingWebhook, path: string): FieldError[] {
  const { clientConfig, sideEffects } = hook;
  const errors = [...validateTimeout(hook, `${path}.timeoutSeconds`)];
  if ((hook.name ?? "").split(".").length < 3) {
    errors.push(
      invalid(`${path}.name`, hook.name ?? "", "should be a domain with at least three segments separated by dots"),
    );
  }
  if (sideEffects !== "None" && sideEffects !== "NoneOnDryRun") {
    errors.push(notSupported(`${path}.sideEffects`, sideEffects ?? "", ["None", "NoneOnDryRun"]));
  }
  if (!(hook.admissionReviewVersions ?? []).some((version) => version === "v1" || version === "v1beta1")) {
    const text = "must include at least one of v1, v1beta1";
    errors.push(invalid(`${path}.admissionReviewVersions`, hook.admissionReviewVersions ?? [], text));
  }
  if ((clientConfig?.url === undefined) === (clientConfig?.service === undefined)) {
    errors.push(required(`${path}.clientConfig`, "exactly one of url or service is required"));
  } else if (clientConfig?.url !== undefined) {
    errors.push(...validateWebhookUrl(clientConfig.url, `${path}.clientConfig.url`));
  }
  return errors;
}

/** No credentials, no query, no fragment: only a place. */
function validateWebhookUrl(url: string, path: string): FieldError[] {
  if (!url.startsWith("https://")) {
    const scheme = /^([a-z]+):/i.exec(url)?.[1] ?? "";
    return [invalid(path, scheme, "'https' is the only allowed URL scheme; desired format: https://host[/path]")];
  }
  if (/^https:\/\/[^/]*@/.test(url)) return [invalid(path, url, "user information is not permitted in the URL")];
  if (url.includes("#")) return [invalid(path, url, "fragments are not permitted in the URL")];
  if (url.includes("?")) return [invalid(path, url, "query parameters are not permitted in the URL")];
  return [];
}

function validateTimeout(hook: MutatingWebhook, path: string): FieldError[] {
  const seconds = hook.timeoutSeconds ?? 10;
  if (seconds >= 1 && seconds <= 30) return [];
  return [invalid(path, seconds, "the timeout value must be between 1 and 30 seconds")];
}
