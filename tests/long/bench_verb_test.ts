import assert from "node:assert/strict";
import type { BenchReport } from "../../experiments/bench/api.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { type Ran, succeeded, TestHome } from "../e2e/harness.ts";

function reportOf(ran: Ran): BenchReport {
  succeeded(ran);
  return JSON.parse(ran.stdout);
}

async function podsIn(directory: string): Promise<Record<string, string>[]> {
  const [head = [], ...rows] = (await Deno.readTextFile(`${directory}/pods.csv`)).trim().split("\n").map((line) =>
    line.split(",")
  );
  return rows.map((cells) => Object.fromEntries(head.map((name, i) => [name, cells[i] ?? ""])));
}

Deno.test("the scheduling benchmark places pods identically on live and simulated clusters, reports latencies, and cleans up", async () => {
  await using test = await TestHome.make();
  const pods = Array.from({ length: 12 }, (_, i) => `p${i},${1 + i % 3},${i % 2},${400 * i},${i < 10 ? "" : "gang"}`);
  await Deno.writeTextFile(`${test.home}/pods.csv`, ["name,cpu,gpu,arrival_ms,group", ...pods].join("\n"));
  const bench = async (out: string, ...flags: string[]) => {
    const shared = [
      `${test.home}/pods.csv`,
      "--nodes=5",
      "--node-shape=cpu=8,gpu=2",
      "--policy=pack",
      `--out=${test.home}/${out}`,
    ];
    succeeded(await test.cluster(["bench", ...shared, ...flags], { timeoutMs: 180_000 }));
    return await podsIn(`${test.home}/${out}`);
  };
  const virtual = await bench("virtual", "--virtual");
  const live = await bench("live", "--all-in-one", "--warm-up=0");
  const placements = (rows: typeof live) => rows.slice(0, 10).map(({ name, node }) => `${name} ${node}`);
  assert.deepEqual(placements(live), placements(virtual));
  assert.ok(Number(live[10]?.bound_ms) > Number(live[11]?.arrived_ms), "the gang's first pod waits for the second");
  const tookMs = (row: typeof live[number]) => Number(row.bound_ms) - Number(row.arrived_ms);
  const medianMs = live.map(tookMs).sort((a, b) => a - b)[5] ?? NaN;
  for (const row of live) {
    assert.equal(row.slow_cause !== "", tookMs(row) > 3 * medianMs, `only a slow pod has a cause: ${row.name}`);
    assert.ok(["create", "queue", "filter", "score", "bind", "path_decide"].every((stage) => row[`${stage}_ms`]));
  }
  assert.equal(succeeded(await test.cluster(["list", "-o", "json"])).trim(), "[]");
});

testWith(
  ["kube-scheduler", "kube-apiserver", "etcd"],
  "bench measures kube-scheduler by its file and Kubernetes beside it, and fails a limit that neither meets",
  async () => {
    await using test = await TestHome.make();
    const ran = await test.cluster([
      ...["bench", "--scheduler-file=examples/schedulers/kube-scheduler.yaml", "--against=kubernetes", "--all-in-one"],
      ...["--rates=20", "--slo=1ms", "--warm-up=0", "--pods=30", "--nodes=3", `--out=${test.home}/out`],
    ], { timeoutMs: 180_000 });
    assert.equal(ran.code, 4, ran.stderr);
    assert.match(ran.stdout, /^Within a p99 of 1 ms on 3 nodes, kube-scheduler sustains none of the rates tried and/);
    const { runs, sustained }: BenchReport = JSON.parse(await Deno.readTextFile(`${test.home}/out/report.json`));
    const [own, real] = runs;
    assert.deepEqual(runs.map(({ bound, rate, problems }) => [bound, rate, problems]), [[30, 20, []], [30, 20, []]]);
    assert.deepEqual(sustained.map(({ rate }) => rate), [null, null]);
    const sumMs = Object.values(own?.pathMs ?? {}).reduce((sum, { mean }) => sum + mean, 0);
    assert.ok(Math.abs(sumMs - (own?.waitMs.mean ?? NaN)) < 0.01);
    assert.ok((own?.decideMs?.filter ?? 0) > 0 && (own?.live?.schedulerCpuMs ?? 0) > 0);
    assert.equal(real?.pathMs, null);
    assert.match(await Deno.readTextFile(`${test.home}/out/latency-run-2.hgrm`), /Total count += +30\]/);
  },
);

