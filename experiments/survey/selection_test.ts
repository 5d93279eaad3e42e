import assert from "node:assert/strict";
import { node, requesting, workload } from "../../tests/kit/objects.ts";
import { singleLossesOf } from "./losses.ts";
import { selectionOf } from "./selection.ts";
import { app, budget, fixture, inputOf, lossOf, podNameLabel, quorum, service } from "./testing.ts";

Deno.test("selectionOf() joins words of one sort by or, and sorts by and", async () => {
  const { input, scene } = await fixture();
  const losses = (...words: string[]) =>
    singleLossesOf(input, scene.nodes).filter(selectionOf(words, input).hasLoss).map(({ name }) => name);
  assert.equal(losses().length, 9);
  assert.deepEqual(losses("drain", "n0", "node/n2"), ["drain of n0", "drain of n2"]);
  assert.deepEqual(losses("zone=b", "drain"), ["drain of n1"]);
  assert.deepEqual(losses("zone=b"), ["loss of b"]);
  assert.deepEqual(losses("loss of n1"), ["loss of n1"]);
  assert.deepEqual(losses("upgrade", "n1"), ["drain of n1"]);
  assert.deepEqual(["no room", "no budget"].map(selectionOf(["no-room"], input).hasCause), [true, false]);
  assert.deepEqual([[], ["n0"]].map((words) => selectionOf(words, input).isNarrow), [false, true]);
});

Deno.test("selectionOf() selects a workload and its findings by any object that leads to one of its pods", async () => {
  const first = { [podNameLabel]: "web-0" };
  const input = await inputOf([
    app({ name: "other" }),
    app(quorum),
    service(),
    budget(),
    service({ selector: first }, "primary"),
    budget({ minAvailable: 1, selector: { matchLabels: first } }, "primary"),
  ]);
  const { workloads } = input.application;
  const wrong = ["sts/web", "svc/web", "pdb/web", "pod/web-1", "svc/primary", "pdb/primary"].filter((word) => {
    const { hasWorkload, hasObjectOf } = selectionOf([word], input);
    return workloads.some((each) =>
      [hasWorkload(each), hasObjectOf({ blamed: each, workload: each })].includes(each.name !== "statefulset/web")
    );
  });
  assert.deepEqual(wrong, []);
});

Deno.test("selectionOf() selects pods by their place and their names", async () => {
  const input = await inputOf([app(), app({ name: "b" }), service()]);
  const pods = (...words: string[]) =>
    input.contents?.pods.map(({ pod }) => pod).filter(selectionOf(words, input).hasPod).map(({ metadata }) =>
      metadata?.name
    );
  assert.deepEqual(pods("svc/web", "zone=b"), ["web-1"]);
  assert.deepEqual(pods("loss of n0", "ns/default"), ["web-0", "b-0"]);
});

Deno.test("selectionOf() refuses an unknown or ambiguous word", async () => {
  const input = await inputOf([
    app(),
    ["x/api", "y/api", "y/db"].map((key) => workload("Deployment", key, 1, requesting(1))),
  ]);
  const chosen = (word: string, namespace?: string) =>
    input.application.workloads.filter(selectionOf([word], input, namespace).hasWorkload).map(({ name }) => name);
  assert.deepEqual(chosen("deploy/db"), ["deployment/y/db"]);
  assert.deepEqual(chosen("deploy/api", "y"), ["deployment/y/api"]);
  assert.deepEqual(chosen("ns/x"), ["deployment/x/api"]);
  assert.throws(() => chosen("deploy/api"), /several namespaces/);
  assert.throws(() => chosen("n9"), /names nothing/);
});

Deno.test("selectionOf() takes control-plane for the losses of a cluster's nodes that have that role", async () => {
  const first = node("n0");
  const labels = { ...first.metadata?.labels, "node-role.kubernetes.io/control-plane": "" };
  const { input, scene } = await fixture([{ ...first, metadata: { name: "n0", labels } }, node("n1"), app()]);
  const losses = singleLossesOf(input, scene.nodes).filter(selectionOf(["control-plane"], input).hasLoss);
  assert.deepEqual(losses.map(({ name }) => name), ["loss of n0"]);
});

Deno.test("control-plane selects the loss of a node with that role, but not its worst placement", async () => {
  const master = { ...node("n0"), metadata: { name: "n0", labels: { "node-role.kubernetes.io/control-plane": "" } } };
  const { hasLoss } = selectionOf(["control-plane"], await inputOf([master, node("n1"), app()]));
  assert.deepEqual([lossOf("node"), lossOf("node", { isWorstPlacement: true })].map(hasLoss), [true, false]);
});

Deno.test("a pod is selected by a kind of loss beside a named one, but not by a Service that was left out", async () => {
  const input = await inputOf([app(), app({ name: "other" }), service()]);
  const pod = { metadata: { labels: { app: "web" } }, spec: { nodeName: "n0", containers: [] } };
  for (
    const [words, expected] of [[["loss of n1"], false], [["loss of n1", "drain"], true], [
      ["deployment/other"],
      false,
    ]] as const
  ) {
    assert.equal(selectionOf(words, input).hasPod(pod), expected, words.join());
  }
  assert.throws(() => selectionOf(["nonsense"], input), {
    hint: /give a node.*service\/NAME, pdb\/NAME.*a cause, or one of/,
  });
});
