import { objectName, outputFlag, wholeNumber } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const top = clusterVerb({
  name: "top",
  summary: "show the busiest nodes and pods, with their last minutes",
  flags: {
    namespace: { short: "-n", value: "<name>", help: "only its pods", parse: objectName },
    sort: { value: "<what>", help: "what counts as busy", choices: ["cpu", "memory"], default: "cpu" },
    limit: { value: "<n>", help: "how many nodes, and how many pods", parse: wholeNumber, max: 1_000_000, default: 10 },
    watch: { short: "-w", help: "redraw until Ctrl-C" },
    output: outputFlag,
  },
  examples: ["deno task cluster addons enable metrics && deno task cluster top -w"],
  run: async (cluster, given) => (await import("../top.ts")).top(cluster, given),
});
