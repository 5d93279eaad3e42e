/** Lists the pods or nodes among which `one-of/` and the nemesis choose. */
import type { Pod } from "../../../api/gen/types.ts";
import { lostNodesOf, resolveTargets } from "../../../cluster/host/faults/mod.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import { parseGroup, randomTarget } from "../experiment_file/references.ts";
import { type ClusterView, isClientPod } from "../observers/cluster_view.ts";
import type { Subject } from "../subjects/subject.ts";
import { nodeNamesOf } from "./step_targets.ts";

export interface GroupMember {
  /** Such as `pod/default/db-0` or `node/worker-1`. */
  readonly target: string;
  readonly node: string;
  /** It is absent if the member is the node. */
  readonly pod?: Readonly<Pod>;
}

export interface GroupScene {
  readonly subject: Pick<Subject, "cluster">;
  readonly view: ClusterView;
}

/** Returns the members that run now, in the order of their names. Client pods are none. */
export async function membersOf(
  group: string,
  namespace: string,
  { subject: { cluster }, view }: GroupScene,
): Promise<GroupMember[]> {
  const { ofNodes, words, object } = parseGroup(group, namespace);
  const selected = object
    ? []
    : await resolveTargets(words, cluster, { namespace, kindMeans: "all", isStanding: true });
  const uids = new Set(selected.flatMap(({ pods }) => pods.map(({ uid }) => uid)));
  const pods = (object ? view.podsOf(object) : view.pods.list().filter(({ metadata }) => uids.has(metadata?.uid ?? "")))
    .filter((pod) => !isClientPod(pod) && view.runningSince(pod, pod.spec?.containers[0]?.name ?? "") !== undefined)
    .map((pod) => ({
      target: `pod/${pod.metadata?.namespace}/${pod.metadata?.name}`,
      node: pod.spec?.nodeName ?? "",
      pod,
    }));
  const nodes = new Set([...nodeNamesOf(selected), ...ofNodes ? pods.map(({ node }) => node) : []]);
  const lost = lostNodesOf(view.faults, cluster.instances);
  return [...[...nodes].map((node) => ({ target: `node/${node}`, node })), ...ofNodes ? [] : pods]
    .filter(({ node }) => !lost.has(node)).sort((a, b) => a.target < b.target ? -1 : 1);
}

/**
 * Replaces each `one-of/` of pods or nodes in the sides of a step, each with another member.
 * @param draw returns a random integer below `bound` @throws CliError
 */
export async function chooseMembers(
  sides: readonly string[],
  namespace: string,
  scene: GroupScene,
  draw: (bound: number) => number,
): Promise<string[]> {
  const names: string[] = [];
  for (const [whole, group = ""] of sides.flatMap((words) => [...words.matchAll(randomTarget)])) {
    const members = (await membersOf(group, namespace, scene)).filter(({ target }) => !names.includes(target));
    const chosen = members[draw(Math.max(1, members.length))];
    if (chosen === undefined) {
      throw notReadyError(`${whole} selects nothing ${names.length > 0 ? "else " : ""}that runs`);
    }
    names.push(chosen.target);
  }
  return sides.map((words) =>
    words.replace(randomTarget, () => names.shift() ?? "").replace(/\bnode-of\/node\//g, "node/")
  );
}
