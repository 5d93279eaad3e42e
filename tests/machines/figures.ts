/** The figures of several machines in bench/RESULTS.md. LOSSES, PARTITION_SECONDS and DELAY_SECONDS shorten them. */
import assert from "node:assert/strict";
import type { Lease } from "../../api/gen/types.ts";
import { leases } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { readRoster } from "../../cluster/operations/machines/roster_object.ts";
import { type Machine, runShell } from "../../experiments/engine/subjects/machines.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { succeeded } from "../e2e/harness.ts";
import { eventually, figure, makeNetwork, readySince, secondsOf, setting, sleep, Writer } from "./network.ts";

/** Reads from its metrics what this machine's member knows of the store's leader. */
async function memberOf(machine: Machine): Promise<{ isLeader: boolean; hasLeader: boolean; changes: number }> {
  const spec = JSON.parse(await Deno.readTextFile(`${machine.directory}/cluster.json`));
  const { members } = spec.roster.machines.find(({ id }: { id: string }) => id === spec.machineId);
  const text = await runShell(
    `${machine.enter} curl -sf http://127.${spec.slice}.0.${30 + members[0].number}:2381/metrics`,
  );
  const value = (name: string) => Number(new RegExp(`^etcd_server_${name} (\\S+)`, "m").exec(text)?.[1]);
  return {
    isLeader: value("is_leader") === 1,
    hasLeader: value("has_leader") === 1,
    changes: value("leader_changes_seen_total"),
  };
}

async function holderOf(client: RestClient): Promise<string | undefined> {
  return (await client.get<Lease>(leases, "kube-controller-manager", "kube-system")).spec?.holderIdentity;
}

/** Delays what these machines send and receive, until the result is disposed of. */
async function delayCables(machines: readonly Machine[], delayMs: number): Promise<AsyncDisposable> {
  const names = machines.map(({ name }) => name);
  const args = ["run", "-A", "--no-check", new URL("delay_line.ts", import.meta.url).pathname, `${delayMs}`, ...names];
  const line = new Deno.Command(Deno.execPath(), { args, stdin: "piped" }).spawn();
  for (const name of names) {
    await eventually("the delay line is there", () => runShell(`ip link show far-${name}`));
    await runShell(`ip link add line-${name} up type bridge; ip link set near-${name} master line-${name} up
      ip link set far-${name} master switch up; ip link set port-${name} master line-${name}`);
  }
  return {
    async [Symbol.asyncDispose]() {
      await line.stdin.close();
      await line.status;
      for (const name of names) await runShell(`ip link delete line-${name}`);
    },
  };
}

export function defineFigureTests(): void {
  testWith(["curl"], "figures: no write is lost in joins, leader machine losses and a partition", async (t) => {
    await using network = await makeNetwork();
    const all = [await network.add("a"), await network.add("b"), await network.add("c")] as const;
    const [a, b, c] = all;
    await a.up("--workers", "1", "--addons", "none");
    const command = await a.invite("--control-plane");
    await t.step("no write fails during a join", async () => {
      using client = a.client();
      await using writer = new Writer(client);
      figure("join", [await secondsOf(() => b.join(command)), await secondsOf(() => c.join(command))]);
      await c.untilSurvivesAnyLoss();
      await writer.assertNoneLost(client);
      assert.deepEqual(writer.failures, []);
    });
    await t.step("no write is lost with the leader's machine, and no other node is NotReady", async () => {
      const gaps: number[] = [];
      const takeovers: number[] = [];
      for (let loss = 0; loss < setting("LOSSES", 50); loss++) {
        const leads = await Promise.all(all.map(memberOf));
        const lost = all[leads.findIndex(({ isLeader }) => isLeader)] ?? a;
        const witness = lost === b ? c : b;
        using client = witness.client();
        const before = await readySince(client);
        const holder = await holderOf(client);
        const lostNumbers = (await readRoster(client))?.roster.machines.find(({ address }) => address === lost.address)
          ?.controlPlanes;
        await using writer = new Writer(client);
        await writer.untilMore();
        const lostAt = performance.now();
        await lost.powerOff();
        if (lostNumbers?.some((number) => holder === `controller-manager-${number}`)) {
          await eventually("another controller manager leads", async () => await holderOf(client) !== holder);
          takeovers.push((performance.now() - lostAt) / 1000);
        }
        await writer.untilMore();
        await writer.assertNoneLost(client);
        gaps.push(writer.longestGapMs / 1000);
        // Past the grace period of nodes.
        await sleep(lostAt + 14_000 - performance.now());
        const after = await readySince(client);
        const lostNode = lost === a ? "worker-1" : lost.name;
        assert.deepEqual({ ...after, [lostNode]: null }, { ...before, [lostNode]: null });
        succeeded(await lost.powerOn());
        await witness.untilSurvivesAnyLoss();
      }
      figure("writes work again", gaps);
      figure("controllers lead again", takeovers);
    });
    await t.step("a member is back after a partition", async () => {
      await c.setLink("down");
      await eventually("it has lost its leader", async () => !(await memberOf(c)).hasLeader);
      await sleep(setting("PARTITION_SECONDS", 180) * 1000);
      await c.setLink("up");
      figure("member back", [
        await secondsOf(() => eventually("it has a leader", async () => (await memberOf(c)).hasLeader)),
      ]);
      await c.untilSurvivesAnyLoss();
    });
  });

  testWith(["curl"], "figures with delay: a round trip of 20 ms causes no election", async () => {
    await using network = await makeNetwork();
    const all = [await network.add("a"), await network.add("b"), await network.add("c")] as const;
    const [a, b, c] = all;
    await using _delay = await delayCables(all, 5);
    await a.up("--workers", "1", "--control-planes", "1", "--addons", "none");
    const command = await a.invite("--control-plane");
    for (const machine of [b, c]) await machine.join(command);
    await c.untilSurvivesAnyLoss();
    const connect = `${a.enter} curl -sk -o /dev/null -w '%{time_connect}' https://${b.address}:7443/readyz`;
    const roundTrips: number[] = [];
    for (let i = 0; i < 9; i++) roundTrips.push(Number(await runShell(connect)));
    assert.ok(Math.min(...roundTrips) >= 0.02, `${roundTrips}`);
    using client = a.client();
    const before = await Promise.all(all.map(memberOf));
    const ready = await readySince(client);
    await using writer = new Writer(client);
    await sleep(setting("DELAY_SECONDS", 600) * 1000);
    await writer.assertNoneLost(client);
    console.log(`round trips ${roundTrips} s; ${writer.acknowledged.length} writes, ${writer.failures.length} failed`);
    figure("longest pause between writes", [writer.longestGapMs / 1000]);
    assert.deepEqual(await Promise.all(all.map(memberOf)), before);
    assert.deepEqual(await readySince(client), ready);
  });
}
