import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import type { Pod } from "../api/gen/types.ts";
import { checkMetrics } from "../platform/deno/test_metrics.ts";
import { createWorld } from "../platform/sim/mod.ts";
import type { ObservedContainer } from "./core/types.ts";
import type { RuntimeStats } from "./runtime/host_types.ts";
import { createUsageReporter, type UsageReporter } from "./usage.ts";

const pod: Pod = { metadata: { name: "web", namespace: "shop", uid: "u" }, spec: { containers: [{ name: "c" }] } };
const container: ObservedContainer = {
  sandboxId: "s",
  id: "c1",
  name: "c",
  attempt: 0,
  state: "running",
  createdAtMs: 0,
  startedAtMs: Date.parse("2026-01-01T00:00:00Z"),
  finishedAtMs: 0,
  exitCode: 0,
  reason: "",
  message: "",
  image: "nginx:1",
  imageId: "i",
};
const memory = { usageBytes: 300, workingSetBytes: 200, rssBytes: 100, pageFaults: 5, majorPageFaults: 1 };

/** A container that uses half a CPU, on a machine that uses a whole one. */
async function withUsage(
  body: (usage: UsageReporter, passed: (ms: number) => Promise<void>) => Promise<void>,
): Promise<void> {
  const world = createWorld({ seed: 1 });
  const { clock, disk, timers } = world.host("node").platform;
  const began = clock.now();
  async function passed(ms: number): Promise<void> {
    await timers.sleep(ms);
    const ticks = 1000 + Math.round((clock.now() - began) / 10);
    await disk.writeFileAtomic(
      "/proc/stat",
      utf8(`cpu  ${ticks} 0 0 99 0 0 0 0 0 0\ncpu0 1 2 3 99 0 0 0 0 0 0\nbtime 1700000000\n`),
    );
  }
  async function stats(): Promise<RuntimeStats> {
    const takenAtMs = clock.now();
    const cpuMicros = (takenAtMs - began) * 500;
    const interfaces = [{ name: "eth0", receivedBytes: 7, receiveErrors: 0, sentBytes: 8, sendErrors: 0 }];
    return {
      takenAtMs,
      sandboxes: [{ id: "s1", cpuMicros, memory, processes: 3, interfaces }],
      containers: [{ id: "c1", cpuMicros, memory, writableBytes: 11, logBytes: 12 }],
    };
  }
  await world.complete((async () => {
    for (const path of ["/proc/net", "/k"]) await disk.mkdir(path);
    const meminfo = "MemTotal:  1000 kB\nMemFree:  100 kB\nMemAvailable:  400 kB\n";
    await disk.writeFileAtomic("/proc/meminfo", utf8(meminfo));
    const header =
      "Inter-|   Receive |  Transmit\n face |bytes packets |bytes\n    lo: 1 1 0 0 0 0 0 0 1 1 0 0 0 0 0 0\n";
    await disk.writeFileAtomic("/proc/net/dev", utf8(`${header}  eth0: 10 1 2 0 0 0 0 0 20 1 3 0 0 0 0 0\n`));
    const pods = () => [{ pod, sandbox: { id: "s1", createdAtMs: began }, containers: [container] }];
    const written = { writableBytes: 11, writableFiles: 2, logBytes: 12 };
    const storageOf = async () => ({
      volumes: new Map([["v", 100]]),
      containers: [{ name: "c", bytes: 23, ...written }],
      files: 3,
    });
    await body(createUsageReporter({ nodeName: "n", clock, disk, storage: "/k", stats, pods, storageOf }), passed);
  })());
}

Deno.test("the kubelet's stats summary reports pod usage, and includes usageNanoCores once there are two samples", () =>
  withUsage(async (usage, passed) => {
    await passed(0);
    const first = JSON.stringify(await usage.summary());
    assert.doesNotMatch(first, /usageNanoCores/);
    await passed(12_000);
    // Read as clients do.
    const summary = JSON.parse(JSON.stringify(await usage.summary()));
    assert.deepEqual(summary.pods[0].podRef, { name: "web", namespace: "shop", uid: "u" });
    const [used] = summary.pods[0].containers;
    assert.ok(Math.abs(used.cpu.usageNanoCores - 500_000_000) < 1_000_000, `${used.cpu.usageNanoCores}`);
    assert.deepEqual([used.memory.workingSetBytes, used.rootfs.usedBytes, used.logs.usedBytes], [200, 11, 12]);
    assert.equal(summary.pods[0].network.rxBytes, 7);
    assert.equal(summary.pods[0]["ephemeral-storage"].usedBytes, 123);
    assert.deepEqual([summary.pods[0].volume[0].name, summary.pods[0].volume[0].usedBytes], ["v", 100]);
    assert.ok(Math.abs(summary.node.cpu.usageNanoCores - 1_000_000_000) < 10_000_000);
    assert.equal(summary.node.memory.workingSetBytes, 600 * 1024);
    assert.deepEqual(summary.node.network.interfaces, [{
      name: "eth0",
      rxBytes: 10,
      rxErrors: 2,
      txBytes: 20,
      txErrors: 3,
    }]);
  }));

Deno.test("createUsageReporter() exposes the metrics that metrics-server and dashboards read", async () => {
  const texts: string[] = [];
  await withUsage(async (usage, passed) => {
    await passed(2_000);
    const resource = await usage.resourceMetrics();
    const line = (text: string, begin: string) => text.split("\n").find((each) => each.startsWith(begin));
    const labels = '{container="c",namespace="shop",pod="web"}';
    assert.match(line(resource, `container_cpu_usage_seconds_total${labels}`) ?? "", /^\S+ [\d.]+ \d{13}$/);
    assert.match(line(resource, `container_memory_working_set_bytes${labels}`) ?? "", / 200 \d{13}$/);
    assert.match(line(resource, "node_memory_working_set_bytes") ?? "", / 614400 /);
    assert.equal(line(resource, "resource_scrape_error"), "resource_scrape_error 0");
    const cadvisor = await usage.cadvisorMetrics();
    assert.match(cadvisor, /container_network_receive_bytes_total\{[^}]*interface="eth0"\} 7 /);
    assert.match(cadvisor, /container_memory_rss\{container="c",id="c1",image="nginx:1",name="c1"[^}]*\} 100 /);
    assert.match(cadvisor, /^machine_cpu_cores 1 /m);
    const node = await usage.nodeMetrics();
    assert.match(node, /^node_cpu_seconds_total\{cpu="0",mode="idle"\} 0.99 /m);
    assert.match(node, /^node_memory_MemAvailable_bytes 409600 /m);
    assert.match(node, /^node_network_transmit_errs_total\{device="eth0"\} 3 /m);
    texts.push(resource, cadvisor);
  });
  // Outside the simulated world, which does not wait for promtool.
  for (const text of texts) await checkMetrics(text.replace(/ \d{13}$/gm, ""));
});
