import type { Container } from "../../../api/gen/types.ts";
import { isMetricsPort, type SurveyedService, targetOfPort, type Workload } from "../input/application.ts";
import { hasProbe, servingContainer } from "../input/workloads.ts";
import { containerPatch } from "../remedies/remedies.ts";
import type { Cause, Suggestion, Suspicion } from "../weakness.ts";
import { probesPort } from "./_ports.ts";

export const noReadinessProbe: Cause = {
  name: "no readiness probe",
  meaning: "A new pod gets requests before its container serves.",
  checks: { rollout: "served workload", drain: "served workload" },
  explains: {
    "failed requests"({ workload, service, failure }) {
      if (failure !== "starting" || hasProbe(workload)) return undefined;
      const isScraped = isMetricsPort(service.port);
      return {
        severity: isScraped ? "warning" : "error",
        explanation: `A new pod gets ${
          isScraped ? "scraped" : "requests"
        } through ${service.name} before its container serves.`,
        remedy: addProbe(workload, service),
      };
    },
  },
  doubts: ({ subject }) =>
    subject.application.services.filter(({ port }) => !isMetricsPort(port)).flatMap(unprobedServersOf),
};

/** All simulated containers start at once, so no run shows that a sidecar's probe passes before the server is up. */
function unprobedServersOf(service: SurveyedService): Suspicion[] {
  const isProbed = ({ readinessProbe, startupProbe }: Container) => (readinessProbe ?? startupProbe) !== undefined;
  return service.workloads.flatMap((workload): Suspicion[] => {
    const server = targetOfPort(workload, service.port);
    const probed = workload.template.spec?.containers.find(isProbed);
    if (
      server === undefined || probed === undefined || isProbed(server.container) || probesPort(workload, server.number)
    ) return [];
    return [{
      blamed: workload,
      workload,
      severity: "warning",
      explanation: `Its container ${server.container.name}, to which ${service.name} leads, has none. The pod gets ` +
        `requests as soon as the container ${probed.name} is ready.`,
      remedy: addProbe(workload, service),
    }];
  });
}

function addProbe(workload: Workload, { port }: SurveyedService): Suggestion {
  const container = servingContainer(workload, port);
  const readinessProbe = { tcpSocket: { port: port.targetPort ?? port.port }, periodSeconds: 5 };
  return {
    advice: "Give the container a readinessProbe.",
    patches: container && port.protocol !== "UDP" ? [containerPatch(workload, container, { readinessProbe })] : [],
  };
}
