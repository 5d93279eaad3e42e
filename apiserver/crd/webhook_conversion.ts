import { stringifyWithBigints } from "../../api/codec/json.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { validateLabels } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { errorWithoutReason } from "../../api/status.ts";
import { getPath, isRecord, type Json, text } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import type { WebhookCaller } from "../webhook_client.ts";
import { postToWebhook, UnreachableError } from "../webhook_client.ts";

/** Converts custom resources of any version to `apiVersion`, preserving their order. @throws ApiError 500 */
export type Convert = (objects: readonly KubeObject[], apiVersion: string) => Promise<KubeObject[]>;

const timeoutSeconds = 30;

/** Returns null without a conversion webhook. @see apiextensions-apiserver pkg/apiserver/conversion */
export function webhookConversion(registry: WebhookCaller, definition: CustomResourceDefinition): Convert | null {
  const { conversion } = definition.spec;
  const { webhook } = conversion ?? {};
  if (conversion?.strategy !== "Webhook" || webhook?.clientConfig === undefined) return null;
  const clientConfig = webhook.clientConfig;
  const version = webhook.conversionReviewVersions.find((each) => each === "v1" || each === "v1beta1");
  return async (objects, apiVersion) => {
    const converted: KubeObject[] = [];
    for (let at = 0; at < objects.length; at += limits.conversionBatch) {
      const batch = objects.slice(at, at + limits.conversionBatch);
      if (version === undefined) throw errorWithoutReason("no supported conversion review versions");
      const uid = registry.random.uuid();
      const review = `apiextensions.k8s.io/${version}`;
      const request = { uid, desiredAPIVersion: apiVersion, objects: batch };
      const body = stringifyWithBigints({ kind: "ConversionReview", apiVersion: review, request });
      const what = `conversion webhook for ${gvk(batch[0] ?? {})}`;
      const results = await withWebhookErrors(what, async () => {
        const answer = await postToWebhook(registry, clientConfig, body, timeoutSeconds);
        return convertedObjects(answer, review, version === "v1" ? uid : null);
      });
      if (results.length !== batch.length) {
        throw errorWithoutReason(`${what} returned ${results.length} objects, expected ${batch.length}`);
      }
      for (const [index, original] of batch.entries()) converted.push(accept(original, results[index], apiVersion));
    }
    return converted;
  };
}

async function withWebhookErrors<T>(what: string, ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof UnreachableError)) throw error;
    throw errorWithoutReason(`${what} failed: ${error.message}`);
  }
}

/** Formats an object's type as Go prints a GroupVersionKind. */
function gvk(object: KubeObject): string {
  return `${object.apiVersion ?? ""}, Kind=${object.kind ?? ""}`;
}

/** @param uid the expected response UID, or null for v1beta1, whose responses are not checked for it */
function convertedObjects(answer: unknown, apiVersion: string, uid: string | null): readonly unknown[] {
  const receivedType = `${text(getPath(answer, "apiVersion"))}, Kind=${text(getPath(answer, "kind"))}`;
  const expectedType = `${apiVersion}, Kind=ConversionReview`;
  if (uid !== null && receivedType !== expectedType) {
    throw new UnreachableError(`expected webhook response of ${expectedType}, got ${receivedType}`);
  }
  const response = getPath(answer, "response");
  if (!isRecord(response)) throw new UnreachableError("no response provided");
  if (uid !== null && response["uid"] !== uid) {
    const got = JSON.stringify(text(response["uid"]));
    throw new UnreachableError(`expected response.uid=${JSON.stringify(uid)}, got ${got}`);
  }
  const status = text(getPath(response, "result", "status"));
  if (status !== "Success") {
    const message = text(getPath(response, "result", "message"));
    throw new UnreachableError(message || `response.result.status was '${status}', not 'Success'`);
  }
  const { convertedObjects = [] } = response;
  if (!Array.isArray(convertedObjects)) throw new UnreachableError("response.convertedObjects is not a list");
  return convertedObjects;
}

/** Validates a converted object. A webhook may change no metadata except labels and annotations. */
function accept(original: KubeObject, answer: unknown, apiVersion: string): KubeObject {
  const what = `conversion webhook for ${gvk(original)} returned invalid`;
  if (!isRecord(answer)) throw errorWithoutReason(`${what} object at index 0: it is not an object`);
  const version = text(answer["apiVersion"]);
  if (version !== apiVersion) {
    throw errorWithoutReason(
      `${what} object at index 0: invalid groupVersion (expected ${apiVersion}, received ${version})`,
    );
  }
  const kind = text(answer["kind"]);
  if (kind !== original.kind) {
    throw errorWithoutReason(
      `${what} object at index 0: invalid kind (expected ${original.kind ?? ""}, received ${kind})`,
    );
  }
  for (const [field, name] of [["name", "name"], ["namespace", "namespace"], ["uid", "UID"]] as const) {
    const before = original.metadata?.[field] ?? "";
    const after = text(getPath(answer, "metadata", field));
    if (before !== after) throw errorWithoutReason(`${what} object: must have the same ${name}: ${before} != ${after}`);
  }
  const { metadata } = answer;
  if (!isRecord(metadata)) throw errorWithoutReason(`${what} metadata: missing metadata in converted object`);
  const restored: Json = { ...original.metadata };
  for (const field of ["labels", "annotations"] as const) {
    const given = metadata[field];
    if (given === undefined || given === null) {
      delete restored[field];
      continue;
    }
    const problem = problemOf(field, given);
    if (problem !== null) throw errorWithoutReason(`${what} metadata: ${problem}`);
    restored[field] = given;
  }
  return { ...answer, metadata: restored } as KubeObject;
}

function problemOf(field: "labels" | "annotations", given: unknown): string | null {
  if (!isRecord(given)) return `invalid metadata.${field} of type ${typeof given} in converted object`;
  for (const [key, value] of Object.entries(given)) {
    if (typeof value !== "string") {
      return `metadata.${field}[${key}] must be a string, but is ${typeof value} in converted object`;
    }
  }
  if (field === "annotations") return null;
  const problems = validateLabels(given as Record<string, string>, "metadata.labels");
  return problems.length === 0 ? null : problems.map((it) => `${it.field}: ${it.message}`).join(", ");
}
