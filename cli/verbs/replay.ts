import { names, outputFlag, path, wholeNumber } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const replay = clusterVerb({
  name: "replay",
  summary: "schedule the same pods again, offline, with other weights or nodes: what would move",
  flags: {
    from: { value: "<revision>", help: "pods that had a node by then keep it", parse: wholeNumber, default: 1 },
    schedulerConfig: {
      value: "<file>",
      help: "a KubeSchedulerConfiguration",
      parse: path,
      defaultText: "the cluster's",
    },
    withNodes: {
      value: "<file>",
      help: "Node objects that are there too, or in the place of their namesakes",
      parse: path,
    },
    withoutNodes: { value: "<names>", help: "nodes that are not there, by commas", parse: names },
    seed: {
      value: "<n>",
      help: "of the lot among equally good nodes",
      parse: wholeNumber,
      defaultText: "the cluster's",
    },
    output: outputFlag,
  },
  examples: ["deno task cluster replay --without-nodes worker-3"],
  run: async (cluster, given) => (await import("../replay.ts")).replayPods(cluster, given),
});
