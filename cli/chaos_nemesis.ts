import { exitCode, toAbsolutePath } from "../cluster/system/mod.ts";
import { nemesisText, progressLine } from "../experiments/chaos/nemesis/report_text.ts";
import { runNemesis } from "../experiments/chaos/nemesis/run.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { acquireCluster, type ChaosRunOptions } from "./chaos_run.ts";
import { runInterruptible } from "./interruptible.ts";
import { print, printNote } from "./output.ts";

export interface ChaosNemesisOptions
  extends Pick<ChaosRunOptions, "name" | "rate" | "seed" | "timers" | "bug" | "output" | "json"> {
  readonly forMs: number;
}

/** Injects random faults into a live store while checking its consistency. @return the exit code */
export async function chaosNemesis(options: ChaosNemesisOptions): Promise<number> {
  const platform = cliPlatform();
  const jsonPath = toAbsolutePath(options.json);
  return await runInterruptible(async (signal) => {
    const suffix = platform.random.uuid().slice(0, 8);
    await using testCluster = await acquireCluster({ ...options, on: "store", scenario: "nemesis" }, suffix);
    const seed = options.seed ?? platform.random.int(2 ** 31);
    printNote(
      `nemesis for ${
        Math.round(options.forMs / 1_000)
      } s on ${testCluster.spec.name}, ${options.rate} operations/s, seed ${seed}`,
    );
    const report = await runNemesis(testCluster.spec, {
      ...options,
      seed,
      signal,
      onFault: () => {},
      onProgress: (soFar) => printNote(progressLine(soFar)),
    }, platform);
    if (jsonPath !== undefined) await Deno.writeTextFile(jsonPath, JSON.stringify(report, null, 2) + "\n");
    print(options.output === "json" ? JSON.stringify(report, null, 2) : nemesisText(report));
    if (signal.aborted) return exitCode.interrupted;
    return report.green ? exitCode.ok : exitCode.violated;
  });
}
