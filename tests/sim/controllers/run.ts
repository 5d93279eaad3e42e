/** One seed: the real controller manager and a real apiserver on a virtual clock, with faults between the two. */
import { setImmediate } from "node:timers/promises";
import { nodes } from "../../../api/resources.ts";
import { quiet, start, type TestServer } from "../../../apiserver/testing.ts";
import { createRestClient } from "../../../client/mod.ts";
import { startControllerManager } from "../../../controllers/mod.ts";
import { createMetrics } from "../../../platform/metrics.ts";
import { testRandom, VirtualTime } from "../../../platform/testing.ts";
import { inProcess } from "../../integration/in_process.ts";
import { drawOdds, type Fault, type FaultDeps, faultyClient } from "./faults.ts";
import { Play } from "./play.ts";
import { movePods, nodeNames } from "./stage.ts";
import { stories } from "./stories.ts";
import { Truth } from "./truth.ts";

const stepMs = 250;
/** Faults end by then, or when the stories have. */
const faultyMs = 120_000;
const deadlineMs = faultyMs + 300_000;
/** So long without a change is rest. */
const restMs = 12_000;
const storiesPerSeed = 3;

const timers = {
  leaseDurationMs: 60_000,
  renewDeadlineMs: 40_000,
  retryPeriodMs: 10_000,
  nodeMonitorPeriodMs: 5_000,
  nodeMonitorGraceMs: 50_000,
  podEvictionMs: 300_000,
};

export class ControllersFailure extends Error {
  override readonly name = "ControllersFailure";
}

export interface SeedReport {
  readonly seed: number;
  readonly stories: readonly string[];
  readonly faults: Readonly<Partial<Record<Fault, number>>>;
  readonly changes: number;
  /** Of all changes in their order: the same for the same seed. */
  readonly checksum: number;
}

/** @throws ControllersFailure with the command that replays it */
export async function runControllersSeed(
  seed: number,
  { onLog }: { onLog?: (line: string) => void } = {},
): Promise<SeedReport> {
  const random = testRandom(seed);
  const time = new VirtualTime(Date.UTC(2026, 0, 1, 0, 0, 55));
  await using server = await start({ seed, time });
  const log = (line: string) => onLog?.(`${Math.round(time.monotonic())} ${line}`);
  const play = new Play(server, new Truth(server.store, log));
  const { stage } = play;
  const odds = drawOdds(random);
  const faults: Partial<Record<Fault, number>> = {};
  // One story by turns, so that a few seeds in a row have them all; the others by lot.
  const chosen = Object.entries(stories).map(([name, story], i, all) => ({
    name,
    story,
    lot: i === seed % all.length ? -1 : random.next(),
  })).sort((a, b) => a.lot - b.lot).slice(0, storiesPerSeed);
  function strikes(fault: Fault): boolean {
    if (play.running === 0 || time.monotonic() > faultyMs || random.next() >= odds[fault]) return false;
    faults[fault] = (faults[fault] ?? 0) + 1;
    if (fault === "death") log("the controller manager dies");
    return true;
  }
  for (const name of nodeNames) {
    await stage.make(nodes, name);
    await stage.change(nodes, name, { spec: { taints: null } });
  }
  for (const { name, story } of chosen) play.begin(name, story);
  let life = startManager(server, play.directories, { random, strikes });
  let last = { changes: 0, at: 0 };
  while (play.failures.length === 0 && (play.running > 0 || time.monotonic() - last.at < restMs)) {
    if (life.signal.aborted) life = startManager(server, play.directories, { random, strikes });
    await movePods(stage, random, time.now());
    await time.advance(stepMs);
    // Every chain of promises runs to its end before the next step.
    await setImmediate();
    play.wake();
    if (stage.truth.changes !== last.changes) last = { changes: stage.truth.changes, at: time.monotonic() };
    if (time.monotonic() > deadlineMs) play.failures.push(...play.unmet(), "it never comes to rest");
  }
  const [failure] = [...play.failures, ...play.unmet()];
  life.abort();
  await time.advance(stepMs);
  await setImmediate();
  if (failure !== undefined) throw new ControllersFailure(`${failure}; deno task sim --controllers --seed ${seed}`);
  return {
    seed,
    stories: chosen.map(({ name }) => name),
    faults,
    changes: stage.truth.changes,
    checksum: stage.truth.checksum,
  };
}

/** Runs until what it returns is aborted. Its Lease is then given up, as the supervisor does for a dead process. */
function startManager(
  server: TestServer,
  directories: Set<string>,
  deps: Pick<FaultDeps, "random" | "strikes">,
): AbortController {
  const { time } = server;
  const life = new AbortController();
  const transport = inProcess(server, { commonName: "system:kube-controller-manager", organizations: [] });
  const manager = startControllerManager({
    identity: deps.random.uuid(),
    timers,
    nodeLifecycle: false,
    clusterCaPem: "CA",
    loadBalancerCidr: "127.9.3.0/30",
    localVolumes: {
      make: (name) => Promise.resolve(`/volumes/${directories.add(name) && name}`),
      remove: (name) => Promise.resolve(void directories.delete(name)),
    },
  }, {
    client: faultyClient(transport, { ...deps, timers: time, life }),
    electionClient: createRestClient(transport, { encoding: "json", userAgent: "election" }),
    platform: { clock: time, timers: time, random: deps.random, log: quiet, metrics: createMetrics() },
  });
  life.signal.addEventListener("abort", () => void manager.stop());
  return life;
}
