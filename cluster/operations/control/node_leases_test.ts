import assert from "node:assert/strict";
import type { Lease } from "../../../api/gen/types.ts";
import { leases } from "../../../api/resources.ts";
import { createFakeApi, VirtualTime } from "../../../client/testing.ts";
import { withNodeLeasesRenewed } from "./node_leases.ts";

Deno.test("withNodeLeasesRenewed() keeps renewing Node Leases while its callback runs, and stops afterwards", async () => {
  const time = new VirtualTime();
  const { clock, timers } = time;
  const api = createFakeApi({ clock });
  await api.client.create(leases, { metadata: { name: "slow", namespace: "kube-node-lease" } });
  const began = clock.now();
  const done = withNodeLeasesRenewed(
    ["slow", "without a Lease"],
    { client: api.client, clock, timers },
    () => timers.sleep(9_500),
  );
  await time.advance(20_000);
  await done;
  assert.equal(Date.parse(api.objects<Lease>(leases)[0]?.spec?.renewTime ?? "") - began, 9_000);
});
