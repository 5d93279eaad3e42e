import { counted } from "../../report/text.ts";
import type { Evidence } from "../evidence.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause, Diagnosis } from "../weakness.ts";

export const preempted: Cause = {
  name: "preempted",
  meaning: "Pods of a higher priority take the room of a workload's pods.",
  checks: { node: "workload" },
  explains: {
    "down": ({ evidence }) => ofLoss(evidence, 1),
    "too few": ({ evidence, needs }) => ofLoss(evidence, needs),
    "displaced"({ before, after }, { subject: { isRunning } }) {
      const [event, rivals] = isRunning
        ? ["the pending pods are scheduled", "those"]
        : ["the manifests are installed", "the manifests' pods"];
      return {
        severity: "error",
        explanation: `It has ${after} of its ${counted(before, "ready pod")} once ${event}.`,
        remedy: advice(`Add nodes, or lower the priority of ${rivals}.`),
      };
    },
  },
};

/** Preemption is to blame if the pods outside the lost place would have been enough. */
function ofLoss({ loss, preemptedBy, spared, lowest }: Evidence, needs: number): Diagnosis | undefined {
  if (preemptedBy === undefined || spared < needs) return undefined;
  return {
    // A scaling depends on the load, and an upgrade can drain fewer nodes at a time.
    severity: loss.kind === "scale" || loss.kind === "upgrade" ? "warning" : "error",
    explanation: `The new pods of ${preemptedBy.name} have a higher priority, and preempt ${
      spared - lowest
    } of its pods.`,
    remedy: advice("Add nodes, or give it the same priority."),
  };
}
