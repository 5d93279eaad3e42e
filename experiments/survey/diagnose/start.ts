/** Explains workloads that do not start, from their pods at the end of the installation. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodReady } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { simulatedProbeKill, simulatedStartMs, unknownPortOf, unlessInvalid } from "../../../kubelet/portable.ts";
import { nameOf, ofKind } from "../../engine/input/objects.ts";
import { diskClaimsOf, type Fields, namedOfKind, owns, type Workload } from "../application.ts";
import type { Subject } from "../input.ts";
import { fillNodeStep } from "../losses.ts";
import * as remedies from "../remedies.ts";
import { type Diagnosis, type Weakness, weaknessOf } from "../weakness.ts";

export function diagnoseStart(subject: Subject, objects: readonly KubeObject[]): Weakness[] {
  const pods = ofKind<Pod>(objects, "Pod").filter(({ spec }) => spec?.nodeName);
  return subject.application.workloads.flatMap((workload) => {
    const unready = pods.find((pod) => owns(workload, pod.metadata) && !isPodReady(pod));
    const diagnosis = unready && (failingProbe(workload, unready) ?? sharedDisk(subject, workload, unready, pods));
    return diagnosis === undefined ? [] : [weaknessOf(diagnosis, workload, { workload })];
  });
}

function failingProbe(workload: Workload, pod: Pod): Diagnosis | undefined {
  for (const container of workload.template.spec?.containers ?? []) {
    const status = pod.status?.containerStatuses?.find(({ name }) => name === container.name);
    const kill = unlessInvalid(() => simulatedProbeKill(pod, container.name), undefined);
    if (kill !== undefined && (status?.restartCount || status?.lastState?.terminated)) {
      const startMs = simulatedStartMs(pod) ?? 0;
      return {
        cause: "slow start",
        severity: "error",
        explanation:
          `Its container ${container.name} needs ${startMs / 1_000} s to serve, and its ${kill.kind} probe ` +
          `restarts it after ${kill.afterMs / 1_000} s, so it never becomes ready.`,
        remedy: remedies.waitForStart(workload, container, startMs),
      };
    }
    const fields = (["startupProbe", "readinessProbe"] as const).filter((each) =>
      unknownPortOf(container, container[each])
    );
    const [field] = fields;
    if (field !== undefined && status?.state?.running) {
      return {
        cause: "probe port matches nothing",
        severity: "error",
        explanation: `The ${field} of its container ${container.name} names the port ` +
          `${unknownPortOf(container, container[field])}, which the container lacks, so it never becomes ready.`,
        remedy: remedies.probeDeclaredPort(workload, container, fields),
      };
    }
  }
  return undefined;
}

function sharedDisk(
  { application }: Subject,
  workload: Workload,
  pod: Pod,
  all: readonly Pod[],
): Diagnosis | undefined {
  if (pod.status?.containerStatuses?.some(({ state }) => !state?.waiting)) return undefined;
  const isUsedElsewhere = (claim: string) =>
    all.some((other) =>
      other.spec?.nodeName !== pod.spec?.nodeName && other.status?.phase === "Running" &&
      claimKeysOf(other).includes(`${workload.namespace}/${claim}`)
    );
  const claim = diskClaimsOf(workload, namedOfKind(application.objects, "PersistentVolumeClaim")).find(
    isUsedElsewhere,
  );
  return claim === undefined ? undefined : {
    cause: "volume blocks",
    severity: "error",
    explanation: `Its pod on ${pod.spec?.nodeName} never starts, because a pod on another node has attached the ` +
      `ReadWriteOnce claim ${claim}.`,
    remedy: remedies.advice("Use a ReadWriteMany volume, or a StatefulSet with a claim for each pod."),
  };
}

/** Returns, for each ReadWriteOnce claim that several pods use, the last of their workloads. */
export function diskSharersOf({ application, cluster }: Subject, objects: readonly KubeObject[]): Workload[] {
  const pods = ofKind<Pod>(objects, "Pod").filter((pod) => isPodReady(pod));
  const users = Map.groupBy(pods.flatMap(claimKeysOf), (key) => key);
  const claims = namedOfKind(application.objects, "PersistentVolumeClaim");
  const installed = new Set(cluster.objects.map(({ object }) => nameOf(object)));
  const last = new Map<string, Workload>();
  for (const workload of application.workloads.filter(({ name, replicas }) => replicas && installed.has(name))) {
    if (!pods.some(({ metadata }) => owns(workload, metadata))) continue;
    const keys = diskClaimsOf(workload, claims).map((claim) => `${workload.namespace}/${claim}`);
    for (const key of keys) if ((users.get(key)?.length ?? 0) > 1) last.set(key, workload);
  }
  return [...new Set(last.values())];
}

/** Returns the steps that replace one pod of each workload on another node, if its constraints allow one. */
export function movingSteps(workloads: readonly Workload[]): Fields[] {
  return workloads.flatMap((each) => [
    fillNodeStep(each),
    { delete: `pod-of/${each.name}` },
    { sleep: "1m" },
  ]);
}
