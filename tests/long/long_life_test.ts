import assert from "node:assert/strict";
import type { ConfigMap } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import { createRestClient, createTransport } from "../../client/mod.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { requires, skipIf } from "../../platform/deno/test_tools.ts";
import { root, run, succeeded, TestHome } from "../e2e/harness.ts";
import { releasedFiles } from "./released.ts";

/** One cluster from the first release on, through all that happens to one in a year, with the same objects at the end. */

const released = "45ffbc4";
const hasHistory = (await run("sh", ["-c", `git cat-file -e ${released}`])).code === 0;
const [faketime = ""] = (await run("sh", ["-c", "ls /usr/lib/*/faketime/libfaketime.so.1"])).stdout.split("\n");
const noFaketime = requires(faketime === "" ? "libfaketime.so.1" : faketime);

const workloads = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: c, image: "sauropod.dev/pause:1" }] }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: agent }
spec:
  selector: { matchLabels: { app: agent } }
  template:
    metadata: { labels: { app: agent } }
    spec: { containers: [{ name: c, image: "sauropod.dev/pause:1" }] }
---
apiVersion: v1
kind: Secret
metadata: { name: kept }
stringData: { word: "ßüber 🦕" }
`;

/**
 * Creates objects, one after the other, for as long as `change` takes: each must be acknowledged, and be there afterwards.
 * @param cutMax so many may lose their connection
 */
async function withoutFailedWrite(
  test: TestHome,
  label: string,
  change: () => Promise<unknown>,
  cutMax = 0,
): Promise<void> {
  const read = (file: string) => Deno.readTextFileSync(`${test.home}/clusters/default/${file}`);
  const tls = { ca: read("pki/ca.crt"), cert: read("pki/admin.crt"), key: read("pki/admin.key") };
  const platform = cliPlatform();
  const transport = createTransport(
    { endpoints: [`https://127.0.0.1:${JSON.parse(read("cluster.json")).port}`], tls },
    platform,
  );
  const client = createRestClient(transport, { encoding: "json", userAgent: "test" });
  const failures: string[] = [];
  const acknowledged = new Set<string>();
  let sent = 0;
  let isOver = false;
  async function write(): Promise<void> {
    while (!isOver) {
      const metadata = { name: `${label}-${sent++}`, namespace: "default", labels: { during: label } };
      await client.create<ConfigMap>(configMaps, { metadata }).then(
        () => acknowledged.add(metadata.name),
        (error) => failures.push(`${new Date().toISOString()} ${error}: ${error.cause}`),
      );
      await platform.timers.sleep(20);
    }
  }
  try {
    await Promise.all([write(), change().finally(() => isOver = true)]);
    if (failures.length > cutMax || !failures.every((each) => each.includes("may or may not"))) {
      // A connection is cut by the balancer, or by an apiserver that stops, which the supervisor may have killed.
      const lastLines = ["balancer", "supervisor"].flatMap((name) => read(`logs/${name}.log`).split("\n").slice(-15));
      assert.fail([...failures.slice(0, 5), ...lastLines].join("\n"));
    }
    const stored = (await client.list(configMaps, { labelSelector: `during=${label}` })).items.map(({ metadata }) =>
      metadata?.name
    );
    assert.ok(acknowledged.size > 0 && acknowledged.isSubsetOf(new Set(stored)));
  } finally {
    transport.close();
  }
}

