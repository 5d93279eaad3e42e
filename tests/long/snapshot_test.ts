import assert from "node:assert/strict";
import type { ConfigMap } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import { createInformer, createRestClient, createTransport } from "../../client/mod.ts";
import { tryRead } from "../../cluster/system/files.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { TestHome } from "../e2e/harness.ts";
import { releasedCli } from "./released.ts";

const small = ["--control-planes", "1", "--workers", "0", "--hollow-nodes", "1"];

/** An informer on the ConfigMaps of `default`, in this process: it sees its whole cluster stop and start. */
async function informerOn(directory: string) {
  const pki = (file: string) => Deno.readTextFile(`${directory}/pki/${file}`);
  const tls = { ca: await pki("ca.crt"), cert: await pki("admin.crt"), key: await pki("admin.key") };
  const { port } = JSON.parse(await Deno.readTextFile(`${directory}/cluster.json`));
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const transport = createTransport({ endpoints: [`https://127.0.0.1:${port}`], tls }, platform);
  const client = createRestClient(transport, { encoding: "json", userAgent: "test" });
  const informer = createInformer<ConfigMap>(client, configMaps, { namespace: "default" }, platform);
  informer.start();
  return {
    valueOf: (name: string) => informer.get(`default/${name}`)?.data?.key,
    stop() {
      informer.stop();
      transport.close();
    },
  };
}

Deno.test({
  name: "snapshot restore brings objects back at any cluster size; old revisions answer 410, and informers relist",
  fn: async () => {
    await using test = await TestHome.make();
    const file = `${test.home}/monday.snap`;
    const cluster = async (...args: string[]) => {
      const ran = await test.cluster(args);
      assert.equal(ran.code, 0, `cluster ${args.join(" ")}: exit ${ran.code}\n${ran.stdout}\n${ran.stderr}`);
      return ran;
    };
    const revision = async () =>
      JSON.parse(await test.ok("get", "--raw", "/api/v1/configmaps")).metadata.resourceVersion;
    await cluster("up", ...small);
    await test.ok("create", "configmap", "kept", "--from-literal=key=before");
    await cluster("snapshot", "save", file);
    await test.ok("create", "configmap", "later", "--from-literal=key=lost");
    await test.ok("patch", "configmap", "kept", "-p", '{"data":{"key":"after"}}');
    const informer = await informerOn(`${test.home}/clusters/default`);
    await test.until("the informer has both", async () => informer.valueOf("later") === "lost");
    const oldRevision = await revision();

    const refusals: [string, RegExp, ...string[]][] = [
      [file, /it exists/, "save"],
      [file, /it runs/, "restore", "--replace"],
      [`${test.home}/kubeconfig`, /not a snapshot/, "restore", "--name", "other"],
      [`${test.home}/none`, /No such file/, "status"],
    ];
    for (const [path, message, ...args] of refusals) {
      const ran = await test.cluster(["snapshot", ...args, path]);
      assert.ok(ran.code !== 0 && message.test(ran.stderr), `${args}: exit ${ran.code} ${ran.stderr}`);
    }
    const status = JSON.parse((await cluster("snapshot", "status", file, "-o", "json")).stdout);
    assert.ok(status.keys > 20 && status.revision <= Number(oldRevision));

    await cluster("stop");
    await cluster("snapshot", "restore", "--replace", file);
    await cluster("start");
    assert.equal(await test.ok("get", "configmap", "kept", "-o", "jsonpath={.data.key}"), "before");
    assert.match((await test.kubectl(["get", "configmap", "later"])).stderr, /NotFound/);
    assert.ok(Number(await revision()) > Number(oldRevision) + 1_000_000);
    const watch = await test.kubectl(["get", "--raw", `/api/v1/configmaps?watch=1&resourceVersion=${oldRevision}`]);
    const { type, object: refusal } = JSON.parse(watch.stdout);
    assert.deepEqual([type, refusal.code, refusal.reason], ["ERROR", 410, "Expired"]);
    assert.match(refusal.message, /too old resource version/);
    await test.until(
      "the informer has listed again",
      async () => informer.valueOf("kept") === "before" && informer.valueOf("later") === undefined,
    );
    informer.stop();
    await cluster("down");

    await cluster("snapshot", "restore", file, "--name", "bigger", ...small.with(1, "3"));
    assert.equal(await test.ok("get", "configmap", "kept", "-o", "jsonpath={.data.key}"), "before");
    await test.ok("create", "configmap", "more", "--from-literal=key=1");
    await cluster("down", "--name", "bigger");
  },
});

const writer = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  containers:
    - name: db
      image: sauropod.dev/host:1
      command: [sh, -c, 'echo started >>"$SAUROPOD_ROOT/data/journal"; exec sleep 1000']
      volumeMounts: [{ name: data, mountPath: /data }]
