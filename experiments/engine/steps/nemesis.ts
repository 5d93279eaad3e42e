/** The step `nemesis`: random faults of the store's members, each of which is an ordinary step. */
import { must } from "../../../base/assert.ts";
import type { Prng } from "../../../base/prng.ts";
import type { FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { disarmNoSpaceAlarms } from "../../../cluster/operations/reshape/portable.ts";
import { NotRunningError } from "../../../cluster/system/portable.ts";
import { firstOf } from "../clients/store_users.ts";
import { PeriodicWork } from "../observers/periodic.ts";
import { awaitRecovery, storeStates } from "../observers/recovery.ts";
import type { Subject } from "../subjects/subject.ts";
import { type NemesisJournal, writtenStepOf } from "./nemesis_journal.ts";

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

/** The time between two faults, and how long a pause, a partition, slow links or a full disk last. */
const calmMs = { least: 500, most: 4_000 };
const faultMs = { least: 300, most: 4_000 };
/** The share of faults after which the next one starts without waiting for all members to recover. */
const overlapProbability = 0.25;
/** The interval for disarming the NOSPACE alarms of disks that are no longer full. */
const clearAlarmPeriodMs = 1_000;

export interface NemesisContext {
  readonly subject: Subject;
  readonly random: Prng;
  readonly signal: AbortSignal;
  readonly journal: NemesisJournal;
  inject(request: FaultRequest): Promise<void>;
  /** Heals the faults of these verbs. */
  heal(verbs: readonly string[]): Promise<void>;
  onFault(kind: string): void;
}

/** @throws CliError if the store does not recover from a fault */
export async function runNemesis(forMs: number, context: NemesisContext): Promise<void> {
  const { subject, random, signal, journal } = context;
  const { cluster, platform } = subject;
  const endMs = platform.clock.monotonic() + forMs;
  const remainingMs = () => Math.max(0, endMs - platform.clock.monotonic());
  const sleepWithin = (range: Range) => platform.timers.sleep(Math.min(remainingMs(), drawFrom(range, random)), signal);
  let isDiskFull = false;

  await using stack = new AsyncDisposableStack();
  const connections = must(subject.connectStore?.(), "the plan refuses a nemesis without Sauropod's store");
  stack.defer(() => connections.close());
  // The alarm is disarmed as an administrator would, but only when the disk has space, or it would be raised again.
  const disarm = async () => isDiskFull || await disarmNoSpaceAlarms(firstOf(connections.free));
  stack.defer(async () => void await disarm().catch(() => {}));
  stack.use(new PeriodicWork(platform.timers)).every(clearAlarmPeriodMs, disarm);

  async function strike(kind: NemesisKind): Promise<void> {
    const running = (await storeStates(cluster)).filter(({ pid }) => pid !== null);
    const one = running[random.int(Math.max(1, running.length))];
    const target = kind.endsWith("leader") ? running.find(({ role }) => role === "leader") : one;
    // There may be no leader, or no running member, at this moment.
    if (target === undefined) return;
    const members = cluster.instances.filter((each) => each.kind === "store").map(({ name }) => name);
    const requests = requestsOf(kind, target.name, members, random);
    let isLasting = false;
    try {
      isDiskFull = kind === "disk-full";
      for (const request of requests) {
        await journal.record([writtenStepOf(request)], () => context.inject(request));
        isLasting = request.verb !== "kill";
      }
      context.onFault(kind);
      if (isLasting) await sleepWithin(faultMs);
    } catch (error) {
      // The target may have died since it was chosen. The next fault finds another.
      if (!(error instanceof NotRunningError)) throw error;
    } finally {
      await journal.record(
        isLasting ? [{ heal: target.name }] : [],
        () => context.heal(requests.map(({ verb }) => verb)),
      );
      isDiskFull = false;
    }
  }

  for (await sleepWithin(calmMs); remainingMs() > 1; await sleepWithin(calmMs)) {
    await strike(nemesisKinds[random.int(nemesisKinds.length)] ?? "kill-one");
    // Waiting for recovery shows that the store survives each fault, and not waiting lets faults overlap.
    if (random.next() > overlapProbability) await awaitRecovery(cluster, platform, signal);
  }
  await awaitRecovery(cluster, platform, signal);
}

interface Range {
  readonly least: number;
  readonly most: number;
}

export function drawFrom({ least, most }: Range, random: Prng): number {
  return least + random.int(most - least);
}

function requestsOf(kind: NemesisKind, target: string, members: readonly string[], random: Prng): FaultRequest[] {
  switch (kind) {
    case "kill-leader":
    case "kill-one":
      return [{ verb: "kill", targets: [target], options: {} }];
    case "kill-all":
      return [{ verb: "kill", targets: [members.join(",")], options: {} }];
    case "pause-leader":
    case "pause-one":
      return [{ verb: "pause", targets: [target], options: {} }];
    case "partition-leader":
    case "partition-one":
      return [{ verb: "partition", targets: [target, "store"], options: {} }];
    case "partition-one-way": {
      const targets = random.int(2) === 0 ? [target, "store"] : ["store", target];
      return [{ verb: "partition", targets, options: { oneWay: true } }];
    }
    case "slow-links": {
      const delay = { by: drawFrom({ least: 1, most: 50 }, random), jitter: drawFrom({ least: 1, most: 100 }, random) };
      return [
        { verb: "delay", targets: members, options: delay },
        { verb: "drop", targets: members, options: { share: 0.3 * (1 - random.next()) } },
      ];
    }
    case "disk-full":
      return [{ verb: "disk-full", targets: [target], options: {} }];
  }
}
