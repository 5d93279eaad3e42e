/** Chooses the losses that depend on where the pods are: the worst placements, and the worst order of an upgrade. */
import type { PersistentVolumeClaim, Pod, StatefulSet } from "../../../api/gen/types.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { requestsOf, resourcesOf, sumOf } from "../../model/amounts.ts";
import { cordoned } from "../../model/placement/drain.ts";
import type { Evidence } from "../evidence.ts";
import { namedOfKind, type Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { type SurveyNode, zonesOf } from "../input/nodes.ts";
import { isJob, whyQuorum } from "../input/workloads.ts";
import type { Loss } from "../losses.ts";
import { standingObstacles } from "../obstacles.ts";
import { type Domain, prefersSpread } from "../preferences.ts";
import type { ClusterAtRest } from "./model.ts";

/** An upgrade drains this many nodes at a time, and needs one more node than that. */
export const upgradeWidth = 2;
/** An upgrade is followed through this many nodes. */
export const upgradedMax = 12;
/** This is the kubelet's default limit. */
const podsPerNode = 110;

function placeOf({ name, zone }: SurveyNode, domain: Loss["kind"]): string {
  return domain === "node" ? name : zone;
}

/** Returns a loss for each place in which some workloads are gathered first: the one of theirs that has most room. */
export function worstPlacementsOf(model: ClusterAtRest, workloads: readonly Workload[]): Loss[] {
  const { simulation, scene: { nodes, hostsOf } } = model;
  const domains: Domain[] = zonesOf(nodes).length > 1 ? ["node", "zone"] : ["node"];
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const freeCpuOf = ({ name, object }: SurveyNode) =>
    (resourcesOf(object)["cpu"] ?? 0) -
    (sumOf(simulation.podsOn([name]).map(({ pod }) => requestsOf(pod)))["cpu"] ?? 0);
  return domains.flatMap((domain) => {
    const open = Map.groupBy(nodes.filter(({ isOpen }) => isOpen), (node) => placeOf(node, domain));
    const room = new Map([...open].map(([place, own]) => [place, own.reduce((sum, node) => sum + freeCpuOf(node), 0)]));
    const gathered = new Map<string, string[]>();
    for (const workload of workloads.filter((each) => each.replicas && !isJob(each))) {
      // Workloads that stand in for each other must be apart as the replicas of one must.
      const members = [workload, ...workload.standbys];
      // A workload that lacks ready pods now would not start anew either.
      if (members.some((each) => hostsOf(each).length !== each.replicas) || prefersSpread(workload, domain, nodes)) {
        continue;
      }
      const hosts = members.flatMap(hostsOf).flatMap((name) => byName.get(name) ?? []);
      const own = [...new Set(hosts.map((node) => placeOf(node, domain)))].sort();
      // Gathering in a zone of one node would override a preference for different nodes.
      const needed = domain === "zone" && prefersSpread(workload, "node", nodes) ? 2 : 1;
      const [place] = own.filter((each) => each !== "" && (open.get(each)?.length ?? 0) >= needed)
        .sort((a, b) => (room.get(b) ?? 0) - (room.get(a) ?? 0));
      const isPossible = domain === "zone" || hosts.length <= podsPerNode;
      if (place !== undefined && own.length > 1 && isPossible) gathered.getOrInsert(place, []).push(workload.name);
    }
    return [...gathered].map(([place, workloads]): Loss => (
      { name: `loss of ${place} in the worst placement`, kind: domain, place, workloads, isWorstPlacement: true }
    ));
  });
}

/** Starts each workload again while only the place of its loss takes pods, and counts the pods that the scheduler puts there. */
export function gather(model: ClusterAtRest, losses: readonly Loss[]): Promise<Map<Loss, Evidence[]>> {
  const { simulation, scene: { nodes } } = model;
  const byName = new Map(model.workloads.map((each) => [each.name, each]));
  const boundClaims = boundClaimsOf(model.scene.subject);
  const originals = new Map(simulation.nodes);
  return simulation.trial(async () => {
    const results = new Map<Loss, Evidence[]>();
    for (const { name } of losses.length > 0 ? nodes : []) simulation.changeNode(name, cordoned);
    for (const loss of losses) {
      const inside = new Set(nodes.filter((node) => placeOf(node, loss.kind) === loss.place).map(({ name }) => name));
      await simulation.trial(async () => {
        for (const name of inside) simulation.changeNode(name, () => must(originals.get(name), "it is a node"));
        for (const workload of loss.workloads?.flatMap((name) => byName.get(name) ?? []) ?? []) {
          results.getOrInsert(loss, []).push(
            await simulation.trial(() => gatherOne(model, loss, workload, { inside, boundClaims })),
          );
        }
      });
    }
    return results;
  });
}

/** Returns the keys of the claims that have a volume before the manifests are installed. */
function boundClaimsOf({ given, updates }: SurveySubject): Set<string> {
  const claims = namedOfKind<PersistentVolumeClaim>(given, "PersistentVolumeClaim")
    .filter(({ object }) => object.spec?.volumeName);
  // A dump may lack the claims of its running pods.
  const running = [...updates?.values() ?? []].flatMap(({ pods }) => pods).filter(({ spec }) => spec?.nodeName);
  return new Set([
    ...claims.map(({ namespace, object }) => `${namespace}/${object.metadata?.name}`),
    ...running.flatMap(claimKeysOf),
  ]);
}

async function gatherOne(
  model: ClusterAtRest,
  loss: Loss,
  workload: Workload,
  { inside, boundClaims }: { readonly inside: ReadonlySet<string | null>; readonly boundClaims: ReadonlySet<string> },
): Promise<Evidence> {
  const { simulation, scene: { subject } } = model;
  const [own = [], ...ofStandbys] = [workload, ...workload.standbys].map((member) =>
    model.podsOf(member).filter((pod) => model.ready.has(pod)).map((state) => {
      if (inside.has(state.node)) return state;
      simulation.end(state);
      // The volumes that the manifests add are not made yet, and so follow their pods.
      const pod = subject.isRunning ? state.pod : withoutOwnClaims(state.pod, member, boundClaims);
      return simulation.addWaiting({ ...state.source, pod });
    })
  );
  await simulation.settle({ keepsOrdinals: false });
  const before = own.length;
  const hosts = own.map(({ node }) => node).filter((node) => inside.has(node));
  const lowest = before - hosts.length;
  const isServed = lowest > 0 || ofStandbys.flat().some(({ node }) => !inside.has(node));
  const fillsZone = loss.kind === "zone" && !subject.hasRealNodes && lowest > 0 && hosts.length > 1 &&
    new Set(hosts).size === inside.size && whyQuorum(workload) === undefined && !hasZoneRule(workload);
  // The pods have just come from other nodes, and so are taken to find those again unless their disks hold them back.
  const ifDeleted = { after: loss.kind === "zone" && workload.disks.length > 0 ? lowest : before, obstacle: null };
  const waits = workload.object.kind === "StatefulSet";
  const ending = waits ? { after: lowest, obstacle: standingObstacles.terminating } : ifDeleted;
  return { loss, workload, before, spared: lowest, lowest, isServed, ...ending, ifDeleted, refusals: [], fillsZone };
}

function hasZoneRule({ template }: Workload): boolean {
  return /"topologyKey":"[^"]*\/zone"/.test(JSON.stringify(template.spec));
}

