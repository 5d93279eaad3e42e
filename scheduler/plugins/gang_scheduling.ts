import { groupOf } from "../core/node_info.ts";
import type { Plugin } from "../core/plugin.ts";

/** A gang's pods wait until there are enough of them. `core/gang.ts` then places them together. @see KEP-4671 */
export const gangScheduling = {
  name: "GangScheduling",
  preEnqueue(pod, { listers, groups }) {
    const group = groupOf(pod);
    if (group === null) return null;
    const quorum = listers.quorumOf(group);
    if (quorum === undefined) {
      return `waiting for pods's pod group "${pod.spec?.schedulingGroup?.podGroupName}" to appear in scheduling queue`;
    }
    return groups.members(group).size < quorum
      ? "waiting for minCount pods from a gang to appear in scheduling queue"
      : null;
  },
  // An event that wakes one pod of a gang has all of them tried again.
  hint: () => false,
} satisfies Plugin;
