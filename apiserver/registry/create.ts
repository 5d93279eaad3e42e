import type { AdmissionAttributes } from "../admission/plugin.ts";
import type { ManagedFieldsEntry } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { generatedName } from "../../api/names.ts";
import { clone } from "../../api/json_value.ts";
import { jobs, namespaces, services } from "../../api/resources.ts";
import {
  alreadyExists,
  ApiError,
  badRequest,
  errorWithoutReason,
  generateNameConflict,
  invalid,
  notFound,
  serverTimeout,
} from "../../api/status.ts";
import { formatTime } from "../../api/time.ts";
import { stringifyWithBigints } from "../../api/codec/json.ts";
import { utf8 } from "../../base/bytes.ts";
import { limits } from "../limits.ts";
import { convertedBytes, parseCached } from "../watchcache/cached.ts";
import { encodeForStorage } from "../watchcache/splice.ts";
import { type Allocation, sideWritesFor } from "./allocations.ts";
import type { WriteContext, WriteResult } from "./context.ts";
import { initManagedFields } from "./managed_fields.ts";
import type { Strategy } from "./strategy.ts";
import { bytesToStore, keyOf, namespaceKey, simulateReadBack, writeObject } from "./write.ts";
import type { WriteDeps } from "./writing.ts";
import { objectErrorsInVersion } from "../../api/rules/earlier_wording.ts";

/**
 * Creates an object in upstream's order: defaulting, field tracking, mutating admission, name generation, preparation,
 * validation, validating admission, then a write if the key does not exist.
 * @param object the decoded body, modified in place
 * @param owners the managedFields, if an apply has already computed them
 * @param authorize checks the right to create for a PUT or an apply, which upstream does before validating admission
 */
export async function create(
  registry: WriteDeps,
  context: WriteContext,
  strategy: Strategy,
  namespace: string,
  object: KubeObject,
  owners?: readonly ManagedFieldsEntry[],
  authorize?: () => Promise<void>,
): Promise<WriteResult> {
  const { info } = strategy;
  checkNamespace(strategy, object, namespace);
  const givenManagedFields = object.metadata?.managedFields;
  const { resourceVersion = "" } = object.metadata ?? {};
  wipeServerFields(object);
  dedupeOwners(object, context);
  if (strategy.prepare !== undefined) await strategy.prepare();
  strategy.setDefaults(object);
  if (owners === undefined) initManagedFields(registry, context, strategy, object, givenManagedFields);
  else if (owners.length > 0) object.metadata = { ...object.metadata, managedFields: [...owners] };
  const isChanged = await registry.admission.admit(admissionOf(strategy, namespace, object), context);
  if (isChanged) checkNamespace(strategy, object, namespace);
  const { name: givenName = "", generateName = "" } = object.metadata ?? {};
  const generate = givenName === "" && generateName !== "";
  const random = registry.objectRandom?.(strategy.cache.keyOf(namespace, givenName || generateName)) ?? registry.random;
  const serverFields = { uid: random.uuid(), creationTimestamp: formatTime(registry.clock.now()) };
  let reviewed = false;
  /** Runs once, on the object with its allocated addresses and ports. */
  async function review(allocated: KubeObject): Promise<void> {
    if (reviewed) return;
    reviewed = true;
    context.warnings.push(...strategy.warnings?.(object, null) ?? []);
    if (authorize !== undefined) await authorize();
    await registry.admission.review(admissionOf(strategy, namespace, allocated), context);
    // Upstream rejects this in its storage layer, which a dry run does not reach.
    if (/^\d*[1-9]\d*$/.test(resourceVersion.slice(0, 20)) && !context.dryRun) {
      throw errorWithoutReason("resourceVersion should not be set on objects to be created");
    }
  }
  for (let attempt = 1;; attempt++) {
    const name = generate ? generatedName(generateName, (bound) => random.int(bound)) : givenName;
    // Skip a taken name before `prepareForCreate`, which may copy it into the object (e.g. a Job's labels).
    if (!generate || strategy.cache.get(namespace, name) === undefined) {
      object.metadata = { ...object.metadata, name, ...serverFields };
      if (!reviewed) strategy.prepareForCreate(object);
      const problems = strategy.validateCreate(object);
      if (problems.length > 0) {
        throw invalid(info, name, objectErrorsInVersion(problems, object, info.type, registry.features));
      }
      const result = await insert(registry, context, strategy, namespace, object, review);
      if (result !== "taken") return context.dryRun ? withResourceVersion(result, resourceVersion) : result;
    }
    if (!generate) throw existsError(strategy, namespace, name);
    if (attempt >= limits.generateNameAttempts) throw generateNameConflict(info, name, 1);
  }
}

