/** The web worker that watches all nodes and pods and posts the changed cells to the page. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { type HeatMapCell, NodeUsageTracker } from "../core/census.ts";
import { session } from "./data/api.ts";
import { listAndWatch } from "./data/follow.ts";
import { corePath } from "./data/kinds.ts";

export interface UsageRequest {
  readonly session: string;
  readonly namespace: string;
  readonly at: number | null;
}

export interface UsageUpdate {
  readonly cells: readonly HeatMapCell[];
  /** The error for each resource: null while loading, "" if there is none. */
  readonly errors: Record<"nodes" | "pods", string | null>;
  readonly changesPerSecond: number;
}

const updateIntervalMs = 200;

onmessage = ({ data: { namespace, at, ...order } }: MessageEvent<UsageRequest>) => {
  session.id = order.session;
  const tracker = new NodeUsageTracker();
  const errors: UsageUpdate["errors"] = { nodes: null, pods: null };
  // This signal never aborts, because the page terminates the whole worker.
  const { signal } = new AbortController();
  let changes = 0;
  let changesPerSecond = 0;
  let countedAt = performance.now();
  let lastPosted = "";

  function postChanges(): void {
    const cells = tracker.takeChanged();
    const rest = { errors, changesPerSecond };
    if (cells.length > 0 || lastPosted !== JSON.stringify(rest)) postMessage({ cells, ...rest } satisfies UsageUpdate);
    lastPosted = JSON.stringify(rest);
  }

  void listAndWatch<Node>({ path: corePath("nodes"), at }, {
    reset: () => tracker.forgetNodes(),
    put: (node, isGone) => tracker.node(node, isGone),
    settled: (error) => errors.nodes = error,
  }, signal);
  void listAndWatch<Pod>({ path: corePath("pods", { namespace }), at }, {
    reset() {
      tracker.forgetPods();
      errors.pods = null;
    },
    put(pod, isGone) {
      tracker.pod(pod, isGone);
      if (errors.pods !== null) changes++;
    },
    settled: (error) => errors.pods = error,
  }, signal);
  setInterval(postChanges, updateIntervalMs);
  setInterval(() => {
    const now = performance.now();
    changesPerSecond = changes * 1000 / (now - countedAt);
    changes = 0;
    countedAt = now;
  }, 1000);
};
