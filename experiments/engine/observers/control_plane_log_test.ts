import { deepStrictEqual as equal, match } from "node:assert/strict";
import { leases } from "../../../api/resources.ts";
import { timersOf } from "../../../cluster/model/mod.ts";
import type { FaultSpan } from "../analysis/lanes.ts";
import { ScriptedCluster } from "../run/testing.ts";
import type { BalancerChange, Subject } from "../subjects/subject.ts";
import { ControlPlaneLog } from "./control_plane_log.ts";

const names = ["store-1", "store-2", "store-3", "apiserver-1", "apiserver-2", "scheduler-1", "scheduler-2"];

/** Times count from the start of the run, which is a second after that of the log, and lasts 100 s. */
class ScriptedLog implements Disposable {
  readonly #cluster: ScriptedCluster;
  readonly #log: ControlPlaneLog;
  readonly #originMs: number;
  readonly #wallOriginMs: number;

  constructor(cluster: ScriptedCluster) {
    const instances = names.map((name) => ({ name, kind: name.slice(0, -2) }));
    // The cast is safe, because the log reads only the names and kinds of the instances.
    const subject = { ...cluster.subject, cluster: { instances } } as unknown as Subject;
    this.#cluster = cluster;
    this.#log = new ControlPlaneLog(subject, cluster.view, timersOf("upstream"));
    this.#originMs = cluster.time.monotonic() + 1_000;
    this.#wallOriginMs = cluster.time.now() + 1_000;
  }

