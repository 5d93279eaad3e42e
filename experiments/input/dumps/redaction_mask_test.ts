import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { maskStandIn, redactionMask, replaceMaskedLabels } from "./redaction_mask.ts";

Deno.test("only a node whose hostname is redacted gets its own name as the hostname", () => {
  const label = "kubernetes.io/hostname";
  const cases = [["Node", redactionMask, "a"], ["Node", "host", "host"], ["Pod", redactionMask, maskStandIn]] as const;
  for (const [kind, hostname, expected] of cases) {
    const object = objectOf("v1", kind, "a", { metadata: { labels: { [label]: hostname } } });
    replaceMaskedLabels(object);
    assert.deepEqual(object.metadata?.labels, { [label]: expected });
  }
});
