import { envtestModeEnvVar, envtestModes, envtestVersionEnvVar } from "../../cluster/model/mod.ts";
import { clusterOptions, parseKubernetesVersions, versionRangeText } from "../../cluster/options/mod.ts";
import { path } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const envtest = defineVerb({
  name: "envtest",
  summary: "run a test suite with stand-ins for envtest's etcd and kube-apiserver",
  flags: {
    mode: {
      value: "<mode>",
      help: "api is an apiserver alone; cleanup adds garbage collection and namespace deletion; full adds all " +
        "controllers, the scheduler and three simulated nodes",
      choices: envtestModes,
      default: "api",
      variable: envtestModeEnvVar,
    },
    kubernetesVersion: {
      ...clusterOptions.kubernetesVersion,
      value: "<versions>",
      help: `version of Kubernetes, ${versionRangeText}; a comma-separated list, or all, runs the command on each`,
      parse: parseKubernetesVersions,
      variable: envtestVersionEnvVar,
    },
    dir: {
      value: "<directory>",
      help: "write the stand-ins to this directory; without a command, print the variables that select them",
      parse: path,
    },
  },
  takes: { command: { help: "the command that runs the tests, after --", optional: true, many: true } },
  passesThrough: true,
  examples: [
    "deno task cluster envtest -- go test ./...",
    "deno task cluster envtest --mode cleanup -- make test",
    "deno task cluster envtest --kubernetes-version 1.33,1.37 -- go test ./...",
    `eval "$(deno task --quiet cluster envtest --dir bin/sauropod)"`,
  ],
  run: async (given) => (await import("../envtest.ts")).envtest(given),
});
