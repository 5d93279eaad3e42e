import assert from "node:assert/strict";
import { unexplainedDiagnosis } from "./causes/unexplained.ts";
import { type Damage, damagesOf } from "./damage.ts";
import type { Evidence, Requests } from "./evidence.ts";
import { explain } from "./explain.ts";
import { casesOf, Effects, impactOf, type Sighting, sightingsOf, worseFirst } from "./findings.ts";
import { installation, type Loss } from "./losses.ts";
import { impact, outage } from "./report/testing.ts";
import { allDown, app, blocked, budget, examined, Fixture, fixture, lossOf, service } from "./testing.ts";

function sighted(web: Fixture, ...facts: Partial<Evidence>[]): Sighting[] {
  return facts.map((each) => web.evidence(each)).flatMap((evidence) =>
    damagesOf(evidence).flatMap((damage) => explain(damage, web.scene)).map((weakness) => ({
      weakness,
      loss: evidence.loss,
    }))
  );
}

function linesOf(sightings: readonly Sighting[]): string[] {
  return casesOf(sightings).map(({ weakness, losses }) => `${weakness.severity}: ${weakness.cause}: ${losses}`);
}

Deno.test("casesOf() merges by object and cause, with errors first, and then the simplest certain loss", async () => {
  const web = await fixture();
  const sightings = sighted(
    web,
    blocked("volume"),
    blocked("room", "upgrade"),
    { ...blocked("room", "drain"), uncertain: ["short"] },
    blocked("room", "zone"),
    blocked("room"),
    allDown,
  );
  assert.deepEqual(linesOf(sightings), [
    "error: replicas on one node: node",
    "error: no room: node,zone,drain,upgrade",
    "warning: volume blocks: node",
  ]);
});

Deno.test("casesOf() drops a repetition only beside the finding that it repeats", async () => {
  const web = await fixture([app(), budget()]);
  const inRollout = { ...allDown, loss: lossOf("node", { isInRollout: true }) };
  assert.deepEqual(linesOf(sighted(web, inRollout)), ["warning: no replica left: node"]);
  assert.deepEqual(linesOf(sighted(web, inRollout, allDown)), ["error: replicas on one node: node"]);
  const refusals = [web.refusal("awaits replacement").refusal];
  assert.deepEqual(linesOf(sighted(web, { ...blocked("room", "upgrade"), refusals })), ["warning: no room: upgrade"]);
  assert.deepEqual(linesOf(sighted(web, { ...blocked("room", "drain"), refusals })), [
    "error: no room: drain",
    "error: budget blocks: drain",
  ]);
});

Deno.test("sightingsOf() has the standing damage, the doubts and the losses that are selected", async () => {
  const found = async (...only: string[]) => {
    const { examination, options } = await examined([app({ name: "a", on: ["n0"] }), service(), budget()], only);
    return linesOf(sightingsOf(examination, options.selection));
  };
  assert.deepEqual(await found("installation"), [
    "warning: selector matches nothing: present state",
    "warning: budget selects nothing: present state",
  ]);
  assert.deepEqual(await found("drain"), ["error: single replica: drain of n0"]);
  assert.deepEqual(await found("deploy/a"), ["error: single replica: loss of n0,drain of n0,loss of a"]);
});

Deno.test("Effects gives each Service its own causes, and prefers the later evidence", async () => {
  const web = await fixture([app(), service(), service({}, "quiet")]);
  const figures = { requests: 9, failed: 1, outageMs: 1, gapMs: 1, hasRecovered: true };
  const requests = web.workload.services.map((service, i): Requests => ({
    service,
    figures,
    failures: [i ? "lost pod" : "starting"],
  }));
  const sightings = sighted(web, { times: { downMs: 7, requests, hasStoppedPod: false, isEstimate: true } });
  const evidence = [web.evidence(), ...sightings.flatMap(({ weakness }) => weakness.damage?.evidence ?? [])];
  const { impacts, outages } = new Effects(sightings).rowsOf({
    loss: lossOf("node"),
    evidence,
    damages: [],
    placed: [],
  });
  assert.deepEqual(impacts.map(({ downMs }) => downMs), [7]);
  assert.deepEqual(outages.map((each) => [each.causes, each.isEstimate]), [[["no readiness probe"], true], [[], true]]);
});

