import assert from "node:assert/strict";
import { configMaps } from "../../../api/resources.ts";
import { conflict } from "../../../api/status.ts";
import { machine, rosterOf, specOf } from "../../testing.ts";
import { operationTest, threeMachines } from "../testing.ts";
import {
  changeRoster,
  ensureRosterPublished,
  readRoster,
  rosterConfigMap,
  type StoredRoster,
} from "./roster_object.ts";

operationTest(
  "a roster that is missing, of another format, or without a ready machine is not read",
  {},
  async ({ api: { client } }) => {
    assert.equal(await readRoster(client), null);
    await assert.rejects(changeRoster(client, () => null), /has not published/);
    await assert.rejects(ensureRosterPublished(client, specOf()), /has no list of machines/);
    await client.create(configMaps, { metadata: rosterConfigMap });
    async function read(roster: object): Promise<StoredRoster | null> {
      await client.patch(configMaps, rosterConfigMap, "merge", { data: { roster: JSON.stringify(roster) } });
      return await readRoster(client);
    }
    const joining = machine("b", [1], { state: "joining" });
    await assert.rejects(read({ format: 2 }), /another version/);
    await assert.rejects(read({ format: 1 }), /damaged/);
    await assert.rejects(read(rosterOf(joining)), /damaged/);
    const mixed = rosterOf(machine("a", [0]), joining);
    assert.deepEqual((await read(mixed))?.roster, mixed);
  },
);

operationTest(
  "concurrent changes of the roster all take effect, and each raises its serial",
  threeMachines,
  async (cluster) => {
    await Promise.all(["a", "c"].map((id) => cluster.publishMachine(id, { version: "2" })));
    const { roster } = await changeRoster(cluster.api.client, () => null);
    assert.deepEqual([roster.serial, roster.machines.map(({ version }) => version)], [3, ["2", "1", "2"]]);
  },
);

operationTest(
  "a change of the roster is retried 20 times after conflicts, and never after other errors",
  threeMachines,
  async ({ api }) => {
    for (const [error, expected] of [[conflict(configMaps, "x"), 21], [new Error("broken"), 1]] as const) {
      let attempts = 0;
      api.intercept = (verb) => verb === "update" ? error : null;
      await assert.rejects(changeRoster(api.client, () => (attempts++, {})), error);
      assert.equal(attempts, expected);
    }
  },
);

operationTest(
  "the local roster replaces the published one only if it is newer or of another cluster",
  threeMachines,
  async (cluster) => {
    const steps = [
      { clusterId: "c", epoch: 1, serial: 0, expected: [1, 1] },
      { clusterId: "c", epoch: 1, serial: 5, expected: [1, 5] },
      { clusterId: "c", epoch: 2, serial: 0, expected: [2, 0] },
      { clusterId: "c", epoch: 1, serial: 9, expected: [2, 0] },
      { clusterId: "other", epoch: 1, serial: 1, expected: [1, 1] },
    ];
    for (const { clusterId, epoch, serial, expected } of steps) {
      await ensureRosterPublished(
        cluster.api.client,
        specOf({ clusterId, roster: { ...rosterOf(machine("a", [0])), epoch, serial } }),
      );
      const published = await cluster.publishedRoster();
      assert.deepEqual([published.epoch, published.serial], expected);
    }
  },
);
