import type { ClusterDescription } from "../../../experiments/engine/experiment_file/types.ts";
import { type Checkpoint, runScenario, type Scenario } from "./scenario.ts";

interface SurveyJob {
  readonly seed: number;
  readonly manifests: string;
  readonly cluster: ClusterDescription;
}

export type Job = Scenario | SurveyJob;
export type Result = Checkpoint | { readonly name: string; readonly report: string };

export async function runJob(job: Job, onResult: (result: Result) => Promise<void> | void): Promise<void> {
  if (!("manifests" in job)) return await runScenario(job, onResult);
  const { surveyOfText } = await import("../../../experiments/survey/of_text.ts");
  const { manifests, ...options } = job;
  const { signal } = new AbortController();
  const report = await surveyOfText(manifests, {
    ...options,
    name: "pasted.yaml",
    version: "0",
    signal,
    onProgress() {},
  });
  await onResult({ name: "survey", report });
}
