import { namesIn } from "../../cluster/host/faults/mod.ts";
import type { ClusterView } from "../engine/driver/cluster_view.ts";
import type { Timeline } from "../engine/driver/timeline.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import type { Narrator } from "./narrator.ts";

interface Listeners {
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly narrator: Narrator;
}

/** Reads the cluster's faults and the state of its store once, and passes on what has changed. */
export async function narrateFaults(subject: Subject, { view, timeline, narrator }: Listeners): Promise<undefined> {
  const { cluster, platform } = subject;
  const [{ table }, states] = await Promise.all([
    subject.changeFaults(null),
    cluster.states({ withLeases: false }),
  ]);
  if (table.version >= view.faults.version) view.faults = table;
  for (const [event, { owner, targets }] of narrator.faults(platform.clock.monotonic(), view.faults.faults)) {
    // A step of the tour adds its own faults to the timeline.
    if (!owner.startsWith("experiment-")) timeline.add(event, targets[0] ?? "", "");
  }
  const stopped = namesIn(view.faults, "component", "down", "off", "paused");
  const members = cluster.instances.filter(({ kind }) => kind === "store").map(({ name }) => name);
  const running = members.filter((name) => !stopped.has(name));
  const leaders = states.filter(({ name, role }) => running.includes(name) && role === "leader");
  const leader = leaders.length === 1 ? leaders[0]?.name ?? "" : "";
  narrator.store(platform.clock.monotonic(), { leader, running: running.length, members: members.length });
}
