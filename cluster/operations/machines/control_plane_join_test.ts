import assert from "node:assert/strict";
import { ownVersions } from "../../host/supervisor/mod.ts";
import { maxStoreNumber, type RosterMachine } from "../../model/mod.ts";
import { confinedTest, machine, rosterOf } from "../../testing.ts";
import { onMachines, operationTest } from "../testing.ts";
import {
  addToRoster,
  finishJoin,
  freeMemberPort,
  runJoinPreflightChecks,
  withdrawFromRoster,
} from "./control_plane_join.ts";

const version = ownVersions.sauropod;
const first = machine("a", [0], { version, controlPlanes: [0, 2] });
const joining = machine("n", [1], { state: "joining" });
const entry = { id: "new", name: "n", address: "n", apiPort: 2391 };
const timing = { waitMs: 1_000, clockAheadMs: 300 };

confinedTest("a new member gets the first pair of ports of which neither is taken, up to 2409", async () => {
  assert.equal(freeMemberPort("127.0.0.1", [2390, 2393]), 2394);
  const ports = Array.from({ length: 18 }, (_, i) => 2390 + i);
  assert.equal(freeMemberPort("127.0.0.1", ports), 2408);
  assert.throws(() => freeMemberPort("127.0.0.1", [...ports, 2409]), /between 2390 and 2409/);
});

operationTest(
  "a control plane may join only with the cluster's version, a new name and address, and room for it",
  {},
  async ({ platform }) => {
    const check = (...all: RosterMachine[]) => runJoinPreflightChecks(rosterOf(...all), entry, platform);
    await check(first, machine("older", [2]), joining);
    await assert.rejects(check(machine("a", [0]), { ...joining, version }), /control planes run 1$/);
    await assert.rejects(check(first, machine("n", [1])), /n at n already/);
    await assert.rejects(check(first, { ...joining, address: "x" }), { hint: /^choose another --node-name/ });
    await assert.rejects(check(first, { ...joining, name: "x" }), { hint: /^if that one is gone.* remove x/ });
    await assert.rejects(check({ ...first, controlPlanes: [0, 1, 2, 3, 4, 5, 6] }), /7 control planes/);
    const checkNumber = (nextMember: number) =>
      runJoinPreflightChecks({ ...rosterOf(first), nextMember }, entry, platform);
    await checkNumber(maxStoreNumber);
    await assert.rejects(checkNumber(maxStoreNumber + 1), /all its addresses were used/);
  },
);

operationTest("a join names the closed ports of a ready machine", {}, async ({ platform, unreachable }) => {
  unreachable.add("a:2391").add("a:6443").add("n");
  await assert.rejects(
    runJoinPreflightChecks(rosterOf(joining, first), entry, platform),
    /machine a at a, port 6443, 2391$/,
  );
});

operationTest("a joining machine gets free numbers, the present keys, and a deadline on the cluster's clock", {
  ...onMachines(first),
  encryptionKeys: { generation: 4, sealed: "" },
}, async ({ api, platform }) => {
  const deadline = platform.clock.now() + 1_700;
  const { roster } = await addToRoster(api.client, entry, timing, platform);
  const members = [{ number: 9, port: 2392 }];
  assert.deepEqual(roster.machines, [first, {
    ...entry,
    controlPlanes: [1],
    members,
    state: "joining",
    deadline,
    version,
    keyGeneration: 4,
  }]);
  assert.equal(roster.nextMember, 10);
});

operationTest(
  "a repeated join withdraws the earlier one once, and waits until that is dropped",
  onMachines(first, joining),
  async (cluster) => {
    await assert.rejects(addToRoster(cluster.api.client, entry, timing, cluster.platform), /not yet dropped/);
    assert.deepEqual(await cluster.publishedRoster(), {
      ...rosterOf(first, { ...joining, state: "leaving" }),
      serial: 2,
    });
  },
);

operationTest(
  "only an unfinished join can be withdrawn, and it cannot be finished then",
  onMachines(joining, first),
  async ({ api, spec, platform }) => {
    await withdrawFromRoster(api.client, "a");
    const { roster } = await withdrawFromRoster(api.client, "n");
    assert.deepEqual(roster.machines.map(({ state }) => state), ["leaving", "ready"]);
    await assert.rejects(finishJoin(spec, 0, platform), /given up the join of n/);
  },
);

operationTest(
  "a join is committed only after another machine has reached this one",
  onMachines(joining, first),
  async (cluster) => {
    await assert.rejects(finishJoin(cluster.spec, 0, cluster.platform), /ports 6443, 2390, 2391$/);
    await Promise.all([
      finishJoin(cluster.spec, 0, cluster.platform),
      cluster.sleep(1_000).then(() => cluster.publishMachine("n", { isReachable: true })),
    ]);
    assert.equal((await cluster.publishedRoster()).machines[0]?.state, "ready");
  },
);
