/** Samples the ready pods of a workload. A sample fails while it has fewer than it needs. */
import type { Pod } from "../../../api/gen/types.ts";
import { isPodReady } from "../../../api/pods.ts";
import { parseTarget } from "../../../cluster/sim/readiness.ts";
import type { WorkloadTraffic } from "../experiment_file/types.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { obstaclesOf } from "../observers/obstacles.ts";
import type { ReplicaCount, RequestRow } from "../recording/rows.ts";
import type { Subject } from "../subjects/subject.ts";
import type { TrafficSource } from "./traffic_source.ts";

const tooFew = "too few ready pods";

export function startWorkloadTraffic(
  { name, object, ready: wanted, rate }: WorkloadTraffic,
  { subject, view }: { readonly subject: Subject; readonly view: ClusterView },
): TrafficSource {
  const { clock } = subject.platform;
  const startedAtMs = clock.monotonic();
  const counts: ReplicaCount[] = [];
  const pods = new Set<string>();
  let countedUntilMs = startedAtMs;
  let stoppedAtMs = Infinity;

  /** A pod on a lost node stays Ready in the API for a while, but it does not count. */
  function isServing(pod: Readonly<Pod>): boolean {
    return isPodReady(pod) && !view.isStopped(pod.spec?.nodeName ?? "") &&
      view.runningSince(pod, pod.spec?.containers[0]?.name ?? "") !== undefined;
  }

  function notePods(): void {
    for (const { metadata } of view.controlledPodsOf(object)) pods.add(metadata?.name ?? "");
  }

  /** The view announces each change before it makes it, so its present state has held since the last announcement. */
  function count(): void {
    const nowMs = clock.monotonic();
    if (nowMs === countedUntilMs || stoppedAtMs !== Infinity) return;
    notePods();
    const ready = view.podsOf(object).filter(isServing).length;
    const desired = view.replicasOf(object);
    const last = counts.at(-1);
    if (last?.ready !== ready || last.desired !== desired) counts.push({ atMs: countedUntilMs, ready, desired });
    countedUntilMs = nowMs;
  }

  function isShort({ ready, desired }: ReplicaCount): boolean {
    return ready < (wanted ?? desired);
  }

  const stopFollowing = view.beforeChange(count);
  return {
    name,
    // The samples are derived from the counts, at the end.
    takeRows: () => [],
    get count() {
      return (clock.monotonic() - startedAtMs) * rate / 1_000;
    },
    troubleSince(atMs) {
      count();
      if (view.get(object) === undefined) return "there is no such workload";
      const first = Math.max(0, counts.findLastIndex((each) => each.atMs <= atMs));
      return counts.slice(first).some(isShort) ? tooFew : null;
    },
    async stop() {
      count();
      notePods();
      stopFollowing();
      stoppedAtMs = Math.min(stoppedAtMs, clock.monotonic());
    },
    async finish() {
      const requests: RequestRow[] = [];
      let dueMs = startedAtMs;
      for (const [i, each] of counts.entries()) {
        for (; dueMs < (counts[i + 1]?.atMs ?? stoppedAtMs); dueMs += 1_000 / rate) {
          requests.push({ dueMs, latencyMs: 0, pod: "", error: isShort(each) ? tooFew : "" });
        }
      }
      const present = view.get(object);
      const isRolledOut = present !== undefined && parseTarget(`${object.resource}/${object.name}`).isReady(present);
      // The API may be down at the end of a run, and then nothing is known about an obstacle.
      const obstacles = isRolledOut ? undefined : await obstaclesOf([object], { subject, view }).catch(() => undefined);
      const [[obstacle = "", ...otherObstacles] = []] = obstacles?.values() ?? [];
      return {
        requests,
        isHeldByPod: true,
        replicas: {
          counts,
          pods: [...pods],
          endMs: stoppedAtMs,
          isRolledOut,
          obstacle,
          ...otherObstacles.length > 0 && { otherObstacles },
        },
      };
    },
  };
}
