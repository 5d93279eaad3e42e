import { names, outputFlag, parseWholeNumber, path } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const replay = defineClusterVerb({
  name: "replay",
  summary: "replay scheduling offline with other weights or nodes, and show which pods would move",
  flags: {
    from: {
      value: "<revision>",
      help: "revision to replay from; pods bound before it keep their nodes",
      parse: parseWholeNumber,
      default: 1,
    },
    schedulerConfig: {
      value: "<file>",
      help: "KubeSchedulerConfiguration file to replay with",
      parse: path,
      defaultText: "the cluster's",
    },
    withNodes: {
      value: "<file>",
      help: "file of Nodes to add; they replace Nodes of the same name",
      parse: path,
    },
    withoutNodes: { value: "<names>", help: "comma-separated nodes to leave out", parse: names },
    seed: {
      value: "<n>",
      help: "random seed for breaking ties between nodes",
      parse: parseWholeNumber,
      defaultText: "the cluster's",
    },
    output: outputFlag,
  },
  examples: ["deno task cluster replay --without-nodes worker-3"],
  run: async (cluster, given) => (await import("../replay.ts")).replayPods(cluster, given),
});
