/** Applies each member's Works. Every member has its own queue and informers, so a slow one delays no others. */
import { clone, equalJson, setPath } from "../api/json_value.ts";
import { isBeingDeleted } from "../api/meta.ts";
import { apiVersionOf, defineResource, namespaces, type ResourceInfo } from "../api/resources.ts";
import { omitUndefined } from "../base/objects.ts";
import {
  ApiError,
  atLeast,
  type Informer,
  isAlreadyExists,
  isConflict,
  keyOf,
  nullIfNotFound,
  type Transport,
  type WorkQueue,
} from "../client/mod.ts";
import { serverSideApply } from "./apply.ts";
import { type LifecycleScope, onChange } from "./context.ts";
import { isDependency } from "./core/binding.ts";
import { includesFields } from "./core/health.ts";
import { replicasOf } from "./core/kinds.ts";
import {
  executionNamespace,
  hubLabel,
  isNamespaceOrCrd,
  kindKey,
  managedLabel,
  referenceOf,
  retainReplicasLabel,
  uniqueName,
} from "./core/names.ts";
import { isCopyOf, wasDeletionSkipped } from "./core/ownership.ts";
import { manifestOf, templateUidOf } from "./core/render.ts";
import { type ApplyResult, memberStatus, workStatus } from "./core/work_status.ts";
import { type Hub, isWorkOf } from "./hub.ts";
import { Inventory } from "./inventory.ts";
import { driftRepairMs, informerLagMs, maxRetryMs, memberWorkers } from "./limits.ts";
import { withBatchedWrites } from "./member_batches.ts";
import { MemberObjects } from "./member_objects.ts";
import { type Member, runWhileMemberReady } from "./members.ts";
import { works } from "./resources.ts";
import type { Kind, Template, Work, WorkStatus } from "./types.ts";

export function startExecutors(hub: Hub): void {
  const executors = new Map<string, Executor>();
  runWhileMemberReady(hub, (member, scope) => {
    const namespace = executionNamespace(member.name);
    const executor = new Executor(hub, member, scope);
    executors.set(namespace, executor);
    scope.signal.addEventListener("abort", () => executors.delete(namespace));
    for (const work of hub.works.list()) if (work.metadata?.namespace === namespace) executor.enqueue(work);
  });
  onChange(hub.works, (work) => executors.get(work.metadata?.namespace ?? "")?.enqueue(work));

  // The Cluster owns the namespace, so the garbage collector deletes it and its Works when the member leaves.
  const namespaceQueue = hub.scope.queue(1, async (name) => {
    const { apiVersion = "", kind = "", metadata } = hub.members.get(name)?.cluster ?? {};
    if (metadata?.uid === undefined) return;
    const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid }];
    await hub.client.create(namespaces, { metadata: { name: executionNamespace(name), ownerReferences } })
      .catch((error) => isAlreadyExists(error) || Promise.reject(error));
  });
  hub.members.subscribe({ added: ({ name }) => namespaceQueue.add(name) });
  hub.templates.watch("/Namespace")?.informer.subscribe({
    deleted: () => hub.members.list().forEach(({ name }) => namespaceQueue.add(name)),
  });
}

/** Per-Work state that the executor keeps because its informers may be stale. */
interface WorkState {
  /** The Work's uid and generation. */
  readonly version: string;
  /** The time of the last apply and the resulting resourceVersion. */
  applied?: { readonly at: number; readonly resourceVersion: string };
  /** When the Work started waiting for the member's informer to catch up. */
  behindSince?: number;
  hasTriedCreate?: boolean;
  status?: WorkStatus;
}

class Executor {
  readonly #hub: Hub;
  readonly #member: Member;
  readonly #applyTransport: Transport;
  readonly #objects: MemberObjects;
  readonly #scope: LifecycleScope;
  readonly #namespace: string;
  /** The keys of this queue are the names of Works. */
  readonly #queue: WorkQueue<string>;
  /** The objects that the hub manages in the member, by version and kind. */
  readonly #informers = new Map<string, Informer<Template>>();
  readonly #workStates = new Map<string, WorkState>();

