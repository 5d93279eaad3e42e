import type { KubeObject, ObjectMeta } from "../../api/meta.ts";
import { restoreOldField } from "../../api/rules/generic.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import { ApiError, invalid, notFound } from "../../api/status.ts";
import { copyField, replaceContents } from "../../base/objects.ts";
import type { AdmissionAttributes } from "../admission/plugin.ts";
import { clone, equalJson, getPath } from "../../api/json_value.ts";
import { resourceAttributes } from "../authz/attributes.ts";
import { decideWhenLoaded, forbiddenError } from "../authz/loaded.ts";
import { sideWritesFor, sideWritesForRemoval } from "./allocations.ts";
import type { WriteContext, WriteResult } from "./context.ts";
import { checkNamespace, create, dedupeOwners } from "./create.ts";
import { isReadyForRemoval } from "./deletion.ts";
import { updateManagedFields } from "./managed_fields.ts";
import { checkName, checkVersionAndUid, checkWritePreconditions, revisionOf } from "./preconditions.ts";
import { protectsStatus, type Strategy, type Warn } from "./strategy.ts";
import { type CurrentState, modifyWithRetry, type WriteIntent } from "./write.ts";
import type { ApplyDeps, WriteDeps } from "./writing.ts";
import { objectErrorsInVersion } from "../../api/rules/earlier_wording.ts";
import type { Features } from "../../api/versions/mod.ts";
import { cloneRequest } from "../../api/empty_fields.ts";

export interface UpdateTarget {
  readonly strategy: Strategy;
  readonly namespace: string;
  readonly name: string;
  /** "", `status`, `finalize` or `approval`. */
  readonly subresource: string;
  /** The subresource to record in managedFields. Defaults to `subresource`. */
  readonly ownedThrough?: string;
  /** Set by server-side apply, which has already computed the object's managedFields. */
  readonly applied?: boolean;
  /** Set for a subresource that has its own kind, such as Scale. */
  readonly face?: SubresourceView;
}

/** Presents an object to admission as its subresource's kind. */
export interface SubresourceView {
  readonly subresource: string;
  readonly kind: GroupVersionKind;
  show(object: KubeObject): KubeObject;
  /** Copies admission's changes from `shown` back into the parent object. */
  take(object: KubeObject, shown: KubeObject): void;
}

export async function update(
  registry: ApplyDeps,
  context: WriteContext,
  target: UpdateTarget,
  object: KubeObject,
): Promise<WriteResult> {
  const { strategy, namespace, name } = target;
  checkNamespace(strategy, object, namespace);
  checkName(object, name);
  const creates = strategy.createsOnUpdate && target.subresource === "";
  if (creates && strategy.cache.get(namespace, name) === undefined) {
    const created = await createByUpdate(registry, context, target, object);
    if (created !== null) return created;
  }
  return await runUpdate(registry, context, target, (old) => {
    checkWritePreconditions(strategy, context, { uid: object.metadata?.uid || undefined }, old);
    return cloneRequest(object);
  });
}

/** Creates an object for a PUT. Returns null if the request should be handled as an update instead. */
async function createByUpdate(
  registry: ApplyDeps,
  context: WriteContext,
  target: UpdateTarget,
  object: KubeObject,
): Promise<WriteResult | null> {
  const { strategy, namespace, name } = target;
  // A UID refers to a deleted object. Fail with 404, not upstream's 409, so a kubelet recreates its Lease.
  if ((object.metadata?.uid ?? "") !== "") return null;
  revisionOf(object);
  const copy = cloneRequest(object);
  if (!context.dryRun) delete copy.metadata?.resourceVersion;
  const exists = await registry.store.get(new TextEncoder().encode(strategy.cache.keyOf(namespace, name)));
  if (exists !== null) return null;
  const authorize = () => checkMayCreate(registry, context, target);
  return await create(registry, context, strategy, namespace, copy, undefined, authorize);
}

