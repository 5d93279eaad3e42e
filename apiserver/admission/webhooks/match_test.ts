import assert from "node:assert/strict";
import { namespaces, pods } from "../../../api/resources.ts";
import { writeOf } from "../testing.ts";
import { isMatched, matchedAs, selectorsMatch } from "./match.ts";

const rule = { operations: ["UPDATE", "CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["nodes", "pods"] };
const creation = writeOf({ object: {} });

Deno.test("a webhook's rule matches only if each of its parts does", () => {
  const matching = [{}, { apiGroups: ["*"] }, { scope: "Namespaced" }, { resources: ["*"] }, { resources: ["pods/*"] }];
  const others = [
    { operations: ["DELETE"] },
    { apiGroups: ["apps"] },
    { apiVersions: ["v2"] },
    { scope: "Cluster" },
    { resources: ["*/status", "nodes"] },
  ];
  assert.deepEqual(
    [...matching, ...others].filter((it) => isMatched({ rules: [{}, { ...rule, ...it }] }, creation, () => ({}))),
    matching,
  );
});

Deno.test("a rule matches an equivalent version unless the policy is Exact", () => {
  const version = (change: object, matchPolicy = "Equivalent") =>
    matchedAs({ rules: [{}, { ...rule, ...change }], matchPolicy }, creation, () => [{ ...pods, version: "v2" }])
      ?.version;
  assert.deepEqual([version({ resourceNames: ["own"] }), version({ resourceNames: ["other"] })], ["v1", undefined]);
  assert.deepEqual([version({ apiVersions: ["v2"] }), version({ apiVersions: ["v2"] }, "Exact")], ["v2", undefined]);
});

Deno.test("selectors see either version of an object, and a Namespace's own labels", () => {
  const selector = { matchLabels: { a: "1" } };
  const labelled = { metadata: { labels: { a: "1" } } };
  const writes = [
    creation,
    writeOf({ object: {}, old: labelled }),
    writeOf({ namespace: "", object: {} }),
    writeOf({ info: namespaces, object: labelled }),
  ];
  assert.deepEqual(writes.map((it) => selectorsMatch({ objectSelector: selector }, it, {})), [
    false,
    true,
    false,
    true,
  ]);
  assert.deepEqual(writes.map((it) => selectorsMatch({ namespaceSelector: selector }, it, {})), [
    false,
    false,
    true,
    true,
  ]);
});
