import assert from "node:assert/strict";
import type { FederationRole } from "../model/spec.ts";
import { ScratchHome, specText } from "../testing.ts";
import { belongsToFederation, requireHub } from "./federation_names.ts";

Deno.test("a cluster is part of a multi-cluster federation only if the cluster's spec names the federation and it is not renamed", () => {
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

Deno.test("the error for an unknown federation name suggests the federation that exists", async () => {
  using _home = new ScratchHome({ "lab/cluster.json": specText("lab", { federation: { role: "hub", members: [] } }) });
  await assert.rejects(requireHub("hub"), {
    message: 'No federation named "hub"',
    hint: "choose one with --name: lab",
  });
});
