import { podGroupOf } from "../core/node_info.ts";
import type { Plugin } from "../core/plugin.ts";

/** Gates a gang's pods until enough of them exist. `core/gang.ts` then places them together. @see KEP-4671 */
export const gangScheduling = {
  name: "GangScheduling",
  preEnqueue(pod, { listers, groups }) {
    const group = podGroupOf(pod);
    if (group === null) return null;
    const quorum = listers.quorumOf(group);
    if (quorum === undefined) {
      return `waiting for pods's pod group "${pod.spec?.schedulingGroup?.podGroupName}" to appear in scheduling queue`;
    }
    return groups.members(group).size < quorum
      ? "waiting for minCount pods from a gang to appear in scheduling queue"
      : null;
  },
  // No hint is needed: waking any one pod of a gang retries all of them.
  hint: () => false,
} satisfies Plugin;
