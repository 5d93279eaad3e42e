import assert from "node:assert/strict";
import { getPath } from "../../../api/json_value.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { specOf } from "../../testing.ts";
import { addOnDefinitions } from "./addon_list.ts";

Deno.test("DNS has two replicas, except in a federation member with one worker", async () => {
  // Only the presence of the role matters.
  const federation = {} as NonNullable<ClusterSpec["federation"]>;
  for (
    const [fields, replicas] of [[{ workers: 1 }, 2], [{ workers: 2 }, 2], [{ workers: 1, federation }, 1], [{
      workers: 2,
      federation,
    }, 2]] as const
  ) {
    const objects = await addOnDefinitions.dns.objects(specOf(fields), () => assert.fail("DNS needs no certificate"));
    assert.deepEqual(objects.flatMap(([, object]) => getPath(object, "spec", "replicas") ?? []), [replicas]);
  }
});
