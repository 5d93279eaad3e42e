import { clusterVerb } from "../../verb.ts";

export const tokenDelete = clusterVerb({
  name: "delete",
  summary: "let nobody else join by a token",
  destroys: true,
  takes: { token: { help: "all of it, or what is before the dot" } },
  run: async (cluster, { token }) => (await import("../../token.ts")).tokenDelete(cluster, token),
});
