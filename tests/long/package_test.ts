import assert from "node:assert/strict";
import type { ClusterStatus } from "../../cli/status.ts";
import { EnvtestDriver } from "../../cluster/compat/envtest/testing.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";
import { serveDashboard } from "./browser.ts";
import { runAction } from "./github_action.ts";
import { installPackage, npmEnvOf, offlineEnvOf, pack, runPackaged, tarballName, whyCannotPack } from "./packed.ts";

/** The npm package as somebody gets it who has Node and nothing else. */

const onNode = `
import { createRestClient, createTransport } from "sauropod/client";
import { openKubeconfig } from "sauropod/kubeconfig";
import { createNodePlatform, kubeconfigHost } from "sauropod/node";
import { pods } from "sauropod/resources";
const access = await openKubeconfig(kubeconfigHost);
const transport = createTransport(access, createNodePlatform({ component: "mine" }));
const client = createRestClient(transport, { encoding: "json", userAgent: "mine" });
console.log((await client.get(pods, "first", "default")).status.phase);
transport.close();
`;

const onDeno = `
import { Cluster, type Node, resources } from "sauropod";
await using cluster = await Cluster.up({ allInOne: true, controlPlanes: 1, workers: 1, runtime: "process" });
console.log((await cluster.client.list<Node>(resources.nodes)).items[0]?.metadata?.name);
`;

const nodeTest = `
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { Cluster, resources } from "sauropod";
const up = () => Cluster.up({ allInOne: true, controlPlanes: 1, workers: 0, hollowNodes: 3 });
for (const start of [() => Cluster.envtest({ mode: "full" }), up]) {
  await test("a cluster starts with three nodes, and stop removes its kubeconfig", async () => {
    const cluster = await start();
    assert.equal((await cluster.client.list(resources.nodes)).items.length, 3);
    assert.ok(existsSync(cluster.kubeconfig));
    await cluster.stop();
    assert.ok(!existsSync(cluster.kubeconfig));
  });
}
await test("a bad option is an error", () => assert.rejects(Cluster.up({ controlPlanes: 99 }), /control-planes/));
`;

