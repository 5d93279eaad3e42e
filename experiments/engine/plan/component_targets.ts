/** The targets `one-of/KIND` and `machine-of/COMPONENT`, which stand for one name that is chosen at their step. */
import type { FaultableCluster } from "../../../cluster/host/faults/mod.ts";
import { resolveTargets } from "../../../cluster/host/faults/mod.ts";
import { usageError } from "../../../cluster/system/portable.ts";

const componentTarget = /\b(one|machine)-of\/([^,|\s]*)/g;

/** @param draw returns a random integer below `bound` @throws CliError if such a target selects no component */
export async function chooseComponents(
  words: string,
  cluster: FaultableCluster,
  draw: (bound: number) => number,
): Promise<string> {
  const names: string[] = [];
  for (const [whole, kind, inner = ""] of words.matchAll(componentTarget)) {
    const found = await resolveTargets(inner, cluster, { namespace: "default", kindMeans: "all" });
    const instances = found.flatMap((each) => each.kind === "component" ? each.instances : []);
    const chosen = instances[instances.length > 1 ? draw(instances.length) : 0];
    if (chosen === undefined || kind === "machine" && chosen.worker !== null) {
      throw usageError(`${whole} needs a component of the control plane, such as leader or apiserver`);
    }
    names.push(kind === "one" ? chosen.name : `control-plane-${chosen.number}`);
  }
  return words.replace(componentTarget, () => names.shift() ?? "");
}
