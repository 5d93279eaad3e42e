/** The faults that the judge of bystanders draws. */
import type { Prng } from "../../../base/prng.ts";
import type { SimCluster, SimKind } from "../../../cluster/sim/mod.ts";
import { pick } from "../../kit/random.ts";

export interface Fault {
  readonly verb: "crash" | "kill" | "power loss" | "pause" | "partition";
  readonly machines: readonly string[];
}

const controlPlaneKinds: readonly SimKind[] = ["store", "apiserver", "scheduler", "controller-manager"];

/** Returns a fault of one component, of one control plane, or of so many that the API is down. */
export function drawControlPlaneFault(random: Prng, { machines }: SimCluster): Fault {
  const verb = pick(random, ["crash", "kill", "power loss", "pause", "partition"] as const);
  const ofKind = (kind: SimKind) => machines.filter((each) => each.kind === kind);
  const drawInstance = (kind: SimKind) => {
    const leader = ofKind(kind).find(({ leads }) => leads);
    return (leader !== undefined && random.int(3) > 0 ? leader : pick(random, ofKind(kind))).name;
  };
  const numberOf = (name: string) => Number(name.split("-").at(-1));
  const count = ofKind("store").length;
  const first = numberOf(drawInstance(pick(random, controlPlaneKinds)));
  const instances = (kinds: readonly SimKind[], planes: number) =>
    kinds.flatMap(ofKind).map(({ name }) => name).filter((name) => (numberOf(name) - first + count) % count < planes);
  const majority = (count + 1) / 2;
  const choices = [
    ...controlPlaneKinds.map((kind) => [drawInstance(kind)]),
    [drawInstance("apiserver")],
    instances(controlPlaneKinds, 1),
    instances(controlPlaneKinds, Math.max(1, majority - 1)),
    instances(["apiserver"], Math.max(1, count - 1)),
    instances(["store"], majority),
    instances(controlPlaneKinds, majority),
    instances(pick(random, [["apiserver"], controlPlaneKinds] as const), count),
  ];
  return { verb, machines: pick(random, choices) };
}

/** Returns a partition of one worker, of some or of all. */
export function drawWorkerPartition(random: Prng, cluster: SimCluster): Fault {
  const workers = workersOf(cluster);
  const count = pick(random, [1, 1 + random.int(workers.length), workers.length]);
  return { verb: "partition", machines: workers.slice(0, count) };
}

/** Returns whether a partition has a working API on its far side, so that it is the workers that are cut off. */
export function cutsWorkersOff({ verb, machines: hit }: Fault, { machines }: SimCluster): boolean {
  const shareOf = (kind: SimKind) => {
    const all = machines.filter((each) => each.kind === kind);
    return all.filter(({ name }) => hit.includes(name)).length / all.length;
  };
  return verb === "partition" && shareOf("store") > 0.5 && shareOf("apiserver") > 0;
}

export function workersOf({ machines }: SimCluster): string[] {
  return machines.filter(({ kind }) => kind === "worker").map(({ name }) => name);
}

/** Begins a fault. A pause ends by itself after `durationMs`, and the others with {@linkcode endFaults}. */
export async function beginFault({ chaos }: SimCluster, { verb, machines }: Fault, durationMs: number): Promise<void> {
  if (verb === "partition") return chaos.partition(machines);
  for (const name of machines) {
    if (verb === "crash") await chaos.crash(name);
    else if (verb === "pause") await chaos.pause(name, durationMs);
    else await chaos.kill(name, verb === "kill" ? { keepDisk: true } : { silent: true });
  }
}

/** Heals all partitions, and restarts the machines that `fault` has left down. */
export async function endFaults({ chaos }: SimCluster, fault: Fault | undefined): Promise<void> {
  chaos.heal();
  if (fault?.verb !== "kill" && fault?.verb !== "power loss") return;
  for (const name of fault.machines) await chaos.restart(name);
}
