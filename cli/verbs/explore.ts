import { envtestModes } from "../../cluster/model/mod.ts";
import { clusterOptions } from "../../cluster/options/mod.ts";
import { duration, parseWholeNumber, path } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const explore = defineVerb({
  name: "explore",
  summary: "test how an operator recovers from crashes and failed writes",
  flags: {
    setup: {
      value: "<file>",
      help: "the scenario, or a manifest or a directory of them, whose objects are applied and deleted",
      parse: path,
      required: true,
    },
    crds: { value: "<path>", help: "a file or directory of CRDs to install before the scenario", parse: path },
    runs: {
      value: "<n>",
      help: "number of runs with random faults",
      parse: parseWholeNumber,
      default: 50,
      max: 100_000,
    },
    seed: { value: "<n>", help: "random seed for choosing the faults", parse: parseWholeNumber, default: 1 },
    jobs: {
      value: "<n>",
      help: "number of parallel runs; above 1 the operator must not listen on a fixed port",
      parse: parseWholeNumber,
      default: 1,
      max: 64,
    },
    mode: {
      value: "<mode>",
      help: "what runs beside the apiserver, as for envtest; only full makes pods and claims for workloads",
      choices: envtestModes,
      default: "cleanup",
    },
    kubernetesVersion: clusterOptions.kubernetesVersion,
    rest: {
      value: "<duration>",
      help: "in runs without faults, a step ends when nothing has been written for this long",
      parse: duration,
      default: 1_000,
      defaultText: "1s",
    },
    settle: {
      value: "<duration>",
      help: "a wrong state counts as a failure when nothing has been written for this long",
      parse: duration,
      default: 5_000,
      defaultText: "5s",
    },
    wait: {
      value: "<duration>",
      help: "time limit for the operator's start and for each step",
      parse: duration,
      default: 30_000,
      defaultText: "30s",
    },
    allowCrashes: { help: "restart an operator that crashes under a fault, and do not count that as a bug" },
    showIgnored: { help: "list every kind, field and value that is not compared" },
    save: { value: "<file>", help: "where to write a failure's faults", parse: path, default: "explore-failure.json" },
    replay: { value: "<file>", help: "run only the faults of a saved failure", parse: path },
    junit: { value: "<file>", help: "write a JUnit XML report", parse: path },
  },
  takes: { operator: { help: "the command that runs the operator, after --; it is given KUBECONFIG", many: true } },
  passesThrough: true,
  reports: { files: ["junit"] },
  examples: ["deno task cluster explore --setup scenario.yaml -- ./bin/manager"],
  notes:
    "The exit code is 4 if a bug was found. It never restarts the operator against a stale apiserver, and never hides a step's state from it.",
  run: async (given) => (await import("../explore.ts")).exploreOperator(given),
});
