import { hasSelector } from "./queries.ts";
import type { Fault } from "./table.ts";
import { type FaultableCluster, isPodSelector, resolveTargets } from "./targets.ts";

/** Returns the targets by which the table knows the faults that the user's words mean. */
export async function namesToHeal(
  { target, namespace }: { readonly target: string; readonly namespace: string },
  faults: readonly Fault[],
  cluster: FaultableCluster,
): Promise<string[]> {
  // A target that is gone can no longer be looked up, but its fault has kept its name and the words that selected it.
  const ofSelector = faults
    .filter((fault) => [target, `pod/${target}`, `node/${target}`].some((each) => hasSelector(fault, each, namespace)))
    .flatMap(({ targets }) => targets.slice(-1));
  const known = [target, target.replace(/^pod\//, `pod/${namespace}/`)]
    .filter((name) => !isPodSelector(name) && faults.some(({ targets }) => targets.includes(name)));
  const found = known.length > 0 ? [] : await resolveTargets(target, cluster, { namespace, kindMeans: "all" })
    .catch((error) => ofSelector.length > 0 ? [] : Promise.reject(error));
  return [...new Set([...known, ...ofSelector, ...found.map(({ name }) => name)])];
}
