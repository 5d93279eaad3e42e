import assert from "node:assert/strict";
import { deployment, manifestText, objectOf } from "../../tests/kit/objects.ts";
import { readCluster } from "./cluster.ts";

Deno.test("a cluster has value hashes for Jobs and for pods without an owner, but none of redacted values", async () => {
  const specWith = (value: string) => ({ containers: [{ name: "c", env: [{ name: "A", value }] }] });
  const spec = specWith("value");
  const metadata = { ownerReferences: [{ kind: "Owner", name: "a" }] };
  const text = manifestText([
    objectOf("v1", "Pod", "bare", { spec }),
    objectOf("v1", "Pod", "owned", { metadata, spec }),
    objectOf("batch/v1", "Job", "owned", { metadata, spec: { template: { spec } } }),
    deployment("recorded", specWith("redacted-1")),
    deployment("bundled", specWith("***HIDDEN***")),
  ]);
  const { valueHashes } = await readCluster({ file: "a.yaml", text });
  assert.deepEqual([...valueHashes?.keys() ?? []], ["pod/bare", "job/owned"]);
});
