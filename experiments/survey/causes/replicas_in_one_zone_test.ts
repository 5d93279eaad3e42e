import assert from "node:assert/strict";
import { zoneLabel } from "../../objects/shapes.ts";
import { allDown, app, fixture, lossOf } from "../testing.ts";
import { replicasInOneZone } from "./replicas_in_one_zone.ts";

Deno.test("replicasInOneZone claims the loss of a zone, and offers to remove a pin to it", async () => {
  const web = await fixture([app({ pod: { nodeSelector: { [zoneLabel]: "a" } } })]);
  const loss = lossOf("zone");
  assert.match(
    web.claim(replicasInOneZone, "down", { ...allDown, loss }),
    /^error: Its 2 ready replicas are all in a\..*nodeSelector allow several.*zone:null/,
  );
  assert.match(
    web.claim(replicasInOneZone, "fills zone", { loss, before: 3 }),
    /^warning.*put 2 of 3 in a, which has only 1 /,
  );
  assert.equal(web.claim(replicasInOneZone, "down", allDown), "");
});
