/** Decides which losses of one set of workloads must have the same outcome. */
import { getPath } from "../../api/json_value.ts";
import { sortedJson } from "../../api/pods.ts";
import { zoneAt, zoneLabel } from "../../cluster/model/mod.ts";
import type { ClusterDescription } from "../engine/file/types.ts";
import { nodesOf } from "../engine/input/configured_nodes.ts";
import type { PodRow } from "../engine/recording/rows.ts";
import type { Loss } from "./losses.ts";

const hostLabel = "kubernetes.io/hostname";

export interface Placement {
  readonly cluster: ClusterDescription;
  /** The pods at the instant of the loss. */
  readonly pods: readonly PodRow[];
  readonly leaders: readonly string[];
}

/** Returns a function whose text is the same for two losses of a kind that take the same from the cluster. */
export function lossSignatures({ cluster, pods, leaders }: Placement): (loss: Loss) => string {
  const { request } = cluster;
  const podsByNode = Map.groupBy(pods, ({ node }) => node);
  const nodes = nodesOf(request).map(({ metadata: { name = "", labels = {} } = {} }) => {
    const { [hostLabel]: _host, [zoneLabel]: zone, ...pool } = labels;
    const own = podsByNode.get(name)?.map(podText);
    return { name, zone, content: sortedJson([pool, own?.sort() ?? []]) };
  });
  const contentOf = (zone: string | undefined) =>
    nodes.filter((each) => each.zone === zone).map(({ content }) => content).sort();
  const rolesOf = (number: number) =>
    leaders.filter((name) => name.endsWith(`-${number}`)).map((name) => name.replace(/-\d+$/, "")).sort().join();
  const controlPlanes = Array.from({ length: request.controlPlanes }, (_, i) => i);
  // Then a replacement's choice of nodes depends on what else the zone holds.
  const dependsOnZones = cluster.restored.some(({ object }) =>
    sortedJson(getPath(object, "spec") ?? {}).includes(zoneLabel)
  );
  return ({ kind, place }) => {
    if (kind === "control-plane") return rolesOf(Number(/\d+$/.exec(place)));
    if (kind === "zone") {
      const roles = controlPlanes.filter((i) => zoneAt({ zones: request.zones ?? 0 }, i) === place).map(rolesOf).sort();
      return JSON.stringify([roles, contentOf(place)]);
    }
    const node = nodes.find(({ name }) => name === place);
    return JSON.stringify([node?.content, dependsOnZones ? contentOf(node?.zone) : []]);
  };
}

/** The API copies a node's zone into the labels of its pods, which must not tell equal pods apart. */
function podText({ namespace, labels: { [zoneLabel]: _zone, ...labels }, isReady, isTerminating }: PodRow): string {
  return sortedJson([namespace, labels, isReady, isTerminating]);
}
