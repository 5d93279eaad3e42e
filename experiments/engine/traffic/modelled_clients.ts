/** Chooses the node through which a modelled request arrives, which traffic policies and topology hints depend on. */
import type { Prng } from "../../../base/prng.ts";
import type { ApplicationTraffic } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { Backend, Frontend, ServiceModel } from "./service_model.ts";

export interface ModelledClientContext {
  readonly view: ClusterView;
  readonly model: ServiceModel;
  readonly random: Prng;
  /** The time of the request. */
  readonly atMs: number;
}

/** Returns the backends that the proxy of the request's node chooses among. */
export function backendsVia(
  { via, namespace, target, port }: ApplicationTraffic,
  frontend: Frontend,
  { view, model, random, atMs }: ModelledClientContext,
): readonly Backend[] {
  const byNode = via === "nodes" ? frontend.internalByNode : via === "load-balancer" ? frontend.externalByNode : null;
  if (byNode === null) return frontend.backends;
  // Clients leave a node that is lost or drained, whereas a load balancer knows only its last health checks.
  const checked = via === "nodes" ? null : model.frontend(namespace, target, port, atMs - limits.healthCheckLagMs);
  const nodes = [...checked?.externalByNode ?? byNode].filter(([name, backends]) =>
    via === "nodes"
      ? !view.isStopped(name) && !view.nodes.get(name)?.spec?.unschedulable
      : backends.some(({ isReady }) => isReady)
  );
  const [node] = nodes[random.int(Math.max(1, nodes.length))] ?? [];
  return node === undefined ? frontend.backends : byNode.get(node) ?? [];
}
