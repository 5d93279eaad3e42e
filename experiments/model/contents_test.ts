import assert from "node:assert/strict";
import type { Pod, PriorityClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload, zonedNodes } from "../../tests/kit/objects.ts";
import { benchOn } from "../bench/test_cluster.ts";
import type { Input } from "../input/mod.ts";
import { uncheckedInput } from "../input/testing.ts";
import { ofKind } from "../objects/objects.ts";
import { app, type AppShape, inputOf } from "../survey/testing.ts";
import { belongsToNode, type ClusterContents, contentsOf, isEnding, isFailing, isNodeUnready } from "./contents.ts";

Deno.test("an operator's pod belongs to its node if it names that, and is its owner's only one there", async () => {
  const belongs = async (shape: AppShape) =>
    (await inputOf([app({ kind: "Agent", on: ["n0"], labels: { "example.com/node": "n0" }, ...shape })])).contents?.pods
      .some((each) => belongsToNode(each));
  assert.equal(await belongs({}), true);
  for (const shape of [{ on: ["n1"] }, { on: ["n0", "n0"] }, { labels: { team: "n0" } }, { kind: "Deployment" }]) {
    assert.equal(await belongs(shape), false);
  }
});

Deno.test("a toleration beyond the template is an assumption, unless a generation or a DaemonSet explains it", async () => {
  const spec = requesting(1, { tolerations: [{ key: "spot", operator: "Exists" }] });
  const cases = [
    ["StatefulSet", {}, true],
    ["StatefulSet", { generation: 1 }, false],
    ["DaemonSet", {}, false],
  ] as const;
  for (const [kind, fields, isAssumed] of cases) {
    const pods = podsOf(kind, "a", ["n0"], spec).map((pod) => ({ ...pod, metadata: { ...pod.metadata, ...fields } }));
    const { report } = await benchOn([...zonedNodes(1), workload(kind, "a", 1, requesting(1)), ...pods], {
      fewestNodes: true,
    });
    assert.equal(report.assumptions.some(({ assumed }) => assumed.includes("tolerate more")), isAssumed, kind);
  }
});

/** Reads a dump of the node n0 and these objects. */
function contentsWith(objects: readonly KubeObject[], more: Partial<Input> = {}): ClusterContents {
  return contentsOf({ ...uncheckedInput([...zonedNodes(1), ...objects]), ...more });
}

function podOf(kind: string, on: string, { metadata, spec, ...more }: Pod = {}): Pod {
  const [pod] = podsOf(kind, "a", [on], { ...requesting(1), ...spec });
  return { ...pod, ...more, metadata: { ...pod?.metadata, ...metadata } };
}

Deno.test("a pod is failing if it terminates or does not serve on its node, and ends unless a StatefulSet awaits it", () => {
  const terminating = { metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } };
  const cases: [Pod, failing: boolean, ending: boolean][] = [
    [podOf("Deployment", "n0"), false, false],
    [podOf("Deployment", ""), false, false],
    [podOf("Deployment", "n0", { status: {} }), false, false],
    [podOf("Deployment", "n0", { status: { phase: "Pending" } }), true, false],
    [podOf("Deployment", "n0", { status: { conditions: [{ type: "Ready", status: "Unknown" }] } }), true, false],
    [podOf("Deployment", "", terminating), true, true],
    [podOf("StatefulSet", "n0", terminating), true, false],
  ];
  for (const [i, [pod, ...expected]] of cases.entries()) {
    assert.deepEqual(
      contentsWith([pod]).pods.flatMap((each) => [isFailing(each), isEnding(each)]),
      expected,
      `case ${i}`,
    );
  }
});

Deno.test("isNodeUnready() reads only the condition Ready", () => {
  const isUnready = (status: string) =>
    isNodeUnready({ status: { conditions: [{ type: "DiskPressure", status: "False" }, { type: "Ready", status }] } });
  assert.deepEqual([isNodeUnready({}), ...["True", "False", "Unknown"].map(isUnready)], [false, false, true, true]);
});

