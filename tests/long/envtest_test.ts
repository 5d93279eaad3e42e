import assert from "node:assert/strict";
import type { ConfigMap, Pod } from "../../api/gen/types.ts";
import { configMaps, namespaces, pods, serviceAccounts } from "../../api/resources.ts";
import { isNotFound } from "../../client/mod.ts";
import { EnvtestDriver } from "../../cluster/compat/envtest/testing.ts";
import { Cluster } from "../../mod.ts";
import { cliFlags, processesUnder, run, succeeded, TestHome } from "../e2e/harness.ts";

// node:child_process closes its pipes after the test.
const withChild = { sanitizeOps: false, sanitizeResources: false };

Deno.test("the etcd and kube-apiserver stand-ins start with the arguments that envtest passes", async (t) => {
  await using test = await TestHome.make();
  const directory = `${test.home}/it's here`;
  const printed = await test.clusterOk("envtest", "--dir", directory);
  const selected = await run("sh", ["-c", `${printed.replace(/^ .*$/gm, "")}\n"$TEST_ASSET_KUBE_APISERVER" --help`]);
  assert.doesNotMatch(succeeded(selected), /--insecure-port/);

  await t.step(
    "no controller runs, unknown flags are logged, and objects survive restarts",
    async () => {
      await using driver = new EnvtestDriver();
      const client = await driver.writeKeys();
      const etcd = await driver.startEtcd(`${directory}/etcd`);
      const server = await driver.startApiServer(`${directory}/kube-apiserver`, "--no-such-flag=1");
      const { metadata } = await client.create<ConfigMap>(configMaps, {
        metadata: { name: "kept", namespace: "default" },
      });
      assert.match(await Deno.readTextFile(`${directory}/warnings.log`), /--no-such-flag is not supported/);
      server.kill("SIGTERM");
      assert.equal((await server.status).code, 0);
      const second = await driver.startApiServer(`${directory}/kube-apiserver`);
      assert.deepEqual((await client.get<ConfigMap>(configMaps, "kept", "default")).metadata, metadata);
      await client.create(configMaps, { metadata: { name: "later", namespace: "default" } });
      for (const each of [second, etcd]) each.kill("SIGKILL");
      await Promise.all([second.status, etcd.status]);
      await driver.startEtcd(`${directory}/etcd`);
      await driver.startApiServer(`${directory}/kube-apiserver`);
      assert.equal((await client.get(configMaps, "later", "default")).metadata?.name, "later");
      assert.deepEqual((await client.list(serviceAccounts)).items, []);
    },
  );

  await t.step("the stand-ins exit when their parent is killed", async () => {
    const script = `"$0" --listen-client-urls=http://127.0.0.1:0 >/dev/null 2>&1 & sleep 1; kill -9 $$`;
    await run("sh", ["-c", script, `${directory}/etcd`], { cwd: directory });
    await test.until("the stand-in has ended", async () => (await processesUnder(directory)).length === 0);
  });

  await t.step("a command's exit code and the stand-ins' warnings reach the user", async () => {
    const { code, stderr } = await test.cluster([
      "envtest",
      "--",
      "sh",
      "-c",
      '"$TEST_ASSET_KUBE_APISERVER" --cert-dir=/missing; exit 7',
    ]);
    assert.equal(code, 7);
    assert.match(stderr, /warning: kube-apiserver: cannot start: Cannot read --tls-cert-file/);
  });

  await t.step("a command that never starts the apiserver is not reported as passed", async () => {
    const { code, stdout, stderr } = await test.cluster(["envtest", "--kubernetes-version", "1.34,1.36", "--", "true"]);
    assert.deepEqual([code, stdout.includes("passed")], [0, false]);
    assert.match(stderr, /never started/);
  });

  await t.step("a directory with real binaries is left alone", async () => {
    await Deno.writeTextFile(`${directory}/kubectl`, "real");
    const { code, stderr } = await run(Deno.execPath(), [...cliFlags, "envtest", "--dir", directory]);
    assert.deepEqual([code, await Deno.readTextFile(`${directory}/kubectl`)], [2, "real"], stderr);
  });
});