Deno.test(skipIf(whyCannotPack, "the npm package runs pods outside the checkout"), async (t) => {
  await using test = await TestHome.make();
  const env = npmEnvOf(test);
  const inside = async (cwd: string, program: string, ...args: string[]) =>
    succeeded(await run(program, args, { cwd, env, timeoutMs: 300_000 }));
  const repository = `${test.home}/repository`;
  const offline = offlineEnvOf(test);
  const sauropod = (cwd: string, ...args: string[]) => runPackaged(test, cwd, ...args);
  async function runPod(name: string): Promise<void> {
    await test.ok("run", name, "--image=sauropod.dev/echo:1");
    await test.ok("wait", "--for=condition=Ready", `pod/${name}`, "--timeout=50s");
  }
  const packed = await pack(repository, "always");
  const project = await installPackage(test, "from a file", `${repository}/${tarballName}`);

  await t.step("the package installed from its tarball runs a cluster without a download", async () => {
    assert.doesNotMatch(await sauropod(project, "up", "--control-planes", "1", "--workers", "1"), /deno task/);
    await runPod("first");
    const profiles = `${test.home}/scheduler.yaml`;
    await Deno.writeTextFile(
      profiles,
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n",
    );
    await sauropod(project, "config", "scheduler", profiles); // a verb that loads the scheduler's WebAssembly
    assert.match(await test.ok("explain", "pod.spec.nodeName"), /NodeName indicates/);
  });

  await t.step("the package's components run from the bundle in the cluster's own copy of it", async () => {
    const { components }: ClusterStatus = JSON.parse(await sauropod(project, "status", "--output=json"));
    for (const { name, pid } of components) {
      const command = await Deno.readTextFile(`/proc/${pid}/cmdline`);
      assert.match(command, /lazy-dynamic-imports.*\/default\/program\/[^/]+\/cluster\/bundle\/\w+\.js/, name);
    }
  });

  await t.step("the package's help and errors name pages of the manual that it has", async () => {
    const failed = await run("npx", ["--no", "--", "sauropod", "up", "--feature-gates=NoSuchGate"], {
      cwd: project,
      env: offline,
    });
    for (const text of [await sauropod(project, "up", "--help"), failed.stderr]) {
      assert.ok(text.includes(`${project}/node_modules/sauropod/docs/versions.md`), text);
    }
    for (const file of ["docs/versions.md", "docs/demo.png", "NOTICE"]) {
      await Deno.stat(`${project}/node_modules/sauropod/${file}`);
    }
  });

  await t.step("a second build does nothing while no file has changed", async () => {
    assert.match(await inside(repository, "npm", "run", "prepare"), /up to date/);
  });

  await t.step("the package has the version of the checkout that it was built from", async () => {
    assert.equal(JSON.parse(await sauropod(project, "version", "-o", "json")).client.sauropod, ownVersion());
    assert.ok(packed.includes(ownVersion()), packed);
  });

  await t.step("the packaged CLI reads a low-numbered descriptor, as zsh passes for -f <(...)", async () => {
    const script = `printf 'kind: Cluster\\napiVersion: kind.x-k8s.io/v1alpha4\\nname: piped\\n' |
      node_modules/.bin/sauropod config view -f /dev/fd/9 9<&0 </dev/null`;
    assert.match(await inside(project, "sh", "-c", script), /piped/);
  });

  await t.step("the package serves the dashboard page", async () => {
    await using dashboard = await serveDashboard([], offline, [`${project}/node_modules/.bin/sauropod`]);
    assert.match(await (await fetch(new URL("main.js", dashboard.link))).text(), /Live map/);
  });

  await t.step("Node imports the package's client, and Deno the whole package, with types", async () => {
    await Deno.writeTextFile(`${project}/on_node.js`, onNode);
    assert.equal(await inside(project, "node", "on_node.js"), "Running\n");
    await Deno.writeTextFile(`${project}/on_deno.ts`, onDeno);
    assert.equal(
      await inside(project, Deno.execPath(), "run", "--allow-all", "--check", "--quiet", "on_deno.ts"),
      "worker-1\n",
    );
  });

  await t.step("a test on Node starts clusters", async () => {
    await Deno.writeTextFile(`${project}/cluster.test.js`, nodeTest);
    const ran = await run("node", ["--test", "--test-reporter=tap"], {
      cwd: project,
      env: offline,
      timeoutMs: 300_000,
    });
    assert.match(succeeded(ran), /^# pass 3$/m);
  });

  await t.step("the GitHub Action installs the package as kind, and creates a cluster", async () => {
    const inputs = { package: `${repository}/${tarballName}`, kubeconfig: "of the job", prepare_host: "false" };
    const written = await runAction(inputs, { cwd: test.home, env });
    assert.equal(written.GITHUB_ENV, `KUBECONFIG=${test.home}/of the job`);
    const nodes = await test.ok("--kubeconfig", `${test.home}/of the job`, "get", "nodes", "-o", "name");
    assert.equal(nodes, "node/chart-testing-control-plane\n");
    await inside(test.home, `${written.GITHUB_PATH}/kind`, "delete", "cluster", "--name", "chart-testing");
  });

  await t.step("the GitHub Action surveys manifests, and writes the job's summary", async () => {
    const survey = `${repository}/examples/hello.yaml\n`;
    const inputs = { package: `${repository}/${tarballName}`, survey, only: "rollout" };
    const written = await runAction(inputs, { cwd: test.home, env });
    assert.match(written.GITHUB_STEP_SUMMARY ?? "", /^## Survey of .*hello\.yaml: passed/);
    const directory = written.GITHUB_OUTPUT?.replace("survey_report=", "");
    assert.equal(JSON.parse(await Deno.readTextFile(`${directory}/report.sarif`)).version, "2.1.0");
  });

  await sauropod(project, "envtest", "--dir", `${test.home}/envtest`);

  await t.step("another installation upgrades a cluster whose own package is gone", async () => {
    await Deno.remove(project, { recursive: true });
    await sauropod(await installPackage(test, "again", `${repository}/${tarballName}`), "upgrade");
    await runPod("second");
  });

  await t.step("envtest's stand-ins still work after their package is deleted", async () => {
    await using driver = new EnvtestDriver();
    const client = await driver.writeKeys();
    await driver.startApiServer(`${test.home}/envtest/kube-apiserver`);
    assert.match(await (await client.raw("/version")).text(), /gitVersion/);
  });
});
