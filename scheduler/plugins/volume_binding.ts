import type { Plugin } from "../core/plugin.ts";
import { matchVolumes, volumeConflicts } from "../core/volumes.ts";

/** Filters for nodes where the pod's volumes are accessible, or can be bound or provisioned. */
export const volumeBinding = {
  name: "VolumeBinding",
  preFilter: ({ volumes }) => volumes === null || volumes.reason === null ? null : { reason: volumes.reason },
  filter: {
    applies: ({ volumes }) => volumes !== null,
    reject: ({ volumes }, { node }) => volumes === null ? [] : volumeConflicts(volumes, node),
  },
  reserve({ volumes }, { node, name }, { listers: { storage: { promised } } }) {
    if (volumes === null) return null;
    const matches = [...matchVolumes(volumes, node)].filter(([{ key }]) => !promised.has(key));
    for (const [{ key }, volume] of matches) promised.set(key, { node: name, volume: volume?.metadata?.name });
    return () => matches.forEach(([{ key }]) => promised.delete(key));
  },
  hint(_pod, event) {
    if (event.kind === "AssignedPodDelete") return event.pod.claims.length > 0;
    return ["NodeAdd", "NodeUpdate", "PodUpdate", "StorageChange"].includes(event.kind);
  },
} satisfies Plugin;
