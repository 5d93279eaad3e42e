/** Decides which webhooks a write goes to, calls them, and applies their responses. */
import type { MutatingWebhook, MutatingWebhookConfiguration } from "../../api/gen/types.ts";
import { clone, equalJson } from "../../api/json_value.ts";
import { applyJsonPatch, PatchError } from "../../api/patch/mod.ts";
import {
  mutatingWebhookConfigurations,
  type ResourceInfo,
  validatingWebhookConfigurations,
} from "../../api/resources.ts";
import { ApiError, forbidden, internalServerError } from "../../api/status.ts";
import { replaceRequest } from "../../api/empty_fields.ts";
import { withGivenEmptyLists } from "../../api/nulls.ts";
import type { WriteContext } from "../registry/context.ts";
import type { CachedObject } from "../watchcache/cached.ts";
import type { AdmissionAttributes, AdmissionDeps, DynamicWrite } from "./plugin.ts";
import { celInputsOf, evaluateConditions } from "./policies/scope.ts";
import type { Invocations } from "./reinvocation.ts";
import { CallError, callWebhook, webhookCallError, webhookDenialError, type WebhookResponse } from "./webhooks/call.ts";
import { convertRequest, convertToStoredVersion, equivalentResources, readerOf } from "./webhooks/equivalents.ts";
import { matchedAs, selectorsMatch } from "./webhooks/match.ts";

interface Hook {
  readonly hook: MutatingWebhook;
  readonly configuration: CachedObject;
}

/** Returns the webhooks of a kind of configuration, ordered by the configurations' names. */
function hooksOf(needs: AdmissionDeps, info: ResourceInfo): Hook[] {
  return needs.strategy(info).cache.list("").flatMap((configuration) => {
    // The cast is safe: validating webhooks lack only `reinvocationPolicy`.
    const { webhooks = [] } = configuration.parsed as MutatingWebhookConfiguration;
    return webhooks.map((hook) => ({ hook, configuration }));
  });
}

/**
 * Returns the write in the version that the webhook asks for, or null if the webhook does not match it.
 * @throws ApiError 403 if a match condition is in error and `failurePolicy` is Fail
 */
async function shownTo(
  needs: AdmissionDeps,
  context: WriteContext,
  { hook, configuration }: Hook,
  it: DynamicWrite,
): Promise<DynamicWrite | null> {
  const info = matchedAs(hook, it, () => equivalentResources(needs, it.info));
  if (info === null || !selectorsMatch(hook, it, it.namespaceObject?.metadata?.labels ?? {})) return null;
  const shown = await convertRequest(needs, it, info);
  const { matchConditions = [] } = hook;
  if (matchConditions.length === 0) return shown;
  const engine = await needs.expressions.of(configuration);
  const result = evaluateConditions({ matchConditions }, celInputsOf(needs, context, shown), null, engine);
  if (typeof result === "string" && hook.failurePolicy !== "Ignore") throw forbidden(it.info, it.name, result);
  return result === true ? shown : null;
}

/** Calls the mutating webhooks in turn, matching each against the object as the earlier ones have left it. */
export async function callMutatingWebhooks(
  needs: AdmissionDeps,
  context: WriteContext,
  it: DynamicWrite,
  invocations: Invocations,
): Promise<void> {
  invocations.begin(it.object);
  for (const each of hooksOf(needs, mutatingWebhookConfigurations)) {
    const { hook, configuration } = each;
    const key = `${configuration.name}/${hook.name}`;
    const shown = await shownTo(needs, context, each, it);
    if (shown === null || !invocations.isDue(key)) continue;
    const response = await timed(needs, context, invokeWebhook(needs, hook, shown, context, true));
    if (response !== null && applyWebhookPatch(needs, hook, response, shown)) {
      await convertToStoredVersion(needs, it, shown);
      invocations.noteChange();
    }
    invocations.noteInvocation(key, hook.reinvocationPolicy);
  }
  invocations.end(it.object);
}

/** Calls the validating webhooks concurrently. Throws the first rejection in the webhooks' order. */
export async function callValidatingWebhooks(
  needs: AdmissionDeps,
  context: WriteContext,
  it: DynamicWrite,
): Promise<void> {
  const matched: { hook: MutatingWebhook; shown: DynamicWrite }[] = [];
  for (const each of hooksOf(needs, validatingWebhookConfigurations)) {
    const shown = await shownTo(needs, context, each, it);
    if (shown !== null) matched.push({ hook: each.hook, shown });
  }
  if (matched.length === 0) return;
  const calls = matched.map(({ hook, shown }) => invokeWebhook(needs, hook, shown, context, false));
  const results = await timed(needs, context, Promise.allSettled(calls));
  for (const result of results) if (result.status === "rejected") throw result.reason;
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
  isMutating: boolean,
): Promise<WebhookResponse | null> {
  const startedAt = needs.clock.monotonic();
  let outcome = "admitted";
  try {
    const webhookResponse = await callWebhook(needs, hook, it, context, isMutating);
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

/** Returns whether the patch changed `it.object`. @throws ApiError 500, whatever the `failurePolicy` */
function applyWebhookPatch(
  needs: AdmissionDeps,
  hook: MutatingWebhook,
  { patch }: WebhookResponse,
  it: AdmissionAttributes,
): boolean {
  const { object } = it;
  if (patch.length === 0) return false;
  if (object === null) {
    const why = "attempted to modify the object, which is not supported for this operation";
    throw internalServerError(`admission webhook ${JSON.stringify(hook.name)} ${why}`);
  }
  const reader = readerOf(needs, it);
  const before = clone(object);
  try {
    const patched = applyJsonPatch(clone(withGivenEmptyLists(object, it.info.type)), patch);
    replaceRequest(object, reader.codec.decodeValue(patched, "Ignore").object);
    reader.setDefaults(object);
  } catch (error) {
    if (!(error instanceof PatchError || error instanceof ApiError)) throw error;
    throw internalServerError(error.message);
  }
  return !equalJson(before, object);
}
