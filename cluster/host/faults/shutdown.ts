/** The two stages of a planned shutdown: the kubelets end their pods, and then the machines are switched off. */
import { duration } from "../../options/portable.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../system/portable.ts";
import { type FaultDraft, powerLossOf } from "./effects.ts";
import { type Fault, intentKeyOf, type Shutdown } from "./table.ts";
import type { FaultableCluster, Target } from "./targets.ts";

/** A kubelet has this long beyond its periods for SIGKILL and the last statuses. One that hangs is switched off then. */
export const shutdownMarginMs = 8_000;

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

export function shutdownOf(
  target: Target,
  { periods, isOver }: { readonly periods: ReturnType<typeof shutdownPeriodsOf>; readonly isOver: boolean },
  cluster: FaultableCluster,
): Omit<FaultDraft, "targets"> {
  if (target.kind !== "machines") {
    throw usageError(`${target.name} is not a machine, and cannot be shut down`, {
      hint: "name a node or a zone; kubectl delete ends one pod gracefully",
    });
  }
  // A machine that cannot be switched off is refused before its pods end.
  const { outages = [], ...effects } = powerLossOf(target, cluster);
  if (isOver || target.nodes.length === 0) {
    return {
      lines: [`${target.name} is off`],
      ...effects,
      outages: outages.map((each) => ({ ...each, hasSynced: true })),
    };
  }
  const nodes = target.nodes.map(({ name }) => name);
  return {
    lines: [`${target.name} is shutting down`],
    shutdown: { nodes, hasControlPlane: target.instances.length > 0, ...periods },
  };
}

/** Returns the faults with intents that are planned as switched off for these ones. Their `--for` counts from now. */
export function withShutdownsOver(faults: readonly Fault[], over: readonly Fault[], nowMs: number): Fault[] {
  const overByIntent = Map.groupBy(over, intentKeyOf);
  return faults.map((fault) => {
    const { intent, forMs } = fault;
    const names = overByIntent.get(intentKeyOf(fault))?.flatMap(({ targets }) => targets);
    if (names === undefined || intent === undefined) return fault;
    return {
      ...fault,
      intent: { ...intent, shutDown: [...intent.shutDown ?? [], ...names] },
      ...forMs !== undefined && { endsAtMs: nowMs + forMs },
    };
  });
}
