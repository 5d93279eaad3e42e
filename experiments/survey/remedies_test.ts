import assert from "node:assert/strict";
import { hostLabel, zoneLabel } from "../bench/input/shapes.ts";
import { addPreStop, newBudget, restrictionsText, spread, spreadFields, whyStateful } from "./remedies.ts";
import { app, type AppShape, fixture } from "./testing.ts";

const workloadOf = async (shape: AppShape) => (await fixture([app(shape)])).workload;

Deno.test("a database's image or a writable host path suggests state, unlike an exporter or a read-only path", async () => {
  const mounting = (readOnly: boolean): AppShape => ({
    pod: { volumes: [{ name: "tmp", emptyDir: {} }, { name: "host", hostPath: { path: "/a" } }] },
    container: { volumeMounts: [{ name: "tmp", mountPath: "/tmp" }, { name: "host", mountPath: "/a", readOnly }] },
  });
  for (const shape of [{ container: { image: "redis" } }, mounting(false)]) {
    assert.ok(whyStateful(await workloadOf(shape)));
  }
  for (const shape of [{ container: { image: "redis-exporter" } }, mounting(true)]) {
    assert.equal(whyStateful(await workloadOf(shape)), undefined);
  }
});

Deno.test("a spread names and removes what pins a workload, and keeps a hard constraint hard", async () => {
  const hard = { topologyKey: hostLabel, whenUnsatisfiable: "DoNotSchedule" };
  const pod = { nodeSelector: { [hostLabel]: "n0" }, topologySpreadConstraints: [{ ...hard, maxSkew: 5 }] };
  const { workload, scene } = await fixture([app({ on: ["n0"], pod })]);
  assert.match(restrictionsText(workload), /its nodeSelector allow/);
  assert.partialDeepStrictEqual(spreadFields(workload, scene), {
    nodeSelector: { [hostLabel]: null },
    topologySpreadConstraints: [{ ...hard, maxSkew: 1, matchLabelKeys: ["pod-template-hash"] }],
  });
  const free = await workloadOf({});
  assert.deepEqual([restrictionsText(free), Object.keys(spreadFields(free, scene))], ["", [
    "topologySpreadConstraints",
  ]]);
});

Deno.test("a StatefulSet's new budget leaves the name to a Deployment that has it too", async () => {
  const { workload, scene } = await fixture();
  const both = [workload, await workloadOf({ kind: "StatefulSet" })];
  assert.deepEqual(both.map((each) => newBudget(each, scene).metadata?.name), ["web", "web-statefulset"]);
});

Deno.test("a new hook extends the grace period if it would take more than half", async () => {
  const workload = await workloadOf({});
  assert.doesNotMatch(JSON.stringify(addPreStop(workload, { port: 80 }, 15)), /GracePeriod/);
  assert.match(JSON.stringify(addPreStop(workload, { port: 80 }, 16)), /GracePeriodSeconds":46/);
});

Deno.test("the advice to spread asks only for what the constraints lack", async () => {
  async function adviceFor(changes: object, pod: AppShape["pod"] = {}): Promise<string> {
    const rule = { maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector: { matchLabels: { app: "web" } } };
    const topologySpreadConstraints = [zoneLabel, hostLabel].map((topologyKey) => ({
      ...rule,
      topologyKey,
      ...changes,
    }));
    const { workload, scene } = await fixture([app({ pod: { ...pod, topologySpreadConstraints } })]);
    return spread(workload, scene).advice;
  }
  assert.match(await adviceFor({ maxSkew: 3 }), /with maxSkew 1/);
  assert.match(await adviceFor({ matchLabelKeys: ["apps.kubernetes.io/pod-index"] }), /^Remove .*pod-index from/);
  assert.match(await adviceFor({}, { nodeSelector: { [zoneLabel]: "a" } }), /^Keep .*nodeSelector allow several/);
  assert.match(await adviceFor({}), /^Keep .*DoNotSchedule/);
  assert.doesNotMatch(await adviceFor({ whenUnsatisfiable: "DoNotSchedule" }), /DoNotSchedule|maxSkew/);
});
