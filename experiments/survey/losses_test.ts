import assert from "node:assert/strict";
import {
  followsRecovery,
  losesControlPlane,
  type Loss,
  lossKinds,
  lossSteps,
  lostControlPlanesOf,
  movingRolloutsOf,
  replacementSecondsOf,
  scalingsOf,
  singleLossesOf,
  targetOf,
} from "./losses.ts";
import { app, autoscaler, disk, fixture, lossOf, manifestInputOf, type Objects, withDisk } from "./testing.ts";

Deno.test("manifests get each loss again in a rollout if any workload has one, and a single zone is not lost", async () => {
  const nodes = (await fixture()).scene.nodes.slice(0, 1);
  const kindsFor = async (...objects: Objects) =>
    singleLossesOf(await manifestInputOf(objects), nodes).map(({ kind }) => kind);
  const paused = app({ name: "paused", spec: { paused: true } });
  const simple = ["node", "control-plane", "control-plane", "control-plane", "drain"];
  assert.deepEqual(await kindsFor(paused), simple);
  assert.deepEqual(await kindsFor(paused, app()), ["rollout", ...simple, ...simple]);
});

Deno.test("a scaling needs a higher maximum, and a rollout to another node needs a disk and a surge", async () => {
  async function kindsFor(...objects: Objects): Promise<string[]> {
    const { workloads } = (await fixture(objects)).model;
    return [...scalingsOf(workloads), ...movingRolloutsOf(workloads)].map(({ kind }) => kind);
  }
  assert.deepEqual(await kindsFor(app(), autoscaler(2)), []);
  assert.deepEqual(await kindsFor(app(withDisk), disk(), autoscaler(3)), ["scale", "rollout"]);
  assert.deepEqual(await kindsFor(app({ ...withDisk, spec: { strategy: { type: "Recreate" } } }), disk()), []);
});

Deno.test("a step may take as long as its pods need to stop, start and become available in turn", async () => {
  const { workload } = await fixture([app({
    spec: { minReadySeconds: 7 },
    annotations: { "sauropod.dev/start-time": "3s" },
    container: { readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 50 } },
  })]);
  assert.equal(replacementSecondsOf(workload), 30 + 3 + 60 + 7);
  assert.deepEqual(lossSteps(lossOf("drain"), "n0", [workload]), [{ drain: "n0", timeout: "300s" }]);
  assert.deepEqual(lossSteps(lossOf("rollout"), "", [workload]), [{ restart: workload.name }, {
    wait: workload.name,
    timeout: "300s",
  }]);
});

Deno.test("a zone takes its stand-in control plane, and half of those are too many to lose", async () => {
  const input = await manifestInputOf([app()]);
  const losses = [lossOf("node"), lossOf("zone", { place: "zone-a" }), lossOf("control-plane")];
  assert.deepEqual(losses.map((loss) => lostControlPlanesOf(loss, input)), [0, 1, 1]);
  const cluster = { ...input.cluster, request: { ...input.cluster.request, controlPlanes: 2 } };
  assert.deepEqual([input, { ...input, cluster }].map((each) => losesControlPlane(lossOf("control-plane"), each)), [
    false,
    true,
  ]);
});

Deno.test("a step's timeout is at least 90 s, and at most half an hour for a rollout or an hour for a drain", async () => {
  const { workload } = await fixture();
  const timeoutsOf = (terminationGracePeriodSeconds: number, replicas: number) => {
    const template = { spec: { containers: [], terminationGracePeriodSeconds } };
    return (["rollout", "drain"] as const).map((kind) =>
      lossSteps(lossOf(kind), "n0", [{ ...workload, template, replicas }]).at(-1)?.["timeout"]
    );
  };
  assert.deepEqual(timeoutsOf(1, 5), ["90s", "90s"]);
  // A drain allows time for two pods, however many the workload has.
  assert.deepEqual(timeoutsOf(100, 5), ["600s", "300s"]);
  assert.deepEqual(timeoutsOf(2_000, 5), ["1800s", "3600s"]);
});

Deno.test("followsRecovery() holds for the losses of places, unless they come in a rollout or a worst placement", () => {
  const followedWith = (more: Partial<Loss>) => lossKinds.filter((kind) => followsRecovery(lossOf(kind, more)));
  assert.deepEqual(followedWith({}), ["node", "zone", "drain", "upgrade"]);
  assert.deepEqual([followedWith({ isInRollout: true }), followedWith({ isWorstPlacement: true })], [[], []]);
});

Deno.test("targetOf() names a real node so that no step takes it for a component", () => {
  const places = [["zone", "a"], ["control-plane", "control-plane-0"], ["node", "worker-1"], [
    "drain",
    "store-0",
  ]] as const;
  assert.deepEqual(places.map(([kind, place]) => targetOf({ kind, place })), [
    "zone=a",
    "control-plane-0",
    "worker-1",
    "node/store-0",
  ]);
});
