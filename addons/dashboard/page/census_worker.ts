/** The web worker that watches all nodes and pods and posts the changed cells to the page. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { type Cell, Census } from "../core/census.ts";
import { session } from "./data/api.ts";
import { follow } from "./data/follow.ts";
import { corePath } from "./data/kinds.ts";

export interface CensusOrder {
  readonly session: string;
  readonly namespace: string;
  readonly at: number | null;
}

export interface CensusNews {
  readonly cells: readonly Cell[];
  /** The error for each resource: null while loading, "" if there is none. */
  readonly errors: Record<"nodes" | "pods", string | null>;
  /** The number of pod changes in the last second. */
  readonly changesPerSecond: number;
}

const newsMs = 200;

onmessage = ({ data: { namespace, at, ...order } }: MessageEvent<CensusOrder>) => {
  session.id = order.session;
  const census = new Census();
  const errors: CensusNews["errors"] = { nodes: null, pods: null };
  // This signal never aborts, because the page terminates the whole worker.
  const { signal } = new AbortController();
  let [changes, changesPerSecond, countedAt, lastPosted] = [0, 0, performance.now(), ""];

  function postChanges(): void {
    const [cells, rest] = [census.takeChanged(), { errors, changesPerSecond }];
    if (cells.length > 0 || lastPosted !== JSON.stringify(rest)) postMessage({ cells, ...rest } satisfies CensusNews);
    lastPosted = JSON.stringify(rest);
  }

  void follow<Node>({ path: corePath("nodes"), at }, {
    reset: () => census.forgetNodes(),
    put: (node, isGone) => census.node(node, isGone),
    settled: (error) => errors.nodes = error,
  }, signal);
  void follow<Pod>({ path: corePath("pods", { namespace }), at }, {
    reset() {
      census.forgetPods();
      errors.pods = null;
    },
    put(pod, isGone) {
      census.pod(pod, isGone);
      if (errors.pods !== null) changes++;
    },
    settled: (error) => errors.pods = error,
  }, signal);
  setInterval(postChanges, newsMs);
  setInterval(() => {
    const now = performance.now();
    [changesPerSecond, changes, countedAt] = [changes * 1000 / (now - countedAt), 0, now];
  }, 1000);
};
