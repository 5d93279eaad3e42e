import { strictEqual as equal } from "node:assert/strict";
import type { ObjectMeta } from "../../api/meta.ts";
import { managedLabel, templateUidAnnotation } from "./names.ts";
import { blocksNamespaceDeletion, isCopyOf } from "./ownership.ts";

const marks = { labels: { [managedLabel]: "true" }, annotations: { [templateUidAnnotation]: "a" } };

Deno.test("isCopyOf() treats an object in a member cluster as propagated only if it has the managed label and source UID", () => {
  const isCopy = (metadata: ObjectMeta) => isCopyOf({ metadata }, { metadata: marks });
  equal(isCopy(marks), true);
  for (const other of [{ labels: {} }, { annotations: {} }, { annotations: { [templateUidAnnotation]: "b" } }]) {
    equal(isCopy({ ...marks, ...other }), false);
  }
});

Deno.test("a namespace in a member cluster is not deleted while it holds objects other than defaults and owned dependents", () => {
  const blocks = (kind: string, metadata: ObjectMeta) =>
    blocksNamespaceDeletion({ apiVersion: "v1", kind, metadata }, "hub", new Set(["/Pod"]));
  const ownedBy = (kind: string) => ({ ownerReferences: [{ apiVersion: "v1", kind, name: "a", uid: "a" }] });
  for (const [kind, name] of [["ServiceAccount", "default"], ["ConfigMap", "kube-root-ca.crt"]] as const) {
    equal(blocks(kind, { name }), false);
    equal(blocks(kind, { name: "other" }), true);
    equal(blocks(kind, { name, ...marks }), true);
  }
  equal(blocks("Secret", ownedBy("Pod")), false);
  equal(blocks("Secret", ownedBy("Node")), true);
  equal(blocks("Secret", { deletionTimestamp: "2026-01-01T00:00:00Z" }), false);
});
