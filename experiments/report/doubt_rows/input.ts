/** The assumptions about manifests and dumps. */
import type { AssumptionCode } from "../../objects/assumption.ts";
import { type DoubtRow, harmless } from "./row.ts";

export const ofInput = {
  "webhook-left-out": {
    meaning: "A webhook on objects that the run writes was left out, since its pods are simulated.",
  },
  "extension-left-out": { meaning: "A custom resource, CRD or APIService of an `apply` step was left out." },
  "network-policy-ignored": {
    meaning: "A NetworkPolicy of a step, or one that admits nobody, did not apply to the requests.",
  },
  "gates-opened": { meaning: "The scheduling or readiness gates of a measured workload count as passed." },
  "scheduler-replaced": { meaning: "The default scheduler placed a measured workload that names another one." },
  "object-refused": { meaning: "An object of the dump was left out, because this version of Kubernetes refuses it." },
  "dump-incomplete": { meaning: "The dump lacks a kind or a namespace, or its user may not list one." },
  "input-as-read": { meaning: "The input was read as kubectl or Helm would read it.", harmless: harmless.chosen },
  "stand-in": { meaning: "A missing object, driver, address or node got a stand-in.", harmless: harmless.standIn },
  "dump-adapted": { meaning: "An object of the dump was completed or simplified.", harmless: harmless.standIn },
  "pods-simulated": {
    meaning: "Simulated pods run no hook, mount nothing and have no load.",
    harmless: harmless.chosen,
  },
} as const satisfies Record<AssumptionCode, DoubtRow>;
