import { sentenceOf } from "../../capacity/portable.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";

export const controlPlaneLost: Cause = {
  name: "control plane lost",
  meaning: "One loss takes the cluster's own control plane, so that no pod is replaced.",
  checks: {},
  explains: {
    "control plane lost": ({ remark }) => ({
      // The verdict is unknown if the dump does not show where etcd runs.
      severity: remark.verdict === "unknown" ? "warning" : "error",
      explanation: sentenceOf(remark),
      remedy: advice("Keep three control-plane nodes and their pods ready in different zones, or list it in --accept."),
    }),
  },
};
