import assert from "node:assert/strict";
import type { Deployment, ReplicaSet } from "../../api/gen/types.ts";
import { replicaSets } from "../../api/resources.ts";
import { reconcileDeployment } from "./deployment.ts";
import { isSaturated, isScalingEvent, newReplicaSet, splitReplicaSets } from "./deployment_sets.ts";

function deployment(replicas: number, image = "v2"): Deployment {
  const labels = { app: "web" };
  return {
    metadata: { name: "web", namespace: "d", uid: "u" },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "c", image }] } },
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 3, maxUnavailable: 2 } },
    },
  };
}

/** Builds a ReplicaSet that was last scaled when the Deployment had `desired` replicas. */
function set(revision: number, replicas: number, availableReplicas = replicas, desired = 10): ReplicaSet {
  const name = `v${revision}`;
  return {
    ...newReplicaSet(deployment(desired, name), name, replicas, BigInt(revision)),
    status: { replicas, availableReplicas },
  };
}

function patchesFor(desired: number, sets: ReplicaSet[]): Record<string, unknown> {
  const view = {
    deployment: deployment(desired),
    replicaSets: sets,
    pods: [],
    namesake: undefined,
    createFailure: null,
  };
  return Object.fromEntries(
    reconcileDeployment(view, 0).actions.flatMap((action) =>
      action.kind === "patch" && action.info === replicaSets ? [[action.object.metadata?.name, action.patch]] : []
    ),
  );
}

function sized(desired: number, replicas?: number): object {
  const annotations = {
    "deployment.kubernetes.io/desired-replicas": `${desired}`,
    "deployment.kubernetes.io/max-replicas": `${desired + 3}`,
  };
  return { metadata: { annotations }, ...replicas !== undefined && { spec: { replicas } } };
}

Deno.test("a Deployment that is scaled during a rollout resizes its ReplicaSets in proportion", () => {
  const stuck = [set(1, 8), set(2, 5, 0)];
  assert.deepEqual(patchesFor(10, stuck), {});
  assert.deepEqual(patchesFor(15, stuck), { v1: sized(15, 11), v2: sized(15, 7) });
  assert.deepEqual(patchesFor(5, stuck), { v1: sized(5, 5), v2: sized(5, 3) });
  assert.deepEqual(patchesFor(11, stuck), { v1: sized(11, 9), v2: sized(11) });
  assert.deepEqual(patchesFor(0, stuck), { v1: sized(0, 0), v2: sized(0, 0) });
});

Deno.test("scaling gives all replicas to the only active ReplicaSet, or to a saturated new one", () => {
  assert.deepEqual(patchesFor(15, [set(1, 10), set(2, 0)]), { v1: sized(15, 15) });
  assert.deepEqual(patchesFor(5, [set(1, 2), set(2, 5, 5, 5)]), { v1: sized(5, 0) });
});

Deno.test("a scaling event needs an active ReplicaSet with another recorded size, and saturation needs every count to match", () => {
  const web = deployment(10);
  const cases: [sets: ReplicaSet[], scaling: boolean, saturated: boolean][] = [
    [[set(2, 10)], false, true],
    [[set(2, 10, 9)], false, false],
    [[set(2, 9, 10)], false, false],
    [[set(2, 10, 10, 9)], true, false],
    [[set(1, 1, 1, 9)], true, false],
    [[set(1, 1, 1, 9), set(2, 10)], true, true],
    [[set(1, 0, 0, 9), set(2, 10)], false, true],
    [[{ ...set(2, 10), metadata: {} }], false, false],
  ];
  for (const [i, [owned, ...expected]] of cases.entries()) {
    const sets = splitReplicaSets(web, owned, false);
    assert.deepEqual([isScalingEvent(web, sets), isSaturated(web, sets.current)], expected, `case ${i}`);
  }
});