Deno.test("the envtest server can run only the garbage collector and namespace controller", withChild, async () => {
  await using test = await TestHome.make();
  await using cluster = await Cluster.envtest({ mode: "cleanup" });
  const { client } = cluster;
  await client.create(namespaces, { metadata: { name: "test" } });
  const { metadata: { uid = "" } = {} } = await client.create<ConfigMap>(configMaps, {
    metadata: { name: "owner", namespace: "test" },
  });
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
  await client.create(configMaps, { metadata: { name: "owned", namespace: "test", ownerReferences } });
  await client.create(configMaps, { metadata: { name: "other", namespace: "test" } });
  await client.delete(configMaps, "owner", "test");
  await test.until("the dependent is gone", () =>
    client.get(configMaps, "owned", "test").then(() => false, isNotFound));
  await client.delete(namespaces, "test");
  await test.until("the namespace is gone", () => client.get(namespaces, "test").then(() => false, isNotFound));
  assert.deepEqual((await client.list(serviceAccounts)).items, []);
  await cluster.stop();
  await assert.rejects(Deno.stat(cluster.kubeconfig));
});

Deno.test("envtest simulates pods, whose annotations set when they get ready or exit", withChild, async () => {
  await using test = await TestHome.make();
  await using cluster = await Cluster.envtest({ mode: "full" });
  const { client } = cluster;
  const cases: Record<string, [Record<string, string>, RegExp]> = {
    plain: [{}, /^Running true/],
    late: [{ "ready-after": "300ms" }, /^Running true/],
    slow: [{ "ready-after": "1h" }, /^Running false/],
    never: [{ "never-ready": "true" }, /^Running false/],
    done: [{ "exit-after": "100ms" }, /^Succeeded .*"exitCode":0/],
    failed: [{ "exit-code": "3" }, /^Failed .*"exitCode":3/],
    crashing: [{ crash: "true" }, /CrashLoopBackOff/],
    mistyped: [{ "ready-after": "soon" }, /CreateContainerConfigError/],
  };
  for (const [name, [given]] of Object.entries(cases)) {
    const annotations = Object.fromEntries(Object.entries(given).map(([key, value]) => [`sauropod.dev/${key}`, value]));
    await client.create<Pod>(pods, {
      metadata: { name, namespace: "default", annotations },
      spec: { restartPolicy: name === "crashing" ? "Always" : "Never", containers: [{ name: "main", image: "any" }] },
    });
  }
  async function reaches(name: string, expected: RegExp): Promise<void> {
    await test.until(`pod ${name} is ${expected}`, async () => {
      const { phase, containerStatuses: [main] = [] } = (await client.get<Pod>(pods, name, "default")).status ?? {};
      return expected.test(`${phase} ${main?.ready} ${JSON.stringify(main?.state)}`);
    });
  }
  for (const [name, [, expected]] of Object.entries(cases)) await reaches(name, expected);
  await client.patch(pods, { name: "never", namespace: "default" }, "merge", { metadata: { annotations: null } });
  await reaches("never", /^Running true/);
  assert.match(await (await client.raw("/api/v1/namespaces/default/pods/plain/log")).text(), /simulated container/);
});

Deno.test("`up --workers 0 --controllers deployment` starts a cluster with no nodes and only the Deployment controller", async () => {
  await using test = await TestHome.make();
  await test.clusterOk("up", "--all-in-one", "--control-planes", "1", "--workers", "0", "--controllers", "deployment");
  await test.ok("create", "deployment", "web", "--image=any");
  await test.until("a ReplicaSet exists", async () => await test.ok("get", "replicasets", "-o", "name") !== "");
  assert.equal(await test.ok("get", "nodes,pods,serviceaccounts", "-o", "name"), "");
});
