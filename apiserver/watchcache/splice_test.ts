import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { configMaps } from "../../api/resources.ts";
import { encodeForStorage, replaceSplicedRevision, spliceRevision, storedJsonPrefix } from "./splice.ts";

Deno.test("spliceRevision() inserts the resourceVersion into the stored bytes and leaves the rest unchanged", () => {
  const object = { metadata: { name: "a", resourceVersion: "7" }, data: { k: 'x"}' } };
  const stored = encodeForStorage(configMaps, object);
  assert.equal(fromUtf8(stored), `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"a"},"data":{"k":"x\\"}"}}`);
  const spliced = spliceRevision(configMaps, storedJsonPrefix(configMaps), stored, 42);
  assert.deepEqual(JSON.parse(fromUtf8(spliced)), {
    kind: "ConfigMap",
    apiVersion: "v1",
    metadata: { name: "a", resourceVersion: "42" },
    data: { k: 'x"}' },
  });
  const later = replaceSplicedRevision(storedJsonPrefix(configMaps), spliced, 12345);
  assert.equal(JSON.parse(fromUtf8(later)).metadata.resourceVersion, "12345");
});

Deno.test("the resourceVersion is inserted correctly into stored JSON whose keys are in another order", () => {
  const foreign = utf8(`{"metadata":{"name":"a"},"apiVersion":"v1","kind":"ConfigMap"}`);
  const spliced = spliceRevision(configMaps, storedJsonPrefix(configMaps), foreign, 3);
  assert.equal(JSON.parse(fromUtf8(spliced)).metadata.resourceVersion, "3");
  const empty = encodeForStorage(configMaps, {});
  assert.equal(
    JSON.parse(fromUtf8(spliceRevision(configMaps, storedJsonPrefix(configMaps), empty, 3))).metadata.resourceVersion,
    "3",
  );
});
