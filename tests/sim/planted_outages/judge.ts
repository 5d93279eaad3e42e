/** Plants outages of known length under a run, and compares what its report says with them. */
import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { apiServerUrls } from "../../../cluster/model/mod.ts";
import type { ProbeAvailability } from "../../../experiments/engine/analysis/availability.ts";
import { resultOf, type RunResult } from "../../../experiments/engine/analysis/run_result.ts";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { driveRun } from "../../../experiments/engine/run/run.ts";
import { virtualSubject } from "../../../experiments/engine/subjects/virtual.ts";
import { pick } from "../../kit/random.ts";
import { type Plant, type Service, StandInApi } from "./stand_in_api.ts";

const services: readonly Service[] = ["write", "read", "watch", "schedule", "reconcile"];

/** The manual's intervals and limits of lateness in virtual time, by which the lengths of the outages are chosen. */
const paces = {
  fast: { request: [20, 100], pod: [200, 250] },
  network: { request: [50, 150], pod: [250, 300] },
  upstream: { request: [100, 250], pod: [500, 500] },
} as const;

export interface Draw {
  readonly timers: keyof typeof paces;
  readonly load: number;
  readonly plants: readonly Plant[];
  /** Released traffic to the API, with this `probe`, stands in for the item `controlPlane`. */
  readonly released?: "bind" | "reconcile";
}

export function drawOf(seed: number): Draw {
  const random = prng(seed);
  const timers = pick(random, ["fast", "fast", "network", "upstream"] as const);
  // Heavy loads cost much more to simulate, so they are rare.
  const load = random.int(25) === 0 ? pick(random, [500, 2_000]) : pick(random, [1, 1, 3, 10, 20, 100]);
  const released = random.int(5) === 0 ? pick(random, ["bind", "reconcile"] as const) : undefined;
  const own: readonly Service[] = released ? ["write", released === "bind" ? "schedule" : "reconcile"] : services;
  const first = pick(random, own);
  // An outage of writes is one of watches too, which must not fall together with another.
  const second = pick(random, own.filter((each) => each !== first && ![each, first].every((it) => /^w/.test(it))));
  const hit = pick(random, [[], [first], [first], [first], [first], [first, second]]);
  const plants = hit.flatMap((service) => plantsOf(service, timers, random, released !== undefined));
  return { timers, load, plants, ...released && { released } };
}

function plantsOf(service: Service, timers: Draw["timers"], random: Prng, isTotal: boolean): Plant[] {
  const [intervalMs, lateMs] = paces[timers][service === "schedule" || service === "reconcile" ? "pod" : "request"];
  const modeOf = () => service === "watch" ? "hang" : pick(random, ["hang", "status"] as const);
  let fromMs = 50 + 500 * random.next();
  if (!isTotal && random.int(4) === 0) {
    const toMs = fromMs + lateMs + intervalMs * (60 + 20 * random.next());
    // A watch delivers in order, so only the watches of one apiserver can be late by themselves.
    const extent = service === "watch" || random.int(2) === 0
      ? { share: 1 / 3, apiServer: random.int(3) }
      : { share: 0.2 + 0.7 * random.next() };
    return [{ service, fromMs, toMs, mode: modeOf(), ...extent }];
  }
  return Array.from({ length: pick(random, [1, 1, 2, 3]) }, () => {
    // The longest outlast the timeout of a request.
    const lengthMs = random.int(12) === 0
      ? 6_500
      : (intervalMs + lateMs) * pick(random, [0.5, 1, 1, 2, 5]) * (1 + random.next() / 2);
    const plant = { service, fromMs, toMs: fromMs + lengthMs, mode: modeOf(), share: 1 };
    // The manual's rule parts two outages only if a second and twenty operations succeed between them.
    fromMs = plant.toMs + Math.max(1_000, 21 * intervalMs) + intervalMs + lateMs + 300 * random.next();
    return plant;
  });
}

export async function runPlanted({ timers, load, plants, released }: Draw, seed: number): Promise<RunResult> {
  const lastMs = Math.ceil(Math.max(1_000, ...plants.map(({ toMs }) => toMs).filter(Number.isFinite)));
  const item = released ? `api: true, probe: ${released}` : "controlPlane: true";
  const { variants } = await readExperiment(
    `{ apiVersion: sauropod.dev/v1alpha1, kind: Experiment, cluster: { workers: 1, timers: ${timers} },
       traffic: [{ ${item}, rate: ${load} }], steps: [{ uncordon: worker-1 }, { sleep: ${lastMs}ms }, { settle: 1s }] }`,
    "planted",
  );
  const variant = must(variants[0], "there is a variant");
  const { request } = must(variant.cluster, "it has a cluster");
  await using subject = await virtualSubject(request, variant.steps, seed, { isAbridged: true });
  const api = new StandInApi(subject.platform, plants, apiServerUrls(subject.cluster.spec));
  const recording = await driveRun(subject, variant, {
    seed,
    signal: new AbortController().signal,
    onEvent: ({ event }) => event === "step" && api.begin(),
  });
  return resultOf({ run: 1, variant: "", seed }, recording);
}