/** Echoes the request's resourceVersion in a dry-run response. */
function withResourceVersion(written: WriteResult, resourceVersion: string): WriteResult {
  if (resourceVersion === "") return written;
  const object = parseCached(written);
  return {
    ...written,
    bytes: utf8(stringifyWithBigints({ ...object, metadata: { ...object.metadata, resourceVersion } })),
  };
}

function admissionOf({ info }: Strategy, namespace: string, object: KubeObject): AdmissionAttributes {
  return {
    operation: "CREATE",
    info,
    subresource: "",
    namespace,
    name: object.metadata?.name ?? "",
    object,
    old: null,
  };
}

async function insert(
  registry: WriteDeps,
  context: WriteContext,
  strategy: Strategy,
  namespace: string,
  object: KubeObject,
  review: (allocated: KubeObject) => Promise<void>,
): Promise<WriteResult | "taken"> {
  const { info, cache } = strategy;
  const name = object.metadata?.name ?? "";
  for (let attempt = 0; attempt < limits.allocationAttempts; attempt++) {
    // Clone a Service so that a retry after an allocation conflict starts without the allocated values.
    const copy = info === services ? clone(object) : object;
    const allocation: Allocation = sideWritesFor(registry, strategy, copy, null, context.dryRun);
    await review(copy);
    // Upstream defaults an object again when it reads it back, and only then does a Job inherit its generated labels.
    if (info === jobs) strategy.setDefaults(copy);
    const stored = await bytesToStore(cache.resource, copy);
    if (context.dryRun) {
      if (cache.get(namespace, name) !== undefined) return "taken";
      return {
        code: 201,
        bytes: new Uint8Array(
          encodeForStorage(info, await simulateReadBack(strategy, copy, stored), strategy.schemaVersion),
        ),
      };
    }
    const outcome = await writeObject(registry, strategy, {
      key: keyOf(strategy, namespace, name),
      expected: 0,
      value: stored,
      side: allocation.side,
      ...(info.namespaced && registry.admission.requiresNamespace ? { parent: namespaceKey(namespace) } : {}),
    });
    switch (outcome.kind) {
      case "written":
        return { code: 201, bytes: await convertedBytes(cache.resource, stored, outcome.revision) };
      case "conflict":
        return "taken";
      case "parentMissing":
        throw notFound(namespaces, namespace);
      case "sideTaken":
        allocation.onTaken(outcome.taken);
    }
  }
  throw serverTimeout(info, "create", 1);
}

export function checkNamespace(strategy: Strategy, object: KubeObject, namespace: string): void {
  const meta = object.metadata ??= {};
  if (!strategy.info.namespaced) {
    if ((meta.namespace ?? "") !== "") delete meta.namespace;
    return;
  }
  if ((meta.namespace ?? "") === "") meta.namespace = namespace;
  if (meta.namespace !== namespace) {
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  }
}

/** Removes the metadata fields that only the server may set. */
function wipeServerFields(object: KubeObject): void {
  const meta = object.metadata ??= {};
  delete meta.uid;
  delete meta.creationTimestamp;
  delete meta.deletionTimestamp;
  delete meta.deletionGracePeriodSeconds;
  delete meta.resourceVersion;
  delete meta.managedFields;
}

export function dedupeOwners({ metadata }: KubeObject, context: WriteContext): void {
  const owners = metadata?.ownerReferences;
  if (metadata === undefined || owners === undefined || owners.length < 2) return;
  const groups = Map.groupBy(owners, (owner) => JSON.stringify(Object.entries(owner).sort()));
  if (groups.size === owners.length) return;
  metadata.ownerReferences = [...groups.values()].flatMap((same) => same.slice(0, 1));
  const uids = [...groups.values()].flatMap((same) => same.slice(1).map(({ uid }) => uid));
  context.warnings.push(
    ".metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may " +
      `reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${uids.join(", ")}`,
  );
}

function existsError(strategy: Strategy, namespace: string, name: string): ApiError {
  const error = alreadyExists(strategy.info, name);
  const cached = strategy.cache.get(namespace, name);
  if (cached === undefined || parseCached(cached).metadata?.deletionTimestamp === undefined) return error;
  return new ApiError({ ...error.status, message: `object is being deleted: ${error.message}` });
}