Deno.test("a cluster keeps its objects through an upgrade, scaling, full disks and a year of downtime", async (t) => {
  await using test = await TestHome.make();
  const first = { cwd: hasHistory ? await releasedFiles(released) : root, env: test.env, timeoutMs: 180_000 };
  succeeded(await run(Deno.execPath(), ["task", "cluster", "up", "--workers", "1", "--wait", "120s"], first));
  await test.apply(workloads);
  await test.ok("rollout", "status", "deployment/web");
  await test.ok("rollout", "status", "daemonset/agent");
  const columns = "custom-columns=:.metadata.name,:.metadata.uid,:.metadata.generation,:.data";
  const objects = () => test.ok("get", "deployments,daemonsets,secrets,services", "-o", columns);
  const atFirst = await objects();
  const names = async (kind: string) =>
    (await test.status()).components.filter((each) => each.kind === kind).map(({ name }) => name);

  async function replaceBalancer(): Promise<void> {
    await test.clusterOk("chaos", "kill", "balancer");
    await test.until("the API answers", async () => (await test.kubectl(["get", "nodes"])).code === 0);
  }

  /** Each builds on the one before: after a failure the others would only bury it under theirs. */
  const step = async (name: string, body: () => Promise<void>) =>
    assert.ok(await t.step(name, body), `Failed: ${name}`);

  if (!hasHistory) await t.step({ ...skipIf("it is not in this clone", `upgrade from ${released}`), fn() {} });
  await step(
    `upgrade from ${hasHistory ? released : "itself"}, and again: no write is lost, no pod restarts`,
    async () => {
      const containers = () => test.podFields("app", ".status.containerStatuses[0].containerID");
      const running = await containers();
      const { components } = await test.status();
      if (hasHistory) assert.match((await test.cluster(["node", "add"])).stderr, /older version.*\n.*upgrade/);
      // Each of that version's three apiservers closes its connections without waiting for what is on its way.
      await withoutFailedWrite(test, "first", () => test.clusterOk("upgrade"), hasHistory ? 3 : 0);
      const same = (await test.status()).components.filter(({ pid }) => components.some((each) => each.pid === pid));
      assert.deepEqual(same.map(({ name }) => name), ["balancer"]);
      // That version's balancer also cuts the connections of an apiserver that only waits for the store.
      await replaceBalancer();
      await withoutFailedWrite(test, "again", () => test.clusterOk("upgrade"));
      await test.ok("wait", "--for=condition=Ready", "pods", "--all");
      assert.deepEqual(await containers(), running);
    },
  );

  await step("a process inherited by the new supervisor is restarted too", replaceBalancer);

  await step("control planes are removed and added without a failed write", async () => {
    assert.match((await test.cluster(["scale", "control-planes", "2"])).stderr, /use 1 or 3/);
    await withoutFailedWrite(test, "fewer", () => test.clusterOk("scale", "control-planes", "1"));
    assert.deepEqual([await names("store"), await names("apiserver")], [["store-0"], ["apiserver-0"]]);
    await test.clusterOk("node", "add"); // It begins with one apiserver.
    await withoutFailedWrite(test, "more", () => test.clusterOk("scale", "control-planes", "3"));
    assert.deepEqual(await names("store"), ["store-0", "store-3", "store-4"]);
  });

  await step("the new control planes keep the cluster available without the first", async () => {
    for (const name of ["store-0", "apiserver-0"]) await test.clusterOk("chaos", "pause", name);
    const pod = ["run", "single", "--image=sauropod.dev/pause:1", '--overrides={"spec":{"nodeName":"worker-2"}}'];
    await test.until("a pod runs on the new worker", async () => {
      await test.kubectl([...pod, "--request-timeout=3s"]);
      return (await test.kubectl(["get", "pod", "single", "--request-timeout=3s"])).stdout.includes("Running");
    });
    for (const name of ["store-0", "apiserver-0"]) await test.clusterOk("chaos", "resume", name);
  });

  await step("a worker is removed only when its pods can be evicted, and they are rescheduled", async () => {
    assert.match((await test.cluster(["node", "remove", "worker-7"])).stderr, /it has worker-1, worker-2/);
    assert.match((await test.cluster(["node", "remove", "worker-2"])).stderr, /No controller .* default\/single/);
    await test.ok("create", "poddisruptionbudget", "web", "--selector=app=web", "--min-available=2");
    assert.match((await test.cluster(["node", "remove", "worker-1", "--wait", "1s"])).stderr, /disruption budget\./);
    await test.ok("patch", "poddisruptionbudget", "web", "-p", '{"spec":{"minAvailable":1}}');
    await test.clusterOk("node", "remove", "worker-1");
    await test.ok("rollout", "status", "deployment/web");
    assert.deepEqual(await test.podFields("app=web", ".spec.nodeName"), ["worker-2", "worker-2"]);
    assert.deepEqual(await names("kubelet"), ["kubelet-worker-2"]);
    await test.clusterOk("scale", "hollow-nodes", "3");
    await test.clusterOk("scale", "hollow-nodes", "1");
    assert.equal(await test.ok("get", "nodes", "-o", "name"), "node/hollow-1\nnode/worker-2\n");
  });

  await step("disks that were full take writes again", async () => {
    for (const name of await names("store")) await test.clusterOk("chaos", "disk-full", name);
    await Deno.writeTextFile(`${test.home}/large`, "x".repeat(1_000_000));
    const large = [`--from-file=${test.home}/large`, "--request-timeout=5s"];
    const write = async () => (await test.kubectl(["create", "configmap", crypto.randomUUID(), ...large])).code === 0;
    await test.until("the room that the log has taken ahead is used up", async () => !await write());
    await test.clusterOk("chaos", "heal");
    await test.until("a write", write);
  });

  if (noFaketime !== null) await t.step({ ...skipIf(noFaketime, "the cluster starts 400 days later"), fn() {} });
  await step(
    `the cluster starts ${noFaketime === null ? "400 days later" : "again"}`,
    async () => {
      await test.clusterOk("stop");
      const env = { LD_PRELOAD: faketime, FAKETIME: "+400d", FAKETIME_DONT_FAKE_MONOTONIC: "1" };
      succeeded(await test.cluster(["start", "--wait", "120s"], { env, timeoutMs: 180_000 }));
      assert.equal(await objects(), atFirst);
      await test.ok("rollout", "status", "deployment/web");
    },
  );
});