/** Returns a StatefulSet's pod without the volumes that each replica gets for itself. @param kept the keys of claims that stay */
export function withoutOwnClaims(pod: Readonly<Pod>, { object, namespace }: Workload, kept?: ReadonlySet<string>): Pod {
  // The cast is safe, because the other kinds lack the field.
  const names = new Set((object as StatefulSet).spec?.volumeClaimTemplates?.map(({ metadata }) => metadata?.name));
  const volumes =
    pod.spec?.volumes?.filter(({ name, ephemeral, persistentVolumeClaim: claim }) =>
      !ephemeral && (!names.has(name) || kept?.has(`${namespace}/${claim?.claimName}`))
    ) ?? [];
  return { ...pod, spec: { containers: [], ...pod.spec, volumes } };
}

/** Returns upgrades that begin with the nodes that hold most of a workload's pods. */
export function upgradesOf({ scene: { nodes, hostsOf } }: ClusterAtRest, workloads: readonly Workload[]): Loss[] {
  const names = nodes.filter(({ isOpen }) => isOpen).map(({ name }) => name);
  if (names.length <= upgradeWidth) return [];
  const open = new Set(names);
  const plans = workloads.filter((each) => (each.replicas ?? 0) > 1 && !isJob(each)).flatMap((workload) => {
    const byNode = Map.groupBy(hostsOf(workload).filter((name) => open.has(name)).sort(), (name) => name);
    const hosts = [...byNode].sort(([, a], [, b]) => b.length - a.length).map(([name]) => name);
    const first = [...new Set([...hosts, ...names.slice(0, upgradeWidth)])].slice(0, upgradeWidth).sort();
    return hosts.length === 0 ? [] : { workload, first, hosts };
  });
  return [...Map.groupBy(plans, ({ first }) => first.join(" and "))].map(([text, own]) => {
    const later = names.length > upgradedMax ? own.flatMap(({ hosts }) => hosts) : names;
    const order = [...new Set([...own[0]?.first ?? [], ...later])].slice(0, upgradedMax);
    const waves = [...Map.groupBy(order, (_, i) => Math.floor(i / upgradeWidth)).values()];
    const workloads = own.map(({ workload }) => workload.name);
    return { name: `upgrade that begins with ${text}`, kind: "upgrade", place: "", workloads, waves };
  });
}
