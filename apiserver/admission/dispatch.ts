import type { MutatingWebhook, MutatingWebhookConfiguration } from "../../api/gen/types.ts";
import { applyJsonPatch, PatchError } from "../../api/patch/mod.ts";
import {
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  namespaces,
  type ResourceInfo,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
} from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import { clone, equalJson } from "../../api/json_value.ts";
import { CostBudget } from "../../api/cel/budget.ts";
import { evaluate, scopeOf } from "../../api/cel/evaluate.ts";
import { CelError, fromJson } from "../../api/cel/values.ts";
import { PatternError } from "../../api/cel/patterns.ts";
import { limits } from "../limits.ts";
import type { ObjectDeps, WriteContext } from "../registry/context.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import { type ObjectReader, readerOfKind } from "./object_reader.ts";
import type { CachedObject } from "../watchcache/cached.ts";
import { checkPolicies } from "./policies/check.ts";
import { mutateByPolicies } from "./policies/mutate.ts";
import { celAuthorizerOf } from "./policies/scope.ts";
import {
  admissionRequest,
  CallError,
  callWebhook,
  replaceContents,
  webhookCallError,
  webhookDenialError,
  type WebhookResponse,
} from "./webhooks/call.ts";
import { convertRequest, convertToStoredVersion, equivalentResources } from "./webhooks/equivalents.ts";
import type { AdmissionAttributes, AdmissionDeps, AdmissionPluginDefinition } from "./plugin.ts";
import { isAdmissionConfigResource, matchedAs } from "./webhooks/match.ts";
import { ReinvocationTracker } from "./webhooks/rounds.ts";

const dynamicKinds = [
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
];

/** Upstream's four plug-ins that {@linkcode policiesAndWebhooks} runs together, because they share reinvocation. */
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
    mutate(write, context) {
      if (!hasDynamicAdmission(needs)) return;
      return write.operation === "DELETE" ? admitDelete(needs, context, write) : mutate(needs, context, write);
    },
    validate(write, context) {
      if (!hasDynamicAdmission(needs)) return;
      return runValidators(needs, context, write);
    },
  }),
};

interface Hook {
  readonly hook: MutatingWebhook;
  /** A name that is unique among all hooks. */
  readonly key: string;
  /** The write, converted to the API version that the webhook matched. */
  readonly it: AdmissionAttributes;
}

/** Returns the webhooks of kind `info` that match the write, ordered by configuration name. */
async function hooksFor(
  needs: AdmissionDeps,
  info: ResourceInfo,
  it: AdmissionAttributes,
  context: WriteContext,
): Promise<Hook[]> {
  const { cache } = needs.strategy(info);
  const plugin = info === mutatingWebhookConfigurations ? "MutatingAdmissionWebhook" : "ValidatingAdmissionWebhook";
  if (cache.size === 0 || isAdmissionConfigResource(it.info) || !isEnabled(needs, plugin)) return [];
  const labelsOf = (name: string) => needs.strategy(namespaces).cache.get("", name)?.labels ?? {};
  const matched: Hook[] = [];
  for (const cached of cache.list("")) {
    // The cast is safe: validating webhooks lack only `reinvocationPolicy`.
    const { webhooks = [] } = cached.parsed as MutatingWebhookConfiguration;
    for (const hook of webhooks) {
      const matchedResource = matchedAs(hook, it, labelsOf, (info) => equivalentResources(needs, info));
      if (matchedResource === null) continue;
      const convertedRequest = matchedResource === it.info ? it : await convertRequest(needs, it, matchedResource);
      if (!(await meetsConditions(needs, cached, hook, convertedRequest, context))) continue;
      matched.push({ hook, key: `webhook ${cached.name}/${hook.name}`, it: convertedRequest });
    }
  }
  return matched;
}

/** Evaluates match conditions. Any false one skips the webhook; otherwise errors follow `failurePolicy`. */
async function meetsConditions(
  needs: AdmissionDeps,
  owner: CachedObject,
  hook: MutatingWebhook,
  it: AdmissionAttributes,
  context: WriteContext,
): Promise<boolean> {
  const conditions = hook.matchConditions ?? [];
  if (conditions.length === 0) return true;
  const engine = await needs.expressions.of(owner);
  const scope = scopeOf({
    object: fromJson(it.object),
    oldObject: fromJson(it.old),
    request: fromJson(admissionRequest({ ...it, object: null, old: null }, context, "")),
    authorizer: celAuthorizerOf(needs, context, it),
  });
  const budget = new CostBudget(limits.celMatchBudget);
  let failure: string | undefined;
  for (const { expression } of conditions) {
    try {
      if (evaluate(engine.parse(expression), scope, budget, engine) !== true) return false;
    } catch (error) {
      if (!(error instanceof CelError || error instanceof PatternError)) throw error;
      failure ??= error.message;
    }
  }
  if (failure === undefined) return true;
  if (hook.failurePolicy === "Ignore") return false;
  throw webhookCallError(hook, new CallError(`failed to evaluate match conditions: ${failure}`));
}

