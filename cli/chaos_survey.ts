/** Implements `chaos survey`. */
import { exitCode } from "../cluster/system/mod.ts";
import { writeFiles } from "../experiments/engine/common/output_files.ts";
import { surveyFiles, surveyText } from "../experiments/survey/report.ts";
import { survey, type SurveyOptions } from "../experiments/survey/survey.ts";
import { runInterruptible } from "./interruptible.ts";
import { print, printNote, progressLine } from "./output.ts";

export interface ChaosSurveyOptions extends Omit<SurveyOptions, "out" | "signal" | "onProgress"> {
  readonly out: string | undefined;
  readonly output: "text" | "json";
}

/** The directory of the findings' files without `--out`. It is created only if there are findings. */
const defaultDirectory = "sauropod-survey";

/** @return the exit code */
export function chaosSurvey(options: ChaosSurveyOptions): Promise<number> {
  const { out = defaultDirectory } = options;
  return runInterruptible(async (signal) => {
    const line = progressLine();
    printNote("trying every single loss in virtual time");
    const onProgress = (done: number, all: number) => line.show(`${done} of ${all} losses`);
    const { inputFiles, ...report } = await survey({ ...options, out, signal, onProgress }).finally(line.clear);
    print(options.output === "json" ? JSON.stringify(report, null, 2) : surveyText(report, out));
    const files = {
      ...inputFiles,
      ...Object.fromEntries(report.findings.map(({ experiment: { name, text } }) => [name, text])),
      ...options.out !== undefined && surveyFiles(report, out),
    };
    if (Object.keys(files).length > 0) await writeFiles(out, files);
    return report.interrupted ? exitCode.interrupted : report.green ? exitCode.ok : exitCode.violated;
  });
}
