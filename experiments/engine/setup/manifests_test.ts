import { deepStrictEqual as equal } from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { withNamespacesFirst, withTimes } from "./manifests.ts";

Deno.test("withTimes() annotates pods and the templates of apps, and their own times win", () => {
  const annotations = { "sauropod.dev/stop-time": "9s" };
  const timed = (apiVersion: string, kind: string, fields: object) =>
    withTimes(objectOf(apiVersion, kind, "a", fields), { startMs: 1, stopMs: 2 });
  const expected = { "sauropod.dev/start-time": "1ms", ...annotations };
  equal(timed("v1", "Pod", { metadata: { annotations } }).metadata?.annotations, expected);
  const templateOf = (apiVersion: string, spec: object) =>
    getPath(timed(apiVersion, "Workload", { spec }), "spec", "template");
  const template = { metadata: { annotations } };
  equal(templateOf("apps/v1", { template }), { metadata: { annotations: expected } });
  equal([templateOf("batch/v1", { template }), templateOf("apps/v1", {})], [template, undefined]);
});

Deno.test("withNamespacesFirst() adds only the namespaces that neither exist nor are given", () => {
  const inNamespace = (namespace: string) => objectOf("v1", "Secret", `in-${namespace}`, { metadata: { namespace } });
  const objects = [
    ...["", "default", "existing", "given", "missing"].map(inNamespace),
    objectOf("v1", "Secret", "missing"),
    objectOf("v1", "CustomResourceDefinition", "definition"),
    objectOf("v1", "Namespace", "given"),
  ];
  const ordered = withNamespacesFirst(objects.map((object) => ({ object, file: "a" })), new Set(["existing"]));
  equal(
    ordered.map(({ object }) => object.metadata?.name).join(" "),
    "missing definition given in- in-default in-existing in-given in-missing missing",
  );
});
