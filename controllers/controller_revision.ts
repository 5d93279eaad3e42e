import type { ControllerRevision } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import type { Informers } from "./informers.ts";
import { claimableChildren } from "./owned.ts";

export interface RevisionsView {
  /** The revisions in the owner's namespace that it controls, or that have no controller. */
  readonly revisions: readonly Readonly<ControllerRevision>[];
  readonly revisionNamed: (name: string) => Readonly<ControllerRevision> | undefined;
}

export function revisionsViewOf({ controllerRevisions }: Informers, owner: Readonly<KubeObject>): RevisionsView {
  const { namespace = "" } = owner.metadata ?? {};
  return {
    revisions: claimableChildren(controllerRevisions, owner),
    revisionNamed: (name) => controllerRevisions.get(`${namespace}/${name}`),
  };
}
