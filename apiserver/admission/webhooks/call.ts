import { decodeBase64 } from "../../../base/base64.ts";
import { parseWithBigints, stringifyWithBigints } from "../../../api/codec/json.ts";
import type { MutatingWebhook } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { ApiError, badRequest, internalServerError, type Status } from "../../../api/status.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { type User, userInfo } from "../../authn/user.ts";
import { asStrings, getPath, isRecord, type Json, text } from "../../../api/json_value.ts";
import { limits } from "../../limits.ts";
import { postToWebhook, UnreachableError } from "../../webhook_client.ts";
import type { AdmissionAttributes, AdmissionDeps, Operation } from "../plugin.ts";

export interface WebhookResponse {
  readonly allowed: boolean;
  /** The Status that explains a denial. */
  readonly status: Json;
  /** The parsed JSON Patch, or null if there is none. */
  readonly patch: unknown;
  readonly warnings: readonly string[];
  readonly auditAnnotations: Json;
}

/** A webhook call failed or returned an invalid response. The caller applies the `failurePolicy`. */
export class CallError extends Error {
  override readonly name = "CallError";
}

export interface CallerInfo {
  readonly user: User;
  readonly dryRun: boolean;
}

const optionKinds: Readonly<Record<Operation, string | null>> = {
  CONNECT: null,
  CREATE: "CreateOptions",
  DELETE: "DeleteOptions",
  UPDATE: "UpdateOptions",
};

/** Builds the AdmissionRequest that is sent to webhooks and exposed to CEL as `request`. */
export function admissionRequest(it: AdmissionAttributes, ask: CallerInfo, uid: string): Json {
  const { group, version, resource } = it.info;
  const requestedResource = it.requested ?? it.info;
  const options = optionKinds[it.operation];
  return {
    uid,
    kind: it.kind ?? { group, version, kind: it.info.kind },
    resource: { group, version, resource },
    ...(it.subresource === "" ? {} : { subResource: it.subresource, requestSubResource: it.subresource }),
    requestKind: it.kind ??
      { group: requestedResource.group, version: requestedResource.version, kind: requestedResource.kind },
    requestResource: {
      group: requestedResource.group,
      version: requestedResource.version,
      resource: requestedResource.resource,
    },
    ...(it.name === "" ? {} : { name: it.name }),
    ...(it.namespace === "" ? {} : { namespace: it.namespace }),
    operation: it.operation,
    userInfo: userInfo(ask.user),
    object: it.object,
    oldObject: it.old,
    dryRun: ask.dryRun,
    options: options === null ? null : { kind: options, apiVersion: "meta.k8s.io/v1" },
  };
}

/** Calls one webhook. @throws CallError, or ApiError 400 for a dry run if the webhook has side effects */
export async function callWebhook(
  needs: AdmissionDeps,
  hook: MutatingWebhook,
  it: AdmissionAttributes,
  ask: CallerInfo,
): Promise<WebhookResponse> {
  if (ask.dryRun && hook.sideEffects !== "None" && hook.sideEffects !== "NoneOnDryRun") {
    throw badRequest(`admission webhook ${JSON.stringify(hook.name)} does not support dry run`);
  }
  const uid = needs.random.uuid();
  // Webhooks stored by earlier releases may lack `admissionReviewVersions`.
  const version = hook.admissionReviewVersions?.find((each) => each === "v1" || each === "v1beta1");
  if (version === undefined) {
    throw new CallError("webhook does not accept known AdmissionReview versions (v1, v1beta1)");
  }
  const apiVersion = `admission.k8s.io/${version}`;
  const review = { kind: "AdmissionReview", apiVersion, request: admissionRequest(it, ask, uid) };
  return parseReviewResponse(await post(needs, hook, stringifyWithBigints(review)), apiVersion, uid);
}

async function post(needs: AdmissionDeps, hook: MutatingWebhook, body: string): Promise<unknown> {
  try {
    return await postToWebhook(needs, hook.clientConfig ?? {}, body, hook.timeoutSeconds ?? 10);
  } catch (error) {
    if (error instanceof UnreachableError) throw new CallError(`failed to call webhook: ${error.message}`);
    throw error;
  }
}

function parseReviewResponse(answer: unknown, apiVersion: string, uid: string): WebhookResponse {
  const response = getPath(answer, "response");
  if (!isRecord(response)) throw new CallError("failed to call webhook: webhook response is missing");
  if (getPath(answer, "kind") !== "AdmissionReview" || getPath(answer, "apiVersion") !== apiVersion) {
    const got = `${text(getPath(answer, "apiVersion"))}, Kind=${text(getPath(answer, "kind"))}`;
    throw new CallError(`expected webhook response of ${apiVersion}, Kind=AdmissionReview, got ${got}`);
  }
  if (response["uid"] !== uid) {
    throw new CallError(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(text(response["uid"]))}`);
  }
  const { patch, patchType, status, auditAnnotations } = response;
  if (patch !== undefined && patchType !== "JSONPatch") {
    throw new CallError(`webhook returned response.patchType=${JSON.stringify(text(patchType))}, must be "JSONPatch"`);
  }
  return {
    allowed: response["allowed"] === true,
    status: isRecord(status) ? status : {},
    patch: typeof patch === "string" ? parseWithBigints(fromUtf8(decodeBase64(patch) ?? new Uint8Array(0))) : null,
    warnings: asStrings(response["warnings"]).slice(0, limits.webhookWarnings),
    auditAnnotations: isRecord(auditAnnotations) ? auditAnnotations : {},
  };
}

/** Converts a webhook's denial to an ApiError with the webhook's message and status code. */
export function webhookDenialError(hook: Pick<MutatingWebhook, "name">, verdict: WebhookResponse): ApiError {
  const { status } = verdict;
  const head = `admission webhook ${JSON.stringify(hook.name)} denied the request`;
  const why = text(status["message"]) || text(status["reason"]);
  const code = typeof status["code"] === "number" && status["code"] >= 400 ? status["code"] : 400;
  const failure: Status = {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Failure",
    message: why === "" ? `${head} without explanation` : `${head}: ${why}`,
    code,
  };
  if (text(status["reason"]) !== "") failure.reason = text(status["reason"]);
  const { details } = status;
  if (isRecord(details)) failure.details = details;
  return new ApiError(failure);
}

/** Builds the error for a webhook with `failurePolicy: Fail` that could not be called. */
export function webhookCallError(hook: Pick<MutatingWebhook, "name">, error: CallError): ApiError {
  return internalServerError(new Error(`failed calling webhook ${JSON.stringify(hook.name)}: ${error.message}`));
}

export function replaceContents(object: KubeObject, next: KubeObject): void {
  const target = object as Json;
  for (const name of Object.keys(target)) delete target[name];
  Object.assign(target, next);
}
