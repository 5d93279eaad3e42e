import type { Container } from "../../../api/gen/types.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { probeKillOf, simulatedStartMs, slowStartKill, unlessInvalid } from "../../../kubelet/portable.ts";
import { isCommonPath } from "../../input/placeholders.ts";
import type { Workload } from "../input/application.ts";
import { containerPatch } from "../remedies/remedies.ts";
import type { Cause, Suggestion, Suspicion } from "../weakness.ts";

export const slowStart: Cause = {
  name: "slow start",
  meaning: "A probe restarts the container before it serves.",
  checks: { installation: "workload" },
  explains: {
    "not started"({ workload, pod }) {
      for (const container of workload.template.spec?.containers ?? []) {
        const status = pod.status?.containerStatuses?.find(({ name }) => name === container.name);
        const kill = unlessInvalid(() => slowStartKill(pod, container.name), undefined);
        if (kill === undefined || !status?.restartCount && !status?.lastState?.terminated) continue;
        const startMs = simulatedStartMs(pod) ?? 0;
        return {
          severity: "error",
          explanation: `Its container ${container.name} needs ${startMs / 1_000} s to serve, and its ${kill.kind} ` +
            `probe restarts it after ${kill.afterMs / 1_000} s, so it never becomes ready.`,
          remedy: waitForStart(workload, container, startMs),
        };
      }
      return undefined;
    },
  },
  // The ready pods of a running cluster have passed their probes.
  doubts: ({ subject }) => subject.isRunning ? [] : subject.application.workloads.flatMap(impatientProbesOf),
};

function impatientProbesOf(workload: Workload): Suspicion[] {
  if (workload.template.metadata?.annotations?.["sauropod.dev/start-time"] !== undefined) return [];
  return (workload.template.spec?.containers ?? []).flatMap((container): Suspicion[] => {
    const kill = probeKillOf(container);
    const expectedMs = (container.readinessProbe?.initialDelaySeconds ?? 0) * 1_000;
    if (kill?.kind !== "liveness" || kill.afterMs >= expectedMs) return [];
    return [{
      blamed: workload,
      workload,
      severity: "warning",
      explanation: `The readinessProbe of its container ${container.name} waits ${expectedMs / 1_000} s for it to ` +
        `start. If it needs that long, its liveness probe restarts it first, after ${kill.afterMs / 1_000} s.`,
      remedy: waitForStart(workload, container, expectedMs),
    }];
  });
}

function waitForStart(workload: Workload, container: Container, startMs: number): Suggestion {
  const text = `Give the container a startupProbe that allows ${Math.ceil(startMs / 500)} s`;
  const { httpGet, tcpSocket, grpc, exec } = container.startupProbe === undefined ? container.livenessProbe ?? {} : {};
  // A command, a header or a path may hold a password, which no report may copy, so such a probe is delayed instead.
  if (exec !== undefined || httpGet?.httpHeaders !== undefined || !isCommonPath(httpGet?.path ?? "/")) {
    const livenessProbe = { initialDelaySeconds: Math.ceil(startMs / 500) };
    return {
      advice: `${text}, or delay its livenessProbe by as much.`,
      patches: [containerPatch(workload, container, { livenessProbe })],
    };
  }
  const pace = { periodSeconds: 5, failureThreshold: Math.ceil(startMs / 2_500) };
  const startupProbe = omitUndefined({ httpGet, tcpSocket, grpc, ...pace });
  return { advice: `${text}.`, patches: [containerPatch(workload, container, { startupProbe })] };
}
