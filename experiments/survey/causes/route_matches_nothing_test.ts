import assert from "node:assert/strict";
import { app, fixture, ingress, service } from "../testing.ts";
import { routeMatchesNothing } from "./route_matches_nothing.ts";

Deno.test("routeMatchesNothing is an error for a wrong port, and a warning for a Service that may exist elsewhere", async () => {
  const routed = async (name: string, number: number) =>
    (await fixture([app(), service(), ingress(name, { number })])).atRest(routeMatchesNothing);
  assert.match(await routed("web", 81), /^error.*port 81 of service\/web, which has only 80\. Correct/);
  assert.match(await routed("other", 80), /^warning.*the input lacks/);
  assert.equal(await routed("web", 80), "");
});
