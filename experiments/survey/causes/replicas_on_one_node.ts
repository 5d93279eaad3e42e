import type { Cause } from "../weakness.ts";
import { together } from "./_placement.ts";

export const replicasOnOneNode: Cause = {
  name: "replicas on one node",
  meaning: "One node can hold all replicas of a workload.",
  checks: { node: "workload" },
  explains: {
    "down": ({ evidence }, scene) => evidence.loss.kind === "zone" ? undefined : together(evidence, scene),
  },
};
