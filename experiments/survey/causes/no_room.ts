import { counted } from "../../report/text.ts";
import type { Obstacle } from "../obstacles.ts";
import { advice } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";
import { shortText } from "./_sentences.ts";

export const noRoom: Cause = {
  name: "no room",
  meaning: "The remaining nodes have no room for the lost pods.",
  checks: { node: "workload" },
  explains: {
    "short"(damage, { subject }) {
      const { obstacle, evidence: { loss } } = damage;
      if (obstacle?.kind !== "room" && obstacle?.kind !== "no node") return undefined;
      const usual = obstacle.kind === "room"
        ? "Add nodes, lower its requests, or give it a higher priority than other pods."
        : "Add a spare node that it may run on. To survive the loss of a zone, that node must be in another zone.";
      // A workload that is tied to the lost place has chosen so, and its outage is a finding of its own.
      const isCertain = obstacle.kind === "room" && subject.hasRealNodes && loss.kind !== "upgrade";
      return {
        severity: isCertain ? "error" : "warning",
        explanation: shortText(damage) + newNodesText(obstacle),
        remedy: advice(
          obstacle.newNodes === undefined
            ? usual
            : "Keep that room free with placeholder pods, or list it in --accept if the pools may grow and the wait is tolerable.",
        ),
      };
    },
  },
};

function newNodesText({ newNodes }: Obstacle): string {
  if (newNodes === undefined) return "";
  const counts = [...newNodes].map(([pool, count]) => `${counted(count, "node")} to the pool ${pool}`);
  return ` For the pods of this loss, the cluster's autoscaler must add ${counts.join(" and ")}.`;
}
