import { clusterVerb } from "../../verb.ts";

export const chaosHeal = clusterVerb({
  name: "heal",
  summary: "remove all injected network and disk faults",
  run: async (cluster) => (await import("../../chaos_faults.ts")).chaosHeal(cluster),
});
