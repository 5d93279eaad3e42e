import { clusterVerb } from "../../verb.ts";

export const tokenDelete = clusterVerb({
  name: "delete",
  summary: "delete a bootstrap token",
  destroys: true,
  takes: { token: { help: "the token, or its ID (the part before the dot)" } },
  run: async (cluster, { token }) => (await import("../../token.ts")).tokenDelete(cluster, token),
});
