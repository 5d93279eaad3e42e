/** One seed: the real controller manager and a real apiserver on a virtual clock, with faults between the two. */
import { setImmediate } from "node:timers/promises";
import { kindOf } from "../../../api/kinds/mod.ts";
import { customResourceDefinitions, nodes, pathOf } from "../../../api/resources.ts";
import { start } from "../../../apiserver/testing.ts";
import { testRandom, VirtualTime } from "../../../platform/testing.ts";
import { drawOdds, type Fault } from "./faults.ts";
import { nodeStories } from "./node_stories.ts";
import { cloudManager, controllerManager, features, scheduler, Supervised } from "./processes.ts";
import { Play } from "./play.ts";
import { movePods, nodeNames } from "./stage.ts";
import { stories } from "./stories.ts";
import { Truth } from "./truth.ts";

const stepMs = 250;
/** Faults end by then, or when the stories have. */
const faultyMs = 120_000;
const deadlineMs = faultyMs + 300_000;
/** So long without a change is rest. It outlasts an autoscaler's period, for which Kubernetes waits too. */
const restMs = 16_000;
/** A fresh process has looked at everything by then. */
const restartMs = 3_000;
const storiesPerSeed = 3;

export const storyNames: readonly string[] = Object.keys({ ...stories, ...nodeStories });

export class ControllersFailure extends Error {
  override readonly name = "ControllersFailure";
}

export interface SeedReport {
  readonly seed: number;
  readonly stories: readonly string[];
  readonly faults: Readonly<Partial<Record<Fault, number>>>;
  readonly changes: number;
  /** A checksum of all changes in their order, which is the same for the same seed. */
  readonly checksum: number;
}

/** @throws ControllersFailure with the command that replays it */
export async function runControllersSeed(
  seed: number,
  { onLog }: { onLog?: (line: string) => void } = {},
): Promise<SeedReport> {
  const random = testRandom(seed);
  const time = new VirtualTime(Date.UTC(2026, 0, 1, 0, 0, 55));
  await using server = await start({ seed, time, config: { features } });
  // The first definition loads modules, which takes real time: before the clock runs, or a seed would not replay.
  await server.post(`${pathOf(customResourceDefinitions)}?dryRun=All`, kindOf(customResourceDefinitions).example);
  const log = (line: string) => onLog?.(`${Math.round(time.monotonic())} ${line}`);
  const play = new Play(server, new Truth(server.store, log));
  const { stage } = play;
  const odds = drawOdds(random);
  const faults: Partial<Record<Fault, number>> = {};
  // One story by turns, so that a few seeds in a row have them all; the others by lot.
  const first = storyNames[seed % storyNames.length] ?? "";
  const inCloud = first in nodeStories;
  const chosen = Object.entries(inCloud ? nodeStories : stories).map(([name, story]) => ({
    name,
    story,
    lot: name === first ? -1 : random.next(),
  })).sort((a, b) => a.lot - b.lot).slice(0, inCloud ? 1 : storiesPerSeed);
  function strikes(fault: Fault): boolean {
    if (play.running === 0 || time.monotonic() > faultyMs || random.next() >= odds[fault]) return false;
    faults[fault] = (faults[fault] ?? 0) + 1;
    if (fault === "death") log("a process dies");
    return true;
  }
  for (const name of inCloud ? [] : nodeNames) {
    await stage.make(nodes, name);
    await stage.change(nodes, name, { spec: { taints: null } });
  }
  for (const { name, story } of chosen) play.begin(name, story);
  const programs = inCloud ? [controllerManager, cloudManager, scheduler] : [controllerManager];
  const processes = programs.map((program) => new Supervised(program, { server, play, inCloud, random, strikes }));
  let last = { changes: 0, at: 0 };
  while (play.failures.length === 0 && (play.running > 0 || time.monotonic() - last.at < restMs)) {
    for (const each of processes) each.revive();
    await stage.machines.step(stage, random, time.now());
    await movePods(stage, random, time.now(), inCloud);
    await time.advance(stepMs);
    // Every chain of promises runs to its end before the next step.
    await setImmediate();
    play.wake();
    if (stage.truth.changes !== last.changes) last = { changes: stage.truth.changes, at: time.monotonic() };
    if (time.monotonic() > deadlineMs) play.failures.push(...play.unmet(), "it never comes to rest");
  }
  // A fresh process looks at every object, so at rest it must find nothing to do.
  if (play.failures.length === 0) {
    const missed = stage.truth.watchChanges();
    for (const each of processes) each.end();
    for (let waitedMs = 0; waitedMs < restartMs; waitedMs += stepMs) {
      await time.advance(stepMs);
      await setImmediate();
      await stage.machines.step(stage, random, time.now());
      for (const each of processes) each.revive();
    }
    play.failures.push(...missed.map((change) => `a wake-up was missed, since a restart at rest leads to ${change}`));
  }
  const [failure] = [...play.failures, ...play.unmet()];
  for (const each of processes) each.end();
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
