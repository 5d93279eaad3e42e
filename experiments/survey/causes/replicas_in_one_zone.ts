import { spread } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { together } from "./_placement.ts";

export const replicasInOneZone: Cause = {
  name: "replicas in one zone",
  meaning: "One zone can hold all replicas of a workload.",
  checks: { zone: "workload" },
  explains: {
    "down": ({ evidence }, scene) => evidence.loss.kind === "zone" ? together(evidence, scene) : undefined,
    "fills zone": ({ workload, evidence: { loss, before, lowest } }, scene) => ({
      // Only the size of the stand-in zone kept a replica outside, and a larger zone could hold them all.
      severity: "warning",
      explanation: `Nothing keeps its replicas in different zones. The scheduler put ${before - lowest} of ${before} ` +
        `in ${loss.place}, which has only ${scene.nodes.filter(({ zone }) => zone === loss.place).length} nodes here.`,
      remedy: spread(workload, scene),
    }),
  },
};
