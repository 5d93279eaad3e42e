import { duration, outputFlag } from "../flags.ts";
import { clusterVerb, type VerbGroup } from "../verb.ts";

const tokenCreate = clusterVerb({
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
    (await import("../token.ts")).tokenCreate(cluster, { ttlMs: ttl, description, output }),
});

const tokenList = clusterVerb({
  name: "list",
  summary: "list the bootstrap tokens",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../token.ts")).tokenList(cluster, output),
});

const tokenDelete = clusterVerb({
  name: "delete",
  summary: "delete a bootstrap token",
  destroys: true,
  takes: { token: { help: "the token, or its ID (the part before the dot)" } },
  run: async (cluster, { token }) => (await import("../token.ts")).tokenDelete(cluster, token),
});

export const tokenVerbs: VerbGroup = {
  name: "token",
  summary: "manage the bootstrap tokens with which other machines join",
  verbs: [tokenCreate, tokenList, tokenDelete],
};
