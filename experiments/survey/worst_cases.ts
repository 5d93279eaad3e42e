/** Chooses the losses that depend on where the pods are: the worst placements, and the worst order of an upgrade. */
import type { Pod } from "../../api/gen/types.ts";
import { standbysOf, type SurveyedService, type Workload } from "./application.ts";
import type { Subject } from "./input.ts";
import type { Loss } from "./losses.ts";
import { type Amounts, fits, less, requestsOf, sum, type SurveyNode, zonesOf } from "./nodes.ts";
import { type Domain, prefersSpread } from "./preferences.ts";
import type { SavedState } from "./saved_state.ts";

/** An upgrade drains this many nodes at a time, and needs one more node than that. */
export const upgradeWidth = 2;
/** An upgrade is followed through this many nodes. */
export const upgradedMax = 12;

/** Returns losses that first gather workloads in the lost place. Workloads share one as far as the place has room. */
export function worstPlacementsOf(subject: Subject, state: SavedState, workloads: readonly Workload[]): Loss[] {
  const domains: Domain[] = zonesOf(state.nodes).length > 1 ? ["node", "zone"] : ["node"];
  const judged = new Set(workloads);
  const servicesOf = new Map<Workload, SurveyedService[]>();
  for (const service of subject.application.services) {
    for (const workload of service.workloads) servicesOf.getOrInsert(workload, []).push(service);
  }
  return domains.flatMap((domain) => {
    const nodesByPlace = Map.groupBy(
      state.nodes.filter(({ isCordoned }) => !isCordoned),
      (node) => placeOf(node, domain),
    );
    // The stand-in cluster holds only the workloads of a run.
    const roomOf = (place: string) =>
      sum(
        (nodesByPlace.get(place) ?? []).map(({ name, allocatable }) =>
          subject.hasRealNodes ? less(allocatable, state.takenOn(name)) : allocatable
        ),
      );
    const batches = new Map<string, { readonly workloads: string[]; room: Amounts }[]>();
    const gathered = new Set<Workload>();
    for (const workload of workloads) {
      if (gathered.has(workload)) continue;
      // Workloads that stand in for each other must be apart as the replicas of one must.
      const members = [workload, ...standbysOf(workload, servicesOf.get(workload) ?? [])].filter((each) =>
        each.replicas && judged.has(each)
      );
      for (const each of members) gathered.add(each);
      const pods = members.flatMap((each) => state.podsOf(each));
      const placeOfPod = (pod: Pod) => placeOf(state.nodeOf(pod), domain);
      const own = [...new Set(pods.map(placeOfPod))].sort();
      // A workload that lacks ready pods now would not start anew either.
      if (members.some((each) => state.readyPodsOf(each).length !== each.replicas)) continue;
      if (own.length < 2 || prefersSpread(workload, domain, state.nodes)) continue;
      // Gathering in a zone of one node would override a preference for different nodes.
      const nodesNeeded = domain === "zone" && prefersSpread(workload, "node", state.nodes) ? 2 : 1;
      const neededIn = (place: string) =>
        requestsOf(pods.filter((pod) => !subject.hasRealNodes || placeOfPod(pod) !== place));
      const open = own.filter((each) => each !== "" && (nodesByPlace.get(each)?.length ?? 0) >= nodesNeeded);
      const place = open.find((each) => fits(neededIn(each), roomOf(each))) ?? open[0];
      if (place === undefined) continue;
      const needed = neededIn(place);
      const ofPlace = batches.getOrInsert(place, []);
      const batch = ofPlace.find(({ room }) => fits(needed, room)) ?? { workloads: [], room: roomOf(place) };
      if (batch.workloads.length === 0) ofPlace.push(batch);
      batch.workloads.push(...members.map(({ name }) => name));
      batch.room = less(batch.room, needed);
    }
    return [...batches].flatMap(([place, own]) =>
      own.map(({ workloads }): Loss => ({
        name: `loss of ${place} in the worst placement`,
        kind: domain,
        place,
        workloads,
        isWorstPlacement: true,
      }))
    );
  });
}

function placeOf(node: SurveyNode | undefined, domain: Domain): string {
  return (domain === "node" ? node?.name : node?.zone) ?? "";
}

/** Returns upgrades that begin with the nodes that hold most of a workload's pods. Workloads share one where they can. */
export function upgradesOf(state: SavedState, workloads: readonly Workload[]): Loss[] {
  const names = state.nodes.filter(({ isCordoned }) => !isCordoned).map(({ name }) => name);
  if (names.length <= upgradeWidth) return [];
  const open = new Set(names);
  const upgrades: { readonly first: readonly string[]; readonly hosts: Set<string>; readonly workloads: string[] }[] =
    [];
  for (const workload of workloads.filter(({ replicas }) => (replicas ?? 0) > 1)) {
    const byNode = Map.groupBy(state.podsOf(workload), ({ spec }) => spec?.nodeName ?? "");
    const countOn = (nodes: readonly string[]) =>
      nodes.reduce((total, name) => total + (byNode.get(name)?.length ?? 0), 0);
    const hosts = [...byNode.keys()].filter((name) => open.has(name)).sort()
      .sort((a, b) => countOn([b]) - countOn([a]));
    if (hosts.length === 0) continue;
    const first = [...new Set([...hosts, ...names.slice(0, upgradeWidth)])].slice(0, upgradeWidth).sort();
    const upgrade = upgrades.find((each) => countOn(each.first) === countOn(first)) ??
      { first, hosts: new Set<string>(), workloads: [] };
    if (upgrade.workloads.length === 0) upgrades.push(upgrade);
    upgrade.workloads.push(workload.name);
    for (const host of hosts) upgrade.hosts.add(host);
  }
  return upgrades.map(({ first, hosts, workloads }) => {
    const order = [...new Set([...first, ...names.length > upgradedMax ? hosts : names])].slice(0, upgradedMax);
    const waves = [...Map.groupBy(order, (_, i) => Math.floor(i / upgradeWidth)).values()];
    return { name: `upgrade that begins with ${first.join(" and ")}`, kind: "upgrade", place: "", workloads, waves };
  });
}
