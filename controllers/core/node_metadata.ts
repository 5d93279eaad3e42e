import type { Node } from "../../api/gen/types.ts";
import { betaPlatformLabels } from "../../api/node_selector.ts";
import { nodes } from "../../api/resources.ts";
import { type Decision, makeDecision } from "./action.ts";

/** The number of seconds for which a kubelet may cache Secrets and ConfigMaps. */
const ttlAnnotation = "node.alpha.kubernetes.io/ttl";

/** The ranges overlap for hysteresis, so that a cluster at a boundary does not keep rewriting its nodes. */
const ttlSteps = [
  { seconds: 0, fromNodes: 0, toNodes: 100 },
  { seconds: 15, fromNodes: 90, toNodes: 500 },
  { seconds: 30, fromNodes: 450, toNodes: 1_000 },
  { seconds: 60, fromNodes: 900, toNodes: 2_000 },
  { seconds: 300, fromNodes: 1_800, toNodes: Infinity },
];

/** @see kubernetes pkg/controller/ttl */
export function nextTtlSeconds(before: number, nodeCount: number): number {
  const fitting = ttlSteps.filter(({ fromNodes, toNodes }) => fromNodes <= nodeCount && nodeCount <= toNodes);
  return Math.min(Math.max(before, fitting[0]?.seconds ?? 0), fitting.at(-1)?.seconds ?? 0);
}

/** Sets a node's TTL annotation and the deprecated beta `os` and `arch` labels that old manifests select on. */
export function reconcileNodeMetadata(node: Readonly<Node>, ttlSeconds: number): Decision {
  const { labels: before = {}, annotations = {} } = node.metadata ?? {};
  const labels = Object.entries(betaPlatformLabels(before)).filter(([name, value]) => before[name] !== value);
  if (labels.length === 0 && annotations[ttlAnnotation] === String(ttlSeconds)) return makeDecision([]);
  const metadata = {
    annotations: { [ttlAnnotation]: String(ttlSeconds) },
    ...(labels.length === 0 ? {} : { labels: Object.fromEntries(labels) }),
  };
  return makeDecision([{ kind: "patch", info: nodes, object: node, patch: { metadata }, anyVersion: true }]);
}
