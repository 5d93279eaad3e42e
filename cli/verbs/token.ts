import { duration, outputFlag, waitFlag } from "../flags.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const tokenCreate = defineClusterVerb({
  name: "create",
  summary: "create a bootstrap token and print the join command",
  flags: {
    ttl: {
      value: "<duration>",
      help: "lifetime of the token; 0 for no expiry",
      parse: duration,
      defaultText: "24h; with --control-plane 2h",
    },
    controlPlane: {
      help: "let machines join as control planes; the first such token restarts this machine's control plane",
    },
    description: { value: "<text>", help: "a note on the token's purpose", default: "" },
    wait: waitFlag,
    output: outputFlag,
  },
  run: async (cluster, { ttl, wait, ...given }) =>
    (await import("../token.ts")).tokenCreate(cluster, { ...given, ttlMs: ttl, waitMs: wait }),
});

const tokenList = defineClusterVerb({
  name: "list",
  summary: "list the bootstrap tokens",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../token.ts")).tokenList(cluster, output),
});

const tokenDelete = defineClusterVerb({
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