/** Awaits webhook calls and adds their duration to the request's `timing.waitedMs`. */
async function timed<T>({ clock }: AdmissionDeps, { timing }: WriteContext, calls: Promise<T>): Promise<T> {
  const startedAt = clock.monotonic();
  try {
    return await calls;
  } finally {
    if (timing !== undefined) timing.waitedMs = (timing.waitedMs ?? 0) + clock.monotonic() - startedAt;
  }
}

/** Calls one webhook. Returns null if the call failed and `failurePolicy` is Ignore. @throws ApiError */
async function invokeWebhook(
  needs: AdmissionDeps,
  hook: MutatingWebhook,
  it: AdmissionAttributes,
  context: WriteContext,
): Promise<WebhookResponse | null> {
  const startedAt = needs.clock.monotonic();
  let outcome = "admitted";
  try {
    const webhookResponse = await callWebhook(needs, hook, it, context);
    for (const warning of webhookResponse.warnings) context.warnings.push(warning);
    for (const [key, value] of Object.entries(webhookResponse.auditAnnotations)) {
      if (typeof value === "string") context.annotate?.(`${hook.name}/${key}`, value);
    }
    if (webhookResponse.allowed) return webhookResponse;
    outcome = "denied";
    throw webhookDenialError(hook, webhookResponse);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    outcome = "failed";
    needs.log.warn("Failed calling webhook", { webhook: hook.name, error: error.message });
    if (hook.failurePolicy === "Ignore") return null;
    throw webhookCallError(hook, error);
  } finally {
    needs.webhookSeconds.observe((needs.clock.monotonic() - startedAt) / 1000, { name: hook.name, outcome });
  }
}

/**
 * Applies mutating policies, then mutating webhooks, sequentially to `it.object` in place. One with
 * `reinvocationPolicy: IfNeeded` runs again if a later one changed the object.
 */
async function mutate(
  needs: AdmissionDeps,
  context: WriteContext,
  it: AdmissionAttributes,
): Promise<void> {
  const strategy = it.kind === undefined ? needs.strategy(it.info) : readerOfKind(it.kind);
  const reinvocation = new ReinvocationTracker();
  do {
    if (isEnabled(needs, "MutatingAdmissionPolicy")) await mutateByPolicies(needs, context, strategy, it, reinvocation);
    for (const { hook, key, it: first } of await hooksFor(needs, mutatingWebhookConfigurations, it, context)) {
      if (!reinvocation.isDue(key, hook.reinvocationPolicy)) continue;
      const shown = first.info === it.info ? it : await convertRequest(needs, it, first.info);
      const verdict = await timed(needs, context, invokeWebhook(needs, hook, shown, context));
      const changed = verdict !== null && verdict.patch !== null &&
        applyWebhookPatch(hook, verdict, shown === it ? strategy : needs.strategy(shown.info), shown);
      if (changed && shown !== it) await convertToStoredVersion(needs, strategy, it, shown);
      reinvocation.note(key, changed);
    }
  } while (!reinvocation.isSecond && reinvocation.again());
}

function applyWebhookPatch(
  hook: MutatingWebhook,
  { patch }: WebhookResponse,
  strategy: ObjectReader,
  it: AdmissionAttributes,
): boolean {
  const { object } = it;
  if (object === null) return false;
  const before = clone(object);
  try {
    const patched = applyJsonPatch(clone(object), patch);
    const { object: next } = strategy.codec.decodeValue(patched, "Ignore");
    replaceContents(object, next);
    strategy.setDefaults(object);
  } catch (error) {
    if (!(error instanceof PatchError || error instanceof ApiError)) throw error;
    throw webhookCallError(hook, new CallError(`failed to apply the patch: ${error.message}`));
  }
  return !equalJson(before, object);
}

/** Checks policies, then calls validating webhooks concurrently. Throws the first rejection in webhook order. */
async function runValidators(needs: AdmissionDeps, context: WriteContext, it: AdmissionAttributes): Promise<void> {
  if (isEnabled(needs, "ValidatingAdmissionPolicy")) await checkPolicies(needs, context, it);
  const hooks = await hooksFor(needs, validatingWebhookConfigurations, it, context);
  if (hooks.length === 0) return;
  const calls = hooks.map(({ hook, it }) => invokeWebhook(needs, hook, it, context));
  const results = await timed(needs, context, Promise.allSettled(calls));
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

/** Runs mutating and validating admission for a DELETE. A missing object is left for the handler to report. */
async function admitDelete(
  needs: AdmissionDeps,
  context: WriteContext,
  write: AdmissionAttributes,
): Promise<void> {
  const object = await readObjectToDelete(needs, write);
  if (object === null) return;
  const it = { ...write, old: object };
  await mutate(needs, context, it);
  await runValidators(needs, context, it);
}

/** Reads the object that a DELETE targets. Returns null if it does not exist. */
export async function readObjectToDelete(
  needs: AdmissionDeps,
  { info, namespace, name }: AdmissionAttributes,
): Promise<AdmissionAttributes["old"]> {
  const strategy = needs.strategy(info);
  return (await readCurrent(needs, keyOf(strategy, namespace, name), strategy.cache.resource)).object;
}
