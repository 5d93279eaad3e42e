import { realTime } from "../workers.ts";
import { pollUntil } from "../../platform/async/mod.ts";
import { logsPath } from "../../addons/logging/mod.ts";
import { parseMilli } from "../../api/quantity.ts";
import { pods } from "../../api/resources.ts";
import { enableAddOn } from "../../cli/addons.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { processesUnder } from "../../tests/e2e/harness.ts";
import { lingering, scriptPod } from "../../tests/long/observing/pods.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { cpuSeconds } from "../machine.ts";
import type { Figures } from "./figures.ts";

const ticks = 30;
const bursts = 3;
const burstLines = 60_000;
const quietPods = 20;
const programs = {
  collector: "/sauropod/main.js collector",
  "log store": "/sauropod/main.js store",
  metrics: "POD_NAME=metrics-server-",
};

/** Measures the add-ons in a cluster with real containers. No other cluster's processes may be visible. */
export async function benchLiveLogging(figures: Figures, log: (line: string) => void): Promise<void> {
  await using cluster = await startLiveCluster({
    controlPlanes: 1,
    hollowNodes: 0,
    workers: { count: 1, runtime: "container" },
    log,
  });
  const { client, platform: { timers } } = cluster;
  const get = async (path: string) => await (await client.raw(path)).json();
  const start = (name: string, script: string) =>
    client.create(pods, scriptPod("default", name, `${script}; ${lingering}`));

  const until = <T>(intervalMs: number, check: () => Promise<T | undefined | false>): Promise<T> =>
    pollUntil(realTime, { timeoutMs: 120_000, intervalMs, description: String(check) }, check);

  /** `mark` builds a command that logs a timestamped line; `marked` waits for that line and returns its time. */
  const mark = (word: string) => `date "+%s%3N ${word}"`;
  const marked = async (word: string, pollMs = 20) =>
    parseInt(
      await until<string>(pollMs, async () =>
        (await get(`${logsPath}/_search?q=message:${word}`)).hits.hits[0]?._source.message),
    );

  async function idleKubelet(when: string): Promise<void> {
    const seconds = async () => (await cluster.cpu()).get("kubelet-worker-1") ?? 0;
    await timers.sleep(3_000);
    const before = await seconds();
    await timers.sleep(4_000);
    figures.add(`kubelet of ${quietPods} quiet pods, ${when}`, "% of a core", 25 * (await seconds() - before));
  }

  for (let n = 0; n < quietPods; n++) await start(`quiet-${n}`, "true");
  await until(200, async () => (await client.list(pods, { fieldSelector: "status.phase=Pending" })).items.length === 0);
  await idleKubelet("no collector");
  await enableAddOn(cluster.spec, "logging", 120_000);
  await idleKubelet("collector");
  await enableAddOn(cluster.spec, "metrics", 120_000);
  const pids = new Map<string, number>();
  for (const [name, command] of Object.entries(programs)) {
    pids.set(name, parseInt((await processesUnder(command))[0] ?? ""));
  }

  function memory(when: string): void {
    for (const [name, pid] of pids) {
      const status = Deno.readTextFileSync(`/proc/${pid}/status`);
      for (const [kind, line] of [["own", /RssAnon:\s+(\d+)/], ["resident", /VmRSS:\s+(\d+)/]] as const) {
        figures.add(`${name}, ${kind} memory ${when}`, "MB", Number(line.exec(status)?.[1]) * 1024 / 1e6);
      }
    }
  }

  await start(
    "ticker",
    `for i in $(seq ${ticks}); do ${mark("tick$i")}; sleep 0.27; done; ${mark("busy")}; timeout 15 yes > /dev/null`,
  );
  for (let tick = 1; tick <= ticks; tick++) {
    const writtenMs = await marked(`tick${tick}`);
    figures.add("line written to found", "ms", Date.now() - writtenMs);
  }
  memory("at rest");
  const busyMs = await marked("busy");
  const usage = "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/ticker";
  await until(100, async () => parseMilli((await get(usage)).containers?.[0].usage.cpu ?? "0") >= 100);
  figures.add("load begun to seen by kubectl top", "ms", Date.now() - busyMs);
  await client.delete(pods, "ticker", "default", { gracePeriodSeconds: 1 });

  const cpu = async () =>
    new Map([
      ...[...pids].slice(0, 2).map(([name, pid]) => [name, cpuSeconds(pid)] as const),
      ["rest of the cluster", (await cluster.cpu()).values().reduce((a, b) => a + b)],
    ]);
  for (let n = 0; n < bursts; n++) {
    const before = await cpu();
    const lines = `seq -f "INFO GET /api/orders/%g user=ann took 12 ms status=200" ${burstLines}`;
    await start(`burst-${n}`, `sleep 2; ${mark(`begin${n}`)}; ${lines}; ${mark(`end${n}`)}`);
    await marked(`end${n}`, 200);
    figures.add("lines collected", "a second", 1000 * burstLines / (Date.now() - await marked(`begin${n}`)));
    for (const [name, seconds] of await cpu()) {
      figures.add(`lines, ${name}`, "a CPU second", burstLines / (seconds - (before.get(name) ?? 0)));
    }
    memory("after a burst");
    const { count } = await get(`${logsPath}/_count?q=pod:burst-${n}`);
    if (count !== burstLines + 2) {
      throw new CliError(exitCode.violated, `${count} of ${burstLines + 2} lines are stored`);
    }
  }
}
