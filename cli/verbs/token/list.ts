import { outputFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const tokenList = clusterVerb({
  name: "list",
  summary: "list the bootstrap tokens",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../../token.ts")).tokenList(cluster, output),
});
