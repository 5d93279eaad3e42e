import { duration, outputFlag } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const events = clusterVerb({
  name: "events",
  summary: "tell what happened: elections, restarts, faults, warnings and Kubernetes's Events, in one order",
  onWorkers: true,
  flags: {
    since: { value: "<duration>", help: "how far back", parse: duration, default: 3_600_000, defaultText: "60m" },
    timeline: { help: "as a picture: a lane for each component" },
    watch: { short: "-w", help: "and what happens from now on, until Ctrl-C" },
    output: outputFlag,
  },
  examples: ["deno task cluster chaos kill store --leader && deno task cluster events --since 10s --timeline"],
  run: async (cluster, given) => (await import("../events.ts")).events(cluster, { ...given, sinceMs: given.since }),
});
