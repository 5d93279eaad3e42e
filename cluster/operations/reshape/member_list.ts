/** Changes the spec's list of the store's members. */
import { type ClusterSpec, initialMemberNumbers, storeMemberName } from "../../model/mod.ts";

type StoreMembers = NonNullable<ClusterSpec["storeMembers"]>;

export function withMembers(spec: ClusterSpec, change: (members: StoreMembers) => StoreMembers): ClusterSpec {
  const members = spec.storeMembers ?? { numbers: initialMemberNumbers(spec), next: initialMemberNumbers(spec).length };
  return { ...spec, storeMembers: change(members) };
}

/** Returns a spec change that removes a member. @param name a member name such as `store-3` */
export function withoutMember(name: string): (spec: ClusterSpec) => ClusterSpec {
  const change = ({ numbers, next }: StoreMembers) => ({
    numbers: numbers.filter((each) => storeMemberName(each) !== name),
    next,
  });
  return (spec) => spec.roster === undefined ? withMembers(spec, change) : spec;
}