testWith(
  ["kube-scheduler"],
  "bench says that kube-scheduler falls behind if its client's rate limit is too low",
  async () => {
    await using test = await TestHome.make();
    const limit = "--kube-api-qps 10 --kube-api-burst 1";
    const command =
      `--scheduler-command=kube-scheduler --kubeconfig $KUBECONFIG --secure-port 0 --leader-elect=false ${limit}`;
    const flags = [
      "--all-in-one",
      "--kubernetes-version=1.34",
      "--warm-up=0",
      "--pods=40",
      "--nodes=3",
      "--lifetime=300ms",
    ];
    const { runs: [run] } = reportOf(
      await test.cluster(["bench", command, ...flags, "--rate=40", "--namespace=team", "--output=json"], {
        timeoutMs: 180_000,
      }),
    );
    assert.deepEqual([run?.bound, Object.keys(run?.stagesMs ?? {})], [40, ["create"]]);
    assert.ok(run && run.ended > 0 && run.preempted === 0);
    assert.deepEqual([run.keptUp, run.overload?.part], [false, "decide"]);
  },
);

Deno.test("a live benchmark reports an extender's time as a stage, and fails if a plug-in was disabled", async () => {
  await using test = await TestHome.make();
  await using extender = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => Response.json({ NodeNames: (await request.json()).NodeNames }),
  );
  const config = {
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    profiles: [{ pluginConfig: [{ name: "Broken", args: { module: "broken.ts" } }] }],
    extenders: [{ urlPrefix: `http://127.0.0.1:${extender.addr.port}`, filterVerb: "filter", nodeCacheCapable: true }],
  };
  await Deno.writeTextFile(`${test.home}/config.json`, JSON.stringify(config));
  await Deno.writeTextFile(`${test.home}/broken.ts`, 'export default { filter() { throw new Error("oops"); } };');
  const ran = await test.cluster([
    "bench",
    `--scheduler-config=${test.home}/config.json`,
    `--out=${test.home}/out`,
    ...["--all-in-one", "--warm-up=0", "--pods=5", "--nodes=2", "--output=json"],
  ], { timeoutMs: 180_000 });
  assert.equal(ran.code, 4, ran.stderr);
  const { runs: [run] }: BenchReport = JSON.parse(ran.stdout);
  assert.match(run?.problems.join() ?? "", /plugin "Broken" is off.*oops/);
  assert.equal(run?.stagesMs.extender?.count, 5);
  const [first = {}] = await podsIn(`${test.home}/out`);
  assert.deepEqual(Object.keys(first).slice(13, 17), ["bind_ms", "slow_cause", "slow_process", "extender_ms"]);
  assert.ok(Number(first.extender_ms) > 0);
});

Deno.test("`bench record` saves a cluster's pods and nodes as CSV files that the scheduling benchmark can replay", async () => {
  await using test = await TestHome.make();
  succeeded(await test.cluster(["up", "--all-in-one", "--workers=0", "--runtime=hollow", "--hollow-nodes=2"]));
  succeeded(await test.kubectl(["apply", "-f", "examples/hello.yaml"]));
  await test.until("the pods exist", async () =>
    succeeded(await test.kubectl(["get", "pods", "-o=name"])).split("pod/").length > 3);
  succeeded(await test.cluster(["bench", "record", "--for=200ms", `--out=${test.home}/trace`]));
  const recorded = (await podsIn(`${test.home}/trace`)).filter(({ name }) => name?.startsWith("default/hello-"));
  assert.deepEqual(
    recorded.map((row) => [row.cpu_milli, row.memory_bytes, row.arrival_ms, row.duration_ms]),
    Array(3).fill(["50", "33554432", "0", ""]),
  );
  const replay = [
    `${test.home}/trace/pods.csv`,
    `--nodes-file=${test.home}/trace/nodes.csv`,
    "--virtual",
    "--output=json",
  ];
  const { runs: [run] } = reportOf(await test.cluster(["bench", ...replay]));
  assert.deepEqual([run?.nodes, run?.unbound], [2, 0]);
  const [answer] = reportOf(
    await test.cluster(["bench", `${test.home}/trace/cluster.yaml`, "--add=examples/hello.yaml", "--output=json"]),
  ).capacity;
  assert.deepEqual([answer?.verdict, answer?.workloads.find(({ name }) => name === "hello")?.after], ["fits", 3]);
});
