/** Turns the API's refusals of manifests into remarks, by how certain it is that a cluster would get those requests. */
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents } from "../contents.ts";
import { isHook } from "../helm/hooks.ts";
import type { Release } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";

export interface Refusals {
  /** The updates that are invalid, and the Services that ask for what another has. */
  readonly conflicts: readonly Mention[];
  /** The messages of the apiserver and of the quotas, by the names of the manifests. */
  readonly ofApi: ReadonlyMap<string, string>;
  readonly ofQuotas: ReadonlyMap<string, string>;
  /** The names of the manifests that were sent as new objects, although the cluster may have them. */
  readonly mayExist: ReadonlySet<string>;
  /** The name of Helm's own Secret, if the manifests may go to kubectl instead. */
  readonly optionalSecret: string | undefined;
}

export function refusalRemarks({ conflicts, ofApi, ofQuotas, mayExist, optionalSecret }: Refusals): Remark[] {
  const { secret = [], ifNew = [], certain = [] } = Object.groupBy(
    [...ofApi, ...ofQuotas].map(([object, reason]) => ({ object, reason })),
    ({ object }) =>
      object === optionalSecret ? "secret" : ofApi.has(object) && mayExist.has(object) ? "ifNew" : "certain",
  );
  // The refusals keep their order, because the first may be the cause of the others.
  const about = [...conflicts, ...certain];
  return [
    ...about.length === 0 ? [] : [{ code: "refused", verdict: "does not fit", about } as const],
    ...remarkOn("unknown", "refused-if-new", ifNew),
    ...remarkOn("unknown", "release-secret-refused", secret),
  ];
}

/** In an upgrade, the cluster may have any object of a kind that the input lacks. */
export function namesThatMayExist(
  given: readonly KubeObject[],
  release: Release,
  cluster: readonly KubeObject[],
  { pods }: ClusterContents,
): Set<string> {
  const owners = new Set(pods.map(({ owner }) => ownerText(owner)));
  const kinds = new Set(cluster.map(({ kind }) => kind));
  const isUpgrade = release.isUpgrade || given.some((each) => owners.has(nameOf(each)));
  return new Set(given.filter((each) => isUpgrade && !kinds.has(each.kind) && !isHook(each)).map(nameOf));
}
