/** The stages of a planned shutdown: the kubelets end their pods, the components exit, and then the machines are off. */
import { duration } from "../../options/portable.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../system/portable.ts";
import { type FaultDraft, outagesOfTarget, powerLossOf } from "./effects.ts";
import { type Fault, type FaultEffects, intentKeyOf, type Shutdown } from "./table.ts";
import type { FaultableCluster, Target } from "./targets.ts";

/** A kubelet has this long beyond its periods for SIGKILL and the last statuses. One that hangs is switched off then. */
export const shutdownMarginMs = 8_000;

/** The default `terminationGracePeriodSeconds`, which the static pods of a control plane have too. */
export const defaultGracePeriodMs = 30_000;

export function parseGracePeriod(text: string): number {
  const ms = duration(text);
  if (ms > 3_600_000 || ms % 1_000 !== 0) throw new ValueError("Must be whole seconds, from 0s to 1h.");
  return ms;
}

/** Divides a grace period as the kubelet's `shutdownGracePeriodCriticalPods` does. By default, critical pods get a third. */
export function shutdownPeriodsOf(
  graceMs: number,
  criticalMs = Math.floor(graceMs / 3_000) * 1_000,
): Pick<Shutdown, "regularMs" | "criticalMs"> {
  if (criticalMs > graceMs) {
    throw usageError("The critical pods' grace period is a part of the whole, and cannot exceed it");
  }
  return { regularMs: graceMs - criticalMs, criticalMs };
}

/** A target without nodes has no stage `pods`, and one without components of the control plane no stage `components`. */
export type ShutdownStage = "pods" | "components" | "over";

export function shutdownOf(
  target: Target,
  { periods, stage }: { readonly periods: ReturnType<typeof shutdownPeriodsOf>; readonly stage: ShutdownStage },
  cluster: FaultableCluster,
): Omit<FaultDraft, "targets"> {
  const { name, kind } = target;
  if (kind === "pod") {
    throw usageError(`${name} is a pod, and cannot be shut down`, {
      hint: "name a component, a node or a zone; kubectl delete ends one pod gracefully",
    });
  }
  // A target that cannot be switched off is refused before anything of it ends.
  const atEnd = kind === "component"
    ? { lines: [`${name} is down`], outages: outagesOfTarget(target, { state: "down" }, cluster) }
    : { lines: [`${name} is off`], ...switchedOff(target, cluster) };
  const nodes = target.nodes.map(({ name }) => name);
  const components = target.instances.map(({ name }) => name);
  const lines = [`${name} is shutting down`];
  const hasControlPlane = components.length > 0;
  if (stage === "pods" && nodes.length > 0) return { lines, shutdown: { nodes, hasControlPlane, ...periods } };
  if (stage === "over" || !hasControlPlane) return atEnd;
  return {
    lines,
    ...nodes.length > 0 && switchedOff({ ...target, instances: [] }, cluster),
    shutdown: { nodes: [], components, hasControlPlane, ...periods },
  };
}

function switchedOff(target: Target, cluster: FaultableCluster): Partial<FaultEffects> {
  const { outages = [], ...effects } = powerLossOf(target, cluster);
  return { ...effects, outages: outages.map((each) => ({ ...each, hasSynced: true })) };
}

/** Returns the faults with intents that are planned in the next stage for these ones. Their `--for` counts from now. */
export function withStagesOver(faults: readonly Fault[], over: readonly Fault[], nowMs: number): Fault[] {
  const overByIntent = Map.groupBy(over, intentKeyOf);
  return faults.map((fault) => {
    const { intent, forMs } = fault;
    const own = overByIntent.get(intentKeyOf(fault));
    if (own === undefined || intent === undefined) return fault;
    const { withoutPods = [], shutDown = [] } = Object.groupBy(
      own,
      ({ shutdown }) => shutdown?.hasControlPlane && shutdown.nodes.length > 0 ? "withoutPods" : "shutDown",
    );
    const namesOf = (some: readonly Fault[]) => some.flatMap(({ targets }) => targets);
    return {
      ...fault,
      intent: {
        ...intent,
        withoutPods: [...intent.withoutPods ?? [], ...namesOf(withoutPods)],
        shutDown: [...intent.shutDown ?? [], ...namesOf(shutDown)],
      },
      ...forMs !== undefined && { endsAtMs: nowMs + forMs },
    };
  });
}
