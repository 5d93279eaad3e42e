import { portsConflict } from "../core/host_ports.ts";
import type { Plugin } from "../core/plugin.ts";
import { rejections } from "../core/reasons.ts";

/** Rejects nodes where one of the pod's host ports is in use. 0.0.0.0 conflicts with every address. */
export const nodePorts = {
  name: "NodePorts",
  filter: {
    applies: (pod) => pod.ports.length > 0,
    reject(pod, node) {
      for (const other of node.pods.values()) {
        if (other.ports.length > 0 && portsConflict(pod.ports, other.ports)) return [rejections.ports];
      }
      return [];
    },
    sameWords: true,
    preemptible: () => true,
  },
  hint(pod, event) {
    if (event.kind === "NodeAdd") return true;
    return event.kind === "AssignedPodDelete" && portsConflict(pod.ports, event.pod.ports);
  },
} satisfies Plugin;
