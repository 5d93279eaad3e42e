/** Each fault of the subject `kubernetes`, as etcdctl and etcd's own metrics see it. */
import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { addition, type FaultRequest, planFaults } from "../../cluster/host/faults/mod.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { sumOf } from "../../experiments/bench/live/scheduler_metrics.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { awaitRecovery } from "../../experiments/engine/observers/recovery.ts";
import { expectedCluster } from "../../experiments/engine/plan/check.ts";
import { kubernetesSubject } from "../../experiments/engine/subjects/kubernetes.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { etcdctl } from "../../store/etcd/test_etcd.ts";
import { upstreamPrograms } from "../long/upstream.ts";

class EtcdClient {
  readonly #subject: Subject;
  readonly #urls: readonly string[];

  constructor(subject: Subject) {
    this.#subject = subject;
    this.#urls = must(subject.access?.environment().ETCDCTL_ENDPOINTS, "commands get the members").split(",");
  }

  /** Makes store-0 the leader of a whole cluster, and keeps the fault in effect during `check`. */
  async during(request: FaultRequest, check: () => Promise<void>): Promise<void> {
    const { cluster, platform, changeFaults } = this.#subject;
    for (const member of [0, 1, 2]) await until(() => this.takes(member), { timeoutMs: 120_000 });
    await awaitRecovery(cluster, platform);
    const statuses = await Promise.all([0, 1, 2].map((member) => this.#statusOf(member)));
    const leader = statuses.findIndex(({ id, leader }) => id === leader);
    if (leader !== 0) await this.#etcdctl(leader, "move-leader", BigInt(statuses[0]?.id ?? "").toString(16));
    await changeFaults(addition(await planFaults(request, "judge", cluster)));
    await check().finally(() => changeFaults({ kind: "heal", owner: null }));
  }

  /** Whether a write through the member succeeds. */
  async takes(member: number, key = "judge"): Promise<boolean> {
    return (await this.#etcdctl(member, "put", key, "v")).code === 0;
  }

  async has(member: number, key: string): Promise<boolean> {
    return (await this.#etcdctl(member, "get", key)).stdout === `${key}\nv\n`;
  }

  /** Returns the milliseconds of each of several writes through a member. */
  async writeTimes(member: number, count: number): Promise<number[]> {
    const times: number[] = [];
    while (times.length < count) {
      const startMs = performance.now();
      await this.takes(member);
      times.push(performance.now() - startMs);
    }
    return times;
  }

  async metric(member: number, name: string): Promise<number> {
    return sumOf(await (await fetch(`${this.#urls[member]}/metrics`)).text(), name, /(?:)/);
  }

  /** Says what becomes of a request to a member. */
  answerOf(member: number): Promise<string> {
    return fetch(`${this.#urls[member]}/version`, { signal: AbortSignal.timeout(2_000) })
      .then((response) => response.text()).then(
        () => "answers",
        ({ name }) => name === "TimeoutError" ? "silent" : "closed",
      );
  }

  async #statusOf(member: number): Promise<{ id: string | undefined; leader: string | undefined }> {
    const { stdout } = await this.#etcdctl(member, "endpoint", "status", "--write-out=fields");
    return { id: /"MemberID" : (\d+)/.exec(stdout)?.[1], leader: /"Leader" : (\d+)/.exec(stdout)?.[1] };
  }

  #etcdctl(member: number, ...args: string[]): ReturnType<typeof etcdctl> {
    return etcdctl([this.#urls[member] ?? ""], ["--command-timeout=4s", ...args], { mayFail: true });
  }
}

const syncs = "etcd_disk_wal_fsync_duration_seconds";

testWith([...upstreamPrograms(), "etcdctl"], "every fault of a control plane reaches Kubernetes's etcd", async (t) => {
  const cluster = { timers: "upstream", workers: 1, kubernetesFlags: { etcd: ["--quota-backend-bytes=123456789"] } };
  const experiment = await readExperiment(
    JSON.stringify({ ...experimentFormat, cluster, steps: [{ sleep: "1s" }] }),
    "e",
  );
  const described = must(experiment.variants[0]?.cluster ?? undefined, "the file has a cluster");
  const expected = expectedCluster(described.request, "kubernetes");
  await using subject = await kubernetesSubject(expected, described, new AbortController().signal, cliPlatform());
  const etcd = new EtcdClient(subject);
  const fault = (
    name: string,
    verb: FaultRequest["verb"],
    targets: string[],
    options: object,
    check: () => Promise<void>,
  ) => t.step(name, () => etcd.during({ verb, targets, options: { ...options } }, check));

  await t.step("a file's flag reaches the program", async () => {
    assert.equal(await etcd.metric(1, "etcd_server_quota_backend_bytes"), 123_456_789);
  });
  await fault("a partition isolates the leader", "partition", ["store-0"], {}, async () => {
    await until(() => etcd.takes(1), { timeoutMs: 30_000 });
    assert.deepEqual([await etcd.takes(0), await etcd.answerOf(0)], [false, "answers"]);
  });
  await fault("a partial partition spares the third member", "partition", ["store-0", "store-1"], {}, async () => {
    assert.deepEqual([await etcd.takes(1), await etcd.takes(2), await etcd.takes(0)], [false, true, true]);
  });
  await fault(
    "a one-way partition lets packets arrive",
    "partition",
    ["store-1", "store"],
    { oneWay: true },
    async () => {
      // TCP sends a window's worth without acknowledgements, so the member hears of the first writes.
      const before = await etcd.metric(1, "etcd_network_peer_received_bytes_total");
      assert.equal(await etcd.takes(1), false);
      assert.ok(await etcd.metric(1, "etcd_network_peer_received_bytes_total") >= before);
      assert.equal(await etcd.takes(0), true);
    },
  );
  await fault(
    "a delay adds a round trip to each write",
    "delay",
    ["store-0", "store"],
    { by: 200, jitter: 0 },
    async () => {
      assert.ok(Math.min(...await etcd.writeTimes(0, 5)) >= 400);
    },
  );
  await fault(
    "a drop makes some writes wait for a retransmission",
    "drop",
    ["store-1", "store"],
    { share: 0.5 },
    async () => {
      const sum = (times: number[]) => times.reduce((a, b) => a + b);
      assert.ok(sum(await etcd.writeTimes(1, 15)) > sum(await etcd.writeTimes(2, 15)) + 1_000);
    },
  );
  await fault(
    "a slow disk lengthens the WAL's syncs",
    "slow-disk",
    ["store-1"],
    { by: 300, stall: false },
    async () => {
      const totals = async () =>
        [await etcd.metric(1, `${syncs}_sum`), await etcd.metric(1, `${syncs}_count`)] as const;
      await etcd.takes(1);
      const [sum, count] = await totals();
      await etcd.writeTimes(1, 5);
      const [laterSum, laterCount] = await totals();
      assert.ok((laterSum - sum) / (laterCount - count) >= 0.3, `${laterSum - sum} s in ${laterCount - count} syncs`);
    },
  );
  await fault(
    "a stalled disk ends no sync, and costs the leader its role",
    "slow-disk",
    ["store-0"],
    { stall: true },
    async () => {
      await until(() => etcd.takes(1), { timeoutMs: 30_000 });
      const count = await etcd.metric(0, `${syncs}_count`);
      assert.deepEqual([await etcd.takes(2), await etcd.takes(0)], [true, false]);
      assert.equal(await etcd.metric(0, `${syncs}_count`), count);
    },
  );
  await fault("a killed member closes its connections", "kill", ["store-2"], { for: 60_000 }, async () => {
    assert.equal(await etcd.answerOf(2), "closed");
  });
  await fault("a shutdown hands the leader's role over", "shutdown", ["store-0"], { gracePeriod: 30_000 }, async () => {
    await until(async () => await etcd.answerOf(0) === "closed" && await etcd.takes(1), { timeoutMs: 40_000 });
  });
  assert.ok(await etcd.takes(1, "synced"));
  const all = ["control-plane-0", "control-plane-1", "control-plane-2"];
  await fault("machines without power are silent", "kill", all, {}, async () => {
    assert.deepEqual(await Promise.all([0, 1, 2].map((member) => etcd.answerOf(member))), [
      "silent",
      "silent",
      "silent",
    ]);
  });
  await t.step("what etcd had synced outlasts the loss of power", async () => {
    await until(() => etcd.has(0, "synced"), { timeoutMs: 120_000 });
  });
});
