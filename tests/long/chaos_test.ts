import assert from "node:assert/strict";
import type { ScenarioReport } from "../../experiments/chaos/scenario_json.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { succeeded, TestHome } from "../e2e/harness.ts";
import { assertShape, scenarioShape } from "../sim/scenario_shapes.ts";

Deno.test("chaos run leader-kill --repeat 2 creates a cluster, kills its leader twice, passes and cleans up", async () => {
  await using test = await TestHome.make();
  const file = `${test.home}/report.html`;
  const ran = await test.cluster(
    ["chaos", "run", "leader-kill", "--repeat", "2", "--load", "60rps", "-o", "json", "--report", file],
    { timeoutMs: 90_000 },
  );
  assert.ok(ran.stdout.startsWith("{"), `exit ${ran.code}\n${ran.stdout}\n${ran.stderr}`);
  const report = JSON.parse(ran.stdout) as ScenarioReport; // our own program's output
  assert.equal(ran.code, 0, JSON.stringify({ ...report, runs: report.runs }, null, 1));
  assertShape(report, scenarioShape);
  assert.ok(report.runs.every(({ notes }) => notes.length > 0));
  assert.equal(report.kills, 2);
  assert.equal(report.linearizable.verdict, "linearizable");
  assert.equal(report.lostAcknowledgedWrites, 0);
  assert.ok(report.acknowledgedWrites > 20 && report.watches.events >= 3 * report.acknowledgedWrites);
  assert.ok(report.runs.every((run) => run.firstAckMs !== null && run.newLeader !== null));
  assert.match(await Deno.readTextFile(file), /<figure data-plot=/);
  assert.equal((await test.cluster(["list", "-o", "json"])).stdout.trim(), "[]", "the temporary cluster is gone");
});

Deno.test("a power-loss chaos run on a store that skips fsync detects lost writes, and prints a minimal failing history", async () => {
  await using test = await TestHome.make();
  const ran = await test.cluster(
    ["chaos", "run", "power-loss", "--bug", "skip-fsync", "--repeat", "1", "--load", "150rps", "-o", "json"],
    { timeoutMs: 90_000 },
  );
  assert.ok(ran.stdout.startsWith("{"), `exit ${ran.code}\n${ran.stdout}\n${ran.stderr}`);
  const report = JSON.parse(ran.stdout) as ScenarioReport; // our own program's output
  assert.equal(ran.code, 4);
  assert.equal(report.linearizable.verdict, "violated");
  assert.ok(report.lostAcknowledgedWrites > 0);
  assert.match(report.linearizable.counterexample ?? "", /client \d+ .*├ /);
});

Deno.test("an interrupted chaos run heals the network partition that it injected, and leaves faults injected by others alone", async (t) => {
  await using test = await TestHome.make();
  const up = await test.cluster(["up", "--workers", "0", "--hollow-nodes", "1", "--runtime", "hollow"]);
  assert.equal(up.code, 0, up.stderr);
  const ran = await test.cluster(["chaos", "partition", "etcd-7", "store"]);
  assert.equal(ran.code, 2);
  assert.match(ran.stderr, /No component or kind "etcd-7"/);
  assert.equal((await test.cluster(["chaos", "delay", "scheduler-0", "apiserver-0", "--by", "1ms"])).code, 0);
  const faults = () => Deno.readTextFile(`${test.home}/clusters/default/run/faults.json`);
  const experiment = test.start([
    "chaos",
    "run",
    "partition-leader",
    "--on",
    "store",
    "--repeat",
    "20",
    "--load",
    "50rps",
  ]);
  await test.until("the leader is cut off", async () => /"cut":true/.test(await faults()));
  experiment.kill("SIGINT");
  assert.equal((await experiment.status).code, 130);
  assert.doesNotMatch(await faults(), /"cut":true/);
  assert.match(await faults(), /"delayMs":1,/);
  assert.equal((await test.cluster(["chaos", "heal"])).code, 0);
  assert.equal(await faults(), "");

  await t.step(
    "chaos heal undoes the cordon and taint of a killed experiment, and restores the user's taint",
    async () => {
      const kubectl = async (...args: string[]) => succeeded(await test.kubectl(args));
      const nodeSpec = () => kubectl("get", "node", "hollow-1", "-o", "jsonpath={.spec}");
      await kubectl("taint", "node", "hollow-1", "mine=keep:NoSchedule");
      const before = await nodeSpec();
      const steps = [{ drain: "hollow-1" }, { taint: "hollow-1", with: "mine=other:NoSchedule" }, { sleep: "5m" }];
      await Deno.writeTextFile(`${test.home}/a.yaml`, JSON.stringify({ ...experimentFormat, steps }));
      const killed = test.start(["chaos", "run", `${test.home}/a.yaml`]);
      await test.until("the node is tainted", async () => (await nodeSpec()).includes("other"));
      killed.kill("SIGKILL");
      await killed.status;
      assert.match(succeeded(await test.cluster(["chaos", "heal"])), /taint mine:NoSchedule of hollow-1[^]*cordon/);
      await test.until("the node is as before", async () => await nodeSpec() === before);
    },
  );
});

Deno.test("chaos run control-plane finds the balancer's reason for a hung apiserver's outage, and cleans up", async () => {
  await using test = await TestHome.make();
  const flags = ["--cases", "apiserver/pause", "--timers", "network", "--for", "4s", "--load", "1", "-o", "json"];
  const ran = await test.cluster(["chaos", "run", "control-plane", ...flags], { timeoutMs: 120_000 });
  assert.equal(ran.code, 0, ran.stdout + ran.stderr);
  const { runs: [run] }: ExperimentReport = JSON.parse(ran.stdout);
  assert.deepEqual(run?.case, { target: "apiserver", fault: "pause" });
  assert.deepEqual(run.bystanders, { nodesNotReady: 0, podsUnready: 0, podsEvicted: 0 });
  assert.ok(run.availability?.write.outages.some(({ share }) => share < 1), JSON.stringify(run.availability));
  assert.match(run.timeline.find(({ event }) => event === "disconnected")?.cause ?? "", /balancerHealthTimeout 1s/);
  const leaders = run.processes?.filter(({ roles }) => roles[0]?.role === "leader").map(({ name }) =>
    name.slice(0, -2)
  );
  assert.deepEqual(leaders, ["store", "scheduler", "controller-manager"]);
  assert.equal((await test.cluster(["list", "-o", "json"])).stdout.trim(), "[]", "the temporary cluster is gone");
});
