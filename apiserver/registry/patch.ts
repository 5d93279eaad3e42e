import { JsonSyntaxError } from "../../api/codec/json.ts";
import { codecLimits } from "../../api/codec/limits.ts";
import { type Decoded, type FieldValidation, parseJson } from "../../api/codec/mod.ts";
import { quote } from "../../api/go_text.ts";
import { asRecord, items } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  applyJsonPatch,
  applyMergePatch,
  applyStrategicMergePatch,
  PatchError,
  patchErrorToApiError,
} from "../../api/patch/mod.ts";
import { findSchema } from "../../api/schema.ts";
import { ApiError, badRequest, failure, unsupportedMediaType } from "../../api/status.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { WriteContext, WriteResult } from "./context.ts";
import { applyPatchType } from "../write_options.ts";
import { checkNamespace } from "./create.ts";
import { patchDecodeFailure } from "./patch_failure.ts";
import { checkName } from "./preconditions.ts";
import type { ObjectCodec } from "./strategy.ts";
import { runUpdate, type UpdateTarget } from "./update.ts";
import type { WriteDeps } from "./writing.ts";

export interface PatchRequest {
  readonly body: Uint8Array;
  readonly contentType: string;
  readonly fieldValidation: FieldValidation;
  readonly warnings: string[];
}

export type Patcher = (current: KubeObject) => KubeObject;

/** A 415 response lists these patch types. */
export const patchTypes = [
  "application/json-patch+json",
  "application/merge-patch+json",
  "application/strategic-merge-patch+json",
  applyPatchType,
] as const;

/** Custom resources take these patch types, since a strategic merge needs a built-in type. */
const customPatchTypes = patchTypes.filter((type) => type !== "application/strategic-merge-patch+json");

/** Returns the patch media type if `type` (a full type name) supports it. @throws ApiError 415 */
export function patchTypeOf(contentType: string, type: string): typeof patchTypes[number] {
  const media = contentType.split(";")[0]?.trim();
  const isBuiltIn = findSchema(type) !== undefined;
  const found = (isBuiltIn ? patchTypes : customPatchTypes).find((each) => each === media);
  if (found !== undefined) return found;
  // For built-in kinds, upstream's router rejects the request with this generic message.
  if (isBuiltIn) throw new ApiError(failure("UnsupportedMediaType", "415: Unsupported Media Type", {}));
  throw unsupportedMediaType(customPatchTypes);
}

/** Parses a patch, and collects its duplicate and unknown fields for strict decoding. @throws ApiError 400 */
function parsePatch(body: Uint8Array, media: string): { readonly patch: unknown; readonly strictErrors: string[] } {
  try {
    const { value: patch, duplicates } = parseJson(fromUtf8(body));
    const strictErrors = duplicates.map((path) => `duplicate field ${quote(path)}`);
    if (media !== "application/json-patch+json") return { patch, strictErrors };
    const unknown = items(patch).flatMap((operation, i) =>
      Object.keys(asRecord(operation)).filter((key) => !/^(op|path|from|value)$/.test(key))
        .map((key) => `unknown field ${quote(`[${i}].${key}`)}`)
    );
    const all = [...strictErrors, ...unknown].slice(0, codecLimits.strictErrorsMax);
    return { patch, strictErrors: all.map((error) => `json patch ${error}`) };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw badRequest(media.includes("strategic") ? error.message : `error decoding patch: ${error.message}`);
  }
}

function patched(current: KubeObject, patch: unknown, media: string, type: string): unknown {
  try {
    if (media === "application/json-patch+json") return applyJsonPatch(current, patch);
    if (media === "application/merge-patch+json") return applyMergePatch(current, patch);
    return { ...applyStrategicMergePatch(current, patch, type), kind: current.kind, apiVersion: current.apiVersion };
  } catch (error) {
    throw error instanceof PatchError ? patchErrorToApiError(error) : error;
  }
}

/** Managed fields are half of a pod's text, so those that the patch has left alone are not decoded again. */
function decodePatched(
  result: unknown,
  current: KubeObject,
  codec: Pick<ObjectCodec, "decodeValue">,
): Decoded<KubeObject> {
  const stored = current.metadata?.managedFields;
  const metadata = asRecord(asRecord(result)["metadata"]);
  if (stored === undefined || metadata["managedFields"] !== stored) return codec.decodeValue(result, "Warn");
  // One empty entry keeps the field's place among the others.
  const decoded = codec.decodeValue({ ...asRecord(result), metadata: { ...metadata, managedFields: [{}] } }, "Warn");
  (decoded.object.metadata ??= {}).managedFields = stored.map((entry) => ({ ...entry }));
  return decoded;
}

/**
 * Returns a Patcher for any patch type but apply. Parsing is deferred so that a 404 takes precedence.
 * @param type the full type name, for strategic merges
 * @throws ApiError 415; the Patcher throws 400, 413, 422 or 500
 */
export function readPatch(request: PatchRequest, type: string, codec: Pick<ObjectCodec, "decodeValue">): Patcher {
  const media = patchTypeOf(request.contentType, type);
  const { fieldValidation, warnings } = request;
  let parsed: ReturnType<typeof parsePatch> | undefined;
  return (current) => {
    const { patch, strictErrors } = parsed ??= parsePatch(request.body, media);
    const result = patched(current, patch, media, type);
    const refusal = (error: unknown) =>
      patchDecodeFailure(error, { strategic: media.includes("strategic"), patch, result });
    let decoded: Decoded<KubeObject>;
    try {
      decoded = decodePatched(result, current, codec);
    } catch (error) {
      throw refusal(error);
    }
    const all = fieldValidation === "Ignore" ? [] : [...strictErrors, ...decoded.warnings];
    if (all.length > 0 && fieldValidation === "Strict") {
      throw refusal(badRequest(`strict decoding error: ${all.join(", ")}`));
    }
    warnings.push(...all.filter((warning) => !warnings.includes(warning)));
    return decoded.object;
  };
}

/** Applies a patch to the latest object, retrying on conflicts. */
export async function patch(
  registry: WriteDeps,
  context: WriteContext,
  target: UpdateTarget,
  request: PatchRequest,
): Promise<WriteResult> {
  const { strategy } = target;
  const apply = readPatch(request, strategy.info.type, strategy.codec);
  return await runUpdate(registry, context, target, (current) => {
    const object = apply(current);
    checkNamespace(strategy, object, target.namespace);
    checkName(object, target.name);
    return object;
  });
}
