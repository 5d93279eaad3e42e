import { decodeBase64 } from "../../../base/base64.ts";
import { JsonSyntaxError, parseJson, stringifyWithBigints } from "../../../api/codec/json.ts";
import type { MutatingWebhook } from "../../../api/gen/types.ts";
import { namespaces } from "../../../api/resources.ts";
import { ApiError, badRequest, internalServerError, type Status } from "../../../api/status.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import { apparentUser, userInfo } from "../../authn/user.ts";
import { asRecord, asStrings, getPath, isRecord, type Json, text } from "../../../api/json_value.ts";
import { limits } from "../../limits.ts";
import type { WriteContext } from "../../registry/context.ts";
import { postToWebhook, UnreachableError } from "../../webhook_client.ts";
import type { AdmissionAttributes, AdmissionDeps, Operation } from "../plugin.ts";
import { reviewTypeError } from "./review_types.ts";

export interface WebhookResponse {
  readonly allowed: boolean;
  /** The Status that explains a denial. */
  readonly status: Json;
  /** The operations of its JSON Patch. */
  readonly patch: readonly unknown[];
  readonly warnings: readonly string[];
  readonly auditAnnotations: Json;
}

/** A webhook call failed or returned an invalid response. The caller applies the `failurePolicy`. */
export class CallError extends Error {
  override readonly name = "CallError";
}

export type CallerInfo = Pick<WriteContext, "user" | "dryRun" | "request">;

const optionKinds: Readonly<Record<Operation, string | null>> = {
  CONNECT: null,
  CREATE: "CreateOptions",
  DELETE: "DeleteOptions",
  UPDATE: "UpdateOptions",
};

/** Returns the namespace that admission is told. For a Namespace, that is its own name. */
export function requestNamespace({ info, namespace, name }: AdmissionAttributes): string {
  return info === namespaces ? name : namespace;
}

function optionsOf({ operation, options }: AdmissionAttributes, { request }: CallerInfo): Json | null {
  const kind = optionKinds[operation];
  if (kind === null) return null;
  const head = { kind, apiVersion: "meta.k8s.io/v1" };
  if (operation === "DELETE" || request === undefined) return { ...head, ...options };
  const dryRun = request.query.getAll("dryRun");
  const texts = ["fieldManager", "fieldValidation"].map((name) => [name, request.query.get(name) ?? ""]);
  return { ...head, ...dryRun.length > 0 && { dryRun }, ...Object.fromEntries(texts.filter(([, it]) => it !== "")) };
}

/** Builds the AdmissionRequest that is sent to webhooks and exposed to CEL as `request`. */
export function admissionRequest(it: AdmissionAttributes, ask: CallerInfo, uid: string): Json {
  const { group, version, resource } = it.info;
  const requestedResource = it.requested ?? it.info;
  const namespace = requestNamespace(it);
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
    ...(namespace === "" ? {} : { namespace }),
    operation: it.operation,
    userInfo: userInfo(apparentUser(ask.user)),
    object: it.object,
    oldObject: it.old,
    dryRun: ask.dryRun,
    options: optionsOf(it, ask),
  };
}

/** Calls one webhook. @throws CallError, or ApiError 400 for a dry run if the webhook has side effects */
export async function callWebhook(
  needs: AdmissionDeps,
  hook: MutatingWebhook,
  it: AdmissionAttributes,
  ask: CallerInfo,
  isMutating: boolean,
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
  const answer = await post(needs, hook, stringifyWithBigints(review));
  const mismatch = reviewTypeError(answer, version);
  if (mismatch !== undefined) throw new CallError(`failed to call webhook: ${mismatch}`);
  const problem = responseProblem(answer, version === "v1" ? uid : null, isMutating);
  if (problem !== null) throw new CallError(`received invalid webhook response: ${problem}`);
  const { allowed, patch, status, warnings, auditAnnotations } = asRecord(getPath(answer, "response"));
  return {
    allowed: allowed === true,
    status: asRecord(status),
    patch: allowed === true && isMutating ? operationsOf(needs, text(patch)) : [],
    warnings: asStrings(warnings).slice(0, limits.webhookWarnings),
    auditAnnotations: asRecord(auditAnnotations),
  };
}

async function post(needs: AdmissionDeps, hook: MutatingWebhook, body: string): Promise<unknown> {
  try {
    return await postToWebhook(needs, hook.clientConfig ?? {}, body, hook.timeoutSeconds ?? 10);
  } catch (error) {
    if (error instanceof UnreachableError) throw new CallError(`failed to call webhook: ${error.message}`);
    throw error;
  }
}

/**
 * Returns what is wrong with a webhook's response, or null.
 * @param uid is null for v1beta1, whose responses need neither the request's UID nor a type
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/admission/plugin/webhook/request/admissionreview.go
 */
function responseProblem(answer: unknown, uid: string | null, isMutating: boolean): string | null {
  const { response, apiVersion, kind } = asRecord(answer);
  if (!isRecord(response)) return "webhook response was absent";
  if (uid === null) return null;
  if (response["uid"] !== uid) return `expected response.uid="${uid}", got ${JSON.stringify(text(response["uid"]))}`;
  if (kind !== "AdmissionReview" || apiVersion !== "admission.k8s.io/v1") {
    const got = `${text(apiVersion) || "/"}, Kind=${text(kind)}`;
    return `expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got ${got}`;
  }
  const hasPatch = text(response["patch"]) !== "";
  const patchType = response["patchType"] ?? null;
  if (!isMutating) {
    if (hasPatch) return "validating webhook may not return response.patch";
    return patchType === null ? null : "validating webhook may not return response.patchType";
  }
  if (hasPatch && patchType === null) return "webhook returned response.patch but not response.patchType";
  if (!hasPatch && patchType !== null) return "webhook returned response.patchType but not response.patch";
  return hasPatch && patchType !== "JSONPatch" ? `unsupported patch type ${JSON.stringify(patchType)}` : null;
}

/** Decodes a JSON Patch in base64. @throws CallError, or before 1.34 ApiError 500, whatever the `failurePolicy` */
function operationsOf({ features }: AdmissionDeps, encoded: string): readonly unknown[] {
  if (encoded === "") return [];
  const undecodable = (why: string) =>
    features.has("undecodablePatchIsCallError")
      ? new CallError(`received undecodable patch in webhook response: ${why}`)
      : internalServerError(why);
  try {
    const bytes = decodeBase64(encoded.replace(/[\r\n]/g, ""));
    const operations = parseJson(fromUtf8(bytes ?? new Uint8Array(0))).value ?? [];
    if (Array.isArray(operations)) return operations;
  } catch (error) {
    throw error instanceof JsonSyntaxError ? undecodable(error.message) : error;
  }
  throw undecodable("it is not a list of operations");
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
