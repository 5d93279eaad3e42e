import assert from "node:assert/strict";
import { allDown, app, fixture, service } from "../testing.ts";
import { together } from "./_placement.ts";
import { noReplicaLeft } from "./no_replica_left.ts";

Deno.test("two workloads behind one Service count as two replicas on the node that they share", async () => {
  const labels = { tier: "front" };
  const web = await fixture([
    ...["blue", "green"].map((name) => app({ name, labels, on: ["n0"] })),
    service({ selector: labels }),
  ]);
  assert.match(
    together(web.evidence(allDown), web.scene)?.explanation ?? "",
    /^Its 2 ready replicas are all on n0\. That includes/,
  );
  assert.deepEqual(web.claim(noReplicaLeft, "down", allDown), "");
});
