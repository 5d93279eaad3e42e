/** An update of a cluster's workload passes only if the survey has seen where it ends. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../../api/meta.ts";
import type { SurveyResult } from "../../../../experiments/survey/survey.ts";
import {
  app,
  type AppShape,
  autoscaler,
  budget,
  ingress,
  type Objects,
  quorum,
  service,
  threeNodes,
} from "../../../../experiments/survey/testing.ts";
import { hostLabel, objectOf, zonedNodes, zoneLabel } from "../../../kit/objects.ts";
import { labelSelector, surveyOf, type TestOptions, web } from "../../../sim/survey/manifests.ts";

function update(cluster: Objects, manifests: Objects, options: TestOptions = {}): Promise<SurveyResult> {
  const dump = [...zonedNodes(3), ...cluster.flat()];
  return surveyOf(manifests.flat().filter(({ kind }) => kind !== "Pod"), { dump, only: ["installation"], ...options });
}

function causesOf({ findings }: SurveyResult): string[] {
  return findings.map(({ severity, object, cause }) => `${severity} ${object}: ${cause}`);
}

const incomplete = "warning deployment/web: update incomplete";
const nowhere = { nodeSelector: { pool: "none" } };
const next = { container: { image: "app:2" } };
const heldShapes: Record<string, AppShape> = {
  paused: { spec: { paused: true } },
  OnDelete: { kind: "StatefulSet", spec: { updateStrategy: { type: "OnDelete" } } },
  partitioned: { kind: "StatefulSet", spec: { updateStrategy: { rollingUpdate: { partition: 2 } } } },
};

for (const [name, held] of Object.entries(heldShapes)) {
  Deno.test(`an update that is ${name} is judged by its new template, and gets a warning`, async () => {
    const labels = { tier: "front" };
    const cluster = [app({ ...held, labels }), service({ selector: labels })];
    assert.match(
      causesOf(await update(cluster, [app(held)])).join(),
      /^error service\/web: selector matches nothing,warning \w+\/web: update incomplete$/,
    );
    await assert.rejects(update(cluster, [app({ ...held, labels, pod: nowhere })]), /node affinity\/selector/);
  });
}

Deno.test("the new template of a ReplicaSet is judged, although it replaces no pod", async () => {
  const setOf = (shape: AppShape) => app(shape).slice(0, 1).map((each) => ({ ...each, kind: "ReplicaSet" }));
  await assert.rejects(update([setOf({})], [setOf({ pod: nowhere })]), /node affinity\/selector/);
});

Deno.test("an update that leaves a DaemonSet no node is an error", async () => {
  const agent = { kind: "DaemonSet", on: threeNodes, spec: { replicas: undefined } };
  const result = await update([app(agent)], [app({ ...agent, pod: nowhere })]);
  assert.deepEqual(causesOf(result), ["error daemonset/web: update incomplete"]);
});

Deno.test("the old pods are not judged in place of new ones that never get ready", async () => {
  const broken = app({ container: { readinessProbe: { tcpSocket: { port: "absent" } } } });
  const { green, coverage } = await update([app()], [broken]);
  assert.deepEqual([green, coverage.unjudged], [false, ["deployment/web"]]);
});

Deno.test("an update keeps what was added since the last apply, and loses what that apply stated", async () => {
  const pinned: AppShape = { on: ["n0", "n0"], pod: { nodeSelector: { [hostLabel]: "n0" } } };
  const applied = (shape: AppShape): KubeObject[] => {
    const [live = {}, ...pods] = app(pinned);
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(app(shape)[0]) };
    return [{ ...live, metadata: { ...live.metadata, annotations } }, ...pods];
  };
  await assert.rejects(update([applied({})], [app({ cpu: 5 })]), /Insufficient cpu/);
  assert.deepEqual(causesOf(await update([applied({})], [app(next)])), [incomplete]);
  assert.deepEqual(causesOf(await update([applied(pinned)], [app({ cpu: 5 })])), []);
});

Deno.test("damage that depends on the ties of an update is found with any seed, and says so", async () => {
  const topologySpreadConstraints = [zoneLabel, hostLabel].map((
    topologyKey,
  ) => ({ topologyKey, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector } as const));
  const shape = { on: threeNodes, cpu: 0.01, pod: { topologySpreadConstraints } };
  const cluster = [zonedNodes(6), app(shape), budget({ minAvailable: 2 })];
  for (const seed of [1, 2]) {
    const { findings } = await update(cluster, [app({ ...shape, ...next })], { seed, only: ["zone"] });
    assert.deepEqual(findings.map(({ cause, dependsOnOrder }) => [cause, dependsOnOrder]), [["below budget", true]]);
    assert.match(findings[0]?.remedy ?? "", /^Add matchLabelKeys/);
  }
});

Deno.test("a port that another workload of the cluster serves matches something", async () => {
  const labels = { tier: "front" };
  const serving = { labels, container: { ports: [{ name: "admin", containerPort: 90 }] } };
  const ports = [{ name: "a", port: 1, targetPort: "admin" }];
  const cluster = [app({ name: "other", ...serving }), service({ selector: labels, ports })];
  assert.deepEqual(causesOf(await update(cluster, [app({ labels })])), []);
  assert.deepEqual(causesOf(await update([...cluster, app(serving)], [app({ labels })])), [incomplete]);
});

Deno.test("a rollout that outlasts its run leaves its workload unjudged, with a warning", async () => {
  const slow = web({
    kind: "StatefulSet",
    spec: { podManagementPolicy: "Parallel", replicas: 6 },
    annotations: { "sauropod.dev/start-time": "400s" },
    container: { readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 30 } },
  });
  const result = await surveyOf([slow], { only: ["rollout"], workers: 3 });
  assert.deepEqual(causesOf(result), ["warning statefulset/web: not judged"]);
  assert.deepEqual(result.coverage.unjudged, ["statefulset/web"]);
});

Deno.test("a pod on an unready node and the status of a budget are not dropped in silence", async () => {
  const conditions = [{ type: "Ready", status: "Unknown" }];
  const unready = zonedNodes(1).map((each) => ({ ...each, status: { ...each.status, conditions } }));
  const blocking = budget({ maxUnavailable: 1 }, "web", { observedGeneration: 1, disruptionsAllowed: 0 });
  const kind = "StatefulSet";
  const result = await update([unready, app({ kind }), blocking], [app({ kind, ...next })]);
  assert.deepEqual(causesOf(result), ["warning statefulset/web: update incomplete"]);
  assert.ok(result.assumptions.some(({ object, field }) => object === "poddisruptionbudget/web" && field === "status"));
});

Deno.test("a manifest that changes nothing leaves the pods where they are", async () => {
  const pod = {
    topologySpreadConstraints: [
      {
        topologyKey: hostLabel,
        maxSkew: 1,
        whenUnsatisfiable: "ScheduleAnyway",
        labelSelector,
        matchLabelKeys: ["pod-template-hash"] as string[],
      } as const,
    ],
  };
  const [manifest = {}, ...pods] = app({ on: ["n0", "n0"], pod, container: { env: [{ name: "A", value: "b" }] } });
  const live = { ...manifest, status: { replicas: 2, updatedReplicas: 2 } };
  const result = await update([live, pods], [manifest], { only: ["node"] });
  assert.deepEqual(causesOf(result), ["error deployment/web: replicas on one node"]);
});

Deno.test("a Parallel StatefulSet's rollout takes ready pods before it reaches an unready one", async () => {
  const shape = { ...quorum, spec: { podManagementPolicy: "Parallel" } };
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "False" }] };
  const withUnready = (name: string) =>
    app(shape).map((each) => each.metadata?.name === name ? { ...each, status } : each);
  const severitiesOf = async (name: string) =>
    (await update([withUnready(name)], [app({ ...shape, ...next })])).findings.map(({ severity }) => severity);
  assert.deepEqual(await severitiesOf("web-0"), ["error"]);
  assert.deepEqual(await severitiesOf("web-2"), ["warning"]);
});

Deno.test("an edit of a default stays, unless the manifest states that field", async () => {
  const [live = {}, ...pods] = app({ spec: { strategy: { type: "Recreate" } } });
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(app()[0]) };
  const cluster = [{ ...live, metadata: { ...live.metadata, annotations } }, pods];
  const found = async (spec: object) =>
    causesOf(await update(cluster, [app({ ...next, spec })], { only: ["rollout"] }));
  assert.deepEqual(await found({}), ["error deployment/web: rollout stops all replicas", incomplete]);
  assert.deepEqual(await found({ strategy: { type: "RollingUpdate" } }), []);
});

Deno.test("an update fails if it takes the port that an Ingress of the cluster names", async () => {
  const cluster = [app(), service(), ingress("web", { number: 80 })];
  const moved = service({ ports: [{ port: 81, targetPort: 80 }] });
  assert.deepEqual(causesOf(await update(cluster, [app(), moved])), ["error ingress/front: route matches nothing"]);
});

Deno.test("an update fails if it fits only at its autoscaler's minimum, or names an account that is missing", async () => {
  const failed = ["error deployment/web: update incomplete"];
  const on = [...threeNodes, ...threeNodes];
  assert.deepEqual(causesOf(await update([app({ on }), autoscaler(6)], [app({ on, cpu: 5 })])), failed);
  const cluster = [app(), objectOf("v1", "ServiceAccount", "default")];
  assert.deepEqual(causesOf(await update(cluster, [app({ pod: { serviceAccountName: "absent" } })])), failed);
});