`;

Deno.test("a cluster cloned from a snapshot gets its own empty volumes, and a second restore reuses no resourceVersion", async () => {
  await using test = await TestHome.make();
  const file = `${test.home}/monday.snap`;
  const shape = [
    "--control-planes",
    "1",
    "--workers",
    "1",
    "--runtime",
    "process",
  ];
  await test.clusterOk("up", "--all-in-one", ...shape);
  await test.apply(writer);
  await test.ok("wait", "--for=condition=Ready", "pod/db", "--timeout=90s");
  const volume = await test.ok("get", "pvc", "data", "-o", "jsonpath={.spec.volumeName}");
  const journal = (name: string) => tryRead(`${test.home}/clusters/${name}/volumes/${volume}/journal`);
  await test.clusterOk("snapshot", "save", file);
  let handedOut = 0;
  for (const _ of ["first", "second"]) {
    const { code, stderr } = await test.cluster(["snapshot", "restore", file, "--name", "copy", ...shape]);
    assert.deepEqual([code, stderr.includes(`start empty: ${volume}`)], [0, true], stderr);
    assert.ok(Number(/continue from (\d+)/.exec(stderr)?.[1]) > handedOut, stderr);
    await test.until("the copy's pod has written", async () => journal("copy") === "started");
    handedOut = Number(await test.ok("create", "configmap", "c", "-o", "jsonpath={.metadata.resourceVersion}"));
    await test.clusterOk("down", "--name", "copy");
    assert.equal(journal("default"), "started");
  }
});

Deno.test("a volume, snapshot and backup from an earlier release (ac49c45b) restore intact, also in another data directory", async () => {
  await using test = await TestHome.make();
  await using other = await TestHome.make();
  const snapshot = `${test.home}/old.snap`;
  const backup = `${test.home}/old.backup`;
  const released = await releasedCli(test, "ac49c45b");
  await released("up", "--all-in-one", "--control-planes", "1", "--workers", "1", "--runtime", "process");
  await test.apply(writer);
  await test.ok("wait", "--for=condition=Ready", "pod/db", "--timeout=90s");
  const volume = await test.ok("get", "pvc", "data", "-o", "jsonpath={.spec.volumeName}");
  const starts = ({ home }: TestHome) =>
    tryRead(`${home}/clusters/default/volumes/${volume}/journal`)?.split("\n").length;
  await test.until("the pod has written", async () => starts(test) === 1);
  await released("snapshot", "save", snapshot);
  await released("backup", "save", backup);
  await released("stop");

  await test.clusterOk("snapshot", "restore", "--replace", snapshot);
  await test.clusterOk("start");
  await test.until("the pod has written to its old volume", async () => starts(test) === 2);
  await test.clusterOk("stop");
  await other.clusterOk("backup", "restore", backup);
  await other.until("the restored pod has written to the restored volume", async () => starts(other) === 2);
  assert.equal(starts(test), 2);
});

Deno.test("a backup that could not be restored never overwrites a good one, and an undecryptable backup is not restored", async () => {
  await using test = await TestHome.make();
  const [directory, snapshot, backup, keys] = ["clusters/default", "snap", "backup", "keys"]
    .map((name) => `${test.home}/${name}`) as [string, string, string, string];
  async function run(expected: RegExp | null, ...args: string[]): Promise<string> {
    const { code, stderr } = await test.cluster(args);
    assert.ok(expected === null ? code === 0 : code !== 0 && expected.test(stderr), `${args}: exit ${code} ${stderr}`);
    return stderr;
  }
  const shape = ["--control-planes", "1", "--workers", "1", "--runtime", "hollow"];
  await run(null, "up", "--all-in-one", ...shape, "--encrypt-secrets");
  await test.ok("create", "secret", "generic", "s", "--from-literal=key=1");
  await Deno.writeTextFile(`${test.home}/writer.yaml`, writer);
  await test.ok("apply", "-f", `${test.home}/writer.yaml`);
  await test.ok("wait", "pvc/data", "--for=jsonpath={.status.phase}=Bound", "--timeout=120s");
  await run(/cluster's own directory/, "snapshot", "save", `${directory}/snap`);
  await run(null, "snapshot", "save", snapshot);
  await Deno.rename(`${directory}/volumes`, `${test.home}/moved`);
  const status = await test.cluster(["status"]);
  assert.deepEqual([status.code, /missing: .*\(claim default\/data\)/.test(status.stdout)], [3, true], status.stdout);
  await Deno.rename(`${test.home}/moved`, `${directory}/volumes`);
  await run(null, "stop");
  await run(null, "backup", "save", backup);
  const good = await Deno.readFile(backup);
  await Deno.remove(`${directory}/volumes`, { recursive: true });
  await run(/bound volumes are missing/, "backup", "save", backup);
  assert.match(await run(null, "backup", "save", `${backup}2`), /bound volumes are missing/);
  await Deno.remove(`${directory}/pki/sa.key`);
  await Deno.rename(`${directory}/config/encryption.yaml`, keys);
  await run(/lacks pki\/sa.key, config\/encryption.yaml/, "backup", "save", backup);
  assert.deepEqual(await Deno.readFile(backup), good);
  await run(null, "down");

  await run(/no key of this cluster decrypts \/registry\/secrets/, "snapshot", "restore", snapshot, ...shape);
  await run(null, "snapshot", "restore", snapshot, ...shape, "--encryption-provider-config", keys);
  assert.equal(await test.ok("get", "secret", "s", "-o", "jsonpath={.data.key}"), btoa("1"));
  await run(null, "backup", "save", backup);
  await run(null, "down");
});
