import { outputFlag, parseObjectName, parseWholeNumber } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const top = defineClusterVerb({
  name: "top",
  summary: "show the busiest nodes and pods, with their recent usage",
  flags: {
    namespace: { short: "-n", value: "<name>", help: "show only the pods of this namespace", parse: parseObjectName },
    sort: { value: "<what>", help: "resource to sort by", choices: ["cpu", "memory"], default: "cpu" },
    limit: {
      value: "<n>",
      help: "number of nodes, and of pods, to show",
      parse: parseWholeNumber,
      max: 1_000_000,
      default: 10,
    },
    watch: { short: "-w", help: "refresh the display until Ctrl-C" },
    output: outputFlag,
  },
  examples: ["deno task cluster addons enable metrics && deno task cluster top -w"],
  run: async (cluster, given) => (await import("../top.ts")).top(cluster, given),
});
