import { maxNodeScore, type Plugin } from "../core/plugin.ts";

/** The image size range for scoring. Smaller pulls are negligible; larger ones (per container) are equally slow. */
const minThresholdBytes = 23 * 1024 * 1024;
const maxThresholdBytes = 1000 * 1024 * 1024;

/** Prefers nodes that have the pod's images, scaled by how widespread each is, to avoid crowding one node. */
export const imageLocality = {
  name: "ImageLocality",
  score: {
    weight: 1,
    prepare({ pod: { spec } }, { images, nodes: { length: total } }) {
      if (images.size === 0) return null;
      const names = [...spec?.initContainers ?? [], ...spec?.containers ?? []]
        .map(({ image = "" }) => image.lastIndexOf(":") > image.lastIndexOf("/") ? image : `${image}:latest`);
      if (!names.some((name) => images.has(name))) return null;
      const most = maxThresholdBytes * names.length;
      return (nodes) =>
        nodes.map((node) => {
          let bytes = 0;
          for (const name of names) {
            bytes += Math.trunc((node.images.get(name) ?? 0) * ((images.get(name) ?? 0) / total));
          }
          return Math.floor(
            maxNodeScore * (Math.min(Math.max(bytes, minThresholdBytes), most) - minThresholdBytes) /
              (most - minThresholdBytes),
          );
        });
    },
  },
} satisfies Plugin;
