/** The retry loops of all components, repeated in virtual time while a fault lasts. */
import { ok } from "node:assert/strict";
import { configMaps } from "../../api/resources.ts";
import { type SimCluster, startSimCluster } from "../../cluster/sim/mod.ts";
import { deployment } from "../sim/cluster_story.ts";

/** `LASTING_MINUTES=60` makes each fault last at least two hours. */
const interval = Number(Deno.env.get("LASTING_MINUTES") ?? 1) * 60_000;
const thirdMachine = ["store-2", "apiserver-2", "controller-manager-2", "scheduler-2", "worker-3"];

async function killAll({ chaos }: SimCluster, names: readonly string[], silent: boolean): Promise<void> {
  for (const name of names) await chaos.kill(name, { silent });
}

const faults: Record<string, (cluster: SimCluster) => unknown> = {
  "two members refuse connections": (cluster) => killAll(cluster, ["store-1", "store-2"], false),
  "every member is cut off": ({ chaos }) => ["store-0", "store-1", "store-2"].map((name) => chaos.partition([name])),
  "one machine is off": (cluster) => killAll(cluster, thirdMachine, true),
  "one machine is cut off": ({ chaos }) => chaos.partition(thirdMachine),
  "every apiserver refuses connections": (cluster) =>
    killAll(cluster, ["apiserver-0", "apiserver-1", "apiserver-2"], false),
};

for (const [name, begin] of Object.entries(faults)) {
  Deno.test(`while ${name}, no timers, listeners or waiters pile up, and writes work 3 s after it`, async () => {
    await using cluster = await startSimCluster({ seed: 1, timers: "network" });
    const { chaos, clock, client } = cluster;
    await cluster.apply(deployment("web", 3));
    await cluster.ready("deploy/web");
    await begin(cluster);
    await chaos.hold(interval);
    chaos.heal();
    for (const { name } of cluster.machines) await chaos.restart(name);
    const healedAtMs = clock.nowMs;
    const metadata = { generateName: "write-", namespace: "default" };
    await cluster.until(async () => Boolean(await client.create(configMaps, { metadata })));
    ok(clock.nowMs - healedAtMs <= 3_000, `a write took ${clock.nowMs - healedAtMs} ms`);
    await cluster.ready("deploy/web");
  });
}
