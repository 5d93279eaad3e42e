/** Tells of the faults that begin and end, whoever injects them. */
import { type Fault, lostNodesOf, namesIn } from "../../cluster/host/faults/mod.ts";
import { zoneAt } from "../../cluster/model/mod.ts";
import type { ClusterView } from "../engine/observers/cluster_view.ts";
import type { Timeline } from "../engine/observers/timeline.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { nameOf, type Narrator } from "./narrator.ts";

interface Listeners {
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly narrator: Narrator;
}

/** Passes on how the view's table of faults has changed since the last call. */
export function narrateFaults({ cluster, platform }: Subject, { view, timeline, narrator }: Listeners): void {
  const stillAffected = (ended: Fault) => affectedPartsOf(nameOf(ended), view, cluster);
  const changes = narrator.faults(platform.clock.monotonic(), view.faults.faults, stillAffected);
  for (const [event, { owner, targets }] of changes) {
    // A step of the tour adds its own faults to the timeline.
    if (!owner.startsWith("experiment-")) timeline.add(event, targets[0] ?? "", "");
  }
}

/** Returns those of a target, its nodes and its components that a present fault affects. */
function affectedPartsOf(target: string, view: ClusterView, { spec, instances }: Subject["cluster"]): string[] {
  const zoneOf = ({ worker, number }: typeof instances[number]) =>
    worker === null ? zoneAt(spec, number) : view.zoneOf(worker.node);
  const own = instances.filter((each) => [each.name, each.worker?.node, zoneOf(each)].includes(target));
  const aimedAt = new Set(view.faults.faults.map(nameOf));
  const lostNodes = lostNodesOf(view.faults, instances);
  const stopped = namesIn(view.faults, "component");
  const affected = own.flatMap((each) => {
    const place = each.worker?.node ?? each.name;
    const isAffected = stopped.has(each.name) || lostNodes.has(place) || aimedAt.has(place) ||
      aimedAt.has(zoneOf(each) ?? "");
    return isAffected ? [place] : [];
  });
  // Nodes come first, because a room knows them better than the components.
  const nodes = affected.filter((name) => view.nodes.get(name) !== undefined);
  return aimedAt.has(target) ? [target] : nodes.length > 0 ? nodes : affected;
}
