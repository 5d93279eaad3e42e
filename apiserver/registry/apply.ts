import {
  applyConfig,
  type ChangesByVersion,
  compareValues,
  configProblems,
  conflictReport,
  decodeManagers,
  difference,
  type FieldConflict,
  fieldSetOf,
  isEmpty,
  managersAfterUpdate,
  ownableFields,
  restoreEmptyValues,
  union,
} from "../../api/apply/mod.ts";
import type { FieldValidation } from "../../api/codec/mod.ts";
import { goJsonTypeName } from "../../api/codec/typed.ts";
import { JsonSyntaxError, parseJson, parseWithBigints, stringifyWithBigints } from "../../api/codec/json.ts";
import { parseYaml, YamlSyntaxError } from "../../api/codec/yaml.ts";
import { getPath, isRecord, type Json, sortKeys, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../api/resources.ts";
import { ApiError, applyConflict, badRequest, conflict, errorWithoutReason } from "../../api/status.ts";
import { withGoNulls } from "../../api/nulls.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { WriteContext, WriteResult } from "./context.ts";
import { checkNamespace, create } from "./create.ts";
import { applyTypeFor, setManagers, writerOf } from "./managed_fields.ts";
import { checkName, revisionOf } from "./preconditions.ts";
import { protectsStatus, type Strategy } from "./strategy.ts";
import { checkMayCreate, runUpdate, type UpdateTarget } from "./update.ts";
import type { ApplyDeps } from "./writing.ts";

export interface ApplyRequest {
  readonly body: Uint8Array;
  readonly force: boolean;
  readonly fieldValidation: FieldValidation;
  readonly warnings: string[];
}

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/** Server-side apply (KEP-555). @throws ApiError 400, 404 for a missing object's subresource, 409 for conflicts */
export async function apply(
  registry: ApplyDeps,
  context: WriteContext,
  target: UpdateTarget,
  request: ApplyRequest,
): Promise<WriteResult> {
  const config = decodeApplyConfig(target.strategy, target.strategy.info, request);
  const onExisting = () =>
    runUpdate(
      registry,
      context,
      { ...target, applied: true },
      (live) => mergeIntoExisting(registry, context, target, live, config, request.force),
    );
  try {
    return await onExisting();
  } catch (error) {
    if (target.subresource !== "" || !(error instanceof ApiError) || error.status.reason !== "NotFound") throw error;
  }
  try {
    const object = mergeApplyConfig(registry, context, target, {}, config, request.force);
    const { managedFields, uid = "" } = object.metadata ?? {};
    if (uid !== "") {
      const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
      throw conflict(target.strategy.info, target.name, why);
    }
    revisionOf(object);
    if (!context.dryRun) delete object.metadata?.resourceVersion;
    const authorize = () => checkMayCreate(registry, context, target);
    return await create(registry, context, target.strategy, target.namespace, object, managedFields ?? [], authorize);
  } catch (error) {
    // The object was created concurrently, so merge into it instead.
    if (!(error instanceof ApiError) || error.status.reason !== "AlreadyExists") throw error;
    return await onExisting();
  }
}

/** Decodes an apply body, keeping nulls and empty collections. @throws ApiError 400, or 500 as upstream does */
export function decodeApplyConfig(
  reader: Strategy,
  expected: Pick<ResourceInfo, "group" | "version" | "kind">,
  request: ApplyRequest,
): KubeObject {
  const { value, duplicates } = parseConfig(request.body);
  const apiVersion = text(value["apiVersion"]);
  const gvk = `${apiVersion.includes("/") ? "" : "/"}${apiVersion}, Kind=${text(value["kind"])}`;
  if (apiVersion !== apiVersionOf(expected) || value["kind"] !== expected.kind) {
    throw badRequest(`invalid object type: ${gvk}`);
  }
  const meta = (name: string) => getPath(value, "metadata", name);
  if ((meta("managedFields") ?? null) !== null) throw badRequest("metadata.managedFields must be nil");
  const what = `${text(meta("namespace"))}/${text(meta("name"))}; ${gvk}`;
  const problems = configProblems(value, applyTypeFor(reader));
  if (problems.length > 0) {
    const why = problems.length === 1 ? problems[0] : ["errors:", ...problems].join("\n  ");
    throw errorWithoutReason(`failed to create typed patch object (${what}): ${why}`);
  }
  let config: KubeObject;
  try {
    config = reader.codec.decodeApplied?.(value, "config") ?? reader.codec.decodeValue(value, "Strict").object;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const why = error.message.replace(/^.*? cannot be handled as a \S+: /, "");
    const unknown = /^strict decoding error: unknown field "(.*?)"/.exec(why)?.[1];
    throw errorWithoutReason(
      unknown === undefined
        ? `failed to convert new object (${what}) to proper version: unable to convert unstructured object to ${gvk}: ${why}`
        : `failed to create typed patch object (${what}): .${unknown}: field not declared in schema`,
    );
  }
  if (duplicates.length > 0 && request.fieldValidation === "Strict") {
    const why = ["yaml: unmarshal errors:", ...duplicates].join("\n  ");
    throw badRequest(`error strict decoding YAML: error converting YAML to JSON: ${why}`);
  }
  if (request.fieldValidation === "Warn") request.warnings.push(...duplicates);
  restoreEmptyValues(config, value);
  return config;
}

function parseConfig(body: Uint8Array): { readonly value: Json; readonly duplicates: readonly string[] } {
  let parsed: ReturnType<typeof parseYaml>;
  try {
    parsed = parseText(fromUtf8(body));
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error;
    throw badRequest(`error decoding YAML: error converting YAML to JSON: ${error.message}`);
  }
  const value = parsed.value ?? {};
  if (isRecord(value)) return { value, duplicates: parsed.duplicates };
  const why = `json: cannot unmarshal ${goJsonTypeName(value)} into Go value of type map[string]interface {}`;
  throw badRequest(`error decoding YAML: error unmarshaling JSON: while decoding JSON: ${why}`);
}

/** Tries JSON first: kubectl and client-go send JSON labeled as YAML, and it parses ten times faster. */
function parseText(body: string): ReturnType<typeof parseYaml> {
  if (body.startsWith("{")) {
    try {
      const { value, duplicates } = parseJson(body);
      // Duplicate keys fall through to the YAML parser, which reports them as upstream does.
      if (duplicates.length === 0) return { value, duplicates };
    } catch (error) {
      if (!(error instanceof JsonSyntaxError)) throw error;
    }
  }
  return parseYaml(body);
}

/** Like {@linkcode mergeApplyConfig}, but also finds the conflicts with managers of webhook-converted versions. */
export function mergeIntoExisting(
  registry: ApplyDeps,
  context: WriteContext,
  target: UpdateTarget,
  live: KubeObject,
  config: KubeObject,
  force: boolean,
): KubeObject | Promise<KubeObject> {
  const merge = (forced: boolean, elsewhere?: ChangesByVersion) =>
    mergeApplyConfig(registry, context, target, live, config, forced, elsewhere);
  return target.strategy.changesElsewhere?.(live, merge(true)).then((changes) => merge(force, changes)) ?? merge(force);
}

/** Merges the applied configuration into `live` ({} on create) and updates managedFields. */
function mergeApplyConfig(
  registry: ApplyDeps,
  context: WriteContext,
  target: UpdateTarget,
  live: KubeObject,
  config: KubeObject,
  force: boolean,
  elsewhere?: ChangesByVersion,
): KubeObject {
  const { strategy, subresource } = target;
  const type = applyTypeFor(strategy);
  const writer = writerOf(registry, context, strategy, subresource);
  const exists = live.metadata?.uid !== undefined;
  let managers = decodeManagers(live.metadata?.managedFields) ?? [];
  const hasStatus = protectsStatus(strategy);
  if (exists && managers.length === 0) {
    // Assign untracked fields, except the status, to the `before-first-apply` manager.
    const { status: _status, ...rest } = live as Json;
    const before = { ...writer, manager: "before-first-apply", subresource: "" };
    managers = [...managersAfterUpdate([], before, {}, hasStatus ? rest : live, type)];
  }
  const ignored = (field: string) =>
    subresource === "status" ? field !== "status" && field !== "metadata" : field === "status" && hasStatus;
  const run = (forced: boolean) =>
    applyConfig(
      managers,
      withGoNulls({ ...live }, strategy.info.type, strategy.schemaVersion) as Json,
      { ...config } as Json,
      type,
      {
        writer,
        force: forced,
        elsewhere,
        ignored,
      },
    );
  let applied = run(force);
  if (applied.kind === "conflict" && writer.manager === "kubectl" && ownsByAnnotation(live, type, applied.conflicts)) {
    applied = run(true);
  }
  if (applied.kind === "conflict") {
    const { message, causes } = conflictReport(
      applied.conflicts.map((it) =>
        subresource === "scale" ? { ...it, manager: { ...it.manager, apiVersion: "autoscaling/v1" } } : it
      ),
    );
    throw applyConflict(message, causes);
  }
  // Decoding drops the nulls and empty collections again.
  const head = { apiVersion: config.apiVersion, kind: config.kind };
  // Pass on a new object's status, without an owner. A Node keeps it; other kinds reset it later.
  const { status } = exists ? {} : config as Json;
  const whole = { ...head, ...status ? { status } : {}, ...applied.object };
  const object = strategy.codec.decodeApplied?.(whole, "result") ?? strategy.codec.decodeValue(whole, "Ignore").object;
  const meta = object.metadata ??= {};
  for (const name of ["name", "namespace", "resourceVersion", "uid"] as const) {
    const given = config.metadata?.[name];
    if (typeof given === "string") meta[name] = given;
  }
  if (!exists && typeof config.metadata?.generation === "number") meta.generation = config.metadata.generation;
  checkNamespace(strategy, object, target.namespace);
  checkName(object, target.name);
  if (writer.manager === "kubectl" && live.metadata?.annotations?.[lastApplied] !== undefined) {
    meta.annotations = { ...meta.annotations, [lastApplied]: annotationOf(config) };
  }
  setManagers(object, applied.managers);
  return object;
}

/** Whether all conflicts match the last-applied annotation, so kubectl may switch to server-side apply unforced. */
function ownsByAnnotation(
  live: KubeObject,
  type: ReturnType<typeof applyTypeFor>,
  conflicts: readonly FieldConflict[],
) {
  const annotation = live.metadata?.annotations?.[lastApplied];
  if (annotation === undefined) return false;
  let config: unknown;
  try {
    config = parseWithBigints(annotation);
  } catch {
    return false;
  }
  const before = ownableFields(config);
  const { added, modified, removed } = compareValues(before, ownableFields(live), type);
  const owned = difference(fieldSetOf(before, type), union(union(added, modified), removed));
  return conflicts.every(({ fields }) => isEmpty(difference(fields, owned)));
}

/** Builds the last-applied annotation like kubectl: sorted keys, a final newline, and not nested in itself. */
function annotationOf(config: KubeObject): string {
  const { annotations, ...meta } = config.metadata ?? {};
  const { [lastApplied]: _itself, ...others } = annotations ?? {};
  return `${
    stringifyWithBigints(
      sortKeys({ ...config, metadata: annotations === undefined ? meta : { ...meta, annotations: others } }),
    )
  }\n`;
}
