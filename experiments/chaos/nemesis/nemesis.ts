import type { Prng } from "../../../base/prng.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { FaultInjector, TargetProcess } from "../../engine/consistency/fault_injector.ts";
import * as limits from "./limits.ts";

export const nemesisKinds = [
  "kill-leader",
  "kill-one",
  "kill-all",
  "pause-leader",
  "pause-one",
  "partition-leader",
  "partition-one",
  "partition-one-way",
  "slow-links",
  "disk-full",
] as const;
export type NemesisKind = typeof nemesisKinds[number];

export interface Nemesis {
  readonly counts: Readonly<Record<NemesisKind, number>>;
  /** Stops and heals all faults. Rejects if the cluster did not recover from a fault. */
  stop(): Promise<void>;
  readonly failed: Promise<Error>;
}

/** Injects random faults into the members of a live store, one at a time, until stopped. */
export function startNemesis(
  injector: FaultInjector,
  random: Prng,
  onFault: (kind: NemesisKind, target: string) => void,
  platform: Platform,
): Nemesis {
  const { timers } = platform;
  const stopping = new AbortController();
  const counts = zeroFaultCounts();
  const { promise: failed, resolve: settleFailed } = Promise.withResolvers<Error>();

  const upTo = (least: number, most: number) => least + random.int(most - least);

  async function members(): Promise<{ all: TargetProcess[]; leader: TargetProcess | undefined }> {
    const stores = (await injector.components()).filter((each) => each.kind === "store");
    const targets = stores.flatMap(({ name, pid, role }) => pid === null ? [] : [{ name, pid, role }]);
    return { all: targets, leader: targets.find((each) => each.role === "leader") };
  }

  /** Injects one fault and heals it. A lasting fault is healed early when the nemesis is stopped. */
  async function injectFault(kind: NemesisKind): Promise<void> {
    const { all, leader } = await members();
    const one = all[random.int(Math.max(1, all.length))];
    const target = kind.endsWith("leader") ? leader : one;
    if (target === undefined) return; // There is no leader or no running member right now.
    counts[kind]++;
    onFault(kind, kind === "kill-all" || kind === "slow-links" ? "all members" : target.name);
    const hold = () => timers.sleep(upTo(limits.faultMsMin, limits.faultMsMax), stopping.signal).catch(() => {});
    switch (kind) {
      case "kill-leader":
      case "kill-one":
        return injector.kill(target);
      case "kill-all":
        for (const each of all) injector.kill(each);
        return;
      case "pause-leader":
      case "pause-one":
        await injector.pause(target);
        await hold();
        return await injector.resume(target.name);
      case "partition-leader":
      case "partition-one":
        await injector.isolate([target.name], { oneWay: false });
        break;
      case "partition-one-way":
        await injector.isolate(
          random.int(2) === 0 ? [target.name] : all.filter((each) => each !== target).map((each) => each.name),
          { oneWay: true },
        );
        break;
      case "slow-links":
        await injector.disturb({ delayMs: upTo(1, 50), jitterMs: upTo(1, 100), lossRate: random.next() * 0.3 });
        break;
      case "disk-full":
        await injector.fillDisk(target.name);
    }
    await hold();
    await injector.healFaults();
  }

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      await timers.sleep(upTo(limits.calmMsMin, limits.calmMsMax), stopping.signal).catch(() => {});
      if (stopping.signal.aborted) return;
      await injectFault(nemesisKinds[random.int(nemesisKinds.length)] ?? "kill-one").catch((error) => {
        // The chosen target died before it was hit; the next fault finds another.
        if (!String(error).includes("is not running")) throw error;
      });
      // Usually wait for recovery, to prove that the cluster survives each fault. Sometimes let faults overlap.
      if (random.next() > limits.overlapProbability) await injector.awaitRecovery();
    }
  }
  const running = run().catch((error) => settleFailed(error instanceof Error ? error : new Error(String(error))));

  return {
    counts,
    failed,
    async stop() {
      stopping.abort();
      await running;
      await injector.healAll();
    },
  };
}

export function zeroFaultCounts(): Record<NemesisKind, number> {
  return Object.fromEntries(nemesisKinds.map((kind) => [kind, 0])) as Record<NemesisKind, number>;
}
