import { duration, outputFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const tokenCreate = clusterVerb({
  name: "create",
  summary: "let other machines join, and print the command by which they do",
  flags: {
    ttl: {
      value: "<duration>",
      help: "how long; 0 for ever",
      parse: duration,
      default: 86_400_000,
      defaultText: "24h",
    },
    description: { value: "<text>", help: "whom it is for", default: "" },
    output: outputFlag,
  },
  run: async (cluster, { ttl, description, output }) =>
    (await import("../../token.ts")).tokenCreate(cluster, { ttlMs: ttl, description, output }),
});
