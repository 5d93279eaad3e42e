/**
 * Manages the history of DaemonSets and StatefulSets: one ControllerRevision per template, holding a patch that
 * restores it. `kubectl rollout history` and `undo` read only these objects.
 */
import { compareStrings } from "../../api/go_text.ts";
import { asRecord, getPath, isRecord } from "../../api/json_value.ts";
import type { ControllerRevision, ObjectMeta, PodTemplateSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Selector } from "../../api/labels.ts";
import { equalTemplates } from "../../api/pod_templates.ts";
import { nameHash } from "../../api/pods.ts";
import { controllerRevisions, type ResourceInfo } from "../../api/resources.ts";
import { type Action, compareByCreation } from "./action.ts";
import { claimChildren, controllerReference } from "./claim.ts";
import { withGoNulls } from "../../api/nulls.ts";
import type { Features } from "../../api/versions/mod.ts";

/** The owner's name is truncated to this length in revision names, as upstream does. */
const ownerNameMax = 223;

/** The owner of a revision history, with the content of its current revision. */
export interface RevisionedOwner {
  readonly info: ResourceInfo;
  readonly object: Readonly<KubeObject>;
  /** The content of the current revision, from {@linkcode templatePatch}. */
  readonly data: unknown;
  /** The labels of the current revision, to which {@linkcode hashLabel} is added. */
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** The hash label: `controller-revision-hash` for DaemonSets, otherwise `controller.kubernetes.io/hash`. */
  readonly hashLabel: string;
  readonly collisionCount: number | undefined;
}

export interface RevisionHistory {
  /** The revision of the current template as it will be after `actions`. It may not exist yet. */
  readonly current: Readonly<ControllerRevision>;
  /** The older revisions, oldest first, excluding `duplicates`. */
  readonly olds: readonly Readonly<ControllerRevision>[];
  /** Other revisions with the same content as `current`. DaemonSets relabel their pods and delete them, as upstream. */
  readonly duplicates: readonly Readonly<ControllerRevision>[];
  readonly collisionCount: number | undefined;
  /** Creates the current revision or, after a rollback, gives it the highest revision number. */
  readonly actions: readonly Action[];
}

/**
 * Returns a strategic merge patch that restores this pod template. Keys are sorted as Go marshals maps, because clients
 * find the current revision by comparing bytes.
 */
export function templatePatch(template: Readonly<PodTemplateSpec>, features?: Features): Record<string, unknown> {
  const served = withGoNulls(template, "io.k8s.api.core.v1.PodTemplateSpec", features);
  return { spec: { template: withSortedKeys({ ...served, $patch: "replace" }) } };
}

function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isRecord(value)) return value;
  const names = Object.keys(value).filter((name) => value[name] !== undefined).sort(compareStrings);
  return Object.fromEntries(names.map((name) => [name, withSortedKeys(value[name])]));
}

/** Returns the revision's hash label, or its name if it was created by hand without the label. */
export function revisionHash(revision: Readonly<ControllerRevision>, hashLabel: string): string {
  return revision.metadata?.labels?.[hashLabel] ?? revision.metadata?.name ?? "";
}

export function compareByRevision(a: Readonly<ControllerRevision>, b: Readonly<ControllerRevision>): number {
  return a.revision - b.revision || compareByCreation(a, b);
}

/**
 * Returns the owner's revisions, oldest first, and the patches that adopt or release them. Call it first, because
 * adoption changes the input of later steps.
 * @param revisions the namespace's revisions that the owner controls or that have no controller
 */
export function claimRevisions(
  owner: { readonly info: ResourceInfo; readonly object: Readonly<KubeObject> },
  selector: Selector,
  revisions: readonly Readonly<ControllerRevision>[],
): { owned: Readonly<ControllerRevision>[]; actions: Action[] } {
  const { owned, actions } = claimChildren(owner, selector, controllerRevisions, revisions);
  return { owned: owned.sort(compareByRevision), actions };
}