/** Authorizes `create` for a patch or update that creates the object. @throws ApiError 403 */
export async function checkMayCreate(registry: ApplyDeps, context: WriteContext, target: UpdateTarget): Promise<void> {
  const attributes = resourceAttributes("create", target.strategy.info, target.namespace, target.name);
  const decision = await decideWhenLoaded(registry.authorizer, context.user, attributes);
  if (!decision.allowed) throw forbiddenError(context.user, attributes, decision.reason);
}

/** Runs a PUT or PATCH. @param desired computes the new object from the current one, again after each conflict */
export async function runUpdate(
  registry: WriteDeps,
  context: WriteContext,
  target: UpdateTarget,
  desired: (current: KubeObject) => KubeObject | Promise<KubeObject>,
): Promise<WriteResult> {
  const { strategy, namespace, name } = target;
  let onTaken: (indexes: readonly number[]) => void = () => {};
  return await modifyWithRetry(registry, context, {
    strategy,
    namespace,
    name,
    onSideTaken: (indexes) => onTaken(indexes),
    next: async (current: CurrentState): Promise<WriteIntent> => {
      const old = current.object;
      if (old === null) throw notFound(strategy.info, name);
      strategy.upgradeStored?.(old);
      const object = await desired(old);
      checkVersionAndUid(strategy, object, old);
      await prepare(registry, context, target, object, old);
      if (target.applied === true) keepTimesIfUnchanged(object, old);
      validate(target, registry.features, object, old, (warning) => context.warnings.push(warning));
      const isRemoval = isReadyForRemoval(object);
      const allocation = target.subresource === "" && !isRemoval
        ? sideWritesFor(registry, strategy, object, old, context.dryRun)
        : { side: [], onTaken: () => {} };
      onTaken = allocation.onTaken;
      if (target.subresource === "") context.warnings.push(...isRemoval ? [] : strategy.warnings?.(object, old) ?? []);
      else if (target.subresource === "status") context.warnings.push(...strategy.statusWarnings?.(object) ?? []);
      await registry.admission.review(admissionOf(target, object, old), context);
      if (isRemoval) return { kind: "remove", object, side: sideWritesForRemoval(strategy, old) };
      return { kind: "put", object, side: allocation.side };
    },
  });
}

async function prepare(
  registry: WriteDeps,
  context: WriteContext,
  target: UpdateTarget,
  object: KubeObject,
  old: KubeObject,
): Promise<void> {
  const { strategy } = target;
  if (strategy.prepare !== undefined) await strategy.prepare();
  const isMainResource = target.subresource === "";
  keepServerFields(object, old);
  dedupeOwners(object, context);
  strategy.setDefaults(object);
  // Admission sees what was sent to a subresource, also the parts that the subresource ignores.
  const sent = isMainResource ? object : { ...object, metadata: { ...object.metadata } };
  // Reset the fields that this endpoint cannot write before tracking, so the client never owns them.
  if (!isMainResource) prepareSubresource(target, object, old);
  else if (protectsStatus(strategy)) restoreOldField(object, old, "status");
  if (target.applied !== true) {
    const elsewhere = strategy.changesElsewhere &&
      await strategy.changesElsewhere(old, object).catch(ignoreFailedConversion);
    updateManagedFields(registry, context, strategy, target.ownedThrough ?? target.subresource, object, old, elsewhere);
  }
  const tracked = object.metadata ?? {};
  copyField(sent.metadata ??= {}, tracked, "managedFields");
  const write = admissionOf(target, sent, old);
  const isChanged = await registry.admission.admit(write, context);
  if (isChanged) {
    // A mutation has no more say over the server's metadata than the client has.
    checkVersionAndUid(strategy, sent, old);
    checkNamespace(strategy, sent, target.namespace);
    keepServerFields(sent, old);
  }
  if (write.object !== null) target.face?.take(object, write.object);
  // No built-in plug-in changes an update of a status, so that frequent write is usually prepared only once.
  if (!isMainResource && (isChanged || target.subresource !== "status")) {
    replaceContents(object, sent);
    prepareSubresource(target, object, old);
    copyField(object.metadata ??= {}, tracked, "managedFields");
  }
  if (isChanged && !isMainResource) copyField(object.metadata ??= {}, tracked, "generation");
  // Run after admission, so that webhook changes affect the generation and their status edits are dropped.
  if (isMainResource) strategy.prepareForUpdate(object, old);
  else if (target.subresource === "status") strategy.dropGatedStatus?.(object, old);
}

