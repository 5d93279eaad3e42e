import assert from "node:assert/strict";
import { verifyBackup } from "../../cluster/operations/backup/archive.ts";
import { exists, tryRead } from "../../cluster/system/files.ts";
import { isStopped } from "../../cluster/host/supervisor/process_state.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { createDisk } from "../../platform/deno/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { run, succeeded, TestHome } from "../e2e/harness.ts";
import { busyboxArchive } from "./busybox_image.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

/** The writer appends a number to `a`, then to `z`: at any one moment `a` is ahead by one line at most. */
const objects = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  securityContext: { runAsUser: 999 }
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
  containers:
    - name: c
      image: busybox:test
      command: [sh, -c, "cd /data; while :; do echo 1 >>a; echo 1 >>z; usleep 2000; done # ledger"]
      volumeMounts: [{ name: data, mountPath: /data }]
---
apiVersion: v1
kind: Pod
metadata: { name: once }
spec: { restartPolicy: Never, containers: [{ name: c, image: "busybox:test", command: ["true"] }] }
`;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox", "pgrep"],
    "cluster backup: a running cluster is fully restored, in place and on an empty machine",
    async (t) => {
      await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
      await using other = await TestHome.make();
      const file = `${test.home}/prepared.backup`;
      const root = `${test.home}/clusters/default`;
      await test.clusterOk("image", "load", await busyboxArchive(test.home));
      await test.clusterOk("up", "--all-in-one", "--workers", "1", "--encrypt-secrets");
      await test.apply(objects);
      await test.ok("create", "secret", "generic", "s", "--from-literal=k=v");
      await test.ok("wait", "--for=condition=Ready", "pod/writer", "--timeout=50s");
      await test.ok("wait", "--for=jsonpath={.status.phase}=Succeeded", "pod/once", "--timeout=50s");
      const volume = `volumes/${await test.ok("get", "pvc", "data", "-o", "jsonpath={.spec.volumeName}")}`;
      await Deno.writeFile(`${root}/${volume}/m`, new Uint8Array(30e6).fill(1));
      const finished = () => test.ok("get", "pod", "once", "-o", "jsonpath={.status.containerStatuses[0].state}");
      const once = await finished();
      const writer = Number(await writerOf(test));

      await t.step("a save that is killed leaves no pod paused", async () => {
        const saving = test.start(["backup", "save", file]);
        await until(() => isStopped(writer), { description: "the writer is paused", intervalMs: 1 });
        saving.kill("SIGKILL");
        await saving.status;
        await test.until("the writer runs again", async () => !isStopped(writer));
      });

      await t.step("save copies a busy volume as of one moment", async () => {
        await test.clusterOk("backup", "save", file, "--with-images");
        assert.equal((await Deno.stat(file)).mode, 0o100600);
        const lines = async (name: string) => (await run("tar", ["-xOf", file, `${volume}/${name}`])).stdout.length / 2;
        const a = await lines("a");
        const z = await lines("z");
        assert.ok(z > 0 && [0, 1].includes(a - z), `${a} and ${z} lines`);
        assert.deepEqual([...Deno.readDirSync(test.home)].filter(({ name }) => name.endsWith(".tmp")), []);
      });

      await test.ok("create", "configmap", "later");
      await Deno.writeTextFile(`${root}/${volume}/later`, "");

      await t.step("a restore whose cluster does not start is rolled back", async () => {
        const { code, stderr } = await test.cluster(["backup", "restore", file, "--wait", "1ms"]);
        assert.equal(code, 3, stderr);
        assert.match(stderr, /going back/);
        await test.ok("get", "configmap", "later");
        await Deno.stat(`${root}/${volume}/later`);
      });

      await t.step(
        "restore in place returns when the pods run again, and keeps an image whose name it takes",
        async () => {
          await Deno.mkdir(`${test.home}/image`);
          await Deno.writeTextFile(`${test.home}/image/Dockerfile`, "FROM busybox:test\nENV BUILD=later\n");
          await test.clusterOk("image", "build", `${test.home}/image`, "-t", "busybox:test");
          await test.clusterOk("backup", "restore", file);
          assert.match(await test.clusterOk("image", "ls"), /replaced-[0-9a-f]{12}/);
          assert.doesNotMatch(await test.ok("exec", "writer", "--", "ls", "/data"), /later/);
          assert.doesNotMatch(await test.ok("get", "configmaps"), /later/);
          assert.equal(await finished(), once);
          await assert.rejects(Deno.stat(`${root}/restore`), Deno.errors.NotFound);
        },
      );

      await t.step("the supervisor saves a scheduled backup, and removes the oldest", async () => {
        const { clusterId } = JSON.parse(await Deno.readTextFile(`${root}/cluster.json`));
        const old = `${test.home}/clusters/.backups/default/${clusterId.slice(0, 8)}-2020-01-01T00.00.00Z.backup`;
        await Deno.mkdir(old.replace(/[^/]+$/, ""), { recursive: true });
        await Deno.writeTextFile(old, "");
        await test.clusterOk("backup", "schedule", "--keep", "1");
        await until(() => !exists(old), { description: "the old backup is removed", timeoutMs: 60_000 });
        const [path = ""] = /\/\S+\.backup$/m.exec(await test.clusterOk("backup", "list")) ?? [];
        assert.equal((await verifyBackup(createDisk(), path)).spec.clusterId, clusterId);
        assert.match(await test.clusterOk("backup", "schedule", "--off"), /saves no/);
      });

      await t.step("addresses that are in use are refused, and nothing is made", async () => {
        assert.match((await test.cluster(["backup", "restore", file, "--name", "b"])).stderr, /cluster "default" uses/);
        assert.match((await other.cluster(["backup", "restore", file])).stderr, /another home/);
        await assert.rejects(Deno.stat(`${other.home}/clusters/default`), Deno.errors.NotFound);
      });

      await t.step("the backup of a stopped cluster runs in an empty home, under another name", async () => {
        await test.ok("create", "configmap", "last");
        await test.clusterOk("stop");
        await test.clusterOk("backup", "save", file, "--with-images");
        await test.clusterOk("down");
        await other.clusterOk("backup", "restore", file, "--name", "moved");
        assert.equal(await other.ok("exec", "writer", "--", "stat", "-c%u", "/data/a"), "999\n");
        assert.equal(await other.ok("exec", "writer", "--", "stat", "-c%s", "/data/m"), "30000000\n");
        assert.equal(await other.ok("get", "secret/s", "configmap/last", "-o", "jsonpath={..data.k}"), btoa("v"));
      });

      await t.step("another cluster of the name is replaced only with --replace", async () => {
        await test.clusterOk("up", "--all-in-one", "--workers", "0", "--runtime", "hollow");
        await other.clusterOk("down", "--name", "moved");
        assert.match((await test.cluster(["backup", "restore", file])).stderr, /is not the one .*--replace/s);
        await test.clusterOk("backup", "restore", file, "--replace");
        await test.ok("exec", "writer", "--", "ls", "/data/m");
        const { slice } = JSON.parse(await Deno.readTextFile(`${root}/cluster.json`));
        assert.deepEqual(JSON.parse(await Deno.readTextFile(`${test.home}/clusters/slices.json`)), { default: slice });
      });
    },
  );
});

/** The oldest process whose command line is the writer's and which mounts a volume of this test. */
async function writerOf({ home }: TestHome): Promise<string> {
  const pids = succeeded(await run("pgrep", ["-f", "# ledger$"])).trim().split("\n");
  const isOurs = (pid: string) => tryRead(`/proc/${pid}/mountinfo`)?.includes(home.replace(/.*\//, "")) === true;
  return pids.find(isOurs) ?? assert.fail("no writer");
}
