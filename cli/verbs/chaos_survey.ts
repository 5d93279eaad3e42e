import { maxControlPlanes } from "../../cluster/model/mod.ts";
import { clusterOptions } from "../../cluster/options/mod.ts";
import { outputFlag, parseWholeNumber, path, positiveIntegerParser } from "../flags.ts";
import { defineVerb } from "../verb.ts";

/** A survey has four runs for each worker, and a run costs more with each. */
const workersMax = 30;

export const chaosSurvey = defineVerb({
  name: "survey",
  summary: "try every single loss on an application in virtual time, and name the weaknesses of its manifests",
  flags: {
    file: {
      value: "<path>",
      short: "-f",
      help: "manifests: a file, directory, kustomization or chart, or - for standard input; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
      required: true,
    },
    workers: {
      value: "<n>",
      help: `number of workers; at most ${workersMax}`,
      parse: positiveIntegerParser(workersMax),
      default: 6,
    },
    zones: { value: "<n>", help: "number of zones", parse: positiveIntegerParser(workersMax), default: 3 },
    controlPlanes: {
      value: "<n>",
      help: "number of control planes",
      parse: parseWholeNumber,
      max: maxControlPlanes,
      default: 3,
    },
    timers: { ...clusterOptions.timers, default: "upstream" },
    seed: {
      value: "<n>",
      help: "seed, which decides among equally good placements",
      parse: parseWholeNumber,
      default: 1,
    },
    fullSimulation: { help: "install everything anew for each loss, in the full simulation, which is much slower" },
    out: {
      value: "<directory>",
      help: "write the report as HTML, JSON and JUnit, and each finding's experiment",
      parse: path,
      defaultText: "only the experiments, to sauropod-survey",
    },
    output: outputFlag,
  },
  examples: [
    "deno task cluster chaos survey -f examples/hello.yaml",
    "helm template shop ./chart | deno task cluster chaos survey -f -",
  ],
  notes: "Exit code 4: there is a finding.",
  run: async ({ file, ...given }) => (await import("../chaos_survey.ts")).chaosSurvey({ ...given, paths: file }),
});

export const chaosSchema = defineVerb({
  name: "schema",
  summary: "print the JSON Schema of experiment files, for editors",
  async run() {
    const [{ experimentJsonSchema }, { print }] = await Promise.all([
      import("../../experiments/engine/file/schema.ts"),
      import("../output.ts"),
    ]);
    print(JSON.stringify(experimentJsonSchema(), null, 2));
  },
});
