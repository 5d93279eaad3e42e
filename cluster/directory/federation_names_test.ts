import assert from "node:assert/strict";
import type { FederationRole } from "../model/spec.ts";
import { belongsToFederation } from "./federation_names.ts";

Deno.test("belongsToFederation: a cluster is a federation's only if its spec says so and it still has the name that it was given", () => {
  const hub: FederationRole = { role: "hub", members: ["member1"] };
  const member: FederationRole = { role: "member", hub: "lab", name: "member1" };
  assert.ok(belongsToFederation("lab", { name: "lab", federation: hub }));
  assert.ok(belongsToFederation("lab", { name: "lab-member1", federation: member }));
  assert.ok(!belongsToFederation("lab", { name: "lab" }));
  assert.ok(!belongsToFederation("lab", { name: "lab-member1" }));
  assert.ok(!belongsToFederation("lab", { name: "lab-member1", federation: hub }));
  assert.ok(!belongsToFederation("lab", { name: "lab-member2", federation: member }));
  assert.ok(!belongsToFederation("lab-member1", { name: "lab-member1", federation: member }));
});
