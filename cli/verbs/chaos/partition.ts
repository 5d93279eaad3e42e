import { clusterVerb } from "../../verb.ts";
import { oneWayFlag, sidesArgument } from "./targets.ts";

export const chaosPartition = clusterVerb({
  name: "partition",
  summary: "partition components from each other: their traffic is silently dropped",
  takes: { side: sidesArgument },
  flags: { oneWay: oneWayFlag },
  examples: [
    "deno task cluster chaos partition leader store",
    "deno task cluster chaos partition 'store-0|store-1,store-2'",
    "deno task cluster chaos partition apiserver-0 store --one-way",
  ],
  run: async (cluster, { side, oneWay }) =>
    (await import("../../chaos_faults.ts")).chaosLinks(cluster, { groups: side, oneWay, condition: { cut: true } }),
});