Deno.test("impactOf() has the time of a terminated machine, and worseFirst() ranks seconds before pods", async () => {
  const web = await fixture();
  const times = { downMs: 5_000, downMsIfDeleted: 9, requests: [], hasStoppedPod: false, isEstimate: false };
  const of = (facts: Partial<Evidence>, after = 2) => ({
    impact: impactOf(web.evidence({ ...facts, ifDeleted: { after, obstacle: null } })),
  });
  assert.deepEqual(of({ ...allDown, times }).impact.ifTerminated, { after: 2, downMs: 9 });
  assert.deepEqual(of(allDown, 0).impact.ifTerminated, { after: 0, downMs: null });
  assert.equal(of({}).impact.ifTerminated, undefined);
  assert.ok(worseFirst(of({ times }), of(allDown)) < 0);
  assert.ok(worseFirst(of(allDown), of({})) < 0);
});

Deno.test("casesOf() orders equal severities by cause, whatever was seen first", async () => {
  const sightings = sighted(await fixture(), blocked("volume"), blocked("quota"));
  assert.deepEqual(casesOf(sightings).map(({ weakness }) => weakness.severity), ["warning", "warning"]);
  assert.deepEqual(linesOf(sightings.toReversed()), linesOf(sightings));
});

Deno.test("a finding lists first the loss that shows it most directly", async () => {
  const web = await fixture([app(), service()]);
  const failed = (loss: Loss, failure: "late" | "starting" = "starting") =>
    web.damage("failed requests", { loss }, { failure });
  const stuck = (loss: Loss) => web.damage("stuck", { loss });
  const moving = lossOf("rollout", { workloads: [] });
  const orders: Damage[][] = [
    [
      failed(lossOf("zone"), "late"),
      failed(lossOf("rollout")),
      failed(lossOf("drain")),
      failed(lossOf("node")),
      failed(moving),
      failed(lossOf("node", { isWorstPlacement: true })),
      failed(lossOf("drain", { isInRollout: true })),
    ],
    [stuck(moving), stuck(lossOf("rollout")), stuck(lossOf("upgrade"))],
  ];
  for (const order of orders) {
    const sightings = order.map((damage, i) => ({
      weakness: {
        ...unexplainedDiagnosis(damage),
        cause: "unexplained",
        damage,
        blamed: web.workload,
        workload: web.workload,
      },
      loss: { ...damage.evidence?.loss ?? installation, name: `loss ${i}` },
    }));
    assert.deepEqual(casesOf(sightings.toReversed())[0]?.losses, sightings.map(({ loss }) => loss.name));
  }
});

Deno.test("worseFirst() ranks by whole seconds, then by the share of lost pods, then by failed requests", () => {
  const effects = ([[2_000, 2, 1], [1_000, 1, 1], [1_000, 2, 9], [1_999, 2, 1]] as const).map((
    [gapMs, lowest, failed],
  ) => ({ outage: outage({ gapMs, failed }), impact: impact({ before: 3, lowest }) }));
  assert.deepEqual(effects.toReversed().sort(worseFirst), effects);
});

Deno.test("Effects reports a shared Service once, with its highest number of failed requests", async () => {
  const labels = { tier: "front" };
  const web = await fixture([app({ labels }), app({ name: "b", labels }), service({ selector: labels })]);
  const evidence = web.model.workloads.map((workload, failed) => {
    const figures = { requests: 9, failed, outageMs: 1, gapMs: 1, hasRecovered: true };
    const requests = workload.services.map((service) => ({ service, figures, failures: [] }));
    return web.evidence({
      ...blocked("control plane"),
      workload,
      times: { downMs: 0, requests, hasStoppedPod: false, isEstimate: false },
    });
  });
  const effects = new Effects([]);
  const { outages } = effects.rowsOf({ loss: lossOf("node"), evidence, damages: [], placed: [] });
  assert.deepEqual(outages.map(({ failed, causes }) => [failed, causes]), [[1, ["the control plane is lost too"]]]);
  assert.deepEqual(["service/web", ""].map((name) => effects.of(evidence[1], name).outage), [outages[0], null]);
});
