import { match, strictEqual as equal, throws } from "node:assert/strict";
import { daemonSetProgress, deploymentProgress, type Progress, statefulSetProgress } from "./rollout_progress.ts";

const metadata = { name: "web", generation: 2 };
const spec = { replicas: 3, selector: {}, template: {}, updateStrategy: { type: "RollingUpdate" } };

/** Merges each change into the status. Only the last one may end the rollout. */
function follow(progressOf: (status: object) => Progress, ...steps: [change: object, line: RegExp][]): void {
  const status = { observedGeneration: 2 };
  match(progressOf({ observedGeneration: 1 }).line, /spec update to be observed/);
  for (const [i, [change, expected]] of steps.entries()) {
    const { line, isDone } = progressOf(Object.assign(status, change));
    match(line, expected);
    equal(isDone, i === steps.length - 1);
  }
}

Deno.test("a Deployment's rollout waits for new pods, the end of old ones, and availability", () => {
  const progressOf = (status: object) => deploymentProgress({ metadata, spec, status });
  const condition = { type: "Progressing", reason: "ReplicaSetUpdated" };
  follow(
    progressOf,
    [{ replicas: 4, updatedReplicas: 2, conditions: [condition] }, /2 out of 3 new/],
    [{ updatedReplicas: 3 }, / 1 old/],
    [{ replicas: 3 }, /0 of 3 updated/],
    [{ availableReplicas: 3 }, /successfully/],
  );
  const conditions = [{ type: "Available" }, { ...condition, reason: "ProgressDeadlineExceeded" }];
  throws(() => progressOf({ observedGeneration: 2, conditions }), /exceeded its progress deadline/);
});

Deno.test("a DaemonSet's rollout waits for an available new pod on each node", () => {
  const counts = { desiredNumberScheduled: 2, currentNumberScheduled: 2, numberMisscheduled: 0, numberReady: 0 };
  follow((status) => daemonSetProgress({ metadata, spec, status: { ...counts, ...status } }), [{}, /0 out of 2 new/], [{
    updatedNumberScheduled: 2,
  }, /0 of 2 updated/], [{ numberAvailable: 2 }, /successfully/]);
});

Deno.test("a StatefulSet's rollout waits for the pods from its partition on, or else for its revision", () => {
  const under = (strategy: object) => (status: object) =>
    statefulSetProgress({
      metadata,
      spec: { ...spec, updateStrategy: { ...spec.updateStrategy, ...strategy } },
      status: { replicas: 3, ...status },
    });
  follow(under({ rollingUpdate: { partition: 1 } }), [{ readyReplicas: 1 }, /for 2 pods/], [
    { readyReplicas: 3 },
    /0 out of 2/,
  ], [{ updatedReplicas: 2 }, /complete: 2/]);
  follow(under({}), [{ readyReplicas: 3, updateRevision: "b" }, /^waiting/], [{ currentRevision: "b" }, /complete/]);
  throws(() => under({ type: "OnDelete" })({}), /only available for RollingUpdate/);
});
