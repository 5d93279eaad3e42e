import { Mutex } from "../../platform/async/mod.ts";
import { csvHeads, requestLines } from "../engine/report/directory.ts";
import { csvLine } from "../report/formats.ts";
import { writeFiles } from "../report/output_files.ts";
import type { StoryRecorder } from "./story_traffic.ts";

/** Writes a story's requests and timeline as they happen, in the files and columns of an experiment. @throws CliError */
export async function recordInto(directory: string): Promise<StoryRecorder & AsyncDisposable> {
  await writeFiles(directory, csvHeads);
  const mutex = new Mutex();
  let failure: unknown;
  const append = (files: Record<string, string>) =>
    void mutex.run(() => writeFiles(directory, files, true)).catch((error) => failure = error);
  return {
    requests: (name, requests) => append({ "requests.csv": requestLines(1, [{ name, requests }]) }),
    event: ({ atMs, event, object }) => append({ "timeline.csv": csvLine([1, Math.round(atMs), event, object]) }),
    [Symbol.asyncDispose]: () => mutex.run(async () => failure === undefined ? undefined : Promise.reject(failure)),
  };
}
