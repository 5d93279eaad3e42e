import assert from "node:assert/strict";
import { zoneAt } from "../../cluster/model/mod.ts";
import { type Damage, type DamageKind, damagesOf } from "./damage.ts";
import type { Evidence, LossFailure } from "./evidence.ts";
import { excuseFor } from "./excuses.ts";
import { namedOfKind } from "./input/application.ts";
import type { SurveySubject } from "./input/input.ts";
import {
  allDown,
  app,
  type AppShape,
  asManifests,
  blocked,
  budget,
  fixture,
  inputOf,
  lossOf,
  metricsOnly,
  type Objects,
  podNameLabel,
  quorum,
  service,
  threeNodes,
} from "./testing.ts";

/** Returns a function that gives the excuse for a damage of the first workload, or "". */
async function excusesIn(objects: Objects = [app(), service()], changes: Partial<SurveySubject> = {}) {
  const web = await fixture(objects, changes);
  return <K extends DamageKind>(kind: K, facts: Partial<Evidence> = {}, details: Partial<Damage<K>> = {}) =>
    excuseFor(web.damage(kind, facts, details), web.input) ?? "";
}

const inRollout = { loss: lossOf("rollout") };

Deno.test("requests to a lost node are excused until it is NotReady", async () => {
  const excuse = await excusesIn();
  assert.match(excuse("failed requests", {}, { failure: "lost pod" }), /NotReady/);
  assert.match(excuse("failed requests", {}, { failure: "no local endpoints" }), /NotReady/);
  assert.equal(excuse("failed requests", {}, { failure: "late" }), "");
  assert.equal(excuse("failed requests", inRollout, { failure: "no local endpoints" }), "");
});

Deno.test("the requests of a workload that is down are excused, except those to a published lost pod", async () => {
  const excuse = await excusesIn([app(), service({ publishNotReadyAddresses: true })]);
  assert.match(excuse("failed requests", allDown, { failure: "no endpoints" }), /by itself/);
  assert.equal(excuse("failed requests", {}, { failure: "no endpoints" }), "");
  assert.equal(excuse("failed requests", allDown, { failure: "late" }), "");
});

Deno.test("stale endpoints are excused only if the loss takes a control plane", async () => {
  const { cluster } = await inputOf([app()]);
  const inZone = async (index: number, controlPlanes: number, failure: LossFailure, hasRealNodes = false) => {
    const request = { ...cluster.request, controlPlanes };
    const excuse = await excusesIn(undefined, { hasRealNodes, cluster: { ...cluster, request } });
    return excuse("failed requests", { loss: lossOf("zone", { place: zoneAt({ zones: 3 }, index) ?? "" }) }, {
      failure,
    });
  };
  assert.match(await inZone(1, 3, "stopped"), /successor/);
  assert.match(await inZone(0, 1, "late"), /successor/);
  assert.equal(await inZone(1, 3, "late"), "");
  assert.equal(await inZone(1, 3, "stopped", true), "");
  assert.equal(await inZone(1, 1, "stopped"), "");
});

Deno.test("a missing pod is excused if it belongs to its node, or the control plane is lost", async () => {
  const excuse = await excusesIn();
  assert.match(excuse("short", blocked("control plane")), /majority of the control plane/);
  assert.match(excuse("short", blocked("own node")), /belongs to its node/);
  for (const kind of ["room", "volume", "terminating", "no node", "other"] as const) {
    assert.equal(excuse("short", blocked(kind)), "");
  }
});

Deno.test("a port for metrics is excused only while its pod stops", async () => {
  const excuse = await excusesIn([app(), service(metricsOnly)]);
  assert.match(excuse("failed requests", inRollout, { failure: "stopped" }), /a sample/);
  assert.equal(excuse("failed requests", inRollout, { failure: "starting" }), "");
});