  async #goTo(atMs: number): Promise<void> {
    await this.#cluster.time.advance(this.#originMs + atMs - this.#cluster.time.monotonic());
  }

  /** @param states each is `NAME STATE [ROLE [TERM]]` */
  async see(atMs: number, ...states: string[]): Promise<void> {
    await this.#goTo(atMs);
    this.#log.observe(states.map((words) => {
      const [name = "", state = "", role = "", term] = words.split(" ");
      return { name, state, role, pid: 1, detail: term === undefined ? "" : `term ${term}, commit 1` };
    }));
  }

  /** Writes the scheduler's Lease, which the log sees 100 ms later. */
  async elect(atMs: number, holderIdentity: string, leaseTransitions: number, namespace = "kube-system") {
    await this.#goTo(atMs + 100);
    const time = new Date(this.#wallOriginMs + atMs).toISOString();
    const spec = { holderIdentity, leaseTransitions, acquireTime: time, renewTime: time };
    await this.#cluster.put(leases, `${namespace}/kube-scheduler`, { spec });
  }

  finish(faults: readonly FaultSpan[] = [], changes: readonly [number, BalancerChange["change"]][] = []) {
    const originMs = this.#originMs;
    return this.#log.finish(
      { fromMs: originMs, toMs: originMs + 100_000 },
      faults.map((each) => ({ ...each, fromMs: originMs + each.fromMs, toMs: originMs + each.toMs })),
      changes.map(([atMs, change]) => ({ wallMs: this.#wallOriginMs + atMs, apiServer: "apiserver-1", change })),
    );
  }

  laneOf(name: string, ...rest: Parameters<ScriptedLog["finish"]>): string[] | undefined {
    return this.finish(...rest).recording.processes.find((each) => each.name === name)?.roles
      .map(({ fromMs, role, term = "" }) => `${fromMs} ${role} ${term}`.trim());
  }

  endings(...rest: Parameters<ScriptedLog["finish"]>): string[] {
    return this.finish(...rest).recording.endings.filter(({ isHealing }) => !isHealing)
      .map(({ atMs, reason }) => `${atMs} ${reason}`);
  }

  [Symbol.dispose](): void {
    this.#cluster[Symbol.dispose]();
  }
}

async function startLog(): Promise<ScriptedLog> {
  return new ScriptedLog(await ScriptedCluster.start());
}

function fault(what: string, fromMs: number, toMs: number, ...components: string[]): FaultSpan {
  return { what, fromMs, toMs, components, stopped: what === "disk-full" ? [] : components, cuts: [] };
}

const majorityLost = (fromMs: number, toMs: number) => fault("paused", fromMs, toMs, "store-1", "store-2");

Deno.test("a lane has each change of role or term that a process reports while it is not paused", async () => {
  using log = await startLog();
  await log.see(
    -500,
    "store-1 ready",
    "apiserver-1 ready",
    "scheduler-1 ready",
    "scheduler-2 ready leader",
    "dns ready",
  );
  await log.see(10, "store-1 ready leader 2", "apiserver-1 exited", "scheduler-1 paused");
  await log.see(20, "store-1 ready leader 3", "apiserver-1 starting");
  equal(log.finish().recording.processes.map(({ name }) => name), [
    "store-1",
    "apiserver-1",
    "scheduler-1",
    "scheduler-2",
  ]);
  equal(log.laneOf("store-1"), ["0 follower", "10 leader 2", "20 leader 3"]);
  equal(log.laneOf("apiserver-1"), ["0 serving", "10 down", "20 starting"]);
  equal([log.laneOf("scheduler-1"), log.laneOf("scheduler-2")], [["0 standby"], ["0 leader"]]);
});

Deno.test("an election of the store is explained by the last fault of a member before it", async () => {
  using log = await startLog();
  await log.see(30_000, "store-1 ready leader 2", "store-2 ready follower 2", "scheduler-1 ready leader");
  await log.see(31_000, "store-1 ready leader 2");
  const cases: [FaultSpan[], RegExp][] = [
    [[fault("paused", 29_000, 40_000, "apiserver-1"), fault("paused", 30_001, 40_000, "store-2")], /elected$/],
    [[fault("paused", 30_000, 40_000, "apiserver-1", "store-2")], /sooner after the fault than/],
    [[fault("paused", 29_000, 40_000, "store-2")], /after the leader's last heartbeat/],
    [[fault("paused", 0, 30_000, "store-2")], /only after a fault was healed$/],
    [[fault("paused", 0, 30_001, "store-2")], /30s after the fault, which/],
    [[majorityLost(0, 30_000)], /elected$/],
    [[majorityLost(0, 29_000), fault("paused", 29_000, 40_000, "store-2")], /elected$/],
    [[majorityLost(0, 28_999), fault("paused", 29_000, 40_000, "store-2")], /last heartbeat/],
    [[majorityLost(29_000, 29_000)], /last heartbeat/],
  ];
  for (const [faults, reason] of cases) {
    const endings = log.endings(faults);
    equal(endings.length, 1);
    match(endings.join(), /^30000 store-1 was elected/);
    match(endings.join(), reason);
  }
});

Deno.test("a Lease changes hands at its own time, or when a lost quorum returned", async () => {
  const cluster = await ScriptedCluster.start();
  const spec = { holderIdentity: "scheduler-1", renewTime: new Date(cluster.time.now() + 6_000).toISOString() };
  await cluster.put(leases, "kube-system/kube-scheduler", { spec });
  await cluster.put(leases, "other/kube-scheduler", { spec });
  using log = new ScriptedLog(cluster);
  await log.see(-500, "scheduler-1 ready", "scheduler-2 ready");
  await log.elect(9_000, "scheduler-2", 1, "other");
  await log.elect(20_000, "scheduler-2", 1);
  await cluster.put(leases, "kube-system/kube-scheduler", { spec: { leaseDurationSeconds: 15 } });
  equal(log.laneOf("scheduler-1"), ["0 leader 0", "20000 standby"]);
  equal(log.laneOf("scheduler-2"), ["0 standby", "20000 leader 1"]);
  equal(log.finish().recording.endings.map(({ probe }) => probe), ["schedule"]);
  const expired = /^20000 the Lease went to scheduler-2: leaseDuration 15s after the last renewal[^;]*$/;
  // The last renewal was at 5 s.
  const cases: [FaultSpan[], RegExp][] = [
    [[], expired],
    [[majorityLost(1_000, 5_000)], expired],
    [[majorityLost(9_000, 9_000)], expired],
    [[majorityLost(20_000, 30_000)], expired],
    [[majorityLost(10_000, Infinity)], expired],
    [[majorityLost(1_000, 5_001)], /^20000 the Lease went to scheduler-2, which had to watch it/],
    [[majorityLost(10_000, 20_000)], /^20000 the Lease went to scheduler-2$/],
    [[majorityLost(10_000, 100_000)], /^100000 the Lease went to scheduler-2$/],
  ];
  for (const [faults, reason] of cases) match(log.endings(faults).join("\n"), reason);
  await log.elect(30_000, "", 1);
  await log.elect(31_000, "host_1234", 2);
  await log.elect(32_000, "host_1234", 2);
  equal(log.endings().slice(1), [
    "31000 the Lease went to another scheduler, since the Lease was released",
    "32000 the Lease went to another scheduler, before the Lease had expired",
  ]);
});

Deno.test("an apiserver ends an outage by restarting only if no other served before", async () => {
  using log = await startLog();
  await log.see(0, "apiserver-1 ready", "apiserver-2 ready");
  await log.see(10, "apiserver-1 exited", "apiserver-2 exited");
  await log.see(20, "apiserver-2 ready");
  await log.see(30, "apiserver-1 ready");
  await log.see(40, "apiserver-1 exited", "apiserver-2 exited");
  await log.see(50, "apiserver-1 ready", "apiserver-2 ready");
  equal(log.endings(), [
    "20 apiserver-2 had restarted",
    "50 apiserver-1 had restarted",
    "50 apiserver-2 had restarted",
  ]);
});

Deno.test("the balancer's exclusion of an apiserver ends an outage, unless all faults were healed before", async () => {
  using log = await startLog();
  await log.see(-500, "apiserver-1 ready");
  const changes: Parameters<ScriptedLog["finish"]>[1] = [[-1, "silent"], [0, "admitted"], [50, "unready"], [
    100_001,
    "admitted",
  ]];
  equal(log.finish([], changes).events.map(({ atMs, event }) => `${atMs} ${event}`), ["0 admitted", "50 excluded"]);
  equal(log.laneOf("apiserver-1", [], changes), ["0 serving", "50 excluded"]);
  const countWith = (...spans: [number, number][]) =>
    log.endings(spans.map(([fromMs, toMs]) => fault("paused", fromMs, toMs, "apiserver-1")), changes).length;
  equal([countWith(), countWith([10, 51]), countWith([10, 10]), countWith([10, 20], [50, 60])], [1, 1, 1, 1]);
  equal([countWith([10, 50]), countWith([10, 20], [51, 60])], [0, 0]);
});

Deno.test("the recording sorts the faults by what they did, and cuts them off at the run's end", async () => {
  using log = await startLog();
  const { recording } = log.finish([
    majorityLost(-900, -1),
    fault("off", 50, Infinity, "store-3", "apiserver-1"),
    fault("disk-full", 20, 30, "store-1", "apiserver-2"),
    fault("disk-full", 5, 10, "scheduler-1"),
    fault("killed", 60, 60, "store-1"),
  ]);
  const spans = (all: readonly { fromMs: number; toMs: number }[] = []) =>
    all.map(({ fromMs, toMs }) => [fromMs, toMs]);
  equal(spans(recording.withoutQuorum), [[60, 60]]);
  equal(spans(recording.withFullDisk), [[20, 30]]);
  equal(spans(recording.withOtherFault), [[-900, -1], [50, 100_000], [5, 10], [60, 60]]);
  equal(spans(recording.withBadApiServer), [[20, 30], [50, 60], [60, 100_000]]);
  equal(recording.silentMembers.map(({ name, isOff }) => `${name} ${isOff}`), [
    "store-1 false",
    "store-2 false",
    "store-3 true",
  ]);
  equal(recording.endings.map(({ atMs }) => atMs), [10, 30]);
});