/** Returns a sentence for each planted outage that the report has missed or mismeasured, and for each that it invented. */
export async function judgeSeed(seed: number): Promise<string[]> {
  const draw = drawOf(seed);
  const run = await runPlanted(draw, seed);
  const zeroMs = run.timeline.find(({ event }) => event === "step")?.atMs ?? NaN;
  const plants = draw.plants.map((each) => ({ ...each, fromMs: each.fromMs + zeroMs, toMs: each.toMs + zeroMs }));
  const faults = draw.released ? gapFaults(run, plants, draw) : services.flatMap((service) => {
    // No change can arrive while none can be made.
    const own = plants.filter((each) => each.service === service || service === "watch" && each.service === "write");
    const reported = run.availability?.[service];
    return (reported === undefined ? ["it has no figures"] : outageFaults(reported, own)).map((text) =>
      `${service}: ${text}`
    );
  });
  return [...run.problems, ...faults].map((text) =>
    `seed ${seed}: ${text}; drawn: ${JSON.stringify({ ...draw, plants })}`
  );
}

function outageFaults({ intervalMs, lateMs, downMs, outages }: ProbeAvailability, plants: readonly Plant[]): string[] {
  const resolutionMs = intervalMs + lateMs;
  // The stand-in takes up to two milliseconds, and the report rounds.
  const isNear = (a: number, b: number, withinMs: number) => Math.abs(a - b) <= withinMs + 3;
  const overlaps = (a: typeof outages[number], b: Plant) => a.fromMs <= b.toMs + 3 && b.fromMs <= a.toMs + 3;
  const faults = outages.filter((outage) => !plants.some((plant) => overlaps(outage, plant)))
    .map((outage) => `it invented ${JSON.stringify(outage)}`);
  if (downMs !== outages.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0)) {
    faults.push("downMs is not the sum");
  }
  for (const plant of plants) {
    const found = outages.filter((outage) => overlaps(outage, plant));
    const lengthMs = plant.toMs - plant.fromMs;
    const [outage] = found;
    if (outage === undefined && lengthMs <= resolutionMs) continue;
    // At the edges of a partial outage, a few operations may pass before one is hit.
    const withinMs = resolutionMs + (plant.share < 1 ? 5 * intervalMs : 0);
    const isRight = outage !== undefined && found.length === 1 &&
      isNear(outage.fromMs, plant.fromMs, withinMs) && isNear(outage.toMs, plant.toMs, withinMs) &&
      (plant.share < 1 || isNear(outage.toMs - outage.fromMs, lengthMs, withinMs)) &&
      Math.abs(outage.share - plant.share) <= 0.1;
    if (!isRight) {
      faults.push(`for ${Math.round(plant.fromMs)} to ${Math.round(plant.toMs)} it has ${JSON.stringify(found)}`);
    }
  }
  return faults;
}

/** The gap of released traffic is the longest outage of writes, and that of its probe the longest of the probe's own. */
function gapFaults({ traffic }: RunResult, plants: readonly Plant[], { load }: Draw): string[] {
  const [writes, probe] = traffic;
  const measured = [
    {
      name: "writes",
      gapMs: writes?.gapMs,
      intervalMs: 2_000 / load,
      own: plants.filter(({ service }) => service === "write"),
    },
    {
      name: "the probe",
      gapMs: probe?.gapMs,
      intervalMs: 50,
      own: plants.filter(({ service }) => service !== "write"),
    },
  ];
  return measured.flatMap(({ name, gapMs = NaN, intervalMs, own }) => {
    const longestMs = Math.max(0, ...own.map(({ fromMs, toMs }) => toMs - fromMs));
    // After failed writes, only the next one shows that the outage is over. At a slow load, that may be in the next outage.
    const spanMs = intervalMs < 1_000 ? longestMs : (own.at(-1)?.toMs ?? 0) - (own[0]?.fromMs ?? 0);
    const mostMs = own.length === 0 ? 10 : spanMs + intervalMs + 10;
    const isRight = gapMs >= longestMs - intervalMs - 10 && gapMs <= mostMs;
    return isRight ? [] : [`the gap of ${name} is ${gapMs} ms, and the longest outage ${Math.round(longestMs)} ms`];
  });
}
