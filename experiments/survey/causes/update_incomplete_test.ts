import assert from "node:assert/strict";
import type { Remark } from "../../model/remark.ts";
import type { WorkloadUpdate } from "../input/updates.ts";
import { app, type AppShape, fixture, type Objects, quorum, service } from "../testing.ts";
import type { Suspicion } from "../weakness.ts";
import { updateIncomplete } from "./update_incomplete.ts";

async function doubtsOf(
  objects: Objects,
  facts: Partial<WorkloadUpdate> = {},
  remarks: Remark[] = [],
): Promise<readonly Suspicion[]> {
  const [before = {}] = app();
  const update = {
    before,
    kept: [],
    unsure: [],
    unchangedTemplate: undefined,
    hadPods: true,
    pods: [],
    unreadyHosts: [],
    ...facts,
  };
  const { scene } = await fixture(objects, {
    remarks,
    updates: new Map([["deployment/web", update], ["statefulset/web", update], ["daemonset/web", update]]),
  });
  return updateIncomplete.doubts?.(scene) ?? [];
}

async function severitiesOf(...given: Parameters<typeof doubtsOf>): Promise<string[]> {
  return (await doubtsOf(...given)).map(({ severity }) => severity);
}

Deno.test("a held update is a warning, and an error if its Service selects only the new pods", async () => {
  const labels = { version: "2" };
  const paused = app({ labels, spec: { paused: true } });
  assert.deepEqual(await severitiesOf([app({ labels }), service()]), []);
  assert.deepEqual(await severitiesOf([paused, service()]), ["warning"]);
  assert.deepEqual(await severitiesOf([paused, service({ selector: labels })]), ["error"]);
});

Deno.test("a field that others have set is a warning only if it can matter", async () => {
  assert.deepEqual(await severitiesOf([app()], { kept: ["spec.revisionHistoryLimit"] }), []);
  assert.deepEqual(await severitiesOf([app()], { unsure: ["spec.strategy.type"] }), ["warning"]);
});

Deno.test("a remark belongs to the object that it names, and is an error only if a refusal is certain", async () => {
  const refusal: Remark = { code: "refused", verdict: "does not fit", about: [{ object: "service/web" }] };
  const doubt: Remark = { code: "owned-by-others", verdict: "unknown", about: [{ object: "service/web" }] };
  const cases: [Remark[], string][] = [[[refusal, doubt], "error service/web"], [[doubt], "warning service/web"], [[
    refusal,
    { ...doubt, doubtsRefusal: true },
  ], "warning service/web"], [[{ ...refusal, about: [] }], "error deployment/web"]];
  for (const [remarks, expected] of cases) {
    const found = await doubtsOf([app(), service()], {}, remarks);
    assert.deepEqual(found.map(({ severity, blamed }) => `${severity} ${blamed.name}`), [expected]);
  }
});

Deno.test("an unready node matters only to an update that replaces pods", async () => {
  const unreadyHosts = ["n0"];
  assert.deepEqual(await severitiesOf([app()], { unreadyHosts }), ["warning"]);
  assert.deepEqual(await severitiesOf([app()], { unreadyHosts, hadPods: false }), []);
  assert.deepEqual(await severitiesOf([app({ spec: { replicas: 0 } })], { unreadyHosts }), []);
  assert.deepEqual(await severitiesOf([app()], { pods: app({ unready: 1 }).slice(1) }), []);
});

Deno.test("unready pods are an error if a Parallel rollout then takes the quorum or the last ready pod", async () => {
  const spec = { podManagementPolicy: "Parallel" };
  // Each digit says whether the pod of that ordinal is ready.
  const cases: [AppShape, string, RegExp][] = [
    [{ spec }, "11", /^$/],
    [{}, "01", /^warning.*: pod\/web-0\.$/],
    [{ spec }, "01", /^error.*leave 0 of 2 ready/],
    [{ spec }, "10", /^warning.*: pod\/web-1\.$/],
    [{ spec }, "00", /^warning.*pod\/web-0\.$/],
    [{ spec }, "011", /^warning.*leave 1 of 3 ready/],
    [{ ...quorum, spec }, "011", /^error.*leave 1 of 3 ready/],
    [{ ...quorum, spec }, "01111", /^warning.*leave 3 of 5 ready/],
    [{ spec: { ...spec, updateStrategy: { type: "OnDelete" } } }, "01", /^warning.*pod\/web-0\.$/],
  ];
  for (const [shape, readiness, expected] of cases) {
    const set = { ...shape, kind: "StatefulSet", on: [...readiness].map(() => "n0") };
    const pods = [...readiness].flatMap((digit, i) => app({ ...set, unready: digit === "1" ? 0 : 9 })[i + 1] ?? []);
    const found = await doubtsOf([app(set)], { pods });
    assert.match(found.map(({ severity, explanation }) => `${severity}: ${explanation}`).join(), expected, readiness);
  }
});

Deno.test("an update warns of a port that it leaves to another workload, and only then", async () => {
  const labels = { tier: "front" };
  const serving = { labels, container: { ports: [{ name: "http", containerPort: 80 }] } };
  const [before = {}] = app(serving);
  const front = service({ selector: labels, ports: [{ port: 80, targetPort: "http" }] });
  const other = app({ ...serving, name: "other" });
  assert.deepEqual(await severitiesOf([app({ labels }), other, front], { before }), ["warning"]);
  assert.deepEqual(await severitiesOf([app(serving), other, front], { before }), []);
  assert.deepEqual(await severitiesOf([app({ labels }), front], { before }), []);
});

Deno.test("an update is an error if it leaves a DaemonSet without a node", async () => {
  for (const [on, expected] of [[[], ["error"]], [["n0"], []]] as const) {
    const pod = { nodeSelector: { "kubernetes.io/hostname": on[0] ?? "none" } };
    assert.deepEqual(await severitiesOf([app({ kind: "DaemonSet", on, pod }), app({ name: "other" })]), expected);
  }
});
