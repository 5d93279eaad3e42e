import type { Service } from "../../../api/gen/types.ts";
import { healthCheckLagMs } from "../../engine/limits.ts";
import type { Named } from "../input/application.ts";
import { addPreStop, changeService } from "../remedies/remedies.ts";
import type { Cause, Suggestion } from "../weakness.ts";

/** A preStop hook must outlast the health check by this much. */
const marginSeconds = 5;

export const localTrafficPolicy: Cause = {
  name: "local traffic policy",
  meaning: "A Service's traffic policy drops requests although ready pods exist.",
  checks: { installation: "service" },
  explains: {
    "no local endpoints"({ service, hosts }, { nodes: { length } }) {
      const without = `on nodes without an endpoint, and ${
        length - hosts
      } of the ${length} nodes have none of its pods`;
      if (service.object.spec?.internalTrafficPolicy === "Local") {
        const explanation = `With internalTrafficPolicy Local, it drops the requests of clients ${without}.`;
        return { severity: "error", explanation, remedy: preferSameNode(service) };
      }
      return {
        // A client of a node port may know which nodes to use.
        severity: "warning",
        explanation: `With externalTrafficPolicy Local, its node port drops requests ${without}.`,
        remedy: changeService(service, "Set it to Cluster, or run a DaemonSet.", { externalTrafficPolicy: "Cluster" }),
      };
    },
    "failed requests"({ workload, service, failure }) {
      if (failure !== "no local endpoints") return undefined;
      const common = { blamed: service, severity: "warning" } as const;
      if (service.object.spec?.internalTrafficPolicy === "Local") {
        const explanation =
          "With internalTrafficPolicy Local, the clients on a node have no endpoint while its pod is replaced.";
        return { ...common, explanation, remedy: preferSameNode(service) };
      }
      const seconds = healthCheckLagMs / 1_000;
      return {
        ...common,
        explanation: "With externalTrafficPolicy Local, a load balancer sends requests to a node whose last pod has " +
          `stopped, until its health check notices. That is taken to need ${seconds} s.`,
        remedy: addPreStop(workload, service.port, seconds + marginSeconds),
      };
    },
  },
};

function preferSameNode(service: Named<Service>): Suggestion {
  return changeService(
    service,
    "Set it to Cluster. With trafficDistribution PreferSameNode, a local pod is still preferred.",
    {
      internalTrafficPolicy: "Cluster",
      trafficDistribution: "PreferSameNode",
    },
  );
}
