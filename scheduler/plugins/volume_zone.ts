import { labelOf } from "../core/node_info.ts";
import { noReasons, type Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";

const zoneConflictReason = [rejections.volumeZone];

/** The volume topology labels, each with the current (non-beta) name that a node may use instead. */
const labels = ["zone", "region"].flatMap((level) => {
  const currentLabel = `topology.kubernetes.io/${level}`;
  return [{ key: currentLabel, today: currentLabel }, {
    key: `failure-domain.beta.kubernetes.io/${level}`,
    today: currentLabel,
  }];
});

export const volumeZoneLabels: readonly string[] = labels.map(({ key }) => key);

/** Restricts a pod to the zones and regions in its volumes' labels. Nodes without any topology labels always pass. */
export const volumeZone = {
  name: "VolumeZone",
  filter: {
    prepare({ volumes }) {
      if (volumes === null) return null;
      const bounds = volumes.bound.flatMap((volume) =>
        labels.flatMap((label) => {
          const values = labelOf(volume, label.key)?.split("__");
          return values === undefined ? [] : { ...label, values };
        })
      );
      if (bounds.length === 0) return null;
      return ({ node }) => {
        if (labels.every(({ key }) => labelOf(node, key) === undefined)) return noReasons;
        const isInside = bounds.every(({ key, today, values }) =>
          values.includes(labelOf(node, key) ?? labelOf(node, today) ?? "")
        );
        return isInside ? noReasons : zoneConflictReason;
      };
    },
    sameWords: true,
  },
  hint: (_pod, { kind }) => kind === "NodeAdd" || kind === "NodeUpdate" || kind === "StorageChange",
} satisfies Plugin;
