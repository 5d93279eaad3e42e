import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../testing.ts";
import type { Completeness } from "../types.ts";
import { completenessOf, listMetadataOf } from "./completeness.ts";
import { gapsOfKinds, gapsOfObjects, podGap } from "./gaps.ts";

const written = objectOf("v1", "Node", "written");

function node(containerRuntimeVersion = "", images: object[] = [{}]): KubeObject {
  return objectOf("v1", "Node", "n", {
    metadata: { uid: "1", resourceVersion: "1" },
    status: { nodeInfo: { containerRuntimeVersion }, images },
  });
}

function within(namespace: string, ...kinds: string[]): KubeObject[] {
  return kinds.map((kind) => objectOf("v1", kind, "a", { metadata: { namespace } }));
}

function volume(namespace: string, phase = "Bound"): KubeObject {
  return objectOf("v1", "PersistentVolume", "v", { spec: { claimRef: { namespace } }, status: { phase } });
}

function gapsOf(objects: KubeObject[], known?: Completeness): string {
  return gapsOfObjects(uncheckedInput(objects).objects, known).map(({ text }) => text).join();
}

Deno.test("a kubectl get without -A is noticed by what the other namespaces must have", () => {
  const claiming = [node(), ...within("shop", "Pod", "PersistentVolumeClaim")];
  const partial = [
    [node(), written, ...within("default", "Pod", "ServiceAccount")],
    [node(), ...within("shop", "Pod", "Service")],
    [...claiming, volume("other")],
    [node("containerd://2"), written, ...within("shop", "Pod")],
  ];
  for (const objects of partial) {
    assert.match(gapsOf(objects), /covers only some namespaces \((default|shop)\)/);
    assert.equal(gapsOf([...objects, ...within("other", "Pod")]), "");
    assert.equal(gapsOf(objects, { isListed: true }), "");
    assert.equal(gapsOf(objects, { gaps: [podGap("It is cut off.")] }), "");
  }
  const whole = [
    [written, ...within("shop", "Pod", "ServiceAccount")],
    [node(), ...within("default", "Pod", "Service")],
    [...claiming, volume("shop"), volume("other", "Released")],
    [node(), ...within("shop", "Pod"), volume("other")],
    [node("containerd://2"), ...within("kube-system", "Pod")],
    [node("containerd://2", []), ...within("shop", "Pod")],
  ];
  for (const objects of whole) assert.equal(gapsOf(objects), "");
});

Deno.test("a kubectl get without -A is noticed in a namespace without pods too", () => {
  const account = objectOf("v1", "ServiceAccount", "a", { metadata: { namespace: "default", resourceVersion: "1" } });
  assert.match(gapsOf([node(), account]), /covers only some namespaces \(default\)/);
  assert.match(gapsOf([node(), account], { isListed: true }), /nodes hold none/);
  // A dump of only nodes has no namespace, and manifests that were appended to it have no resourceVersion.
  assert.match(gapsOf([node("containerd://2")]), /nodes hold none/);
  assert.match(gapsOf([node("containerd://2"), ...within("shop", "ServiceAccount")]), /nodes hold none/);
});

Deno.test("pods are missed only on real nodes, or in a namespace with ready workloads", () => {
  const ready = (readyReplicas: number) =>
    objectOf("apps/v1", "Deployment", "web", {
      spec: { template: { spec: { containers: [] } } },
      status: { readyReplicas },
    });
  assert.equal(gapsOf([written]), "");
  assert.match(gapsOf([node(), written]), /nodes hold none/);
  assert.match(gapsOf([node(), ready(0)]), /only those of its workloads/);
  assert.equal(gapsOf([node(), ...within("shop", "Pod"), ready(0)]), "");
  assert.match(gapsOf([node(), ...within("shop", "Pod"), ready(1)]), /no pods in default/);
});

Deno.test("a written dump keeps its gaps, and a damaged annotation is refused", () => {
  assert.equal(listMetadataOf({}), undefined);
  for (const kept of [{ gaps: [podGap("a"), { text: "b" }], isListed: false }, { gaps: [], isListed: true }]) {
    assert.deepEqual(completenessOf({ metadata: listMetadataOf(kept) ?? {} }, "a"), kept);
  }
  const lists = [null, {}, { text: "a", resource: 1 }].map((gap) => JSON.stringify({ gaps: [{ text: "a" }, gap] }));
  for (const text of ["{", "{}", ...lists]) {
    assert.throws(
      () => completenessOf({ metadata: { annotations: { "sauropod.dev/completeness": text } } }, "a"),
      /is damaged/,
    );
  }
});

Deno.test("gapsOfKinds() names the kinds without a list, in the plural", () => {
  const [gap] = gapsOfKinds("The dump", new Set(["Deployment"]));
  assert.match(gap?.text ?? "", /^The dump has no ReplicaSets, .*StorageClasses, .* or ResourceQuotas,/);
});
