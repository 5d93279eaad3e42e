import type { Container, ServicePort } from "../../../api/gen/types.ts";
import { podPartOf } from "../../objects/objects.ts";
import { type SurveyedService, targetOfPort, type Workload } from "../input/application.ts";
import { advice, changeService } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Suspicion } from "../weakness.ts";
import { isMentioned, probesPort } from "./_ports.ts";

const correction = "Correct its targetPort, or declare that port in the container.";

export const portMatchesNothing: Cause = {
  name: "port matches nothing",
  meaning: "A Service's targetPort is no port of its pods.",
  checks: { installation: "service" },
  explains: {
    "no port"({ service, workload, ports: [first, ...more] }, { subject }) {
      if (first === undefined) return undefined;
      const count = service.object.spec?.ports?.length;
      const [only, ...others] = declaredPortsOf(workload).filter(({ protocol = "TCP" }) =>
        protocol === (first.protocol ?? "TCP")
      );
      const template = podPartOf(subject.updates?.get(workload.name)?.before ?? {})?.pod ?? {};
      const isBrokenByUpdate = [first, ...more].some((port) => targetOfPort({ template }, port) !== undefined);
      return {
        // A port that nobody uses does no harm beside one that works, and a mesh may add a container with that port.
        severity: isBrokenByUpdate || more.length + 1 === count && !subject.isRunning ? "error" : "warning",
        explanation: `${targetText(first, workload)}, so that port has no endpoints.`,
        remedy: only === undefined || others.length > 0 || count !== 1
          ? advice(correction)
          : changeService(service, `Set its targetPort to ${only.containerPort}.`, {
            ports: [{ port: first.port, targetPort: only.containerPort }],
          }),
      };
    },
  },
  doubts: (scene) =>
    scene.subject.isRunning ? [] : scene.subject.application.services.flatMap((each) => strayNumberOf(each, scene)),
};

/** A container may listen on a number that it does not declare, and a headless Service's clients choose their port. */
function strayNumberOf(service: SurveyedService, scene: Scene): Suspicion[] {
  const { workloads, isHeadless, object } = service;
  const stray = object.spec?.ports?.find((port) => {
    const { targetPort = port.port } = port;
    return typeof targetPort === "number" &&
      !workloads.some((each) =>
        targetOfPort(each, port) || probesPort(each, targetPort) || isMentioned(targetPort, each, scene)
      );
  });
  const workload = workloads.find((each) => declaredPortsOf(each).length > 0);
  if (isHeadless || stray === undefined || workload === undefined) return [];
  const explanation = `${targetText(stray, workload)}. Requests fail unless one listens there all the same.`;
  return [{ blamed: service, workload, severity: "warning", explanation, remedy: advice(correction) }];
}

function declaredPortsOf({ template }: Workload): NonNullable<Container["ports"]> {
  return template.spec?.containers.flatMap(({ ports = [] }) => ports) ?? [];
}

function targetText({ port, targetPort = port, protocol = "TCP" }: ServicePort, { name }: Workload): string {
  return `Its port ${port} leads to ${targetPort}, which no container of ${name} declares for ${protocol}`;
}
