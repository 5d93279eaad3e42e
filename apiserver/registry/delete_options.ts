import { decodeRequest } from "../request_body.ts";
import { type FieldError, invalid as invalidField, notSupported } from "../../api/field_errors.ts";
import type { KubeObject } from "../../api/meta.ts";
import { ApiError, badRequest, errorWithoutReason, invalid } from "../../api/status.ts";
import { asStrings, getPath, isRecord, text } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import { integerParameter, parseBooleanParameter } from "../query.ts";
import { dryRunProblems } from "../write_options.ts";
import type { DeleteOptions } from "./deletion.ts";
import type { Features } from "../../api/versions/mod.ts";

const type = "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions";

/** Parses DeleteOptions from the body, or from the query if there is no body. @throws ApiError 400, 415, 422 */
export function deleteOptions(
  body: Uint8Array,
  contentType: string,
  query: URLSearchParams,
  features: Features,
): DeleteOptions {
  const refuse = features.has("badDeleteOptionsAreBadRequests") ? badRequest : errorWithoutReason;
  const rawOptions: KubeObject = body.length > 0 ? fromBody(body, contentType, refuse) : fromQuery(query);
  return validatedDeleteOptions(rawOptions, query.getAll("dryRun"));
}

/** Validates decoded DeleteOptions, merging in the query's `dryRun` values. @throws ApiError 400, 422 */
export function validatedDeleteOptions(given: unknown, dryRun: readonly string[]): DeleteOptions {
  const seconds = getPath(given, "gracePeriodSeconds");
  const policy = getPath(given, "propagationPolicy") ?? undefined;
  const orphan = getPath(given, "orphanDependents");
  const dryRuns = [...new Set([...dryRun, ...asStrings(getPath(given, "dryRun"))])];
  const isKnown = policy === undefined || policy === "Orphan" || policy === "Background" || policy === "Foreground";
  const problems: FieldError[] = [];
  if (policy !== undefined && orphan !== undefined) {
    problems.push(
      invalidField("propagationPolicy", policy, "orphanDependents and deletionPropagation cannot be both set"),
    );
  }
  if (!isKnown) problems.push(notSupported("propagationPolicy", policy, ["Foreground", "Background", "Orphan", "nil"]));
  problems.push(...dryRunProblems(dryRuns));
  if (!isKnown || problems.length > 0) throw invalid({ group: "meta.k8s.io", kind: "DeleteOptions" }, "", problems);
  const uid = precondition(given, "uid");
  const resourceVersion = precondition(given, "resourceVersion");
  const preconditions = omitUndefined({ uid, resourceVersion });
  return {
    gracePeriodSeconds: typeof seconds === "number" || typeof seconds === "bigint"
      ? Math.min(Math.trunc(Number(seconds)), Number.MAX_SAFE_INTEGER)
      : undefined,
    propagationPolicy: policy ?? (orphan === undefined ? undefined : orphan ? "Orphan" : "Background"),
    uid,
    resourceVersion,
    dryRun: dryRuns.length > 0,
    cascades: orphan === false,
    given: omitUndefined({
      gracePeriodSeconds: seconds ?? undefined,
      preconditions: Object.keys(preconditions).length > 0 ? preconditions : undefined,
      orphanDependents: orphan ?? undefined,
      propagationPolicy: policy,
      dryRun: dryRuns.length > 0 ? dryRuns : undefined,
    }),
  };
}

/** Reads one precondition. An empty string counts as set, and never matches. */
function precondition(given: unknown, name: string): string | undefined {
  const value = getPath(given, "preconditions", name);
  return typeof value === "string" ? value : undefined;
}

function fromBody(body: Uint8Array, contentType: string, refuse: (message: string) => ApiError): KubeObject {
  let object: KubeObject;
  try {
    object = decodeRequest<KubeObject>(body, contentType, type, { fieldValidation: "Ignore" }).object;
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 400) throw error;
    // Strip the decoder's message prefix, which names a resource kind and does not apply to options.
    throw refuse(error.message.replace(/^.*?: /, ""));
  }
  const kind = text(getPath(object, "kind"));
  if (kind !== "" && kind !== "DeleteOptions") {
    throw refuse(`the body of a DELETE must be DeleteOptions, not ${kind}`);
  }
  return isRecord(object) ? object : {};
}

function fromQuery(query: URLSearchParams): KubeObject {
  const options: Record<string, unknown> = {};
  options["gracePeriodSeconds"] = integerParameter(query, "gracePeriodSeconds");
  const policy = query.get("propagationPolicy");
  if (policy !== null) options["propagationPolicy"] = policy;
  const orphan = query.get("orphanDependents");
  if (orphan !== null) options["orphanDependents"] = parseBooleanParameter(orphan);
  options["preconditions"] = { uid: query.get("uid") || null, resourceVersion: query.get("resourceVersion") || null };
  return options as KubeObject;
}
