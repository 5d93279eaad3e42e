import assert from "node:assert/strict";
import { app, fixture, service } from "../testing.ts";
import { localTrafficPolicy } from "./local_traffic_policy.ts";

Deno.test("localTrafficPolicy is an error only for the internal clients of a node that never has a pod", async () => {
  const internal = await fixture([app(), service({ internalTrafficPolicy: "Local" })]);
  const external = await fixture([app(), service({ type: "NodePort", externalTrafficPolicy: "Local" })]);
  assert.match(internal.atRest(localTrafficPolicy), /^error.*1 of the 3 nodes.*internalTrafficPolicy:Cluster/);
  assert.match(external.atRest(localTrafficPolicy), /^warning.*externalTrafficPolicy:Cluster/);
  const details = { failure: "no local endpoints" } as const;
  assert.match(internal.claim(localTrafficPolicy, "failed requests", {}, details), /^warning service.*PreferSameNode/);
  assert.match(
    external.claim(localTrafficPolicy, "failed requests", {}, details),
    /^warning service.*need 10 s.*sleep:{seconds:15}/,
  );
  assert.equal(internal.claim(localTrafficPolicy, "failed requests", {}, { failure: "stopped" }), "");
});
