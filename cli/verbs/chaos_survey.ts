import { maxControlPlanes } from "../../cluster/model/mod.ts";
import { clusterOptions } from "../../cluster/options/mod.ts";
import { outputFlag, parseWholeNumber, path, positiveIntegerParser } from "../flags.ts";
import { defineVerb } from "../verb.ts";

/** A survey has four runs for each worker, and a run costs more with each. */
const workersMax = 30;

export const chaosSurvey = defineVerb({
  name: "survey",
  summary: "try every single loss on an application or a cluster in virtual time, and name the causes of its outages",
  flags: {
    file: {
      value: "<path>",
      short: "-f",
      help: "manifests: a file, directory, kustomization or chart, or - for standard input; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
    },
    cluster: {
      value: "<file>",
      help: "a dump of a cluster, or a file of up; judge its workloads, or with -f the manifests on its nodes",
      parse: path,
    },
    kubeconfig: {
      value: "<file>",
      help: "a running cluster in the place of --cluster; it is only listed",
      parse: path,
    },
    context: { value: "<name>", help: "the context in it" },
    failOn: {
      value: "<severity>",
      help: "the lowest severity that gives exit code 4",
      choices: ["error", "warning"],
      default: "error",
    },
    accept: {
      value: "<file>",
      help: "findings that do not fail the survey: a list of object, cause and reason",
      parse: path,
    },
    only: {
      value: "<words>",
      help: "only these kinds of losses, nodes, zones, workloads, namespaces or causes; repeatable",
      parse: (
        text: string,
        before: readonly string[] = [],
      ) => [...before, ...text.split(",").map((each) => each.trim())],
    },
    out: {
      value: "<directory>",
      help: "write the report as HTML, JSON, JUnit, SARIF and Markdown, and each finding's experiment and patch",
      parse: path,
      defaultText: "only the experiments and patches, to sauropod-survey",
    },
    workers: {
      value: "<n>",
      help: `number of stand-in workers; at most ${workersMax}`,
      parse: positiveIntegerParser(workersMax),
      defaultText: "6",
    },
    zones: { value: "<n>", help: "number of their zones", parse: positiveIntegerParser(workersMax), defaultText: "3" },
    controlPlanes: {
      value: "<n>",
      help: "number of control planes",
      parse: parseWholeNumber,
      max: maxControlPlanes,
      defaultText: "3",
    },
    timers: { ...clusterOptions.timers, default: "upstream" },
    seed: {
      value: "<n>",
      help: "seed, which decides among equally good placements, and so changes the figures",
      parse: parseWholeNumber,
      default: 1,
    },
    fullSimulation: { help: "install everything anew for each loss, in the full simulation, which is much slower" },
    output: outputFlag,
  },
  examples: [
    "deno task cluster chaos survey -f examples/hello.yaml",
    "helm template shop ./chart | deno task cluster chaos survey -f - --accept accepted.yaml --out survey",
    "deno task cluster chaos survey --kubeconfig ~/.kube/config --only zone,drain",
  ],
  notes: "Exit code 4: there is an error that is not accepted, or a loss could not be tried.",
  run: async ({ file = [], ...given }) => (await import("../chaos_survey.ts")).chaosSurvey({ ...given, paths: file }),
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
