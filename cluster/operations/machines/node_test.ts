import assert from "node:assert/strict";
import { nodes } from "../../../api/resources.ts";
import { machine } from "../../testing.ts";
import { nodeOf, onMachines, operationTest } from "../testing.ts";
import { announceLeaving, awaitFormerMachine, requireFreeName } from "./node.ts";
import { readRoster } from "./roster_object.ts";

const noRoster = () => Promise.resolve(null);

operationTest("a join waits for the removal of a leaving worker of its name", {}, async ({ api, platform }) => {
  const { client } = api;
  const wait = (waitMs: number) => awaitFormerMachine(client, { name: "w", waitMs }, noRoster, platform);
  await client.create(nodes, { ...nodeOf("w", "w"), status: { conditions: [{ type: "Ready", status: "True" }] } });
  await wait(0);
  await assert.rejects(requireFreeName(client, "w"), /has a node named "w" already/);
  await announceLeaving(client, { name: "w", address: "w" });
  await assert.rejects(wait(1_000), /has not yet removed the machine w/);
  const removed = platform.timers.sleep(2_000).then(() => client.delete(nodes, "w"));
  await wait(10_000);
  await requireFreeName(client, "w");
  await removed;
});

operationTest(
  "a join waits for a leaving control plane of its name, and for no other",
  onMachines(machine("a", [0]), machine("b", [1], { state: "leaving" })),
  async ({ api: { client }, platform }) => {
    const wait = (name: string) =>
      awaitFormerMachine(client, { name, waitMs: 1_000 }, () => readRoster(client), platform);
    await assert.rejects(wait("b"), /has not yet removed the machine b/);
    assert.deepEqual((await wait("c"))?.roster.machines.map(({ name }) => name), ["a", "b"]);
  },
);
