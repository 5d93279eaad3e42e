import { withInternalValues } from "../../api/internal_form.ts";
import type { KubeObject, ObjectMeta } from "../../api/meta.ts";
import { keepField } from "../../api/rules/generic.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import { invalid, notFound } from "../../api/status.ts";
import { copyField } from "../../base/objects.ts";
import type { Admission } from "../admission/plugin.ts";
import { clone, dig } from "../../api/json_value.ts";
import { attributesOn } from "../authz/attributes.ts";
import { decideLoaded, denied } from "../authz/loaded.ts";
import { sideWritesFor, sideWritesForRemoval } from "./allocations.ts";
import type { WriteContext, Written } from "./context.ts";
import { checkNamespace, create, foldOwners } from "./create.ts";
import { keepTimesIfUnchanged } from "./apply_times.ts";
import { isFinished } from "./deletion.ts";
import { trackChange } from "./managed_fields.ts";
import { checkName, checkStored, checkVersion, revisionOf } from "./preconditions.ts";
import type { Strategy, Warn } from "./strategy.ts";
import { type Current, modify, type Next } from "./write.ts";
import type { Applying, Writing } from "./writing.ts";

export interface UpdateTarget {
  readonly strategy: Strategy;
  readonly namespace: string;
  readonly name: string;
  /** "", `status`, `finalize` or `approval`. */
  readonly subresource: string;
  /** Under which sub-resource the fields are owned; by default `subresource`. */
  readonly ownedThrough?: string;
  /** True: the wanted object brings its managedFields, an apply's. */
  readonly applied?: boolean;
  /** For a sub-resource with a kind of its own, through which a part of the object is seen and changed. */
  readonly face?: SubresourceView;
}

/** The subresource's object, which admission is shown in the place of the parent. */
export interface SubresourceView {
  readonly subresource: string;
  readonly kind: GroupVersionKind;
  /** The resource's, but that it reads objects of this kind. */
  readonly reader: Strategy;
  show(object: KubeObject): KubeObject;
  /** Puts what admission made of it into the object. */
  take(object: KubeObject, shown: KubeObject): void;
}

/** PUT. `object` is the decoded body. */
export async function update(
  registry: Applying,
  context: WriteContext,
  target: UpdateTarget,
  object: KubeObject,
): Promise<Written> {
  const { strategy, namespace, name } = target;
  checkNamespace(strategy, object, namespace);
  checkName(object, name);
  const creates = strategy.createsOnUpdate && target.subresource === "";
  if (creates && strategy.cache.get(namespace, name) === undefined) {
    const made = await createByUpdate(registry, context, target, object);
    if (made !== null) return made;
  }
  return await change(registry, context, target, (old) => {
    checkStored(strategy, context, { uid: object.metadata?.uid || undefined }, old);
    return clone(object);
  });
}

/** Null when the object turned out to exist. */
async function createByUpdate(
  registry: Applying,
  context: WriteContext,
  target: UpdateTarget,
  object: KubeObject,
): Promise<Written | null> {
  const { strategy, namespace, name } = target;
  // With a uid it means an object that was there. 404 and not upstream's 409, on which a kubelet creates no new Lease.
  if ((object.metadata?.uid ?? "") !== "") return null;
  revisionOf(object);
  const copy = clone(object);
  if (!context.dryRun) delete copy.metadata?.resourceVersion;
  const exists = await registry.store.get(new TextEncoder().encode(strategy.cache.keyOf(namespace, name)));
  if (exists !== null) return null;
  await checkMayCreate(registry, context, target);
  return await create(registry, context, strategy, namespace, copy);
}

/** The right to patch or update does not include the right to create. @throws ApiError 403 */
export async function checkMayCreate(registry: Applying, context: WriteContext, target: UpdateTarget): Promise<void> {
  const attributes = attributesOn("create", target.strategy.info, target.namespace, target.name);
  const decision = await decideLoaded(registry.authorizer, context.user, attributes);
  if (!decision.allowed) throw denied(context.user, attributes, decision.reason);
}

/**
 * The shared part of PUT and PATCH.
 * @param desired the wanted object, from the present one; called again after every conflict
 */
