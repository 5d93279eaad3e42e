import assert from "node:assert/strict";
import { nodes } from "../../../api/resources.ts";
import { diskLabel } from "../../../api/volume_binding.ts";
import { machine } from "../../testing.ts";
import { nodeOf, onMachines, operationTest } from "../testing.ts";
import { adoptRoster } from "./follower.ts";
import { machineRows, readMachinesOverview } from "./overview.ts";
import { changeRoster } from "./roster_object.ts";

operationTest(
  "a joining machine's member becomes a learner, is reachable once all ports are open, and votes once it is ready",
  onMachines(machine("a", [0]), machine("b", [1])),
  async (cluster) => {
    await cluster.startStore();
    const joining = machine("c", [2], { state: "joining", deadline: cluster.platform.clock.now() + 60_000 });
    await adoptRoster(
      cluster.context,
      await changeRoster(
        cluster.api.client,
        ({ roster }) => ({ roster: { ...roster, machines: [...roster.machines, joining] } }),
      ),
    );
    await cluster.startMember(2, true);
    cluster.unreachable.add("c:6443");
    cluster.startMembershipController();
    async function settledState(): Promise<unknown[]> {
      await cluster.sleep(2_000);
      const role = machineRows(await readMachinesOverview(cluster.context))[2]?.members[0]?.role;
      return [role, (await cluster.publishedRoster()).machines[2]?.isReachable];
    }
    assert.deepEqual(await settledState(), ["learner", undefined]);
    cluster.unreachable.clear();
    assert.deepEqual(await settledState(), ["learner", true]);
    await cluster.publishMachine("c", { state: "ready" });
    assert.deepEqual(await settledState(), ["voter", true]);
  },
);

operationTest(
  "the first machine leaves with its own Nodes, and not with those of users or other machines",
  onMachines(machine("b", [1]), machine("a", [], { state: "leaving", isFirst: true })),
  async (cluster) => {
    const all = [
      nodeOf("worker-1"),
      nodeOf("hollow-2"),
      nodeOf("named", undefined, { [diskLabel]: "" }),
      nodeOf("by-hand"),
      nodeOf("worker-2", "b"),
    ];
    for (const node of all) await cluster.api.client.create(nodes, node);
    await cluster.startStore();
    cluster.startMembershipController();
    await cluster.sleep(1_000);
    assert.deepEqual(cluster.namesOf(nodes), ["by-hand", "worker-2"]);
  },
);
