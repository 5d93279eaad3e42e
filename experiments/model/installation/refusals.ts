/** Turns the API's refusals of manifests into remarks, by how certain it is that a cluster would get those requests. */
import { type Mention, type Remark, remarkAbout, remarkOn } from "../remark.ts";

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
    ({ object }) => object === optionalSecret ? "secret" : mayExist.has(object) ? "ifNew" : "certain",
  );
  // The refusals keep their order, because the first may be the cause of the others.
  const about = [...conflicts, ...certain];
  return [
    ...about.length === 0 ? [] : [remarkAbout("refused", about)],
    ...remarkOn("refused-if-new", ifNew),
    ...remarkOn("release-secret-refused", secret),
  ];
}
