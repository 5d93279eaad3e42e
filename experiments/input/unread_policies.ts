/** Says whether a cluster may have admission policies that its input does not show. */
import { ofKind } from "../objects/objects.ts";
import { isFromCluster } from "../objects/owners.ts";
import type { Input } from "./types.ts";

/** Returns the sentence for a report, or undefined if the input shows the policies or is not from a real cluster. */
export function unreadPoliciesOf({ objects, arePoliciesListed }: Input): string | undefined {
  const all = objects.map(({ object }) => object);
  if (!isFromCluster(all) || arePoliciesListed || ofKind(all, "ValidatingAdmissionPolicyBinding").length > 0) {
    return undefined;
  }
  const lacking = ofKind(all, "ValidatingAdmissionPolicy").length > 0 ? "none of their bindings" : "none";
  return `Admission policies are not checked, since the input has ${lacking}.`;
}
