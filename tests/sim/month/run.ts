/**
 * A cluster lives for many simulated days, with faults and steps of its clocks. Simulating every heartbeat of a month would take
 * hours, so the cluster runs for a few minutes several times a day. In between all its processes are frozen while both clocks
 * go on, so that tokens, Leases, Events and back-offs expire as they would.
 */
import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import * as resources from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import { errorMessage } from "../../../base/errors.ts";
import { prng } from "../../../base/prng.ts";
import { SimulationDriver } from "../../../cluster/sim/driver.ts";
import { SimMachineSet } from "../../../cluster/sim/fleet.ts";
import { defaultCapacity } from "../../../cluster/sim/limits.ts";
import { Simulation } from "../../../cluster/sim/sim_cluster.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { pick } from "../../kit/random.ts";
import { checkCaches } from "../cluster_checks.ts";
import { DatedCertificates, holdToken, synchronousSigningKeys } from "./credentials.ts";
import { beginCrashLoop, checkNothingEnded, createWorkloads, readProgress } from "./workloads.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const stepsMs = [2 * hourMs, 26 * hourMs, 45 * dayMs, 270 * dayMs];
const counted = ["pods", "jobs", "events", "leases", "replicaSets", "endpointSlices"] as const;

/** One period in which the cluster runs: a fault, a step of the clock, and the step that corrects it. */
export interface Episode {
  readonly fault: "none" | "crash" | "power" | "partition";
  /** Negative: back. */
  readonly stepMs: number;
  readonly stepped: "all" | "one";
}

export interface Sample {
  readonly day: number;
  readonly objects: Readonly<Record<string, number>>;
  readonly timers: number;
  /** After a garbage collection; 0 unless V8 has the flag `--expose-gc`. */
  readonly heapMb: number;
}

export interface MonthReport {
  readonly days: number;
  readonly runningMinutes: number;
  readonly renewedCertificates: number;
  readonly samples: readonly Sample[];
}

export interface MonthOptions {
  readonly seed: number;
  readonly episodes: readonly Episode[];
  /** From the start of one episode to that of the next. */
  readonly periodMs: number;
  readonly controlPlanes: 1 | 3;
  readonly onSample?: (sample: Sample) => void;
}

export function randomEpisodes(seed: number, count: number): Episode[] {
  const random = prng(seed);
  return Array.from({ length: count }, () => ({
    fault: pick(random, ["crash", "power", "partition"] as const),
    stepMs: pick(random, [1, -1]) * pick(random, stepsMs),
    stepped: pick(random, ["all", "one"] as const),
  }));
}

