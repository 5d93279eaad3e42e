import { maxControlPlanes } from "../../cluster/model/mod.ts";
import { clusterOptions } from "../../cluster/options/mod.ts";
import { outputFlag, parseWholeNumber, path, positiveIntegerParser } from "../flags.ts";
import { manifestFlags, releaseFlags } from "../manifest_flags.ts";
import { defineVerb } from "../verb.ts";

/** A survey has four runs for each worker, and a run costs more with each. */
const workersMax = 30;

export const chaosSurvey = defineVerb({
  name: "survey",
  summary:
    "simulate each node loss, zone loss, drain and rollout under an application, and name the causes of its outages",
  flags: {
    file: {
      value: "<path>",
      short: "-f",
      help: "manifests: a file, directory, kustomization or chart, or - for standard input; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
    },
    ...manifestFlags,
    ...releaseFlags,
    cluster: {
      value: "<path>",
      help:
        "a dump, such as the output of kubectl get or a support bundle, or a configuration file for up; survey that cluster's workloads, or with -f your manifests on its nodes",
      parse: path,
    },
    kubeconfig: {
      value: "<file>",
      help: "like --cluster, but read a running cluster, without changing it",
      parse: path,
    },
    context: { value: "<name>", help: "the context to read, from --kubeconfig or else from kubectl's files" },
    failOn: {
      value: "<severity>",
      help: "the lowest severity that gives exit code 4",
      choices: ["error", "warning"],
      default: "error",
    },
    accept: {
      value: "<file|code>",
      help: "the code of a doubt, or a YAML list of findings and codes, that do not fail the survey; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
    },
    only: {
      value: "<words>",
      help: "limit the survey to these kinds of losses, nodes, zones, workloads, namespaces or causes; repeatable",
      parse: (
        text: string,
        before: readonly string[] = [],
      ) => [...before, ...text.split(",").map((each) => each.trim())],
    },
    out: {
      value: "<directory>",
      help: "write the report as HTML, JSON, JUnit, SARIF and Markdown, and each finding's experiment and patch",
      parse: path,
      defaultText: "only report.html, the experiments and the patches, to sauropod-survey",
    },
    workers: {
      value: "<n>",
      help: `number of simulated workers, if no cluster is given; at most ${workersMax}`,
      parse: positiveIntegerParser(workersMax),
      defaultText: "6",
    },
    zones: {
      value: "<n>",
      help: "number of zones of those workers",
      parse: positiveIntegerParser(workersMax),
      defaultText: "3",
    },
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
      help: "random seed, which breaks ties between nodes and so changes the figures a little",
      parse: parseWholeNumber,
      default: 1,
    },
    fullSimulation: {
      help:
        "take no shortcuts: simulate every component and install everything anew for each loss, which is much slower",
    },
    output: outputFlag,
  },
  reports: { defaultDirectory: "sauropod-survey" },
  examples: [
    "deno task cluster chaos survey -f examples/hello.yaml",
    "deno task cluster chaos survey -f ./chart --namespace shop --values prod.yaml --set replicaCount=3",
    "helm template shop ./chart | deno task cluster chaos survey -f - --accept accepted.yaml --out survey",
    "deno task cluster chaos survey --kubeconfig ~/.kube/config --only zone,drain",
  ],
  notes: "Exit code 4: the survey found an error or has a doubt that --accept does not list, or could not try a loss.",
  run: async ({ file = [], ...given }) => (await import("../chaos_survey.ts")).chaosSurvey({ ...given, paths: file }),
});

export const chaosSchema = defineVerb({
  name: "schema",
  summary: "print the JSON Schema of experiment files, for editors",
  async run() {
    const [{ experimentJsonSchema }, { print }] = await Promise.all([
      import("../../experiments/engine/experiment_file/schema.ts"),
      import("../output.ts"),
    ]);
    print(JSON.stringify(experimentJsonSchema(), null, 2));
  },
});
