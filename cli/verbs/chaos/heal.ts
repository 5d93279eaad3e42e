import { clusterVerb } from "../../verb.ts";

export const chaosHeal = clusterVerb({
  name: "heal",
  summary: "end every fault of links and disks",
  run: async (cluster) => (await import("../../chaos_faults.ts")).chaosHeal(cluster),
});
