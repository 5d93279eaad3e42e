import assert from "node:assert/strict";
import { exists } from "../../cluster/system/mod.ts";
import type { BenchReport, ExperimentReport } from "../../experiments/mod.ts";
import { succeeded, TestHome } from "../e2e/harness.ts";
import { interrupted, objectsOf, runNamespaces } from "./existing_cluster.ts";

Deno.test("--subject context/NAME measures a cluster, and leaves it as it was", async (t) => {
  await using test = await TestHome.make();
  await test.clusterOk("up", "--runtime", "hollow", "--all-in-one", "--workers", "1", "--timers", "upstream");
  // A namespace with the name of a run's, but without its label, is somebody else's.
  await test.ok("create", "namespace", "chaos-00000000");
  await test.ok("create", "priorityclass", "usual", "--value=1000", "--global-default");
  await test.ok("create", "priorityclass", "batch", "--value=10");
  const context = (await test.ok("config", "current-context")).trim();
  const subject = ["--subject", `context/${context}`];
  const before = await objectsOf(test);
  const file = `${test.home}/experiment.yaml`;
  const writeFile = (steps: readonly object[]) =>
    Deno.writeTextFile(
      file,
      JSON.stringify({
        apiVersion: "sauropod.dev/v1alpha1",
        kind: "Experiment",
        traffic: [{ controlPlane: 2 }],
        steps,
      }),
    );

  await t.step("the probes run, and a command gets the context although another is current", async () => {
    await writeFile([
      { run: `head -c 200 "\${KUBECONFIG%%:*}" >${test.home}/seen` },
      { run: `kubectl get pods -A -o 'jsonpath={.items[*].spec.priority}' >${test.home}/priorities` },
      { settle: "1s" },
    ]);
    await test.ok("config", "unset", "current-context");
    const ran = await test.cluster(["chaos", "run", file, ...subject, "-o", "json"], { timeoutMs: 180_000 });
    await test.ok("config", "use-context", context);
    succeeded(ran);
    const { runs: [run] }: ExperimentReport = JSON.parse(ran.stdout);
    assert.deepEqual(Object.keys(run?.availability ?? {}), ["write", "read", "watch", "schedule", "reconcile"]);
    assert.equal(JSON.parse(await Deno.readTextFile(`${test.home}/seen`))["current-context"], context);
  });

  await t.step("its pods have the lowest priority, so that they preempt none of the user's", async () => {
    assert.match(await Deno.readTextFile(`${test.home}/priorities`), /^10( 10)*$/);
  });

  await t.step("Ctrl-C lets a command mend what it has broken", async () => {
    const broken = `${test.home}/broken`;
    const mended = `${test.home}/mended`;
    await writeFile([{ run: `trap 'touch ${mended}' TERM; touch ${broken}; sleep 100 & wait` }]);
    const child = test.start(["chaos", "run", file, ...subject]);
    await test.until("the command", async () => exists(broken), 120_000).finally(() => child.kill("SIGINT"));
    assert.deepEqual([(await child.status).code, exists(mended)], [130, true]);
  });

  await t.step("a fault, and a file of pods, are refused by name", async () => {
    await writeFile([{ drain: "worker-1" }]);
    const drain = await test.cluster(["chaos", "run", file, ...subject]);
    assert.deepEqual([drain.code, /drain worker-1: an existing cluster takes only/.test(drain.stderr)], [2, true]);
    const pods = await test.cluster(["bench", "examples/experiments/shop.yaml", ...subject]);
    assert.deepEqual([pods.code, /takes no file/.test(pods.stderr)], [2, true]);
  });

  await t.step("the next run names what a killed one has left, and removes it only with --clean-up", async () => {
    await interrupted(test, ["bench", ...subject, "--nodes", "3", "--rate", "2"], { signal: "SIGKILL", afterMs: 500 });
    const left = await runNamespaces(test);
    const bench = ["bench", ...subject, "--pods", "5", "-o", "json"];
    const ran = await test.cluster(bench);
    assert.match(ran.stderr, new RegExp(`add --clean-up to remove .*${left.replace("namespace/", "")}`, "s"));
    const { runs: [run] }: BenchReport = JSON.parse(ran.stdout);
    assert.deepEqual([run?.bound, run?.nodes, run?.live?.clusterCpuMs], [5, 1, null]);
    assert.equal(await runNamespaces(test), left);
    assert.match((await test.cluster([...bench, "--clean-up"])).stderr, /removed what a killed run has left/);
  });

  assert.deepEqual(await objectsOf(test), before);
});
