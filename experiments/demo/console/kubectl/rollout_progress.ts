/** Says how far a rollout has come, in the words of `kubectl rollout status`. */
import type { DaemonSet, Deployment, StatefulSet } from "../../../../api/gen/types.ts";
import { kubectlError } from "./errors.ts";

export interface Progress {
  readonly line: string;
  readonly isDone: boolean;
}

const onlyRollingUpdates = "rollout status is only available for RollingUpdate strategy type";

function waiting(what: string): Progress {
  return { line: `Waiting for ${what}...`, isDone: false };
}

function isObserved({ metadata, status }: Deployment | DaemonSet | StatefulSet): boolean {
  return (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
}

export function deploymentProgress(deployment: Deployment): Progress {
  if (!isObserved(deployment)) return waiting("deployment spec update to be observed");
  const { replicas = 0, updatedReplicas: updated = 0, availableReplicas: available = 0, conditions = [] } =
    deployment.status ?? {};
  const desired = deployment.spec?.replicas ?? 1;
  const name = `deployment "${deployment.metadata?.name}"`;
  if (conditions.some(({ type, reason }) => type === "Progressing" && reason === "ProgressDeadlineExceeded")) {
    throw kubectlError(`${name} exceeded its progress deadline`);
  }
  const unfinished = (why: string) => waiting(`${name} rollout to finish: ${why}`);
  if (updated < desired) return unfinished(`${updated} out of ${desired} new replicas have been updated`);
  if (replicas > updated) return unfinished(`${replicas - updated} old replicas are pending termination`);
  if (available < updated) return unfinished(`${available} of ${updated} updated replicas are available`);
  return { line: `${name} successfully rolled out`, isDone: true };
}

export function daemonSetProgress(set: DaemonSet): Progress {
  if (set.spec?.updateStrategy?.type !== "RollingUpdate") throw kubectlError(onlyRollingUpdates);
  if (!isObserved(set)) return waiting("daemon set spec update to be observed");
  const { desiredNumberScheduled: desired = 0, updatedNumberScheduled: updated = 0, numberAvailable: available = 0 } =
    set.status ?? {};
  const name = `daemon set "${set.metadata?.name}"`;
  const unfinished = (why: string) => waiting(`${name} rollout to finish: ${why}`);
  if (updated < desired) return unfinished(`${updated} out of ${desired} new pods have been updated`);
  if (available < desired) return unfinished(`${available} of ${desired} updated pods are available`);
  return { line: `${name} successfully rolled out`, isDone: true };
}

export function statefulSetProgress(set: StatefulSet): Progress {
  const { updateStrategy, replicas: desired = 1 } = set.spec ?? {};
  if (updateStrategy?.type !== "RollingUpdate") throw kubectlError(onlyRollingUpdates);
  if (!isObserved(set)) return waiting("statefulset spec update to be observed");
  const { readyReplicas: ready = 0, updatedReplicas: updated = 0, currentReplicas: current = 0 } = set.status ?? {};
  const { currentRevision, updateRevision } = set.status ?? {};
  if (ready < desired) return waiting(`${desired - ready} pods to be ready`);
  if (updateStrategy.rollingUpdate !== undefined) {
    const due = desired - (updateStrategy.rollingUpdate.partition ?? 0);
    if (updated < due) {
      return waiting(`partitioned roll out to finish: ${updated} out of ${due} new pods have been updated`);
    }
    return { line: `partitioned roll out complete: ${updated} new pods have been updated...`, isDone: true };
  }
  if (updateRevision !== currentRevision) {
    const line = `waiting for statefulset rolling update to complete ${updated} pods at revision ${updateRevision}...`;
    return { line, isDone: false };
  }
  return {
    line: `statefulset rolling update complete ${current} pods at revision ${currentRevision}...`,
    isDone: true,
  };
}
