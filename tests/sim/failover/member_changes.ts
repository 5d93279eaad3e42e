/** An operator adds, promotes and removes members, the leader among them, and is told the truth about each change. */
import { etcdIdOf, formatEtcdId } from "../../../store/etcd/ids.ts";
import { type ClusterMember, StoreError } from "../../../store/mod.ts";
import { pick } from "../../kit/random.ts";
import { everyId, memberIds, placeOf } from "../cluster.ts";
import { type ControlPlane, Violation } from "./control_plane.ts";
import { addEtcdClient } from "./etcd_client.ts";
import { ignoreStoreError } from "./helpers.ts";

interface MemberChange {
  readonly name: string;
  readonly id: string;
  readonly send: () => Promise<unknown>;
  /** Whether the member, as it is listed, shows the change. */
  readonly isShownBy: (member: ClusterMember | undefined) => boolean;
}

/** @param count is told of each change that was acknowledged @throws Violation */
export async function changeMembers(
  plane: ControlPlane,
  isActive: () => boolean,
  count: (name: string, detail: string) => void,
): Promise<void> {
  const { cluster, random, history, operatorStore: { membership } } = plane;
  const { store: etcd, platform: { timers } } = addEtcdClient(plane, "etcdctl", memberIds[0]);
  const etcdId = (id: string) => formatEtcdId(etcdIdOf(id));

  function chooseChange(members: readonly ClusterMember[]): MemberChange | null {
    const learner = members.find(({ isLearner }) => isLearner)?.id;
    if (learner !== undefined) {
      const send = () => etcd.membership.promote(etcdId(learner));
      return { name: "promoted member", id: learner, send, isShownBy: (member) => member?.isLearner === false };
    }
    const removable = members.filter(({ id }) => !plane.neededMembers.has(id));
    if (members.length > memberIds.length && removable.length > 0) {
      const { id } = pick(random, removable);
      const leadsFirst = random.int(2) === 0;
      const send = async () => {
        if (leadsFirst) await membership.moveLeader(id).catch(ignoreStoreError);
        if (leadsFirst) await timers.sleep(random.next() * 1_000);
        await etcd.membership.remove(etcdId(id));
      };
      return { name: "removed member", id, send, isShownBy: (member) => member === undefined };
    }
    const id = everyId.find((each) => !cluster.wasUsed(each));
    if (id === undefined) return null;
    // etcd's API would choose the new member's name, which a simulated machine needs beforehand.
    const send = () => membership.add({ ...placeOf(id), isLearner: true });
    return { name: "added member", id, send, isShownBy: (member) => member !== undefined };
  }

  /** A change of unknown outcome may take effect at any later time. */
  const unknown = new Set<string>();
  let last: { readonly change: MemberChange; readonly outcome: string } | null = null;
  for (; isActive(); await timers.sleep(random.next() * 600)) {
    const members = await membership.list().catch(ignoreStoreError);
    if (members === undefined) continue;
    if (last !== null && history.restoreTimesMs.length === 0) {
      const { change: { name, id, isShownBy }, outcome } = last;
      if (isShownBy(members.find((member) => member.id === id)) !== (outcome === "ok")) {
        throw new Violation(`"${name}" ${id} ended with ${outcome}, but the members are ${JSON.stringify(members)}`);
      }
    }
    for (const { id } of members) if (!cluster.wasUsed(id)) cluster.start(id);
    const change = chooseChange(members);
    if (change === null) return;
    const outcome = await change.send().then(
      () => "ok",
      (error) => error instanceof StoreError ? error.code : Promise.reject(error),
    );
    const key = `${change.name} ${change.id}`;
    if (outcome === "ok") count(change.name, change.id);
    if (outcome === "Unavailable") unknown.add(key);
    last = outcome !== "ok" && unknown.has(key) ? null : { change, outcome };
  }
}
