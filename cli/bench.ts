/** Implements `bench`. */
import { exitCode } from "../cluster/system/mod.ts";
import { durationText, runText } from "../experiments/bench/report/tables.ts";
import { benchText } from "../experiments/bench/report/text.ts";
import type { BenchOptions } from "../experiments/bench/setup.ts";
import { runBench } from "../experiments/bench_command.ts";
import { capacityText } from "../experiments/capacity/report/text.ts";
import { ResultSaver } from "../experiments/report/output_files.ts";
import { defaultTextWidth, oneLine } from "../experiments/report/text.ts";
import { runInterruptible } from "./interruptible.ts";
import { offerCleanUp } from "./killed_runs.ts";
import { ok, print, printFailure, printNote, progressLine } from "./output.ts";
import { terminalWidth } from "./terminal_width.ts";

/** @return the exit code */
export async function bench(
  { cleanUp, ...options }: BenchOptions & { readonly cleanUp?: boolean },
  output: "text" | "json",
): Promise<number> {
  await offerCleanUp(options.subject, cleanUp);
  return await runInterruptible(async (signal) => {
    const progress = progressLine();
    const saver = new ResultSaver();
    const report = await runBench(options, {
      saver,
      signal,
      onStatus: (text) => progress.show(text),
      onFinished({ run, workload, pods, bound, latencyMs, problems: [problem] }, runs, label) {
        progress.clear();
        const latency = latencyMs === null ? "" : `, p99 ${durationText(latencyMs.p99)}`;
        const outcome = problem ?? `${bound} of ${pods} pods bound${latency}`;
        (problem === undefined ? ok : printFailure)(
          oneLine(`${runText(run, runs)}, ${workload}, ${label}: ${outcome}`),
        );
      },
    }).finally(progress.clear);
    if (output === "json") print(JSON.stringify(report, null, 2));
    else print((report.capacity.length > 0 ? capacityText : benchText)(report, terminalWidth(defaultTextWidth)));
    saver.requireSaved();
    if (options.out !== undefined) printNote(`report: ${options.out}/report.html`);
    return report.interrupted ? exitCode.interrupted : report.green ? exitCode.ok : exitCode.violated;
  }, "cleaning up");
}
