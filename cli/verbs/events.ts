import { duration, outputFlag } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const events = defineClusterVerb({
  name: "events",
  summary: "list elections, restarts, faults, warnings and Kubernetes Events in time order",
  onWorkers: true,
  flags: {
    since: {
      value: "<duration>",
      help: "show only events newer than this",
      parse: duration,
      default: 3_600_000,
      defaultText: "60m",
    },
    timeline: { help: "draw a timeline with one lane per component" },
    watch: { short: "-w", help: "keep printing new events until Ctrl-C" },
    output: outputFlag,
  },
  examples: ["deno task cluster chaos kill store --leader && deno task cluster events --since 10s --timeline"],
  run: async (cluster, given) => (await import("../events.ts")).events(cluster, { ...given, sinceMs: given.since }),
});
