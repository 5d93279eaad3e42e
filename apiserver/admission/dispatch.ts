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
import { Budget } from "../../api/cel/budget.ts";
import { evaluate, scopeOf } from "../../api/cel/evaluate.ts";
import { CelError, fromJson } from "../../api/cel/values.ts";
import { PatternError } from "../../api/cel/patterns.ts";
import { limits } from "../limits.ts";
import type { Objects, WriteContext } from "../registry/context.ts";
import { keyOf, readCurrent } from "../registry/write.ts";
import type { Strategy } from "../registry/strategy.ts";
import type { CachedObject } from "../watchcache/cached.ts";
import { checkPolicies } from "./policies/check.ts";
import { mutateByPolicies } from "./policies/mutate.ts";
import { authorizerOf } from "./policies/scope.ts";
import {
  admissionRequest,
  CallError,
  callFailure,
  callWebhook,
  denial,
  replaceWith,
  type WebhookResponse,
} from "./webhooks/call.ts";
import { equivalentsOf, shownAs, takeBack } from "./webhooks/equivalents.ts";
import type { Admission, AdmissionNeeds, AdmissionPluginDefinition } from "./plugin.ts";
import { isExempt, matchedAs } from "./webhooks/match.ts";
import { Rounds } from "./webhooks/rounds.ts";

const dynamicKinds = [
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
];

/** Returns whether any webhook configuration or policy binding exists. If none does, dispatch is skipped. */
function hasDynamicAdmission({ strategy }: Objects): boolean {
  return dynamicKinds.some((info) => strategy(info).cache.size > 0);
}

