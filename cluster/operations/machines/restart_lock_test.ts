import assert from "node:assert/strict";
import type { Lease } from "../../../api/gen/types.ts";
import { leases } from "../../../api/resources.ts";
import { machine } from "../../testing.ts";
import { onMachines, operationTest } from "../testing.ts";
import { lockRestarts } from "./restart_lock.ts";

operationTest(
  "a machine without other control planes restarts without a lock",
  onMachines(machine("a", [0])),
  async ({ context }) => {
    assert.equal(await lockRestarts(context, 0), null);
  },
);

operationTest(
  "one machine restarts at a time, and none while another voter is down",
  onMachines(machine("a", [0]), machine("b", [1, 2])),
  async (cluster) => {
    await cluster.startStore();
    {
      await using _lock = await lockRestarts(cluster.context, 1_000);
      const other = { ...cluster.context, readSpec: async () => ({ ...cluster.spec, machineId: "b" }) };
      await assert.rejects(lockRestarts(other, 1_000), /a is restarting its own/);
    }
    await cluster.stopMembers(2);
    await assert.rejects(lockRestarts(cluster.context, 1_000), /while b does not respond/);
    assert.ok(!cluster.api.objects<Lease>(leases)[0]?.spec?.holderIdentity, "a refusal releases the lock");
  },
);
