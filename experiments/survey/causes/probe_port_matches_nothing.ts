import type { Container } from "../../../api/gen/types.ts";
import { unknownPortOf } from "../../../kubelet/portable.ts";
import type { Workload } from "../input/application.ts";
import { containerPatch } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Suggestion, Suspicion } from "../weakness.ts";
import { isMentioned, probedPortOf, type ProbeField, probeFields } from "./_ports.ts";

export const probePortMatchesNothing: Cause = {
  name: "probe port matches nothing",
  meaning: "A probe asks a port that the container does not declare.",
  checks: { installation: "workload" },
  explains: {
    "not started"({ workload, pod }) {
      for (const container of workload.template.spec?.containers ?? []) {
        const status = pod.status?.containerStatuses?.find(({ name }) => name === container.name);
        const fields = (["startupProbe", "readinessProbe"] as const).filter((each) =>
          unknownPortOf(container, container[each])
        );
        const [field] = fields;
        if (field === undefined || !status?.state?.running) continue;
        return {
          severity: "error",
          explanation: `The ${field} of its container ${container.name} names the port ` +
            `${unknownPortOf(container, container[field])}, which the container lacks, so it never becomes ready.`,
          remedy: probeDeclaredPort(workload, container, fields),
        };
      }
      return undefined;
    },
  },
  // The ready pods of a running cluster have passed their probes.
  doubts: (scene) =>
    scene.subject.isRunning ? [] : scene.subject.application.workloads.flatMap((each) => strayProbesOf(each, scene)),
};

function strayProbesOf(workload: Workload, scene: Scene): Suspicion[] {
  const { containers = [] } = workload.template.spec ?? {};
  const known = [
    ...containers.flatMap(({ ports = [] }) => ports.map((each) => each.containerPort)),
    ...workload.services.flatMap(({ object }) => object.spec?.ports?.map((each) => each.targetPort ?? each.port) ?? []),
  ];
  return containers.flatMap((container): Suspicion[] => {
    const stray = probeFields.filter((field) => {
      const port = probedPortOf(container, field);
      if (typeof port !== "number") return field === "livenessProbe" && unknownPortOf(container, container[field]);
      return container.ports?.length && !known.includes(port) && !isMentioned(port, workload, scene);
    });
    const [field] = stray;
    if (field === undefined) return [];
    const port = probedPortOf(container, field);
    const outcome = typeof port === "string"
      ? "which the container lacks, so that probe never has a result."
      : "which nothing else in the manifests names. It cannot pass unless the program listens there all the same.";
    return [{
      blamed: workload,
      workload,
      severity: "warning",
      explanation: `The ${field} of its container ${container.name} asks the port ${port}, ${outcome}`,
      remedy: probeDeclaredPort(workload, container, stray),
    }];
  });
}

function probeDeclaredPort(workload: Workload, container: Container, fields: readonly ProbeField[]): Suggestion {
  const [only, ...others] = container.ports ?? [];
  // A program may listen on a number that it does not declare, and no simulated run could tell that a patch breaks it.
  const isCertain = others.length === 0 && fields.every((field) => unknownPortOf(container, container[field]));
  const probes = fields.map((field) => {
    const handler = (["httpGet", "tcpSocket", "grpc"] as const).find((name) => container[field]?.[name]) ?? "httpGet";
    return [field, { [handler]: { port: only?.containerPort } }];
  });
  return {
    advice: "Probe the port that the container serves on, or declare this one.",
    patches: only === undefined || !isCertain ? [] : [containerPatch(workload, container, Object.fromEntries(probes))],
  };
}