Deno.test("a pod with a hook is excused only where the clients of a run keep its endpoint", async () => {
  const hooked = { container: { lifecycle: { preStop: { sleep: { seconds: 1 } } } } };
  const stopped = async (spec: object, shape: AppShape = hooked) =>
    (await excusesIn([app(shape), service(spec)]))("failed requests", inRollout, { failure: "stopped" });
  for (
    const spec of [{ internalTrafficPolicy: "Local" }, { publishNotReadyAddresses: true }, {
      type: "LoadBalancer",
      externalTrafficPolicy: "Local",
    }]
  ) {
    assert.match(await stopped(spec), /Despite/);
    assert.equal(await stopped(spec, {}), "");
  }
  assert.equal(await stopped({}), "");
  assert.equal(await stopped({ type: "NodePort", externalTrafficPolicy: "Local" }), "");
});

Deno.test("a DaemonSet may be down with its nodes, unless clients depend on real ones", async () => {
  const daemons = app({ kind: "DaemonSet" });
  const excuse = await excusesIn([daemons]);
  assert.match(excuse("down", allDown), /DaemonSet/);
  assert.match(excuse("down", { ...allDown, ...inRollout, before: 1 }), /DaemonSet/);
  assert.equal(excuse("down", { ...allDown, ...inRollout }), "");
  assert.equal(excuse("down", { ...allDown, preemptedBy: (await fixture()).workload }), "");
  assert.equal((await excusesIn([daemons, service()]))("down", allDown), "");
  assert.match((await excusesIn([daemons, service()], asManifests))("down", allDown), /DaemonSet/);
});

Deno.test("the excuse for a DaemonSet's Local policy states what it assumes", async () => {
  assert.match((await excusesIn([app({ kind: "DaemonSet" })]))("no local endpoints"), /clients.*only on the nodes/);
  assert.equal((await excusesIn())("no local endpoints"), "");
});

Deno.test("a workload may be down while a standby serves", async () => {
  const excuse = await excusesIn();
  assert.match(excuse("down", { ...allDown, isServed: true }), /same images/);
  assert.equal(excuse("down", allDown), "");
});

Deno.test("a StatefulSet's replica may wait for its node or volume while another serves", async () => {
  const excuse = await excusesIn([app({ kind: "StatefulSet" })]);
  for (const kind of ["terminating", "volume", "attachment"] as const) {
    assert.match(excuse("short", { ...blocked(kind), ...allDown }), /replica waits/);
    const whenDown = excuse("short", { ...blocked(kind), ...allDown, after: 0 });
    assert.match(whenDown, kind === "terminating" ? /judged by itself/ : /^$/);
  }
  assert.equal(excuse("short", blocked("room")), "");
});

Deno.test("the Service of one replica is excused only if another replica has one too", async () => {
  const lost = async (...selectors: Record<string, string>[]) => {
    const web = await fixture([app(quorum), selectors.map((selector, i) => service({ selector }, `s${i}`))]);
    const emptied = namedOfKind(web.input.given, "Service").slice(0, 1);
    return damagesOf(web.evidence({ emptied })).map((each) => excuseFor(each, web.input) ?? "none").join();
  };
  assert.match(await lost({ [podNameLabel]: "web-0" }, { [podNameLabel]: "web-1" }), /single replica/);
  assert.match(
    await lost(...["0", "1"].map((index) => ({ app: "web", "apps.kubernetes.io/pod-index": index }))),
    /single replica/,
  );
  assert.equal(await lost({ role: "primary" }, { role: "replica" }), "none");
  assert.equal(await lost({ [podNameLabel]: "web-0" }, { [podNameLabel]: "other-1" }, { app: "web" }), "none");
});

Deno.test("a Job may pause, but must get its pod back", async () => {
  const excuse = await excusesIn([app({ kind: "Job" })]);
  assert.match(excuse("down", allDown), /A Job/);
  assert.match(excuse("not ready"), /A Job/);
  assert.equal(excuse("short", blocked("job")), "");
  const once = app({ kind: "Task", pod: { restartPolicy: "Never" } });
  assert.match((await excusesIn([once]))("down", allDown), /A Job/);
  assert.equal((await excusesIn([once, service()]))("down", allDown), "");
});