/** This plug-in calls the admission policies and webhooks that the cluster's administrators have added. */
export const policiesAndWebhooks: AdmissionPluginDefinition = {
  name: "PoliciesAndWebhooks",
  takesPart: "always",
  make: (needs) => ({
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
  readonly it: Admission;
}

/** Returns the webhooks of kind `info` that match the write, ordered by configuration name. */
async function hooksFor(
  needs: AdmissionNeeds,
  info: ResourceInfo,
  it: Admission,
  context: WriteContext,
): Promise<Hook[]> {
  const { cache } = needs.strategy(info);
  if (cache.size === 0 || isExempt(it.info)) return [];
  const labelsOf = (name: string) => needs.strategy(namespaces).cache.get("", name)?.labels ?? {};
  const matched: Hook[] = [];
  for (const cached of cache.list("")) {
    // The cast is safe: validating webhooks lack only `reinvocationPolicy`.
    const { webhooks = [] } = cached.parsed as MutatingWebhookConfiguration;
    for (const hook of webhooks) {
      const as = matchedAs(hook, it, labelsOf, (info) => equivalentsOf(needs, info));
      if (as === null) continue;
      const shown = as === it.info ? it : await shownAs(needs, it, as);
      if (!(await meetsConditions(needs, cached, hook, shown, context))) continue;
      matched.push({ hook, key: `webhook ${cached.name}/${hook.name}`, it: shown });
    }
  }
  return matched;
}

/** Evaluates match conditions. Any false one skips the webhook; otherwise errors follow `failurePolicy`. */
async function meetsConditions(
  needs: AdmissionNeeds,
  owner: CachedObject,
  hook: MutatingWebhook,
  it: Admission,
  context: WriteContext,
): Promise<boolean> {
  const conditions = hook.matchConditions ?? [];
  if (conditions.length === 0) return true;
  const engine = await needs.expressions.of(owner);
  const scope = scopeOf({
    object: fromJson(it.object),
    oldObject: fromJson(it.old),
    request: fromJson(admissionRequest({ ...it, object: null, old: null }, context, "")),
    authorizer: authorizerOf(needs, context, it),
  });
  const budget = new Budget(limits.celMatchBudget);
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
  throw callFailure(hook, new CallError(`failed to evaluate match conditions: ${failure}`));
}

/** Calls one webhook. Returns null if the call failed and `failurePolicy` is Ignore. @throws ApiError */
async function invokeWebhook(
  needs: AdmissionNeeds,
  hook: MutatingWebhook,
  it: Admission,
  context: WriteContext,
): Promise<WebhookResponse | null> {
  const begun = needs.clock.monotonic();
  let outcome = "admitted";
  try {
    const verdict = await callWebhook(needs, hook, it, context);
    for (const warning of verdict.warnings) context.warnings.push(warning);
    for (const [key, value] of Object.entries(verdict.auditAnnotations)) {
      if (typeof value === "string") context.annotate?.(`${hook.name}/${key}`, value);
    }
    if (verdict.allowed) return verdict;
    outcome = "denied";
    throw denial(hook, verdict);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    outcome = "failed";
    needs.log.warn("Failed calling webhook", { webhook: hook.name, error: error.message });
    if (hook.failurePolicy === "Ignore") return null;
    throw callFailure(hook, error);
  } finally {
    needs.webhookSeconds.observe((needs.clock.monotonic() - begun) / 1000, { name: hook.name, outcome });
  }
}

/**
 * Applies mutating policies, then mutating webhooks, sequentially to `it.object` in place. One with
 * `reinvocationPolicy: IfNeeded` runs again if a later one changed the object.
 */
async function mutate(
  needs: AdmissionNeeds,
  context: WriteContext,
  it: Admission,
): Promise<void> {
  const strategy = it.reader ?? needs.strategy(it.info);
  const rounds = new Rounds();
  do {
    await mutateByPolicies(needs, context, strategy, it, rounds);
    for (const { hook, key, it: first } of await hooksFor(needs, mutatingWebhookConfigurations, it, context)) {
      if (!rounds.isDue(key, hook.reinvocationPolicy)) continue;
      const shown = first.info === it.info ? it : await shownAs(needs, it, first.info);
      const verdict = await invokeWebhook(needs, hook, shown, context);
      const changed = verdict !== null && verdict.patch !== null &&
        applyVerdict(hook, verdict, shown === it ? strategy : needs.strategy(shown.info), shown);
      if (changed && shown !== it) await takeBack(needs, strategy, it, shown);
      rounds.note(key, changed);
    }
  } while (!rounds.isSecond && rounds.again());
}

function applyVerdict(hook: MutatingWebhook, { patch }: WebhookResponse, strategy: Strategy, it: Admission): boolean {
  const { object } = it;
  if (object === null) return false;
  const before = clone(object);
  try {
    const patched = applyJsonPatch(clone(object), patch);
    const { object: next } = strategy.codec.decodeValue(patched, "Ignore");
    replaceWith(object, next);
    strategy.setDefaults(object);
  } catch (error) {
    if (!(error instanceof PatchError || error instanceof ApiError)) throw error;
    throw callFailure(hook, new CallError(`failed to apply the patch: ${error.message}`));
  }
  return !equalJson(before, object);
}

/** Checks policies, then calls validating webhooks concurrently. Throws the first rejection in webhook order. */
async function runValidators(needs: AdmissionNeeds, context: WriteContext, it: Admission): Promise<void> {
  await checkPolicies(needs, context, it);
  const hooks = await hooksFor(needs, validatingWebhookConfigurations, it, context);
  if (hooks.length === 0) return;
  const results = await Promise.allSettled(hooks.map(({ hook, it }) => invokeWebhook(needs, hook, it, context)));
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

/** Runs mutating and validating admission for a DELETE. A missing object is left for the handler to report. */
async function admitDelete(
  needs: AdmissionNeeds,
  context: WriteContext,
  write: Admission,
): Promise<void> {
  const object = await deletedObject(needs, write);
  if (object === null) return;
  const it = { ...write, old: object };
  await mutate(needs, context, it);
  await runValidators(needs, context, it);
}

/** Reads the object that a DELETE targets. Returns null if it does not exist. */
export async function deletedObject(
  needs: AdmissionNeeds,
  { info, namespace, name }: Admission,
): Promise<Admission["old"]> {
  const strategy = needs.strategy(info);
  return (await readCurrent(needs, keyOf(strategy, namespace, name), strategy.cache.resource)).object;
}