export async function change(
  registry: Writing,
  context: WriteContext,
  target: UpdateTarget,
  desired: (current: KubeObject) => KubeObject | Promise<KubeObject>,
): Promise<Written> {
  const { strategy, namespace, name } = target;
  let onTaken: (indexes: readonly number[]) => void = () => {};
  return await modify(registry, context, {
    strategy,
    namespace,
    name,
    onSideTaken: (indexes) => onTaken(indexes),
    next: async (current: Current): Promise<Next> => {
      const old = current.object;
      if (old === null) throw notFound(strategy.info, name);
      strategy.upgradeStored?.(old);
      const object = await desired(old);
      checkVersion(strategy, object, old);
      await prepare(registry, context, target, object, old);
      if (target.applied === true) keepTimesIfUnchanged(object, old);
      validate(target, object, old, (warning) => context.warnings.push(warning));
      await registry.admission.review(admissionOf(target, object, old), context);
      if (isFinished(object)) return { kind: "remove", object, side: sideWritesForRemoval(strategy, old) };
      if (target.subresource === "") context.warnings.push(...strategy.warnings?.(object, old) ?? []);
      const allocation = target.subresource === ""
        ? sideWritesFor(registry, strategy, object, old)
        : { side: [], onTaken: () => {} };
      onTaken = allocation.onTaken;
      return { kind: "put", object, side: allocation.side };
    },
  });
}

async function prepare(
  registry: Writing,
  context: WriteContext,
  target: UpdateTarget,
  object: KubeObject,
  old: KubeObject,
): Promise<void> {
  const { strategy } = target;
  if (strategy.prepare !== undefined) await strategy.prepare();
  const isWhole = target.subresource === "";
  keepServerFields(object, old);
  foldOwners(object, context);
  strategy.setDefaults(object);
  // A subresource first takes back what it does not write, so that its client never comes to own that.
  if (!isWhole) prepareSubresource(target, object, old);
  else if (strategy.info.subresources.includes("status")) keepField(object, old, "status");
  if (target.applied !== true) {
    trackChange(registry, context, strategy, target.ownedThrough ?? target.subresource, object, old);
  }
  const write = admissionOf(target, object, old);
  await registry.admission.admit(write, context);
  if (write.object !== null) target.face?.take(object, write.object);
  // After admission, so that what a webhook changes counts towards the generation, and its status does not stay.
  if (isWhole) strategy.prepareForUpdate(object, old);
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

function admissionOf(target: UpdateTarget, object: KubeObject, old: KubeObject): Admission {
  const { strategy: { info }, namespace, subresource, face } = target;
  const write = { operation: "UPDATE", info, subresource, namespace, name: object.metadata?.name ?? "" } as const;
  if (face === undefined) return { ...write, object, old };
  const { kind, reader } = face;
  return { ...write, subresource: face.subresource, kind, reader, object: face.show(object), old: face.show(old) };
}

/** Restores the fields that a client cannot change by an update. */
function keepServerFields(object: KubeObject, old: KubeObject): void {
  const meta = object.metadata ??= {};
  const before: ObjectMeta = old.metadata ?? {};
  copyField(meta, before, "uid");
  copyField(meta, before, "creationTimestamp");
  // Validation refuses these two where an update would set them.
  if (before.deletionTimestamp !== undefined) meta.deletionTimestamp = before.deletionTimestamp;
  if (meta.deletionGracePeriodSeconds === undefined) copyField(meta, before, "deletionGracePeriodSeconds");
  copyField(meta, before, "generation");
  copyField(meta, before, "resourceVersion");
}

/** PUT namespaces/NAME/finalize changes spec.finalizers and nothing else. */
function keepAllButFinalizers(object: KubeObject, old: KubeObject): void {
  const finalizers = dig(object, "spec", "finalizers");
  const target = object as Record<string, unknown>;
  for (const key of Object.keys(target)) delete target[key];
  Object.assign(target, clone(old));
  const kept = Array.isArray(finalizers) && finalizers.length > 0 ? { finalizers } : {};
  target["spec"] = kept;
}

function validate(target: UpdateTarget, object: KubeObject, old: KubeObject, warn: Warn): void {
  const { strategy, subresource } = target;
  const all = subresource === "status"
    ? strategy.validateStatusUpdate(object, old, warn)
    : strategy.views?.[subresource] !== undefined
    ? strategy.views[subresource].validate(object, old)
    : subresource === "approval"
    ? strategy.validateApproval?.(object, old) ?? []
    : strategy.validateUpdate(object, old, warn);
  // An invalid object that an earlier release stored must be deletable, and nothing of this update is kept.
  const problems = isFinished(object) ? all.filter(({ field }) => field.startsWith("metadata.")) : all;
  if (problems.length > 0) {
    throw invalid(strategy.info, target.name, withInternalValues(problems, object, strategy.info.type));
  }
}
