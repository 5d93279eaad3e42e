import type { SchedulerNode, SchedulerPlugin } from "../../mod.ts";

function priceOf({ node }: SchedulerNode): number {
  return Math.max(0, Number(node.metadata?.annotations?.["example.com/price"]) || 0);
}

/** Keeps pods off nodes that cost too much, and prefers the cheapest of the others. */
export default ({ limit = "10" }): SchedulerPlugin => ({
  filter: (_pod, node) => priceOf(node) > Number(limit) ? `node(s) cost more than ${limit}` : null,
  score: (_pod, node) => 100 / (1 + priceOf(node)),
});
