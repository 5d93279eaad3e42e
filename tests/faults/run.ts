/** Runs seeds of the probe test on one cluster, live or in the simulator. */
import { must } from "../../base/assert.ts";
import { errorMessage } from "../../base/errors.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { temporarySubject } from "../../experiments/engine/subjects/live.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";
import { LiveProber } from "./live_prober.ts";
import { plantedFaults, type Prober, Scenario, type ScenarioCounts } from "./scenario.ts";
import { VirtualProber } from "./virtual_prober.ts";

export interface ProbeRun {
  /** A live cluster's proxy mode, or the simulator. A live cluster is rootless if this process is not root. */
  readonly mode: "nft" | "userspace" | "virtual";
  readonly seeds: readonly number[];
  readonly plant?: keyof typeof plantedFaults | undefined;
  readonly onSeed?: (seed: number, steps: readonly string[]) => void;
}

/** @throws Error for the first seed that fails, with the steps that led there */
export async function runProbes({ mode, seeds, plant, onSeed }: ProbeRun): Promise<ScenarioCounts> {
  await using stack = new AsyncDisposableStack();
  const prober = await startProber(mode, seeds[0] ?? 1, stack);
  const scenario = new Scenario(prober, plant && plantedFaults[plant]);
  await prober.subject.drive(async () => {
    for (const seed of seeds) {
      await scenario.run(seed).catch((cause) => {
        throw new Error([`seed ${seed} (${mode})`, ...scenario.steps, errorMessage(cause)].join("\n  "), { cause });
      });
      onSeed?.(seed, scenario.steps);
    }
  });
  return scenario.counts;
}

async function startProber(mode: ProbeRun["mode"], seed: number, stack: AsyncDisposableStack): Promise<Prober> {
  const live = mode === "virtual" ? {} : { runtime: "container", proxyMode: mode, addons: "none", wait: "180s" };
  const cluster = { controlPlanes: 3, workers: 3, zones: 3, timers: "network", ...live };
  const file = JSON.stringify({ ...experimentFormat, cluster, steps: [{ sleep: "1s" }] });
  const { variants } = await readExperiment(file, "probes.json");
  const description = must(variants[0]?.cluster ?? undefined, "the file has a cluster");
  if (mode === "virtual") return new VirtualProber(stack.use(await virtualSubject(description.request, [], seed)));
  const directory = await Deno.makeTempDir({ prefix: "sauropod-probes-" });
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const subject = stack.use(await temporarySubject(description, `probes-${Deno.pid}`, cliPlatform()));
  return await LiveProber.start(subject, directory);
}
