import assert from "node:assert/strict";
import { createWorld } from "../../../platform/sim/mod.ts";
import { clusterNames } from "../../directory/mod.ts";
import { hostPlatform } from "../../system/mod.ts";
import { confinedTest, FakeProcesses, ScratchHome, specText } from "../../testing.ts";
import { federationDown, type FederationRequest, federationUp } from "./lifecycle.ts";

const options = { waitMs: 1_000, onReady() {}, onNote() {}, onRemoved() {} };
const member = { workers: 1, hollowNodes: 0, runtime: "hollow", addons: [] } as const;

confinedTest("federation up and down leave clusters alone that only have the name of a hub or a member", async () => {
  using _processes = new FakeProcesses();
  using _home = new ScratchHome({
    "plain/cluster.json": specText("plain"),
    "new-member3/cluster.json": specText("new-member3"),
    "old/cluster.json": specText("old", { federation: { role: "hub", members: ["member1", "member2"] } }),
    "old-member2/cluster.json": specText("old-member2"),
  });
  const platform = { ...createWorld({ seed: 1 }).host("host").platform, ...hostPlatform };
  const twoVersions = ["1.35", "1.36"];
  const refusals: [Partial<FederationRequest>, RegExp][] = [
    [{ name: "x".repeat(35) }, /too long/],
    [{ name: "plain" }, /plain exists and is not part/],
    [{}, /new-member3 exists/],
    [{ kubernetesVersion: ["1.36"] }, /new-member3 exists/],
    [{ members: 1, kubernetesVersion: twoVersions }, /more versions than/],
    [{ name: "old", kubernetesVersion: twoVersions }, /old-member2 exists/],
    [{ name: "old", kubernetesVersion: [...twoVersions, "1.36"] }, /more versions than/],
  ];
  for (const [fields, message] of refusals) {
    await assert.rejects(
      federationUp({ name: "new", ha: false, timers: "fast", member, ...fields }, options, platform),
      message,
    );
  }
  for (const name of ["plain", "new"]) assert.equal(await federationDown(name, options, platform), false);
  assert.deepEqual(await clusterNames(), ["new-member3", "old", "old-member2", "plain"]);
});