/** Finds or creates the current template's revision. @param namesake looks one up by name, whoever owns it */
export function syncRevisionHistory(
  owner: RevisionedOwner,
  owned: readonly Readonly<ControllerRevision>[],
  namesake: (name: string) => Readonly<ControllerRevision> | undefined,
): RevisionHistory {
  const ordered = [...owned].sort(compareByRevision);
  const equal = ordered.filter((each) => equalTemplates(templateOf(each.data), templateOf(owner.data)));
  const oldRevisions = ordered.filter((each) => !equal.includes(each));
  const number = 1 + Math.max(0, ...oldRevisions.map((each) => each.revision));
  const present = equal.at(-1);
  if (present === undefined) return { ...planNewRevision(owner, number, namesake), olds: oldRevisions, duplicates: [] };
  const labels = present.metadata?.labels ?? {};
  const relabel = labels[owner.hashLabel] === undefined
    ? { metadata: { labels: { [owner.hashLabel]: revisionHash(present, owner.hashLabel) } } }
    : {};
  const renumber = present.revision < number ? { revision: number } : {};
  const patch = { ...relabel, ...renumber };
  return {
    current: { ...present, ...renumber, metadata: withLabels(present.metadata, relabel.metadata?.labels) },
    olds: oldRevisions,
    duplicates: equal.slice(0, -1),
    collisionCount: owner.collisionCount,
    actions: Object.keys(patch).length === 0
      ? []
      : [{ kind: "patch", info: controllerRevisions, object: present, patch }],
  };
}

function templateOf(patch: unknown): PodTemplateSpec {
  return asRecord(getPath(patch, "spec", "template"));
}

function withLabels(metadata: ObjectMeta | undefined, labels: Record<string, string> | undefined): ObjectMeta {
  return labels === undefined ? { ...metadata } : { ...metadata, labels: { ...metadata?.labels, ...labels } };
}

/** Builds a new revision. If its name is taken, the collision count is incremented and the hash recomputed. */
function planNewRevision(
  owner: RevisionedOwner,
  revision: number,
  namesake: (name: string) => Readonly<ControllerRevision> | undefined,
): Pick<RevisionHistory, "current" | "collisionCount" | "actions"> {
  const prefix = (owner.object.metadata?.name ?? "").slice(0, ownerNameMax);
  let collisionCount = owner.collisionCount;
  for (;;) {
    const hash = nameHash(owner.data, collisionCount);
    if (namesake(`${prefix}-${hash}`) !== undefined) {
      collisionCount = (collisionCount ?? 0) + 1;
      continue;
    }
    const current = newRevision(owner, { name: `${prefix}-${hash}`, hash, revision });
    return { current, collisionCount, actions: [{ kind: "create", info: controllerRevisions, object: current }] };
  }
}

function newRevision(
  { info, object, data, labels, hashLabel }: RevisionedOwner,
  { name, hash, revision }: { name: string; hash: string; revision: number },
): ControllerRevision {
  const { namespace, annotations } = object.metadata ?? {};
  return {
    metadata: {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      labels: { ...labels, [hashLabel]: hash },
      // The annotations are copied, because kubectl reads kubernetes.io/change-cause from the revision.
      ...(annotations === undefined ? {} : { annotations }),
      ownerReferences: [controllerReference(info, object)],
    },
    data,
    revision,
  };
}

/**
 * Deletes the oldest revisions above `limit`, skipping those in use. All of `olds` count towards the limit, so a caller
 * that exempts revisions in use must omit them.
 * @param olds the old revisions, oldest first
 * @param inUse returns whether a pod still has this revision
 */
export function truncateHistory(
  olds: readonly Readonly<ControllerRevision>[],
  limit: number,
  inUse: (revision: Readonly<ControllerRevision>) => boolean,
): Action[] {
  const surplus = Math.max(0, olds.length - limit);
  const objects = olds.filter((each) => !inUse(each) && each.metadata?.deletionTimestamp === undefined)
    .slice(0, surplus);
  return objects.length === 0 ? [] : [{ kind: "delete", info: controllerRevisions, objects }];
}
