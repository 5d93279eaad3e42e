import { isMetricsPort } from "../input/application.ts";
import { hasProbe } from "../input/workloads.ts";
import { changeService } from "../remedies/remedies.ts";
import type { Cause } from "../weakness.ts";

export const unreadyPodsPublished: Cause = {
  name: "unready pods published",
  meaning: "A Service sends requests to pods that are not ready.",
  checks: { node: "service" },
  explains: {
    "failed requests"({ workload, service, failure }) {
      const isUnready = failure === "late" || failure === "starting" && hasProbe(workload);
      if (!service.publishesUnready || !isUnready) return undefined;
      return {
        blamed: service,
        severity: isMetricsPort(service.port) ? "warning" : "error",
        explanation: "With publishNotReadyAddresses, a pod gets its share of the requests while it starts, and for " +
          "as long as it exists on a lost node.",
        remedy: changeService(service, "Remove that field, or give clients a Service without it.", {
          publishNotReadyAddresses: false,
        }),
      };
    },
  },
};
