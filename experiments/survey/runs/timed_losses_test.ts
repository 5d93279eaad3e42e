import assert from "node:assert/strict";
import { apart } from "../../../tests/kit/objects.ts";
import { hostLabel } from "../../objects/shapes.ts";
import { app, type AppShape, asManifests, Fixture, fixture, lossOf, quorum, service, webhook } from "../testing.ts";
import { isAtRiskInRollout, mayNotScale, plansOf, webhookLossesOf } from "./timed_losses.ts";

Deno.test("isAtRiskInRollout() holds if a rollout may take all the pods that a loss spares", async () => {
  const atRisk = async (shape: AppShape, lost = "n0") => {
    const web = await fixture([app(shape)]);
    return isAtRiskInRollout(web.workload, new Set([lost]), web.scene);
  };
  const taking = (maxUnavailable: number) => ({
    spec: { strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable, maxSurge: 1 } } },
  });
  assert.equal(await atRisk(taking(1)), true);
  assert.equal(await atRisk({ kind: "StatefulSet" }), true);
  assert.equal(await atRisk(taking(2), "n2"), false);
  for (const shape of [taking(0), quorum, { kind: "DaemonSet" }, { ...taking(1), on: ["n0"] }]) {
    assert.equal(await atRisk(shape), false);
  }
});

Deno.test("mayNotScale() holds on real nodes, and for a required rule", async () => {
  const may = (web: Fixture) => mayNotScale(web.workload, web.input, undefined);
  assert.equal(may(await fixture()), true);
  assert.equal(may(await fixture([app()], asManifests)), false);
  assert.equal(may(await fixture([app({ pod: apart("web", hostLabel) })], asManifests)), true);
});

Deno.test("a webhook that must answer is tried on a copy, for the creation of pods alone", async () => {
  const plans = async (policy: string) => {
    const { input, model: { workloads } } = await fixture([app(), service(), webhook(policy)]);
    return webhookLossesOf(input, workloads).flatMap((loss) => plansOf(loss, workloads, input));
  };
  assert.partialDeepStrictEqual(await plans("Fail"), [{
    workloads: [{ name: "deployment/webhook" }],
    webhooks: [{ object: { webhooks: [{ rules: [{ operations: ["CREATE"] }] }] } }],
  }]);
  assert.deepEqual(await plans("Ignore"), []);
});

Deno.test("plansOf() gathers the pods only for a worst placement", async () => {
  const { input, model: { workloads } } = await fixture();
  const places = (isWorstPlacement: boolean) =>
    plansOf(lossOf("zone", { isWorstPlacement }), workloads, input)[0]?.cluster.places?.map(({ target }) => target);
  assert.deepEqual([places(true), places(false)], [["zone=a"], []]);
  assert.deepEqual(plansOf(lossOf("rollout"), [], input), []);
});