/** As upstream, an update does not fail because its owners cannot be tracked. Fields are then matched by name. */
function ignoreFailedConversion(error: unknown): undefined {
  if (!(error instanceof ApiError)) throw error;
}

function prepareSubresource(target: UpdateTarget, object: KubeObject, old: KubeObject): void {
  const { strategy } = target;
  switch (target.subresource) {
    case "status":
      strategy.prepareForStatusUpdate(object, old);
      break;
    case "finalize":
      keepAllButFinalizers(object, old);
      break;
    case "approval":
      strategy.prepareForApproval?.(object, old);
      break;
    default:
      strategy.views?.[target.subresource]?.prepare(object, old);
  }
}

function admissionOf(target: UpdateTarget, object: KubeObject, old: KubeObject): AdmissionAttributes {
  const { strategy: { info }, namespace, subresource, face } = target;
  const write = { operation: "UPDATE", info, subresource, namespace, name: object.metadata?.name ?? "" } as const;
  if (face === undefined) return { ...write, object, old };
  return { ...write, subresource: face.subresource, kind: face.kind, object: face.show(object), old: face.show(old) };
}

function keepServerFields(object: KubeObject, old: KubeObject): void {
  const meta = object.metadata ??= {};
  const before: ObjectMeta = old.metadata ?? {};
  copyField(meta, before, "uid");
  copyField(meta, before, "creationTimestamp");
  // Validation rejects an update that newly sets either deletion field.
  if (before.deletionTimestamp !== undefined) meta.deletionTimestamp = before.deletionTimestamp;
  if (meta.deletionGracePeriodSeconds === undefined) copyField(meta, before, "deletionGracePeriodSeconds");
  copyField(meta, before, "generation");
  copyField(meta, before, "resourceVersion");
}

/** Resets everything except spec.finalizers, for PUT namespaces/NAME/finalize. */
function keepAllButFinalizers(object: KubeObject, old: KubeObject): void {
  const finalizers = getPath(object, "spec", "finalizers");
  const target = object as Record<string, unknown>;
  for (const key of Object.keys(target)) delete target[key];
  Object.assign(target, clone(old));
  const finalizersOnlySpec = Array.isArray(finalizers) && finalizers.length > 0 ? { finalizers } : {};
  target["spec"] = finalizersOnlySpec;
}

function validate(target: UpdateTarget, features: Features, object: KubeObject, old: KubeObject, warn: Warn): void {
  const { strategy, subresource } = target;
  const all = subresource === "status"
    ? strategy.validateStatusUpdate(object, old, warn)
    : strategy.views?.[subresource] !== undefined
    ? strategy.views[subresource].validate(object, old)
    : subresource === "approval"
    ? strategy.validateApproval?.(object, old) ?? []
    : strategy.validateUpdate(object, old, warn);
  // If this update removes the object, check only metadata, so that invalid old objects stay deletable.
  const problems = isReadyForRemoval(object) ? all.filter(({ field }) => field.startsWith("metadata.")) : all;
  if (problems.length > 0) {
    throw invalid(strategy.info, target.name, objectErrorsInVersion(problems, object, strategy.info.type, features));
  }
}

/** Restores managedFields if only their times changed, so that a no-op apply such as `data: {}` causes no write. */
function keepTimesIfUnchanged(object: KubeObject, old: KubeObject): void {
  const managedFields = old.metadata?.managedFields;
  if (managedFields === undefined || !equalJson(withoutTimes(object), withoutTimes(old))) return;
  object.metadata = { ...object.metadata, managedFields };
}

function withoutTimes(object: KubeObject): unknown {
  const entries = (object.metadata?.managedFields ?? []).map((
    { time: _, ...entry },
  ) => [JSON.stringify([entry.manager, entry.operation, entry.apiVersion, entry.subresource]), entry]);
  return { ...object, metadata: { ...object.metadata, managedFields: Object.fromEntries(entries) } };
}
