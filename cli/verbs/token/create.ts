import { duration, outputFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const tokenCreate = clusterVerb({
  name: "create",
  summary: "create a bootstrap token and print the join command",
  flags: {
    ttl: {
      value: "<duration>",
      help: "lifetime of the token; 0 for no expiry",
      parse: duration,
      default: 86_400_000,
      defaultText: "24h",
    },
    description: { value: "<text>", help: "a note on the token's purpose", default: "" },
    output: outputFlag,
  },
  run: async (cluster, { ttl, description, output }) =>
    (await import("../../token.ts")).tokenCreate(cluster, { ttlMs: ttl, description, output }),
});
