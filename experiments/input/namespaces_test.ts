import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import { defaultRules } from "./api_rules.ts";
import { withNamespaces } from "./namespaces.ts";
import { uncheckedInput } from "./testing.ts";

Deno.test("a custom resource gets the namespace only if its CRD is namespaced, and the CRD never does", () => {
  for (const [scope, expected] of [["Cluster", undefined], ["Namespaced", "shop"]]) {
    const spec = { scope, group: "a.example", names: { kind: "Disk" } };
    const input = uncheckedInput([
      objectOf("apiextensions.k8s.io/v1", "CustomResourceDefinition", "a", { spec }),
      objectOf("a.example/v1", "Disk", "a"),
    ]);
    const { objects } = withNamespaces(input, "shop", defaultRules());
    assert.deepEqual([...objects].map(({ object }) => object.metadata?.namespace), [undefined, expected]);
  }
});

Deno.test("following the only namespace of a chart is listed as an assumption", () => {
  const objects = [{}, { namespace: "shop" }]
    .map((metadata) => ({ object: objectOf("v1", "Service", "a", { metadata }), file: "a.yaml", chart: "a" }));
  const { assumptions } = withNamespaces({ objects, assumptions: [], isFromHelm: true }, undefined, defaultRules());
  assert.match(assumptions[0]?.assumed ?? "", /goes to shop.*--namespace/);
});

Deno.test("Helm's output follows a namespace only if it has one chart that names one, and otherwise warns", () => {
  /** Each word is `CHART:NAMESPACE`, where either part may be empty. */
  function placed(words: string, namespace?: string): string {
    const objects = words.split(" ").map((word) => word.split(":")).map(([chart, own]) => ({
      object: objectOf("v1", "Service", "s", { metadata: own ? { namespace: own } : {} }),
      file: "a.yaml",
      ...chart && { chart },
    }));
    const read = withNamespaces({ objects, assumptions: [], isFromHelm: true }, namespace, defaultRules());
    const warning = read.assumptions.some(({ assumed }) => assumed.includes("go to default")) ? " warned" : "";
    return [...read.objects].map(({ object }) => object.metadata?.namespace ?? "-").join(" ") + warning;
  }
  assert.equal(placed("a: a:x :"), "x x -");
  assert.equal(placed("a: a:default"), "- default");
  assert.equal(placed("a: :x"), "- x warned");
  assert.equal(placed("a: a:x a:y"), "- x y warned");
  assert.equal(placed("a: b:x"), "- x warned");
  assert.equal(placed("a:x b:y"), "x y");
  assert.equal(placed("a: b:x :", "z"), "z x z");
});
