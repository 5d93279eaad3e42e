/** The smallest runs of the user's controller. tests/soak/controller_column_test.ts judges its figures. */
import assert from "node:assert/strict";
import type { ExperimentReport } from "../../experiments/mod.ts";
import { processesUnder, root, succeeded, TestHome } from "../e2e/harness.ts";

Deno.test("the traffic controller runs the user's program, breaks its leader, and leaves nothing", async (t) => {
  await using test = await TestHome.make();
  const directory = `${test.home}/controller`;
  await Deno.mkdir(directory);
  const write = (name: string, value: unknown) => Deno.writeTextFile(`${directory}/${name}`, JSON.stringify(value));
  const configMap = { apiVersion: "v1", kind: "ConfigMap" };
  await write("progress.json", { ...configMap, metadata: { name: "progress" } });
  await write("task.json", { ...configMap, metadata: { name: "task", labels: { app: "small" } } });
  async function argumentsFor(steps: unknown[], fields: object = {}): Promise<string[]> {
    await write("controller.json", {
      command: [Deno.execPath(), "run", "--allow-all", "--no-config", `${root}tests/long/small_controller.ts`],
      replicas: 2,
      manifests: ["progress.json"],
      probe: { create: "task.json", until: "jsonpath={.data.done}=yes" },
      ...fields,
    });
    const traffic = [{ controlPlane: "1rps" }, { controller: "controller.json" }];
    await write("experiment.json", { apiVersion: "sauropod.dev/v1alpha1", kind: "Experiment", traffic, steps });
    return ["chaos", "run", `${directory}/experiment.json`];
  }
  await test.clusterOk("up", "--control-planes=1", "--workers=1", "--runtime=hollow", "--timers=upstream");

  await t.step("a leader that wakes from a pause writes beside its successor, exits and is restarted", async () => {
    const args = await argumentsFor([{ pause: "controller", for: "6s" }, { settle: "1s" }]);
    const text = succeeded(await test.cluster([...args, "--out", `${test.home}/out`], { timeoutMs: 180_000 }));
    assert.match(text, /RECONCILE +CONTROLLER[^]*TWO REPLICAS WROTE\nthis run +1 +1 +\d/);
    const { runs: [run] }: ExperimentReport = JSON.parse(await Deno.readTextFile(`${test.home}/out/report.json`));
    const { exits = [], twoWriters = [] } = run?.controller ?? {};
    const paused = run?.timeline.find(({ event }) => event === "fault");
    assert.deepEqual(exits.map(({ replica, code, isByFault }) => [replica, code, isByFault]), [
      [paused?.object, 1, false],
    ]);
    assert.deepEqual(twoWriters[0]?.replicas, ["controller-0", "controller-1"]);
    assert.ok(twoWriters[0].startMs >= (paused?.atMs ?? Infinity) + 5_900, JSON.stringify(twoWriters));
    assert.ok((run?.availability?.controller?.downMs ?? 0) >= 2_000, JSON.stringify(run?.availability));
    const log = await Deno.readTextFile(
      `${test.home}/out/${run?.logs.find(({ source }) => source === "controller-1")?.file}`,
    );
    assert.match(log, /replica 1 has the token (?!ey)/);
    assert.equal((await test.ok("get", "leases,configmaps", "-o", "name")).match(/small|task/g), null);
    assert.deepEqual(await processesUnder(directory), []);
  });

  await t.step("a command that keeps exiting is refused with its output", async () => {
    const { code, stderr } = await test.cluster(
      await argumentsFor([{ sleep: "1s" }], { command: "echo oops; exit 3" }),
    );
    assert.deepEqual([code, /keeps exiting with 3 before any fault: oops/.test(stderr)], [2, true], stderr);
  });

  await t.step("no replica outlives a run that is killed, even a paused one", async () => {
    const command = "touch started-$REPLICA; kill -STOP $$";
    const child = test.start(await argumentsFor([{ sleep: "1s" }], { command }));
    try {
      await test.until("a replica", () => Deno.stat(`${directory}/started-1`).then(() => true, () => false));
    } finally {
      child.kill("SIGKILL");
      await child.status;
    }
    await test.until("the end of the replicas", async () => (await processesUnder(directory)).length === 0);
  });
});