/** @throws Error that names the episode in which a check failed */
export async function runMonth(
  { seed, episodes, periodMs, controlPlanes, onSample }: MonthOptions,
): Promise<MonthReport> {
  await using certificates = new DatedCertificates();
  await certificates.issue();
  using tokenKeys = await synchronousSigningKeys();
  const world = createWorld({ seed, epochMs: Date.now() });
  const shape = { controlPlanes, workers: 3, timers: "network", capacity: defaultCapacity } as const;
  // With the default bounds, the store's history and log would still be filling at the end, which looks like growth.
  const storeOptions = { compaction: { mode: "revision", keepRevisions: 1_000 } } as const;
  const fleet = new SimMachineSet(world, { ...shape, tokenKeys, storeOptions, snapshotEntries: 1_000 });
  await using cluster = new Simulation(world, new SimulationDriver(world), fleet);
  await cluster.start();
  await createWorkloads(cluster);
  const { client, clock, chaos } = cluster;
  const { platform } = fleet.admin;
  const token = holdToken(
    await client.get(resources.pods, "limited", "default"),
    fleet.first.client("admin"),
    platform,
  );
  const random = prng(seed).fork();

  /** A control plane and a worker. */
  function someMachine(): string[] {
    const number = random.int(controlPlanes);
    const kinds = ["store", "apiserver", "controller-manager", "scheduler"];
    return [...kinds.map((kind) => `${kind}-${number}`), `worker-${number % 2 + 1}`];
  }

  async function inject(fault: Episode["fault"]): Promise<void> {
    const names = someMachine();
    if (fault === "none") return;
    if (fault === "crash") await chaos.crash(pick(random, names));
    else if (fault === "partition") chaos.partition(names);
    else for (const name of names) await chaos.kill(name, { silent: true });
    await clock.advance(5_000 + random.int(55_000));
    chaos.heal();
    if (fault === "power") { for (const name of names) await chaos.restart(name); }
  }

  async function settle(): Promise<void> {
    await clock.advance("20s");
    await cluster.until(() => fleet.ready);
    for (const worker of [1, 2, 3]) await cluster.ready(`node/worker-${worker}`);
    await cluster.ready("deploy/web");
    await cluster.until(async () => (await readProgress(cluster)).webPods.length === 3);
  }

  /** @param isAgreed all clocks are the same afterwards, without which tokens and schedules have no right time */
  async function step(byMs: number, names: readonly string[] | undefined, isAgreed: boolean): Promise<void> {
    await beginCrashLoop(cluster);
    const before = await readProgress(cluster);
    chaos.stepClock(byMs > 0 ? "forward" : "back", Math.abs(byMs), names);
    await certificates.check(platform.clock.now() + (isAgreed ? 0 : byMs));
    await clock.advance("59s");
    await checkNothingEnded(cluster, before);
    if (!isAgreed) return;
    for (let number = 0; number < controlPlanes; number++) {
      const review = { metadata: {}, spec: { token: token.current } };
      const reviewed = await cluster.clientOf(`apiserver-${number}`).create(resources.tokenReviews, review);
      equal(getPath(reviewed, "status", "authenticated"), true, `apiserver-${number} accepts the pod's token`);
    }
    // A minute for which the CronJob still has a Job is not run again.
    for (let waitedMs = 0;; waitedMs += 5_000) {
      const { cronJobs, restarts } = await readProgress(cluster);
      const hasRun = cronJobs.some((uid) => !before.cronJobs.includes(uid));
      if (hasRun && restarts > before.restarts) return;
      ok(waitedMs < 70_000, hasRun ? "the crashing pod is not restarted" : "the CronJob has stopped");
      await clock.advance(5_000);
    }
  }

  async function sample(): Promise<Sample> {
    const objects: Record<string, number> = {};
    for (const kind of counted) objects[kind] = (await client.list(resources[kind])).items.length;
    const collect: unknown = Reflect.get(globalThis, "gc");
    if (typeof collect === "function") collect();
    const heapMb = collect === undefined ? 0 : Math.round(Deno.memoryUsage().heapUsed / 1e5) / 10;
    return { day: Math.round(clock.nowMs / dayMs * 10) / 10, objects, timers: world.pendingTimers, heapMb };
  }

  const samples: Sample[] = [];
  let frozenMs = 0;
  for (const [index, episode] of episodes.entries()) {
    try {
      await inject(episode.fault);
      await settle();
      const names = episode.stepped === "one" ? someMachine() : undefined;
      await step(episode.stepMs, names, names === undefined);
      await step(-episode.stepMs, names, true);
      deepEqual(await checkCaches(cluster), []);
      samples.push(await sample());
      onSample?.(must(samples.at(-1), "it was just added"));
      const restMs = (index + 1) * periodMs - clock.nowMs;
      for (const machine of [...fleet.machines, fleet.admin]) machine.stall(restMs);
      await clock.advance(restMs);
      frozenMs += restMs;
      await settle();
    } catch (cause) {
      throw new Error(`seed ${seed}, episode ${index} ${JSON.stringify(episode)}: ${errorMessage(cause)}`, { cause });
    }
  }
  const runningMinutes = Math.round((clock.nowMs - frozenMs) / 60_000);
  return { days: Math.floor(clock.nowMs / dayMs), runningMinutes, renewedCertificates: certificates.renewals, samples };
}

/** Asserts that the last third of a run holds no more than the middle third, give or take what faults cause. */
export function checkNoGrowth(samples: readonly Sample[]): void {
  const third = Math.floor(samples.length / 3);
  const middle = samples.slice(third, 2 * third);
  const last = samples.slice(2 * third);
  function compare(what: string, read: (sample: Sample) => number, slack: number): void {
    const mean = (some: readonly Sample[]) => some.reduce((sum, each) => sum + read(each), 0) / some.length;
    ok(mean(last) <= mean(middle) * slack + 1, `${what} grew from ${mean(middle)} to ${mean(last)}`);
  }
  for (const kind of counted) compare(kind, ({ objects }) => objects[kind] ?? 0, 1.2);
  compare("the pending timers", ({ timers }) => timers, 1.2);
  compare("the heap in MB", ({ heapMb }) => heapMb, 1.1);
}
