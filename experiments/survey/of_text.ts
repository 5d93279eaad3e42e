/** The survey of pasted manifests. It needs neither files nor threads, and so runs in a browser. */
import type { ClusterDescription } from "../engine/experiment_file/types.ts";
import { VirtualPool } from "../engine/run/virtual_pool.ts";
import { objectsOfText } from "../input/portable.ts";
import { surveyInputOf } from "./input/input.ts";
import { surveyText } from "./report/text.ts";
import { judge, type JudgeOptions } from "./survey.ts";

export interface TextSurveyOptions extends JudgeOptions {
  /** The name by which the report calls the manifests. */
  readonly name: string;
  /** A cluster without objects, as `plainCluster` returns it. It may have passed through JSON. */
  readonly cluster: ClusterDescription;
  /** The version of Sauropod, which the report states. */
  readonly version: string;
}

/**
 * Returns the text that `chaos survey` prints, with the patches themselves, and unwrapped since a page wraps it. No other simulation may
 * run in this thread meanwhile. @throws CliError if the text is invalid, has no workload, or does not become ready
 */
export async function surveyOfText(text: string, options: TextSurveyOptions): Promise<string> {
  const { name, cluster: plain, version } = options;
  const { controlPlanes, workers, zones, timers } = plain.request;
  const paths = [name];
  const read = await objectsOfText(text, name);
  const fields = { controlPlanes, workers, zones, timers };
  const input = surveyInputOf({ paths, read, plain, fields, pathOf: (path) => path });
  using pool = new VirtualPool();
  return surveyText(await judge(input, options, { paths, pool, version }), { out: null, width: Infinity });
}
