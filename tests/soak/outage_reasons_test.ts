/** Judges the reasons of outages by changing what they name: an outage that the healing ended must grow with its fault. */
import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import { controlPlaneExperiment, type ControlPlaneSettings } from "../../experiments/chaos/control_plane.ts";
import { caseName, parseCases } from "../../experiments/chaos/failure_cases.ts";
import type { ProbeOutage } from "../../experiments/engine/analysis/availability.ts";
import { probeNames } from "../../experiments/engine/clients/probes.ts";
import { runPipeline } from "../../experiments/engine/pipeline.ts";
import { pick } from "../kit/random.ts";
import { seedsOfVariable } from "../kit/seeds.ts";

const seeds = seedsOfVariable("REASON_SEEDS", 10);
const cases = parseCases("scheduler,controller-manager,control-plane/kill,apiserver/pause");
const longerByMs = 10_000;
/** Events that are closer to the healing than this cannot be told from it. */
const marginMs = 1_500;

/** Returns each probe's last outage. */
async function outagesOf(settings: ControlPlaneSettings): Promise<(ProbeOutage | undefined)[]> {
  const experiment = await controlPlaneExperiment(settings, null);
  const { runs: [run] } = await runPipeline(experiment, { virtual: true }, async () => {});
  assert.deepEqual(run?.problems, []);
  return probeNames.map((name) => run.availability?.[name].outages.at(-1));
}

for (const seed of seeds) {
  const random = prng(seed);
  const failure = pick(random, cases);
  // The faults end before, during and after the takeover and the work that it has left.
  const forMs = 1_000 * (14 + random.int(14));
  Deno.test(`seed ${seed}: ${caseName(failure)} for ${forMs} ms blames the healing only if that mattered`, async () => {
    // Without rate limits, a long Lease leaves a backlog too.
    const timers = seed % 3 === 0
      ? { timers: "fast", timerOverrides: ["leaseDuration=17.6s", "renewDeadline=16s"] } as const
      : { timers: "upstream" } as const;
    const settings = { cases: [failure], repeat: 1, seed, rate: 1, ...timers };
    const short = await outagesOf({ ...settings, forMs });
    const long = await outagesOf({ ...settings, forMs: forMs + longerByMs });
    assert.ok(short.some((outage) => outage !== undefined), "the fault has caused an outage");
    for (const [i, outage] of short.entries()) {
      if (outage === undefined) continue;
      const growthMs = (long[i]?.toMs ?? 0) - outage.toMs;
      const text = `${probeNames[i]} grew by ${growthMs} ms, and its reason was: ${outage.reason}`;
      if (/^the fault was healed/.test(outage.reason ?? "")) assert.ok(growthMs > 0, text);
      else if (!outage.reason?.includes("healed by then")) assert.ok(growthMs <= marginMs, text);
    }
  });
}
