import {
  deepStrictEqual as deepEqual,
  notStrictEqual as notEqual,
  ok,
  rejects,
  strictEqual as equal,
} from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { configMaps, pods } from "../../../api/resources.ts";
import { startSimCluster } from "../../../cluster/sim/mod.ts";
import { deployment, runStory } from "../../sim/cluster_story.ts";
import { runMachinesSeed } from "../../sim/machines_run.ts";
import { runOperationsSeed } from "../../sim/operations_run.ts";

Deno.test("a simulated cluster replaces a dead node's pods after its store leader and an apiserver died, deterministically", async () => {
  const first = await runStory(7);
  const onOthers = first.placed.filter((placed) => !placed.endsWith(` on ${first.lostNode}`));
  equal(onOthers.length, 3);
  deepEqual(await runStory(7), first);
  notEqual((await runStory(8)).traceHash, first.traceHash);
});

Deno.test("a simulated cluster run with the same seed gives an identical event trace in another process", async () => {
  const program = `import { runStory } from ${
    JSON.stringify(new URL("../../sim/cluster_story.ts", import.meta.url).href)
  };
    console.log((await runStory(9)).traceHash);`;
  const root = new URL("../../..", import.meta.url).pathname;
  const other = await new Deno.Command(Deno.execPath(), {
    args: ["eval", "--no-check", `--config=${root}deno.json`, program],
    stdout: "piped",
    stderr: "inherit",
  }).output();
  equal(new TextDecoder().decode(other.stdout).trim(), (await runStory(9)).traceHash);
});

Deno.test("a simulated cluster's API client serves concurrent calls and watches, and waiting for a missing object times out", async () => {
  await using cluster = await startSimCluster({ seed: 3, controlPlanes: 1, workers: 1 });
  const { client, clock } = cluster;
  const names = ["a", "b", "c"];
  await Promise.all(
    names.map((name) =>
      client.create(configMaps, { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } })
    ),
  );
  const seen: string[] = [];
  for await (
    const change of client.watch(configMaps, {
      namespace: "default",
      sendInitialEvents: true,
      resourceVersionMatch: "NotOlderThan",
    })
  ) {
    if (change.type !== "ADDED") continue;
    seen.push(change.object.metadata?.name ?? "");
    if (seen.includes("c")) break;
  }
  ok(names.every((name) => seen.includes(name)), `saw ${seen}`);
  const before = clock.nowMs;
  await clock.advance("1m30s");
  equal(clock.nowMs, before + 90_000);
  await rejects(
    cluster.ready("deploy/none", { within: "2s" }),
    /deploy\/none is ready: not settled after 2000 ms \(seed 3\)/,
  );
  await rejects(cluster.ready("gateway/none"), RangeError);
  await rejects(startSimCluster({ seed: 1, controlPlanes: 2 }), RangeError);
});

Deno.test("SimChaos.kill() kills the current store, scheduler or controller-manager leader, and a restart makes it ready again", async () => {
  await using cluster = await startSimCluster({ seed: 5 });
  const { chaos } = cluster;
  for (const kind of ["store", "scheduler", "controller-manager"] as const) {
    const name = await chaos.kill({ kind, leader: true });
    ok(name.startsWith(kind));
    equal(cluster.machines.find((machine) => machine.name === name)?.running, false);
    const next = () => cluster.machines.some((machine) => machine.kind === kind && machine.leads);
    await cluster.until(next, { within: "10s" });
    await chaos.restart(name);
    await cluster.until(() => cluster.machines.find((machine) => machine.name === name)?.ready === true);
  }
  await rejects(chaos.kill("worker-9"), RangeError);
  await cluster.apply(new URL("../../../examples/hello.yaml", import.meta.url).pathname);
  await cluster.ready("deploy/hello", { within: "30s" });
});

Deno.test("a simulated cluster is restarted, scaled, joined and upgraded without losing a write, deterministically", async () => {
  deepEqual(await runOperationsSeed(1), await runOperationsSeed(1));
});

Deno.test("the supervisor of a simulated cluster releases a crashed leader's Lease, so a standby leads before it expires", async () => {
  await using cluster = await startSimCluster({ seed: 4, workers: 1 });
  const crashed = await cluster.chaos.crash({ kind: "scheduler", leader: true });
  const leads = () =>
    cluster.machines.some(({ kind, name, leads }) => kind === "scheduler" && leads && name !== crashed);
  await cluster.until(leads, { within: "300ms" });
});

Deno.test("power loss and partitions of simulated machines lose no write, and mark no healthy node NotReady", async () => {
  // One machine loses power, one is cut off, and the quorum goes.
  for (const seed of [3, 7]) await runMachinesSeed(seed);
});

Deno.test("a kubelet watches again after its apiserver has lost power and come back between two heartbeats", async () => {
  await using cluster = await startSimCluster({ seed: 3, controlPlanes: 1, workers: 1 });
  await cluster.clock.advance(100);
  await cluster.chaos.kill("apiserver-0", { silent: true });
  await cluster.chaos.restart("apiserver-0");
  await cluster.apply(deployment("web", 1));
  await cluster.ready("deploy/web", { within: "20s" });
});

Deno.test("a simulated cluster honours a scheduler configuration file, and bin-packs pods onto one node", async () => {
  const schedulerConfig = new URL("../../../examples/packing.yaml", import.meta.url).pathname;
  await using cluster = await startSimCluster({ seed: 1, controlPlanes: 1, workers: 2, schedulerConfig });
  const containers = [{ name: "c", image: "x", resources: { requests: { cpu: "1", memory: "2Gi" } } }];
  for (const name of ["a", "b", "c"]) {
    await cluster.client.create<Pod>(pods, { metadata: { name, namespace: "default" }, spec: { containers } });
    await cluster.ready(`pod/default/${name}`);
  }
  const { items } = await cluster.client.list<Pod>(pods);
  equal(new Set(items.map(({ spec }) => spec?.nodeName)).size, 1);
});
