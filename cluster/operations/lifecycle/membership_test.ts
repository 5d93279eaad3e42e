import assert from "node:assert/strict";
import { changeRoster } from "../machines/mod.ts";
import { operationTest, threeMachines } from "../testing.ts";
import { confirmMembership } from "./membership.ts";

operationTest(
  "a ready machine is refused if any machine that responds has a roster without it",
  threeMachines,
  async (cluster) => {
    await confirmMembership(cluster.spec, cluster.platform);
    await changeRoster(cluster.api.client, ({ roster }) => ({
      roster: { ...roster, machines: roster.machines.filter(({ id }) => id !== "a") },
    }));
    cluster.unreachable.add("b");
    const files = cluster.home.files();
    await assert.rejects(confirmMembership(cluster.spec, cluster.platform), /no longer belongs to cluster "a"/);
    assert.deepEqual(cluster.home.files(), files);
  },
);
