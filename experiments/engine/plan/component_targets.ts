/** The targets `one-of/KIND`, `leader-of/KIND`, `follower-of/KIND` and `machine-of/COMPONENT`, each of which stands for one name that is chosen at its step. */
import type { FaultableCluster } from "../../../cluster/host/faults/mod.ts";
import { resolveTargets } from "../../../cluster/host/faults/mod.ts";
import { usageError } from "../../../cluster/system/portable.ts";

const componentTarget = /\b(one|leader|follower|machine)-of\/([^,|\s]*)/g;
const electedKinds = ["store", "scheduler", "controller-manager"];

/** @param draw returns a random integer below `bound` @throws CliError if such a target selects no component */
export async function chooseComponents(
  words: string,
  cluster: FaultableCluster,
  draw: (bound: number) => number,
): Promise<string> {
  const names: string[] = [];
  for (const [whole, kind, inner = ""] of words.matchAll(componentTarget)) {
    const select = async (kindMeans: "all" | "leader") =>
      (await resolveTargets(inner, cluster, { namespace: "default", kindMeans }))
        .flatMap((each) => each.kind === "component" ? each.instances : []);
    let instances = await select("all");
    if (kind === "leader" || kind === "follower") {
      if (!electedKinds.includes(inner)) throw usageError(`${whole} needs one of ${electedKinds.join(", ")}`);
      const [leader] = await select("leader");
      instances = instances.filter(({ name }) => (name === leader?.name) === (kind === "leader"));
      if (instances.length === 0) throw usageError(`${whole} selects nothing, because there is only one ${inner}`);
    }
    const chosen = instances[instances.length > 1 ? draw(instances.length) : 0];
    if (chosen === undefined || kind === "machine" && chosen.worker !== null) {
      throw usageError(`${whole} needs a component of the control plane, such as leader or apiserver`);
    }
    names.push(kind === "machine" ? `control-plane-${chosen.number}` : chosen.name);
  }
  return words.replace(componentTarget, () => names.shift() ?? "");
}