  constructor(hub: Hub, member: Member, scope: LifecycleScope) {
    this.#hub = hub;
    this.#member = member;
    this.#applyTransport = withBatchedWrites(member.transport, hub.deps);
    this.#scope = scope;
    this.#namespace = executionNamespace(member.name);
    this.#queue = scope.queue(memberWorkers, (name) => this.#reconcile(name));
    this.#objects = new MemberObjects(member.rest, hub.id);
    scope.queue(1, () => this.#objects.announce()).add("");
  }

  enqueue({ metadata }: Readonly<Work>): void {
    this.#queue.add(metadata?.name ?? "");
  }

  async #reconcile(name: string): Promise<void> {
    const work = this.#hub.works.get(`${this.#namespace}/${name}`);
    if (work?.spec.removing === true) return await this.#remove(name);
    if (work === undefined || !isWorkOf(work, this.#member.cluster) || templateUidOf(manifestOf(work)) === undefined) {
      return void this.#workStates.delete(name);
    }
    const version = `${work.metadata?.uid}/${work.metadata?.generation}`;
    if (this.#workStates.get(name)?.version !== version) this.#workStates.set(name, { version });
    const state = this.#workStates.getOrInsert(name, { version });
    let outcome: ApplyResult | undefined;
    try {
      outcome = await this.#converge(work, state);
    } catch (error) {
      // On a conflict just retry: the next attempt will see the changed object.
      if (!(error instanceof ApiError) || isConflict(error)) throw error;
      const hint = error.code === 404 ? " (the member may lack the namespace or the CRD)" : "";
      await this.#report(work, state, { reason: "AppliedFailed", message: error.message + hint });
      throw error;
    }
    if (outcome !== undefined) await this.#report(work, state, outcome);
  }

  /** Applies the manifest if the member's object differs. Returns undefined if there is nothing to report yet. */
  async #converge(work: Readonly<Work>, state: WorkState): Promise<ApplyResult | undefined> {
    const { name = "" } = work.metadata ?? {};
    const { clock } = this.#hub.deps;
    if (work.spec.suspendDispatching === true) {
      return { reason: "SuspendDispatching", message: "Dispatching is suspended" };
    }
    const manifest = withHubLabels(manifestOf(work), this.#hub.id);
    const kind = this.#kindOf(work);
    const informer = this.#informerOf(kind.info);
    const { applied } = state;
    const wasApplied = applied !== undefined || memberStatus(work).applied;
    const isBehind = !informer.hasSynced || !atLeast(informer.resourceVersion, applied?.resourceVersion ?? "");
    if (wasApplied && isBehind) {
      // The informer never catches up if the member's CRD was deleted, so fall back to a direct read after a timeout.
      state.behindSince ??= clock.monotonic();
      this.#queue.addAfter(name, maxRetryMs);
      if (clock.monotonic() - state.behindSince < maxRetryMs) return undefined;
    }
    delete state.behindSince;
    // Most new objects do not exist in the member, so the first attempt skips the read. The steps below explain a refusal.
    if (!wasApplied && work.status === undefined && !state.hasTriedCreate && !isNamespaceOrCrd(manifest)) {
      state.hasTriedCreate = true;
      try {
        return await this.#apply(kind, asCreateOnly(manifest), state, false);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
      }
    }
    // The informer sees only managed objects, so read from the API to find a pre-existing one.
    let object = (isBehind ? undefined : informer.get(keyOf(manifest))) ?? await this.#objects.get(kind.info, manifest);
    if (object !== undefined && wasDeletionSkipped(object, this.#hub.id)) {
      object = await this.#objects.adopt(kind.info, object, templateUidOf(manifest));
    }
    const isCopy = object !== undefined && isCopyOf(object, manifest);
    const conflict = object === undefined || isCopy ? undefined : await this.#objects.conflictWith(object, manifest);
    if (object !== undefined && conflict !== undefined) {
      // An existing namespace is shared with the member and left unchanged. A terminating one must be recreated later.
      if (kind.info.kind === namespaces.kind && !isBeingDeleted(object)) return { object, kind };
      this.#queue.addAfter(name, maxRetryMs);
      return { reason: "Conflict", message: conflict };
    }

    const desired = object === undefined ? asCreateOnly(manifest) : asUpdateOf(manifest, object, kind, isCopy);
    if (wasApplied && isCopy && object !== undefined) {
      // Member admission may have changed fields, so the result of the last apply does not count as drift.
      if (object.metadata?.resourceVersion === applied?.resourceVersion || includesFields(object, desired)) {
        return { object, kind };
      }
      const waitMs = (applied?.at ?? -Infinity) + driftRepairMs - clock.monotonic();
      if (waitMs > 0) return void this.#queue.addAfter(name, waitMs);
    }
    return await this.#apply(kind, desired, state, object !== undefined);
  }

  async #apply(kind: Kind, desired: Readonly<Template>, state: WorkState, force: boolean): Promise<ApplyResult> {
    const { clock } = this.#hub.deps;
    const stored = await serverSideApply(this.#applyTransport, kind.info, desired, force);
    state.applied = { at: clock.monotonic(), resourceVersion: stored.metadata?.resourceVersion ?? "" };
    return { object: stored, kind };
  }

  async #report(work: Readonly<Work>, state: WorkState, outcome: ApplyResult): Promise<void> {
    const before = state.status ?? work.status;
    const status = workStatus(work, before, outcome, this.#hub.deps.clock.now());
    if (equalJson(status, before) || this.#scope.signal.aborted) return;
    const { name = "", uid } = work.metadata ?? {};
    // Clear the cached status first, so that the next report is not skipped if this write fails.
    state.status = {};
    await this.#hub.client.patch(works, { namespace: this.#namespace, name, subresource: "status" }, "merge", {
      metadata: { uid },
      status,
    });
    state.status = status;
  }

  /** Deletes or releases the member's object, if it is the hub's, and then deletes the Work. */
  async #remove(name: string): Promise<void> {
    const { client } = this.#hub;
    const work = await client.get<Work>(works, name, this.#namespace).catch(nullIfNotFound);
    if (work?.spec.removing !== true) return;
    const manifest = manifestOf(work);
    const { info } = this.#kindOf(work);
    // Remove the contents of a namespace or CRD first, since some may have to be preserved.
    if (this.#contentsOf(manifest).some(({ spec }) => spec.removing)) return this.#queue.addAfter(name, informerLagMs);
    // For a Work of an earlier Cluster, delete only the Work. `federation status` then reports its object.
    const isFromHub = isWorkOf(work, this.#member.cluster) && templateUidOf(manifest) !== undefined;
    const object = isFromHub ? await this.#objects.get(info, manifest) : undefined;
    if (object !== undefined && isCopyOf(object, manifest) && !isBeingDeleted(object)) {
      const preserves = work.spec.preserveResourcesOnDeletion === true;
      const dependent = preserves ? undefined : await this.#dependentOf(work, object);
      if (dependent === "changing") return this.#queue.addAfter(name, driftRepairMs);
      if (preserves) await this.#objects.release(info, object);
      else if (dependent !== undefined) await this.#objects.keep(info, object, dependent);
      else await this.#objects.delete(info, object);
    }
    const { uid = "", resourceVersion = "" } = work.metadata ?? {};
    await client.delete(works, name, this.#namespace, { preconditions: { uid, resourceVersion } }).catch(
      nullIfNotFound,
    );
  }

  /** Finds an object in the member that the deletion would also delete or break. */
  async #dependentOf(work: Readonly<Work>, object: Readonly<Template>): Promise<Template | "changing" | undefined> {
    const inventory = new Inventory(this.#member.rest, this.#hub.id);
    if (isNamespaceOrCrd(object)) {
      return this.#contentsOf(object).map(manifestOf)[0] ?? await inventory.dependentOf(object);
    }
    const user = isDependency(work) ? await inventory.userOf(object) : undefined;
    if (user === undefined) return undefined;
    const usersWork = this.#hub.works.get(`${this.#namespace}/${uniqueName(referenceOf(user))}`);
    const { applied = true, appliedMessage } = usersWork === undefined ? {} : memberStatus(usersWork);
    if (!applied && appliedMessage === undefined) return "changing";
    // Check again: the dependent workload's Work may have been applied since it was listed.
    return (await inventory.userOf(object))?.metadata?.uid === user.metadata?.uid ? user : "changing";
  }

  #contentsOf(object: Readonly<Template>): Readonly<Work>[] {
    return isNamespaceOrCrd(object)
      ? this.#hub.works.byIndex("contents", `${this.#namespace}/${object.metadata?.name}`)
      : [];
  }

  #kindOf(work: Readonly<Work>): Kind {
    const manifest = manifestOf(work);
    const known = this.#hub.templates.watch(kindKey(manifest))?.kind;
    if (known !== undefined && apiVersionOf(known.info) === manifest.apiVersion) return known;
    const [version = "", group = ""] = (manifest.apiVersion ?? "").split("/").reverse();
    const namespaced = manifest.metadata?.namespace !== undefined;
    return {
      info: defineResource(group, version, manifest.kind ?? "", work.spec.resource, { namespaced }),
      isCustom: true,
    };
  }

  #informerOf(info: ResourceInfo): Informer<Template> {
    return this.#informers.getOrInsertComputed(`${apiVersionOf(info)}/${info.kind}`, () => {
      const informer = this.#scope.inform<Template>(this.#member.rest, info, { labelSelector: `${managedLabel}=true` });
      onChange(informer, (object) => this.#queue.add(uniqueName(referenceOf(object))));
      return informer;
    });
  }
}

