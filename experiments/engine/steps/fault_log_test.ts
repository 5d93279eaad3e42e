import { deepStrictEqual as equal, match } from "node:assert/strict";
import { leases } from "../../../api/resources.ts";
import type { Fault, FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import { Timeline } from "../observers/timeline.ts";
import { faultWith, ScriptedCluster } from "../run/testing.ts";
import { FaultLog } from "./fault_log.ts";
import type { StepTarget } from "./step_targets.ts";

const instances = ["store-1", "store-2", "scheduler-1", "scheduler-2"].map((name) => ({
  name,
  kind: name.slice(0, -2),
}));

/** The member store-2 leads at first. */
async function start() {
  const cluster = await ScriptedCluster.start();
  const { subject, view, time } = cluster;
  const store = { leaders: ["store-2"], pid: 1 };
  const states = async () =>
    instances.map(({ name }) => ({
      name,
      pid: store.pid,
      state: "ready",
      role: store.leaders.includes(name) ? "leader" : "",
    }));
  Object.assign(subject, { system: "virtual", cluster: { spec: { timers: "fast" }, instances, states } });
  const timeline = new Timeline(view, timersOf("fast"), time, { systemObjects: "none" });
  const log = new FaultLog({ subject, view, timeline, signal: new AbortController().signal });
  async function inject(verb: FaultRequest["verb"], name: string, fields: Partial<Fault> = {}, appliedAtMs?: number) {
    const fault = faultWith({
      verb,
      targets: [name],
      outages: [{ scope: "component", name, state: "down" }],
      ...fields,
    });
    // The cast is safe, because the log reads only these fields.
    const target = {
      kind: "component",
      name,
      instances: instances.filter((each) => each.name === name),
    } as unknown as StepTarget;
    (await log.expect({ verb, targets: [name], options: {} }, [fault], [target])).injected(appliedAtMs);
    return fault;
  }
  async function close(): Promise<void> {
    log.endWatches();
    await time.advance(0);
    cluster[Symbol.dispose]();
  }
  return { cluster, store, timeline, log, inject, [Symbol.asyncDispose]: close };
}

Deno.test("a fault's span has the processes that cannot work and the links that lose everything", async () => {
  await using world = await start();
  const { log, cluster: { time } } = world;
  const startMs = time.monotonic();
  const link = (to: string, cut: boolean, lossRate: number) => ({
    from: "a",
    to,
    cut,
    lossRate,
    delayMs: 0,
    jitterMs: 0,
  });
  const fault = await world.inject("pause", "store-1", {
    outages: [
      { scope: "component", name: "paused", state: "paused" },
      { scope: "component", name: "starved", state: "starved" },
      { scope: "node", name: "node", state: "off" },
    ],
    disks: [{ component: "full", full: true }, { component: "stalled", full: false, stalled: true }, {
      component: "slow",
      full: false,
    }],
    links: [link("cut", true, 0), link("lost", false, 1), link("lossy", false, 0.9)],
  }, time.now() - 30);
  await world.inject("kill", "store-1", { forMs: 0 });
  await world.inject("pause", "scheduler-1");
  await world.inject("kill", "unknown");
  for (let i = 0; i < 2; i++) {
    await time.advance(100);
    log.noteHealing([fault]);
  }
  equal(log.spans.map(({ what, fromMs, toMs }) => [what, fromMs - startMs, toMs - startMs]), [
    ["off", -30, 100],
    ["killed", 0, 0],
    ["paused", 0, Infinity],
  ]);
  equal([log.spans[0]?.stopped, log.spans[0]?.cuts.map(({ to }) => to)], [["paused", "full", "stalled"], [
    "cut",
    "lost",
  ]]);
});

Deno.test("a leader is new if it is another member, another process, or was seen to step down", async () => {
  const cases: [changes: { leaders?: string[]; pid?: number }[], leader: string | undefined][] = [
    [[{}], undefined],
    [[{ leaders: ["store-1", "store-2"] }], "store-1"],
    [[{ pid: 2 }], "store-2"],
    [[{ leaders: [] }, { leaders: ["store-2"] }], "store-2"],
  ];
  for (const [changes, leader] of cases) {
    await using world = await start();
    await world.inject("kill", "store-2");
    for (const change of changes) {
      Object.assign(world.store, change);
      await world.cluster.time.advance(100);
    }
    equal(world.log.records[0]?.newLeader?.name, leader);
    match(world.timeline.events.map(({ cause }) => cause).join(), leader ? /connections closed$/ : /^$/);
  }
});

Deno.test("an election is awaited only after the kill of a leader, and only a cut-off leader is doubted", async () => {
  const cases = [
    ["kill", "store-2", "not ended", undefined],
    ["kill", "store-1", "0 ms: ok", undefined],
    ["pause", "store-2", "0 ms: ok", undefined],
    ["partition", "store-2", "0 ms: ok", 1],
    ["partition", "store-1", "0 ms: ok", undefined],
  ] as const;
  for (const [verb, name, outcome, doubted] of cases) {
    await using world = await start();
    await world.inject(verb, name);
    equal([await world.cluster.outcomeOf(world.log.awaitElection(), 100), world.log.doubtedMember], [outcome, doubted]);
  }
});

Deno.test("a killed holder's successor is the first process of the cluster to renew the Lease after the fault", async () => {
  await using world = await start();
  const { cluster, log } = world;
  async function renew(holderIdentity: string): Promise<void> {
    const spec = { holderIdentity, renewTime: new Date(cluster.time.now()).toISOString() };
    await cluster.put(leases, "kube-system/kube-scheduler", { spec });
  }
  await cluster.time.advance(1_000);
  await renew("scheduler-1");
  await world.inject("kill", "scheduler-2");
  await world.inject("kill", "scheduler-1");
  for (const holder of ["stranger", "scheduler-2"]) {
    equal(await cluster.outcomeOf(log.awaitElection(), 100), "not ended");
    await renew(holder);
  }
  await cluster.time.advance(100);
  equal(log.records.map(({ newLeader }) => newLeader?.name), [undefined, "scheduler-2"]);
});
