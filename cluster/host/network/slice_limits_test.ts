import assert from "node:assert/strict";
import { confinedTest, ScratchHome, stubProperties } from "../../testing.ts";
import { claimGivenSlice, claimSubnet, clusterSubnetOctets } from "./slices.ts";

confinedTest("the last subnet is 250, and a full registry is told from a port that another program has", async () => {
  const registry = Object.fromEntries(Array.from({ length: 186 }, (_, i) => [`c${i}`, 64 + i]));
  using _home = new ScratchHome({ "slices.json": JSON.stringify(registry) });
  {
    using _busy = stubProperties(Deno, {
      listen() {
        throw new Deno.errors.AddrInUse();
      },
    });
    await assert.rejects(claimSubnet("a"), /Another program listens/);
  }
  using last = await claimSubnet("a");
  assert.deepEqual([last.slice, clusterSubnetOctets.at(-1)], [250, 250]);
  await assert.rejects(claimSubnet("b"), /Every address range/);
});

confinedTest("a joining machine gets its cluster's subnet unless another cluster or a route has it", async () => {
  using _home = new ScratchHome({ "slices.json": JSON.stringify({ a: 70, b: 71 }) });
  await assert.rejects(claimGivenSlice("a", 71, () => null), { hint: 'for its own cluster "b"' });
  await assert.rejects(claimGivenSlice("a", 70, () => "a VPN"), { hint: "for a VPN" });
  using claim = await claimGivenSlice("a", 70, () => null);
  assert.equal(claim.slice, 70);
});
