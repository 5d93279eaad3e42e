import assert from "node:assert/strict";
import { apart, node, zonedNodes } from "../../../tests/kit/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import { app, type AppShape, disk, fixture, quorum, service, threeNodes, withDisk } from "../testing.ts";
import { ClusterAtRest } from "./model.ts";
import { gather, upgradesOf, withoutOwnClaims, worstPlacementsOf } from "./worst_cases.ts";

Deno.test("gather() puts a workload in one place as far as its rules and the room allow", async () => {
  const left = async (shape: AppShape) => {
    const { model } = await fixture([zonedNodes(6), app(shape)]);
    const results = await gather(model, worstPlacementsOf(model, model.workloads));
    return [...results.values()].flat().map(({ loss, lowest, isServed }) => `${loss.kind} ${lowest} ${isServed}`);
  };
  const preferring = (topologyKey: string, name = "web") => ({
    pod: {
      topologySpreadConstraints: [{
        topologyKey,
        maxSkew: 1,
        whenUnsatisfiable: "ScheduleAnyway",
        labelSelector: { matchLabels: { app: name } },
      }],
    },
  });
  assert.deepEqual(await left({}), ["node 0 false", "zone 0 false"]);
  assert.deepEqual(await left({ cpu: 5 }), ["node 1 true", "zone 0 false"]);
  assert.deepEqual(await left({ pod: apart("web", zoneLabel) }), ["node 1 true", "zone 1 true"]);
  assert.deepEqual(await left(preferring(hostLabel)), ["zone 0 false"]);
  assert.deepEqual(await left(preferring(zoneLabel, "other")), await left({}));
  for (const shape of [preferring(zoneLabel), { on: ["n0", "n0"] }, { on: threeNodes, unready: 1 }, { kind: "Job" }]) {
    assert.deepEqual(await left(shape), []);
  }
});

Deno.test("worstPlacementsOf() chooses the workload's place with most room", async () => {
  const { model } = await fixture([app(), app({ name: "other", on: ["n0"] })]);
  assert.deepEqual(worstPlacementsOf(model, model.workloads).map(({ place }) => place), ["n1", "b"]);
});

Deno.test("upgradesOf() begins with the fullest nodes, and needs three nodes and two replicas", async () => {
  const waves = async (nodes: number, on: string[]) => {
    const { model } = await fixture([zonedNodes(nodes), app({ on })]);
    return upgradesOf(model, model.workloads).flatMap((each) => each.waves ?? []).join(" ");
  };
  assert.equal(await waves(5, ["n1", "n2", "n4", "n4"]), "n1,n4 n0,n2 n3");
  assert.equal(await waves(13, threeNodes), "n0,n1 n2");
  assert.equal(await waves(2, ["n0", "n1"]), "");
  assert.equal(await waves(3, ["n0"]), "");
});

Deno.test("gather() notices a replica that stays out of a zone only because that has too few stand-in nodes", async () => {
  const shape = { on: threeNodes, pod: apart("web", hostLabel) };
  const cases: [nodes: number, AppShape, hasRealNodes: boolean, expected: string[]][] = [
    [6, shape, false, ["zone"]],
    [6, shape, true, []],
    [3, shape, false, []],
    [9, shape, false, []],
    [6, { ...shape, ...quorum }, false, []],
  ];
  for (const [nodes, shape, hasRealNodes, expected] of cases) {
    const { input, model: { contents } } = await fixture([zonedNodes(nodes), app(shape)], { hasRealNodes });
    const model = await ClusterAtRest.create(input, contents, { seed: 1 });
    const evidence = [...(await gather(model, worstPlacementsOf(model, model.workloads))).values()].flat();
    assert.deepEqual(evidence.filter(({ fillsZone }) => fillsZone).map(({ loss }) => loss.kind), expected);
  }
});

Deno.test("gathered pods return unless their StatefulSet waits, or their disk is in the lost zone", async () => {
  const cases: [AppShape, hungAndDeleted: string[]][] = [
    [{}, ["node 2 2", "zone 2 2"]],
    [{ kind: "StatefulSet" }, ["node 0 2", "zone 0 2"]],
    [withDisk, ["node 2 2", "zone 0 0"]],
  ];
  for (const [shape, expected] of cases) {
    const { model } = await fixture([app(shape), disk()]);
    const evidence = [...(await gather(model, worstPlacementsOf(model, model.workloads))).values()].flat();
    assert.deepEqual(
      evidence.map(({ loss, after, ifDeleted }) => `${loss.kind} ${after} ${ifDeleted?.after}`),
      expected,
    );
  }
});

Deno.test("a standby is gathered too, and serves if it does not fit, but must be ready", async () => {
  const labels = { tier: "front" };
  const cases: [AppShape, isServed: boolean[]][] = [[{}, [false]], [{ cpu: 8 }, [true]], [{
    on: ["n1", "n1"],
    unready: 1,
  }, []]];
  for (const [shape, expected] of cases) {
    const { model, workload } = await fixture([
      node("n0"),
      node("n1"),
      app({ on: ["n0"], labels }),
      app({ name: "web2", on: ["n1"], labels, ...shape }),
      service({ selector: labels }),
    ]);
    const evidence = [...(await gather(model, worstPlacementsOf(model, [workload]))).values()].flat();
    assert.deepEqual(evidence.map(({ isServed }) => isServed), expected);
  }
});

Deno.test("pods that prefer different nodes are not gathered in a zone of one node", async () => {
  const rule = {
    topologyKey: hostLabel,
    maxSkew: 1,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: { app: "web" } },
  };
  const { model } = await fixture([app({ pod: { topologySpreadConstraints: [rule] } })]);
  assert.deepEqual(worstPlacementsOf(model, model.workloads), []);
});

Deno.test("an upgrade drains all nodes of a cluster that has twelve", async () => {
  const { model } = await fixture([zonedNodes(12), app()]);
  assert.equal(upgradesOf(model, model.workloads)[0]?.waves?.flat().length, 12);
});

Deno.test("withoutOwnClaims() drops an ephemeral volume and keeps a shared claim", async () => {
  const shared = { name: "shared", persistentVolumeClaim: { claimName: "data" } };
  const pod = { spec: { containers: [], volumes: [shared, { name: "own", ephemeral: {} }] } };
  assert.deepEqual(withoutOwnClaims(pod, (await fixture()).workload).spec?.volumes, [shared]);
});