Deno.test("contentsOf() states an assumption for a workload if one of its pods needs that, and none otherwise", () => {
  const cases: [Pod, string[]][] = [
    [podOf("Deployment", "n0"), []],
    [podOf("Deployment", ""), []],
    [podOf("Deployment", "gone"), ["spec.nodeName"]],
    [podOf("Deployment", "n0", { spec: requesting(1, { resourceClaims: [] }) }), ["spec.resourceClaims"]],
    [podOf("Deployment", "n0", { metadata: { finalizers: ["batch.kubernetes.io/job-tracking"] } }), []],
    [podOf("Deployment", "n0", { metadata: { finalizers: ["batch.kubernetes.io/a", "b"] } }), ["metadata.finalizers"]],
  ];
  for (const [pod, fields] of cases) {
    assert.deepEqual(contentsWith([podOf("Deployment", "n0"), pod]).assumptions.map(({ field }) => field), fields);
  }
});

Deno.test("contentsOf() says of an operator's pods whether they end with their nodes, are replaced, or both", () => {
  const agent = podOf("Agent", "n0", { metadata: { labels: { team: "a", node: "n0" } } });
  const assumedOf = (...pods: Pod[]) =>
    contentsWith(pods).assumptions.map(({ assumed }) => /end with its node|replaced/.exec(assumed)?.[0]);
  assert.deepEqual(assumedOf(agent), ["end with its node"]);
  assert.deepEqual(assumedOf(podOf("Agent", "n0")), ["replaced"]);
  assert.deepEqual(assumedOf(agent, podOf("Agent", "")), ["end with its node", "replaced"]);
});

Deno.test("contentsOf() takes a PriorityClass from its pods, unless the dump has it or lists all classes", () => {
  const pod = podOf("Pod", "n0", { spec: requesting(1, { priorityClassName: "high", priority: 5 }) });
  const classOf = (name: string) => objectOf("scheduling.k8s.io/v1", "PriorityClass", name, { value: 9 });
  const valuesWith = (...classes: KubeObject[]) =>
    ofKind<PriorityClass>(contentsWith([pod, ...classes]).objects, "PriorityClass").map(({ value }) => value);
  assert.deepEqual(valuesWith(), [5]);
  assert.deepEqual(valuesWith(classOf("other")), [9, 5]);
  assert.deepEqual(valuesWith(classOf("high")), [9]);
  assert.deepEqual(valuesWith(classOf("system-node-critical")), [9]);
});

Deno.test("contentsOf() knows that a kind has no objects only if it was listed without a gap", () => {
  const knowsClasses = (more: Partial<Input>) => contentsWith([], more).listedKinds.has("StorageClass");
  const lacking = (...resources: string[]) => ({
    isListed: true,
    gaps: resources.map((resource) => ({ resource, text: "" })),
  });
  const inputs = [{}, lacking(), lacking("services"), lacking("services", "storageclasses")];
  assert.deepEqual(inputs.map(knowsClasses), [false, true, true, false]);
});

Deno.test("contentsOf() gives a node its capacity and 110 pods, or nothing if it reports no resources", () => {
  const read = (status: object) => {
    const { nodes, assumptions } = contentsOf(uncheckedInput([objectOf("v1", "Node", "n", { status })]));
    return [nodes[0]?.status?.allocatable, assumptions.length];
  };
  assert.deepEqual(read({ capacity: { cpu: "2" } }), [{ cpu: "2", pods: "110" }, 0]);
  assert.deepEqual(read({}), [{}, 1]);
});

Deno.test("contentsOf() refuses a pod or a node that no scheduler could read", () => {
  assert.throws(() => contentsWith([podOf("Pod", "", { spec: { containers: [] } })]), /pod\/a-0 has no container/);
  assert.throws(() => contentsWith([podOf("Pod", "", { spec: requesting(NaN) })]), /pod\/a-0 is invalid/);
  assert.throws(() => contentsWith([node("n", { cpu: NaN })]), /node\/n is invalid/);
});