Deno.test("a placeholder needs both the pause image and a negative priority, and must not block a drain", async () => {
  const of = (image: string, priority: number) => excusesIn([app({ container: { image }, pod: { priority } })]);
  assert.match((await of("k8s/pause:3", -1))("down", allDown), /reserves room/);
  assert.equal((await of("k8s/pause:3", -1))("not evicted"), "");
  assert.equal((await of("k8s/pause:3", 0))("down", allDown), "");
  assert.equal((await of("unpause:3", -1))("down", allDown), "");
});

Deno.test("an upgrade may take what a budget allows, down to one pod or a StatefulSet's majority", async () => {
  const left = async (lowest: number, kind: string, ...more: Objects) =>
    (await excusesIn([app({ kind, on: [...threeNodes, "n0", "n1"] }), ...more]))("several evicted", { lowest });
  const loose = budget({ minAvailable: 1 });
  assert.match(await left(1, "Deployment", loose), /An upgrade/);
  assert.match(await left(3, "StatefulSet", loose), /An upgrade/);
  assert.equal(await left(0, "Deployment", loose), "");
  assert.equal(await left(2, "StatefulSet", loose), "");
  assert.equal(await left(1, "Deployment"), "");
  assert.equal(await left(1, "Deployment", budget({ maxUnavailable: "100%" })), "");
});

Deno.test("a loss in a rollout may leave too few pods, but not none", async () => {
  const excuse = await excusesIn();
  const loss = lossOf("node", { isInRollout: true });
  assert.match(excuse("too few", { loss }), /two faults/);
  assert.equal(excuse("too few"), "");
  assert.equal(excuse("down", { ...allDown, loss }), "");
});

Deno.test("only stand-in nodes excuse the lack of a node", async () => {
  const web = await fixture();
  for (const hasRealNodes of [false, true]) {
    const excuse = await excusesIn(undefined, { hasRealNodes });
    const wanted = hasRealNodes ? /^$/ : /Stand-in/;
    assert.match(excuse("short", blocked("no node")), wanted);
    assert.match(excuse("stuck", blocked("room", "scale")), wanted);
    assert.match(excuse("not evicted", blocked("no node"), web.refusal("awaits replacement")), wanted);
    assert.equal(excuse("short", blocked("spread")), "");
    assert.equal(excuse("stuck", blocked("quota", "scale")), "");
    assert.equal(excuse("stuck", blocked("room", "rollout")), "");
    assert.equal(excuse("not evicted", blocked("no node"), web.refusal("exhausted")), "");
    assert.equal(excuse("not evicted", blocked("spread"), web.refusal("awaits replacement")), "");
  }
});

Deno.test("a rollout away from a full node is excused only if the scheduler finds no other", async () => {
  const excuse = await excusesIn();
  const loss = lossOf("rollout", { workloads: ["deployment/web"] });
  assert.match(excuse("stuck", { ...blocked("volume"), loss }), /node is full/);
  assert.equal(excuse("stuck", blocked("volume", "rollout")), "");
  assert.equal(excuse("stuck", { loss }), "");
  for (const kind of ["attachment", "quota", "webhook", "other"] as const) {
    assert.equal(excuse("stuck", { ...blocked(kind), loss }), "");
  }
});

Deno.test("a workload's own Service may fail while a standby serves the shared one, and the shared one may not", async () => {
  const member = (name: string) =>
    app({ name, kind: "StatefulSet", on: ["n0"], labels: { tier: "store" }, spec: { serviceName: name } });
  const cluster = await fixture([
    member("web"),
    member("other"),
    service({ clusterIP: "None" }),
    service({ selector: { tier: "store" } }, "all"),
  ]);
  const excuses = cluster.workload.services.map((service) =>
    excuseFor(
      cluster.damage("failed requests", { ...allDown, isServed: true }, { failure: "no endpoints", service }),
      cluster.input,
    )
  );
  assert.deepEqual(excuses.map(Boolean), [true, false]);
});
