/** Gives each damage its causes. What neither a cause nor an excuse claims is an error. */
import { nameOf } from "../objects/objects.ts";
import { causes as allCauses } from "./causes/mod.ts";
import { unexplained, unexplainedDiagnosis } from "./causes/unexplained.ts";
import { applyTo, type Damage } from "./damage.ts";
import { excuseFor } from "./excuses.ts";
import type { Named } from "./input/application.ts";
import { isExpendable } from "./input/workloads.ts";
import type { Scene } from "./scene.ts";
import type { Cause, Weakness } from "./weakness.ts";

export function explain(damage: Damage, scene: Scene, causes: readonly Cause[] = allCauses): Weakness[] {
  if (excuseFor(damage, scene.subject) !== undefined) return [];
  const common = { damage, blamed: damage.object, workload: damage.workload };
  const found: Weakness[] = [];
  for (const { name, explains } of causes) {
    const diagnosis = explains && applyTo(explains, damage, scene);
    if (diagnosis !== undefined) {
      found.push(withOwnersAdvice(softened({ ...common, ...diagnosis, cause: name }, scene)));
    }
  }
  return found.length > 0 ? found : [{ ...common, ...unexplainedDiagnosis(damage), cause: unexplained.name }];
}

export function doubtsOf(scene: Scene, causes: readonly Cause[] = allCauses): Weakness[] {
  return causes.flatMap(({ name, doubts }) =>
    doubts?.(scene).map((each) => withOwnersAdvice({ ...each, cause: name, damage: undefined })) ?? []
  );
}

/** A running cluster's workload is judged by where its pods are, and one of negative priority has agreed to yield. */
function softened(weakness: Weakness, { subject }: Scene): Weakness {
  const { damage, workload } = weakness;
  const isHypothetical = subject.isRunning && damage?.evidence?.loss.isWorstPlacement;
  const yields = workload !== undefined && isExpendable(workload) && damage?.kind !== "not evicted";
  return isHypothetical || yields ? { ...weakness, severity: "warning" } : weakness;
}

/** An operator would undo a patch of what it manages, and its pods have no selector that a new object could use. */
function withOwnersAdvice(weakness: Weakness): Weakness {
  const { blamed, workload, remedy: { advice, patches } } = weakness;
  const isPatched = ({ object }: Named) => patches.some((each) => nameOf(each) === nameOf(object));
  const owner = [blamed, workload].find((each) => each?.managedBy !== undefined && isPatched(each))?.managedBy;
  if (owner !== undefined) {
    return { ...weakness, remedy: { advice: `${advice} Make that change in ${owner}.`, patches: [] } };
  }
  return blamed === workload && workload.object.spec === undefined
    ? { ...weakness, remedy: { advice, patches: [] } }
    : weakness;
}