function withHubLabels(manifest: Readonly<Template>, hubId: string): Template {
  return {
    ...manifest,
    metadata: { ...manifest.metadata, labels: { ...manifest.metadata?.labels, [hubLabel]: hubId } },
  };
}

/** Makes an apply create-only: the dummy resourceVersion is ignored on create, but conflicts if the object exists. */
function asCreateOnly(manifest: Readonly<Template>): Template {
  return { ...manifest, metadata: { ...manifest.metadata, resourceVersion: "1" } };
}

/** Returns the manifest with update preconditions. With the retain-replicas label, it keeps the member's replicas. */
function asUpdateOf(manifest: Readonly<Template>, object: Readonly<Template>, kind: Kind, isCopy: boolean): Template {
  const { uid, resourceVersion } = object.metadata ?? {};
  const replicas = replicasOf(kind, object);
  // Scaling to or from zero still applies, so that evacuation and failback work.
  const retains = manifest.metadata?.labels?.[retainReplicasLabel] === "true" &&
    Boolean(replicas && replicasOf(kind, manifest));
  const wanted: Template = {
    ...(retains ? clone(manifest) : manifest),
    metadata: omitUndefined({
      ...manifest.metadata,
      uid,
      resourceVersion: retains || !isCopy ? resourceVersion : undefined,
    }),
  };
  if (retains) setPath(wanted, kind.scale?.spec ?? [], replicas);
  return wanted;
}
