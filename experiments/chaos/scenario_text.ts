/** Prints the experiment for which a built-in scenario stands, so that a report shows a file which runs as it is. */
import { stringify } from "yaml";
import { experimentFormat } from "../engine/experiment_file/fields.ts";

export type ScenarioFields = Readonly<Record<string, unknown>>;

/** The fields of an experiment file that scenarios use. */
export interface ScenarioDocument {
  readonly subject?: ScenarioFields;
  readonly cluster?: ScenarioFields;
  readonly traffic: readonly ScenarioFields[];
  readonly steps: readonly ScenarioFields[];
  /** Each variant replaces the first step. */
  readonly vary?: readonly { readonly name: string; readonly step: ScenarioFields }[];
  readonly rounds?: number;
  readonly repeat?: number;
  readonly seed: number;
  readonly expect?: ScenarioFields;
}

/** Each field gets one line, and so does each item of a list. */
export function scenarioText(summary: string, document: ScenarioDocument): string {
  const { subject, cluster, traffic, steps, vary, rounds, repeat, seed, expect } = document;
  const fields = (values: ScenarioFields) =>
    Object.entries(values).flatMap(([name, value]) => value === undefined ? [] : `${name}: ${inline(value)}`);
  const list = (name: string, items: readonly string[]) => [`${name}:`, ...items.map((item) => `  - ${item}`)];
  return [
    `# ${summary}`,
    ...fields({ ...experimentFormat, subject, cluster }),
    ...list("traffic", traffic.map(inline)),
    ...list("steps", steps.map(inline)),
    ...vary === undefined ? [] : list("vary", vary.map(({ name, step }) => `steps.0: ${inline(step)} # ${name}`)),
    ...fields({ rounds, repeat, seed, expect }),
    "",
  ].join("\n");
}

/** The manual pads braces and not brackets, whereas the library can only pad both. */
function inline(value: unknown): string {
  return stringify(value, { collectionStyle: "flow", lineWidth: 0 }).trim().replace(/(?<=\[) | (?=\])/g, "");
}
